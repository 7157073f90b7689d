# Redis 8.8 as conda-forge builds it. Nothing is configured here: each node brings its own settings.
FROM debian:bookworm-slim AS unpacked
RUN apt-get update && apt-get install -y --no-install-recommends libarchive-tools
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/libgcc-16.2.0-ha9f2e26_7.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libjemalloc-5.3.1-hecca717_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/libstdcxx-16.2.0-h934c35e_7.conda \
  https://conda.anaconda.org/conda-forge/linux-64/openssl-3.6.5-h781a0a9_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/redis-server-8.8.0-h9a70dda_0.conda \
  /packages/
COPY checksums.txt /packages/
RUN cd /packages && sha256sum --check --quiet checksums.txt \
 && for package in *.conda; do bsdtar -xOf $package 'pkg-*' | bsdtar -xf - -C /opt || exit 1; done

FROM debian:bookworm-slim
COPY --from=unpacked /opt/ /opt/redis/
RUN ln -s /opt/redis/bin/redis-* /usr/local/bin/ && redis-sentinel --version
ENTRYPOINT ["redis-server"]
