# The configuration of Prometheus for three RaftKV nodes, with recording rules and alerts.
# docs/monitoring.md explains how to use it.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - rules/raftkv-recording.yml
  - rules/raftkv-alerts.yml

# alerting:
#   alertmanagers:
#     - static_configs:
#         - targets: ["localhost:9093"]

scrape_configs:
  # Each cluster needs a job of its own, with a name that begins with "raftkv", because the rules count
  # the nodes of a job as one cluster. List all nodes, even those that are down: no alert reports a
  # missing node that is not listed.
  - job_name: raftkv
    static_configs:
      - targets: ["localhost:8081", "localhost:8082", "localhost:8083"]

    # For tls.enabled. The certificate and the key are only needed for tls.enable_mtls.
    # scheme: https
    # tls_config:
    #   ca_file: certs/ca-cert.pem
    #   cert_file: certs/client-cert.pem
    #   key_file: certs/client-key.pem

    # For observability.metrics_auth, or if some user has a root: an API key with the role read. Create it with
    #   kvcli apikey create --role read --name prometheus --expires-in 8760h
    # Prometheus 2.x sends the key as a bearer token, which RaftKV accepts as well as X-API-Key.
    # authorization:
    #   credentials_file: prometheus.key
