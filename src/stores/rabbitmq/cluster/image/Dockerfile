# RabbitMQ 3.10 as Debian ships it, without its plugins: the server reads all of them at every start, which takes half of the time.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends rabbitmq-server \
 && rm -rf /var/lib/apt/lists/* /var/lib/rabbitmq/mnesia \
 && find /usr/lib/rabbitmq/lib/*/plugins -maxdepth 1 -name 'rabbitmq_*' ! -name 'rabbitmq_prelaunch*' -exec rm -r {} +
