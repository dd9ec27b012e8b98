# Three nodes behind HAProxy, with Prometheus and Grafana. Start them with make docker-up and stop them with make
# docker-down; the data stay in volumes.
#
# Ports on the host: 8080 for HTTP and the web console, 9090 for gRPC, 8404 for HAProxy's statistics, 9095 for
# Prometheus, 3000 for Grafana; 2379, 22379 and 32379 for clients of etcd, one for each node. All of them are on
# loopback only, because nothing here asks for credentials.
name: raftkv

x-node: &node
  image: ${RAFTKV_IMAGE:-raftkv}
  restart: unless-stopped
  read_only: true
  # The networking libraries unpack native code there and load it. Docker's default is noexec.
  tmpfs: ["/tmp:exec"]
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  # Time for the node to finish its requests and to hand over the leadership.
  stop_grace_period: 30s
  # docs/deployment.md says why no less.
  mem_limit: ${RAFTKV_MEMORY:-768m}

x-cluster: &cluster
  RAFTKV_RAFT__ENABLED: "true"
  RAFTKV_RAFT__INITIAL_CLUSTER: raftkv-1=raftkv-1:7000,raftkv-2=raftkv-2:7000,raftkv-3=raftkv-3:7000
  # A node that lost its volume joins the cluster again as a new member through this address.
  RAFTKV_RAFT__JOIN_ADDR: http://haproxy:8080
  # Only this machine and the other containers reach the nodes, so they ask nobody for credentials.
  RAFTKV_AUTH__ENABLED: "false"
  RAFTKV_TLS__PEER_ENABLED: "false"
  RAFTKV_ETCD__ADDR: ":2379"
  # HAProxy sends the address of the client.
  RAFTKV_SERVER__TRUSTED_PROXIES: 172.16.0.0/12,192.168.0.0/16

services:
  raftkv-1:
    <<: *node
    hostname: raftkv-1
    build:
      context: ../..
      dockerfile: deploy/docker/Dockerfile
    environment:
      <<: *cluster
      RAFTKV_RAFT__NODE_ID: raftkv-1
      RAFTKV_RAFT__RAFT_ADDR: raftkv-1:7000
    ports: ["127.0.0.1:2379:2379"]
    volumes: ["data-1:/data"]
  raftkv-2:
    <<: *node
    hostname: raftkv-2
    environment:
      <<: *cluster
      RAFTKV_RAFT__NODE_ID: raftkv-2
      RAFTKV_RAFT__RAFT_ADDR: raftkv-2:7000
    ports: ["127.0.0.1:22379:2379"]
    volumes: ["data-2:/data"]
  raftkv-3:
    <<: *node
    hostname: raftkv-3
    environment:
      <<: *cluster
      RAFTKV_RAFT__NODE_ID: raftkv-3
      RAFTKV_RAFT__RAFT_ADDR: raftkv-3:7000
    ports: ["127.0.0.1:32379:2379"]
    volumes: ["data-3:/data"]

  haproxy:
    image: haproxy:3.0-alpine
    restart: unless-stopped
    environment:
      BIND_STATS: "*:8404" # for Prometheus
      HTTP_HOSTS: localhost 127.0.0.1 haproxy
    ports: ["127.0.0.1:8080:8080", "127.0.0.1:9090:9090", "127.0.0.1:8404:8404"]
    volumes: ["../haproxy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]

  prometheus:
    image: prom/prometheus:v3.5.0
    restart: unless-stopped
    ports: ["127.0.0.1:9095:9090"]
    volumes:
      - ./prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ../monitoring/rules:/etc/prometheus/rules:ro
      - prometheus:/prometheus

  grafana:
    image: grafana/grafana:12.1.0
    restart: unless-stopped
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_ANALYTICS_REPORTING_ENABLED: "false"
    ports: ["127.0.0.1:3000:3000"]
    volumes:
      - ./grafana-datasource.yml:/etc/grafana/provisioning/datasources/raftkv.yml:ro
      - ../monitoring/grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro
      - ../monitoring/grafana/dashboards:/var/lib/grafana/dashboards/raftkv:ro
      - grafana:/var/lib/grafana

volumes:
  data-1:
  data-2:
  data-3:
  prometheus:
  grafana:
