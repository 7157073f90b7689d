hazelcast:
  cluster-name: archive
  network:
    join:
      auto-detection: {enabled: false}
      multicast: {enabled: false}
