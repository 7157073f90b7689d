FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends gcc libc6-dev
COPY allocations.c /
RUN gcc -o /allocations /allocations.c

FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libfaketime \
 && rm -rf /var/lib/apt/lists/*
COPY --from=0 /allocations /
