system:
  compose: compose.yaml
  nodes: [a, b, c]
  client: valkey-cluster
  connection:
    password: ${VALKEY_PASSWORD}
    tls: {ca: tls/cert.pem, cert: tls/cert.pem, key: tls/key.pem, server-name: valkey}
  setup: >-
    valkey-cli --tls --cacert /tls/cert.pem --cert /tls/cert.pem --key /tls/key.pem
    --cluster create a:6379 b:6379 c:6379 --cluster-yes
workload: lin-kv
fault: [kill-one, partition-one, pause-one]
