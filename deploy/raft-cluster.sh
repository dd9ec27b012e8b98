#!/usr/bin/env bash
# Runs a cluster of three nodes on this machine's loopback interface, for trials.
# Usage: raft-cluster.sh start|stop|status
# CLUSTER_HTTP_PORT (8081), CLUSTER_GRPC_PORT (9091) and CLUSTER_RAFT_PORT (7001) are the first node's ports; the
# other nodes use the next ones. CLUSTER_DIR (./data/cluster) holds data, logs and pid files. CLUSTER_OPTS holds more
# flags for the JVM.
# TLS=1 encrypts all connections, and TLS=mutual also makes clients show certificates. CERTS (./certs) is the folder of
# the certificates; certs.sh creates them if there are none. Use the same variables for start, stop and status.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
http_port=${CLUSTER_HTTP_PORT:-8081}
grpc_port=${CLUSTER_GRPC_PORT:-9091}
raft_port=${CLUSTER_RAFT_PORT:-7001}
folder=${CLUSTER_DIR:-$root/data/cluster}
case "$folder" in /*) ;; *) folder=$PWD/$folder ;; esac
jar=$root/bootstrap/target/raftkv.jar
tls=${TLS:-}
certs=${CERTS:-$root/certs}
nodes=(1 2 3)
start_seconds=90
stop_seconds=20

die() {
  echo "raft-cluster: $*" >&2
  exit 1
}

# This script uses no mapfile and no array that may be empty, because bash 3.2, which macOS has, supports neither.
scheme=http
curl_tls=
cli_tls=
ask=(curl -sf -m 2)
case "$tls" in
  '') ;;
  1 | mutual)
    scheme=https
    ask+=(--cacert "$certs/ca-cert.pem")
    own=
    if [ "$tls" = mutual ]; then
      ask+=(--cert "$certs/client-cert.pem" --key "$certs/client-key.pem")
      own=" --cert $certs/client-cert.pem --key $certs/client-key.pem"
    fi
    curl_tls=" --cacert $certs/ca-cert.pem$own"
    cli_tls=" --tls --ca-cert $certs/ca-cert.pem$own"
    ;;
  *) die "TLS=$tls: it must be 1 or mutual, or not set" ;;
esac

http() { echo "127.0.0.1:$((http_port + $1 - 1))"; }
grpc() { echo "127.0.0.1:$((grpc_port + $1 - 1))"; }
raft() { echo "127.0.0.1:$((raft_port + $1 - 1))"; }
pid_file() { echo "$folder/n$1.pid"; }

# Prints the process id of a node if the node runs. Checks the command, because another process may have the old id.
running() {
  local pid
  pid=$(cat "$(pid_file "$1")" 2>/dev/null) || return 1
  case "$(ps -p "$pid" -o args= 2>/dev/null)" in
    *"--storage.data-dir=$folder/n$1"*) echo "$pid" ;;
    *) return 1 ;;
  esac
}

count_running() {
  local node count=0
  for node in "${nodes[@]}"; do
    if running "$node" >/dev/null; then count=$((count + 1)); fi
  done
  echo "$count"
}

launch() {
  local node=$1 flags
  mkdir -p "$folder"
  flags=(--storage.data-dir="$folder/n$node" --server.http-addr="$(http "$node")"
    --server.grpc-addr="$(grpc "$node")"
    --raft.enabled --raft.node-id="n$node" --raft.raft-addr="$(raft "$node")"
    --raft.initial-cluster="n1=$(raft 1),n2=$(raft 2),n3=$(raft 3)" --observability.log-format=text)
  if [ -n "$tls" ]; then
    flags+=(--tls.enabled=true --tls.cert-file="$certs/node$node-cert.pem"
      --tls.key-file="$certs/node$node-key.pem" --tls.ca-file="$certs/ca-cert.pem")
  fi
  if [ "$tls" = mutual ]; then flags+=(--tls.enable-mtls=true); fi
  # shellcheck disable=SC2086 # CLUSTER_OPTS is a list of flags
  nohup "$JAVA" -XX:+UseG1GC -XX:G1HeapRegionSize=8m -XX:MaxGCPauseMillis=25 -XX:+ExitOnOutOfMemoryError \
    --sun-misc-unsafe-memory-access=allow ${CLUSTER_OPTS:-} -jar "$jar" \
    "${flags[@]}" >>"$folder/n$node.log" 2>&1 </dev/null &
  echo $! >"$(pid_file "$node")"
}

leader() {
  "${ask[@]}" "$scheme://$(http 1)/cluster/leader" | sed -n 's/.*"leader_id":"\([^"]\{1,\}\)".*/\1/p'
}

