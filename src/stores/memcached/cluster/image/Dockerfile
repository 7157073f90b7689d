# memcached 1.6 as Debian ships it. Nothing is configured here: the node brings its own arguments.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends memcached \
 && rm -rf /var/lib/apt/lists/*
