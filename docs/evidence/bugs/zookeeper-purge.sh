#!/usr/bin/env bash
# ZooKeeper loses acknowledged writes and does not start, if its power fails after a purge that kept only unsynced snapshots.
# Needs Java, and CLASSPATH='/path/to/zookeeper/lib/*'. Exits with 0 if the bug shows, and with 1 if it does not.
. "$(dirname "$0")/power.sh"

printf '%s\n' "dataDir=$PWD/disk" clientPort=2181 admin.enableServer=false snapCount=100 >zoo.cfg
start() {
  java org.apache.zookeeper.server.ZooKeeperServerMain ./zoo.cfg >server.log 2>&1 &
  pid=$!
}
serves() { (exec 3<>/dev/tcp/127.0.0.1/2181 && echo srvr >&3 && grep 'Node count' <&3); }
serves_or_exited() { serves || ! kill -0 $pid; }

start
eventually serves
sync --file-system disk
began=$SECONDS
seq --format 'create /key%g' 500 | java org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1 >client.log 2>&1
serves
# What autopurge and zkCleanup.sh do.
java org.apache.zookeeper.server.PurgeTxnLog disk -n 3 >purge.log 2>&1
# ext4 commits the deletions within 5 s, but writes the snapshots only after 30 s.
sleep 6
cut_power $pid
echo "The power failed $((SECONDS - began)) s after the first write, and left:"
wc --bytes disk/version-2/*
start
eventually serves_or_exited
grep 'No snapshot found' server.log || { serves; exit 1; }
