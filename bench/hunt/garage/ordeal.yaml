# Five nodes without a leader keep three copies of each object. Garage promises read-after-write, and has no conditional puts.
system:
  name: garage
  image: garage-store
  nodes: 5
  tolerates: 1
  # Garage saves its peers once a minute. Without discovery, nodes that all restart before that never meet again.
  command: [sh, -c, 'garagectl discover n1 n2 n3 n4 n5 & exec garage server']
  files:
    /etc/garage.toml: |
      metadata_dir = "/data/meta"
      data_dir = "/data/blocks"
      metadata_fsync = true
      data_fsync = true
      replication_factor = 3
      rpc_bind_addr = "0.0.0.0:3901"
      rpc_public_addr = "{peer}:3901"
      rpc_secret = "0000000000000000000000000000000000000000000000000000000000000001"
      rpc_timeout_msec = 3000
      rpc_ping_timeout_msec = 2000
      [s3_api]
      s3_region = "us-east-1"
      api_bind_addr = "0.0.0.0:9000"
      [admin]
      api_bind_addr = "0.0.0.0:3903"
      admin_token = "admin"
  environment: {RUST_LOG: 'garage=info,garage_api_common=warn,garage_api_admin=warn'}
  data: /data
  ready: {tcp: 9000}
  setup:
    - garagectl form n1 n2 n3 n4 n5
    - until garage key import --yes GK000000000000000000000001 0000000000000000000000000000000000000000000000000000000000000002; do sleep 1; done
    - garage key allow --create-bucket GK000000000000000000000001
  membership:
    list: garagectl list
    remove: garagectl remove $ORDEAL_MEMBER
    replicate: garagectl add $ORDEAL_MEMBER
  maintenance:
    tasks:
      repair: garage repair --yes tables
  client: s3
  connection:
    user: GK000000000000000000000001
    password: '0000000000000000000000000000000000000000000000000000000000000002'
  workloads: [g-set, lww-map]
workload: lww-map
# A node tries to reach a lost peer again after 30 s, and waits longer each time. An object on one replica may be missing from
# listings until anti-entropy runs, every ten minutes, so `g-set` needs more than this.
converge-within: 2m
claims:
  except:
    - {guarantees: [durability, convergence, recovery], under: [wipe], reason: a node that lost its disk must be added with its new ID}