await_cluster() {
  local node deadline=$((SECONDS + start_seconds))
  for node in "${nodes[@]}"; do
    until "${ask[@]}" "$scheme://$(http "$node")/ready" >/dev/null; do
      if ! running "$node" >/dev/null; then
        tail -n 5 "$folder/n$node.log" >&2
        die "node n$node ended; all of its log is in $folder/n$node.log"
      fi
      [ "$SECONDS" -lt "$deadline" ] ||
        die "node n$node was not ready in $start_seconds s; its log is in $folder/n$node.log"
      sleep 0.2
    done
  done
  until [ -n "$(leader)" ]; do
    [ "$SECONDS" -lt "$deadline" ] || die "no leader in $start_seconds s; the logs are in $folder"
    sleep 0.2
  done
}

usage_lines() {
  local node
  for node in "${nodes[@]}"; do
    echo "  n$node  $scheme://$(http "$node")  grpc $(grpc "$node")  raft $(raft "$node")  pid $(running "$node" || echo -)" \
      " log $folder/n$node.log"
  done
  cat <<LINES
  the leader is $(leader)

Write through one node and read through another; any node takes any request:
  curl$curl_tls -X PUT --data hello $scheme://$(http 1)/keys/greeting
  curl$curl_tls $scheme://$(http 2)/keys/greeting
  curl$curl_tls $scheme://$(http 3)/cluster/nodes
  curl$curl_tls -X POST $scheme://$(http 1)/cluster/leadership/stepdown
With the client:
  alias kvcli="$(printf %q "$root"/bootstrap/target/dist/raftkv-*/bin/kvcli)"
  kvcli$cli_tls --server $(http 1),$(http 2),$(http 3) put greeting hello
  kvcli$cli_tls --server $(http 3) get greeting
Stop it, and start it again with the same data:
  make raft-cluster-stop; ${tls:+TLS=$tls }make raft-cluster
Begin anew: stop it and remove $folder
LINES
}

start() {
  command -v curl >/dev/null || die "curl is not on the PATH; install it"
  # shellcheck source=bootstrap/src/dist/bin/find-java
  . "$root/bootstrap/src/dist/bin/find-java"
  if [ "$(count_running)" -eq ${#nodes[@]} ]; then
    echo "The cluster runs already:"
    usage_lines
    return
  fi
  if [ ! -f "$jar" ]; then
    # shellcheck disable=SC2086 # MVN is a command with its flags
    (cd "$root" && ${MVN:-mvn -B -ntp} -q -Prun -Draftkv.flags=--version)
  fi
  if [ -n "$tls" ] && [ ! -f "$certs/ca-cert.pem" ]; then
    "$root/deploy/certs.sh" "$certs"
  fi
  local node
  for node in "${nodes[@]}"; do
    running "$node" >/dev/null || launch "$node"
  done
  await_cluster
  echo "A cluster of three nodes runs:"
  usage_lines
}

stop() {
  local node pid count=0 deadline
  for node in "${nodes[@]}"; do
    if pid=$(running "$node"); then
      kill -TERM "$pid"
      count=$((count + 1))
    fi
  done
  if [ "$count" -eq 0 ]; then
    echo "No node of the cluster in $folder runs"
    return
  fi
  deadline=$((SECONDS + stop_seconds))
  for node in "${nodes[@]}"; do
    while pid=$(running "$node"); do
      [ "$SECONDS" -lt "$deadline" ] ||
        die "node n$node, pid $pid, did not end in $stop_seconds s; its log is in $folder/n$node.log"
      sleep 0.1
    done
    rm -f "$(pid_file "$node")"
  done
  echo "The cluster is stopped ($count nodes); its data are in $folder"
}

status() {
  local count
  count=$(count_running)
  echo "$count of ${#nodes[@]} nodes run; the leader is $(leader || true)"
  [ "$count" -eq ${#nodes[@]} ]
}

case "${1:-}" in
  start | stop | status) "$1" ;;
  *)
    echo "usage: raft-cluster.sh start|stop|status" >&2
    exit 2
    ;;
esac
