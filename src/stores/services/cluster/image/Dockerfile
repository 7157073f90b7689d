# Two services that are written as such services usually are: with a database of their own, and the client of RabbitMQ that Debian ships.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends python3-pika \
 && rm -rf /var/lib/apt/lists/*
COPY *.py /opt/
