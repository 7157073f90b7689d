# MinIO RELEASE.2025-01-20 as conda-forge builds it. Other versions and architectures: --set image=NAME
FROM debian:bookworm-slim AS unpacked
RUN apt-get update && apt-get install -y --no-install-recommends libarchive-tools
ADD https://conda.anaconda.org/conda-forge/linux-64/minio-server-2025.01.20.14.49.07-hbcca054_1.conda /minio.conda
RUN echo '64ec235861580506d91aea596e7459afe2587322567246a35b247318606db43b  /minio.conda' | sha256sum --check --quiet \
 && bsdtar -xOf /minio.conda 'pkg-*' | bsdtar -xf - -C /usr/local bin/minio

FROM debian:bookworm-slim
COPY --from=unpacked /usr/local/bin/minio /usr/local/bin/
