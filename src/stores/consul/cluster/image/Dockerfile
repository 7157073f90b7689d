# Consul 1.7 as conda-forge builds it. Other versions: --set image=hashicorp/consul:1.20
FROM debian:bookworm-slim AS unpacked
RUN apt-get update && apt-get install -y --no-install-recommends bzip2
ADD https://conda.anaconda.org/conda-forge/linux-64/consul-1.7.3-h375a9b1_0.tar.bz2 /
RUN echo '5c607f76479bf0f838ab7af294e2c8c8bc84cb7a0eb8f04ea86903642712a116  /consul-1.7.3-h375a9b1_0.tar.bz2' | sha256sum --check --quiet \
 && tar -xjf /consul-*.tar.bz2 -C /usr/local bin/consul

FROM debian:bookworm-slim
COPY --from=unpacked /usr/local/bin/consul /usr/local/bin/
