# A real store, for counting its changes of leader.
system: etcd
