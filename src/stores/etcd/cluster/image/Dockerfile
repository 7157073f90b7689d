# etcd 3.4 as Debian ships it, with etcdctl for backups. Rules and addresses belong to the holder of the pod.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends etcd-server etcd-client \
 && rm -rf /var/lib/apt/lists/*
