x-shard: &shard
  build: image
  command:
    - sh
    - -c
    - >-
      exec valkey-server --dir /data --appendonly ${APPENDONLY:-yes} --appendfsync always
      --requirepass "$$REDISCLI_AUTH" --port 0 --tls-port 6379 --tls-cluster yes --tls-replication yes
      --tls-cert-file /tls/cert.pem --tls-key-file /tls/key.pem --tls-ca-cert-file /tls/cert.pem
      --cluster-enabled yes --cluster-node-timeout 1000 --cluster-require-full-coverage no
      --cluster-announce-hostname $$(hostname) --cluster-preferred-endpoint-type hostname
  environment:
    REDISCLI_AUTH: ${VALKEY_PASSWORD:?choose a password}
  expose: [6379]
  volumes: [/data, './tls:/tls:ro']

services:
  a: {<<: *shard, hostname: shard-a}
  b: {<<: *shard, hostname: shard-b}
  c: {<<: *shard, hostname: shard-c}
