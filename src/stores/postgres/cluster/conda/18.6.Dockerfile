# PostgreSQL 18.6 from conda-forge, with the libraries that are too old in Debian.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libarchive-tools libfaketime libgssapi-krb5-2 libnuma1 libreadline8 libxml2 \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1 \
 && useradd --system --create-home --home-dir /var/lib/postgresql postgres
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/postgresql-18.6-hcb5e64f_3.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libpq-18.6-h3883810_3.conda \
  https://conda.anaconda.org/conda-forge/linux-64/openssl-3.6.5-h781a0a9_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/icu-78.3-py310h44b86e0_2.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libxml2-16-2.15.4-hf3af7cc_1.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libiconv-1.18-h0cb94f2_3.conda \
  https://conda.anaconda.org/conda-forge/linux-64/liburing-2.14-hb700be7_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/openldap-2.6.13-hbde042b_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/cyrus-sasl-2.1.28-hac629b4_1.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libstdcxx-16.2.0-h934c35e_7.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libgcc-16.2.0-ha9f2e26_7.conda \
  /packages/
COPY checksums.txt install.sh /packages/
ENV PATH=/opt/bin:$PATH
RUN sh /packages/install.sh
USER postgres
