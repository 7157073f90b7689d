# NATS 2.9 as Debian ships it. Other versions: --set image=nats:2.12
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends nats-server \
 && rm -rf /var/lib/apt/lists/*
