FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends beanstalkd netcat-openbsd && rm -rf /var/lib/apt/lists/*
