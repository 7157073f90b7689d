# Newer versions of RabbitMQ as conda-forge builds them, all on the same Erlang, and without plugins, as in Dockerfile.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libarchive-tools procps \
 && rm -rf /var/lib/apt/lists/*
ARG VERSION
ADD \
  https://conda.anaconda.org/conda-forge/linux-64/erlang-26.2.5-pl5321h18de2be_2.conda \
  https://conda.anaconda.org/conda-forge/linux-64/openssl-3.6.5-h781a0a9_0.conda \
  https://conda.anaconda.org/conda-forge/linux-64/rabbitmq-server-${VERSION}-ha770c72_0.conda \
  /packages/
COPY checksums.txt /packages/
RUN cd /packages \
 && for package in *.conda; do \
      grep -F $package checksums.txt | sha256sum --check --quiet && bsdtar -xOf $package 'pkg-*' | bsdtar -xf - -C /opt || exit 1; \
    done
# Without a prefix, the configuration and the data are where Debian and the official image have them.
RUN sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' /opt/lib/rabbitmq/sbin/rabbitmq-defaults \
 && find /opt/lib/rabbitmq/plugins -maxdepth 1 -name 'rabbitmq_*' ! -name 'rabbitmq_prelaunch*' -exec rm -r {} +
ENV PATH=/opt/lib/rabbitmq/sbin:/opt/lib/erlang/bin:/usr/sbin:/usr/bin:/sbin:/bin ERL_ROOTDIR=/opt/lib/erlang LANG=C.UTF-8
