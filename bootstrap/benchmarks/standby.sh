#!/usr/bin/env bash
# Prints the outage and the lost writes of a planned and a forced promotion, while clients create ConfigMaps in a real
# Kubernetes API server. HAProxy connects the API server to the primary. Needs kube-apiserver, haproxy, openssl,
# python3 and curl.
# Usage: standby.sh DIST FOLDER    environment: NODES=3 (of each site) PORT=24000 (the first of 100) SECONDS_EACH=8
set -euo pipefail
dist=$(cd "$1" && pwd)
mkdir -p "$2"
work=$(mktemp -d -p "$(cd "$2" && pwd)" standby-XXXX)
here=$(cd "$(dirname "$0")" && pwd)
nodes=$(seq "${NODES:-3}")
port=${PORT:-24000}
each=${SECONDS_EACH:-8}
east=$((port + 10)) # node n has HTTP at +n, Raft at +10+n, and etcd's API at +20+n
west=$((port + 50))
api=$((port + 1))
token=$(openssl rand -hex 16)
declare -A pids
finish() {
  kill -9 "${pids[@]}" || true
  wait
  rm -rf "$work"/data-*
  echo "The logs are in $work"
}
trap 'finish 2>/dev/null' EXIT

await() { # COMMAND...
  local end=$((SECONDS + 90))
  until "$@" >/dev/null 2>&1; do
    if ((SECONDS > end)); then echo "timed out: $*" >&2 && exit 1; fi
    sleep 0.2
  done
}
urls() { for n in $nodes; do echo "http://127.0.0.1:$(($1 + n))"; done | paste -sd,; }
kvcli() { "$dist/bin/kvcli" --server "$(urls "$1")" "${@:2}"; }
has_role() { curl -sf "http://127.0.0.1:$(($1 + 1))/admin/standby" | grep "\"role\":\"$2\""; }
kube() { curl -sfk -m 20 -H "Authorization: Bearer $token" "https://127.0.0.1:$api$1"; }
start() { # SITE PEER OFFSET_OF_ETCD_PORTS
  local members
  members=$(for n in $nodes; do echo "n$n=127.0.0.1:$(($1 + 10 + n))"; done | paste -sd,)
  for n in $nodes; do
    "$dist/bin/kvstore" --server.http-addr="127.0.0.1:$(($1 + n))" --server.enable-grpc=false \
      --etcd.addr="127.0.0.1:$(($1 + $3 + n))" --storage.data-dir="$work/data-$1-$n" \
      --raft.enabled --raft.node-id="n$n" --raft.raft-addr="127.0.0.1:$(($1 + 10 + n))" \
      --raft.raft-dir="$work/data-$1-$n/raft" --raft.initial-cluster="$members" \
      --standby.peer="$(urls "$2")" >>"$work/node-$1-$n.log" 2>&1 &
    pids[$1-$n]=$!
  done
  for n in $nodes; do await curl -sf "http://127.0.0.1:$(($1 + n))/ready"; done
}

start "$east" "$west" 20
start "$west" "$east" 20
kvcli "$west" standby follow
await has_role "$west" following

cat >"$work/haproxy.cfg" <<EOF
global
  maxconn 1000
listen raftkv
  bind 127.0.0.1:$port
  mode tcp
  timeout connect 1s
  timeout check 2s
  timeout client 1h
  timeout server 1h
  option httpchk GET /ready?primary=true
  default-server check inter 250ms fall 2 rise 1 on-marked-down shutdown-sessions
EOF
for site in "$east" "$west"; do
  for n in $nodes; do echo "  server $site-$n 127.0.0.1:$((site + 20 + n)) port $((site + n))"; done
done >>"$work/haproxy.cfg"
haproxy -db -f "$work/haproxy.cfg" >"$work/haproxy.log" 2>&1 &
pids[haproxy]=$!
openssl genrsa -out "$work/accounts.pem" 2048 2>/dev/null
echo "$token,admin,admin,system:masters" >"$work/tokens.csv"
kube-apiserver --etcd-servers="http://127.0.0.1:$port" --bind-address=127.0.0.1 --advertise-address=127.0.0.1 \
  --secure-port="$api" --cert-dir="$work/certs" --token-auth-file="$work/tokens.csv" --authorization-mode=RBAC \
  --service-account-issuer=https://kubernetes.default.svc --service-account-key-file="$work/accounts.pem" \
  --service-account-signing-key-file="$work/accounts.pem" --service-cluster-ip-range=10.96.0.0/16 \
  --endpoint-reconciler-type=none >"$work/kube-apiserver.log" 2>&1 &
pids[api]=$!
await kube /readyz
await kube /api/v1/namespaces/default

planned() { kvcli "$west" standby promote --yes; }
forced() {
  for n in $nodes; do
    disown "${pids[$west-$n]}"
    kill -9 "${pids[$west-$n]}"
    unset "pids[$west-$n]"
  done
  kvcli "$east" standby promote --force --yes
}
measure() { # PROMOTION NEW_PRIMARY
  python3 "$here/load/configmaps.py" "$api" "$token" "$1" "$((3 * each))" "$(($2 + 1))" >>"$work/rows" &
  pids[load]=$!
  sleep "$each"
  "$1"
  wait "${pids[load]}"
  unset "pids[load]"
}
measure planned "$west"
kvcli "$east" standby follow --discard --yes
await has_role "$east" following
measure forced "$east"

start "$west" "$east" 30 # on other ports for etcd's API, which keeps the clients away
ready=$(date +%s%3N)
await has_role "$west" demoted
echo "The former primary was demoted within $(($(date +%s%3N) - ready)) ms after its nodes were ready"
kvcli "$west" standby follow --discard --yes
await has_role "$west" following
await kube /readyz

echo "| promotion | acknowledged writes | failed | outage | lost writes | their span | API server's cache |"
echo "|---|---:|---:|---:|---:|---:|---|"
cat "$work/rows"
