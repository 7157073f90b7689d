# PostgreSQL 15, Patroni and etcd as Debian ships them.
FROM debian:bookworm-slim
RUN apt-get update \
  && apt-get install -y --no-install-recommends curl etcd-server patroni postgresql-15 python3-etcd \
  && rm -rf /var/lib/apt/lists/* /var/lib/postgresql/15 \
  && install -d -o postgres /data
ENV PATH=/usr/lib/postgresql/15/bin:$PATH
USER postgres
