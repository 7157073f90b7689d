# GlusterFS 10.3 as Debian has it. It brings Python along, in which the agent is written.
FROM debian:bookworm-slim
RUN apt-get update \
 && apt-get install -y --no-install-recommends glusterfs-server python3 \
 && rm -rf /var/lib/apt/lists/* /var/lib/glusterd/glusterd.info
# The hooks are for Samba and NFS, and each of them asks the cluster something whenever a volume is changed.
# With gsyncd, each start runs Python again and again to configure geo-replication.
RUN rm -r /var/lib/glusterd/hooks && find /usr -name gsyncd -delete
COPY agent.py mount.sh /opt/
