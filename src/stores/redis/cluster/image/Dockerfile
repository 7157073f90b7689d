# redis-server, redis-sentinel and redis-cli of Debian. Nothing is configured here: each node brings its own settings.
FROM debian:bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends redis-server redis-sentinel redis-tools \
  && rm -rf /var/lib/apt/lists/*
ENTRYPOINT ["redis-server"]
