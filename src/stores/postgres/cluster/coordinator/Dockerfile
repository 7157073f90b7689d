# A coordinator of transactions over several PostgreSQL servers: a program of ours, and the driver that Debian ships.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends libfaketime python3-psycopg2 \
 && rm -rf /var/lib/apt/lists/* \
 && ln -s /usr/lib/*/faketime/libfaketimeMT.so.1 /usr/local/lib/libfaketimeMT.so.1
COPY coordinator.py /opt/
ENTRYPOINT ["python3", "-u", "/opt/coordinator.py"]
