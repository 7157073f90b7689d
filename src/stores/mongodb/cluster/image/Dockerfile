# MongoDB 8.3 as conda-forge builds it. The official image needs a registry: --set image=mongo:8
# Its own libraries are only those that are newer than Debian's.
FROM debian:bookworm-slim AS unpacked
RUN apt-get update && apt-get install -y --no-install-recommends libarchive-tools
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/mongodb-8.3.7-hc064ac0_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libstdcxx-16.2.0-h934c35e_7.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libgcc-16.2.0-ha9f2e26_7.conda \
  /packages/
COPY checksums.txt /packages/
RUN cd /packages && sha256sum --check --quiet checksums.txt \
 && for package in *.conda; do bsdtar -xOf $package 'pkg-*' | bsdtar -xf - -C /opt || exit 1; done

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libatomic1 libcurl4 \
 && rm -rf /var/lib/apt/lists/*
COPY --from=unpacked /opt/bin/mongod /opt/mongodb/bin/
COPY --from=unpacked /opt/lib/libstdc++.so.6 /opt/lib/libgcc_s.so.1 /opt/mongodb/lib/
RUN ln -s /opt/mongodb/bin/mongod /usr/local/bin/
