# Tarantool 2.6 as Debian ships it.
FROM debian:bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends tarantool \
  && rm -rf /var/lib/apt/lists/*
COPY init.lua /init.lua
CMD ["tarantool", "/init.lua"]
