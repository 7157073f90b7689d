FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends curl jq socat && install -d -o nobody /data
COPY --chown=nobody:nogroup env /opt/env
COPY searchctl start /usr/local/bin/
ENV OPENSEARCH_JAVA_HOME=/opt/env/lib/jvm
USER nobody
