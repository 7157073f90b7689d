# CouchDB 3.3 as conda-forge builds it, with the variables of the official image.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends curl libarchive-tools \
 && rm -rf /var/lib/apt/lists/*
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/couchdb-3.3.1-hff322b5_2.conda \
  https://conda.anaconda.org/conda-forge/linux-64/icu-73.2-h59595ed_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/spidermonkey-91.13.0-hc5889f1_2.conda \
  /packages/
COPY checksums.txt /packages/
RUN cd /packages && sha256sum --check --quiet checksums.txt \
 && for package in *.conda; do bsdtar -xOf $package 'pkg-*' | bsdtar -xf - -C /opt || exit 1; done
COPY start.sh /
CMD ["sh", "/start.sh"]
