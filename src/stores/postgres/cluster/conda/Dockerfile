# Old releases of PostgreSQL from conda-forge. All libraries except OpenSSL are Debian's.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libarchive-tools libfaketime libgssapi-krb5-2 libnuma1 libreadline8 libxml2 \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1 \
 && useradd --system --create-home --home-dir /var/lib/postgresql postgres
ARG SERVER LIBPQ OPENSSL
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/${SERVER} \
  https://conda.anaconda.org/conda-forge/linux-64/${LIBPQ} \
  https://conda.anaconda.org/conda-forge/linux-64/${OPENSSL} \
  /packages/
COPY checksums.txt install.sh /packages/
ENV PATH=/opt/bin:$PATH
RUN sh /packages/install.sh
USER postgres
