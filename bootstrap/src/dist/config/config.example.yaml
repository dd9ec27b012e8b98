# An example with the settings that most people change. kvstore.yaml lists all settings. Copy this file, and run
#   bin/kvstore --config config/config.yaml
# It starts one server that only this machine can reach. docs/security.md shows how to open it safely.

server:
  http_addr: "127.0.0.1:8080"
  grpc_addr: "127.0.0.1:9090"

storage:
  data_dir: ./data
  sync_on_write: true

cache:
  enabled: true
  max_size: 10000

raft:
  enabled: false
  # node_id: n1
  # raft_addr: n1.example:7000
  # initial_cluster: n1=n1.example:7000,n2=n2.example:7000,n3=n3.example:7000
  # cluster_token: ${CLUSTER_TOKEN}    # openssl rand -base64 32, the same on all nodes

auth:
  enabled: auto                        # without access control, only this machine is served
  # jwt_secret: ${JWT_SECRET}          # at least 32 random bytes, the same on all nodes
  # admin_password: ${ADMIN_PASSWORD}

tls:
  enabled: false
  # cert_file: certs/server-cert.pem
  # key_file: certs/server-key.pem
  # ca_file: certs/ca-cert.pem

observability:
  log_level: info
