#!/usr/bin/env bash
# Deletes a prefix on three nodes with the default history, and brings it back with one command, while clients write
# other keys. Fails unless all keys and values are back, and all writes have succeeded. Needs curl, jq and wrk.
#
#   undo.sh [KEYS [VALUE_BYTES]]
#
# DIST names another distribution, and PORT the first of 40 ports. SHARDS=1 spreads the keys over two groups.
set -euo pipefail
keys=${1:-100000} size=${2:-100}
here=$(cd "$(dirname "$0")" && pwd)
dist=${DIST:-$(echo "$here"/../target/dist/raftkv-*/)}
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/raftkv-undo.XXXXXX")
finish() {
  local code=$? job
  for job in $(jobs -p); do kill -9 "$job" && wait "$job" || true; done 2>/dev/null
  rm -rf "$work"/data*
  echo "logs: $work"
  exit "$code"
}
trap finish EXIT

address() { echo "127.0.0.1:$((${PORT:-24800} + 10 * $1 + $2))"; } # NODE KIND; 0 is for clients
kvcli() { "$dist/bin/kvcli" --server "$(address 1 0)" --timeout 60s "$@"; }
digest() { kvcli list app/ --limit 0 --values --json | jq -c '.entries[] | [.key, .value]' | sha256sum; }

for n in 1 2 3; do
  KVSTORE_OPTS="-Xmx1g ${KVSTORE_OPTS:-}" "$dist/bin/kvstore" --raft.enabled --raft.node-id="n$n" \
    --raft.raft-addr="$(address $n 1)" --raft.raft-dir="$work/data$n/raft" --storage.data-dir="$work/data$n" \
    --raft.initial-cluster="n1=$(address 1 1),n2=$(address 2 1),n3=$(address 3 1)" \
    --server.http-addr="$(address $n 0)" --server.enable-grpc=false >"$work/log$n" 2>&1 &
done
for n in 1 2 3; do
  curl -sf --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "http://$(address $n 0)/ready"
done
if [ -n "${SHARDS:-}" ]; then
  kvcli shard split --from app/3 --to app/7
  while kvcli shard list | grep filling >/dev/null; do sleep 1; done # the shard's history begins after the move
fi

seq "$keys" | LC_ALL=C sort |
  awk -v size="$size" '{ printf "{\"key\":\"app/%d\",\"value\":\"%0" size "d\"}\n", $1, $1 }' >"$work/data.jsonl"
kvcli import "$work/data.jsonl"
before=$(digest)

wrk -t1 -c4 -d1h --timeout 10s --latency -s "$here/load/PUT.lua" "http://$(address 2 0)" >"$work/clients" &
clients=$!
sleep 5
moment=$(date -u +%FT%T.%3NZ)
kvcli delete --prefix app/
kvcli list app/
TIMEFORMAT='the revert took %1R s'
time kvcli revert app/ --to "$moment" --yes | tail -n 4
kill -INT $clients
wait $clients

kvcli history app/1
kvcli diff app/ --since "$moment"
cat "$work/clients"
[ "$(digest)" = "$before" ] || { echo "the keys differ from those before the deletion" >&2; exit 1; }
if grep -q 'Non-2xx\|Socket errors' "$work/clients"; then echo "writes of the clients have failed" >&2; exit 1; fi
echo "all $keys keys are back, and no write of the clients has failed"
