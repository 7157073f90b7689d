#!/bin/sh
# mount.sh PORT [OPTION...]: mounts the volume when it was started, and runs the agent when the mount has reached every brick.
port=$1
shift
until gluster --remote-host=127.0.0.1 volume info files 2>&1 | grep -q 'Status: Started'; do sleep 0.5; done
glusterfs --no-daemon --log-file=- --volfile-server=127.0.0.1 --volfile-id=files "$@" /mnt &
check='bricks=$(grep -hs ^connected /mnt/.meta/graphs/active/files-client-*/private) && ! echo "$bricks" | grep -q 0'
until sh -c "$check"; do sleep 0.2; done
exec python3 /opt/agent.py /mnt "$port" "$check"
