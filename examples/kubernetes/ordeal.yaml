system:
  kubernetes:
    context: staging
    namespace: db
    selector: app=etcd
    agent-image: registry.example.com/ordeal-agent:1
  client: etcd
fault: [partition-random-halves, kill-one, delete-pod]
converge-within: 60s
