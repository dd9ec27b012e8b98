#!/usr/bin/env bash
# Deletes a prefix on three nodes with the default history, and brings it back with one command, while clients write
# other keys. Fails unless all keys and values are back, and all writes have succeeded. Needs curl, jq and wrk.
#
#   undo.sh [KEYS [VALUE_BYTES [FLAG_OF_THE_SERVERS...]]]
#
# DIST names another distribution, and PORT the first port. SHARDS=1 spreads the keys over two groups.
# UNDO=1 takes back only the deletion, after a later write of the prefix, which must stay.
set -euo pipefail
keys=${1:-100000} size=${2:-100}
here=$(cd "$(dirname "$0")" && pwd)
dist=${DIST:-$(echo "$here"/../target/dist/raftkv-*/)}
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/raftkv-undo.XXXXXX")
# shellcheck source=bootstrap/benchmarks/servers.sh
. "$here/servers.sh" "$dist" "$work" "${PORT:-24800}"

kvcli() { XDG_STATE_HOME=$work/state "$dist/bin/kvcli" --server "${client[store/1]}" --timeout 60s "$@"; }
digest() { kvcli list app/ --limit 0 --values --json | jq -c '.entries[] | [.key, .value]' | sha256sum; }

create_cluster store raftkv 3
for n in 1 2 3; do start_node store "$n" "KVSTORE_OPTS=-Xmx1g ${KVSTORE_OPTS:-}" --server.enable-grpc=false "${@:3}"; done
for n in 1 2 3; do
  curl -sf --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "http://${client[store/$n]}/ready"
done
if [ -n "${SHARDS:-}" ]; then
  kvcli shard split --from app/3 --to app/7
  while kvcli shard list | grep filling >/dev/null; do sleep 1; done # the shard's history begins after the move
fi

seq "$keys" | LC_ALL=C sort |
  awk -v size="$size" '{ printf "{\"key\":\"app/%d\",\"value\":\"%0" size "d\"}\n", $1, $1 }' >"$work/data.jsonl"
kvcli import "$work/data.jsonl"
curl -s "http://${client[store/1]}/import" | jq -r '.quotas[] | "\(.name): \(.used_bytes) of \(.quota_bytes) bytes"'
rm "$work/data.jsonl"
before=$(digest)

wrk -t1 -c4 -d1h --timeout 10s --latency -s "$here/load/PUT.lua" "http://${client[store/2]}" >"$work/clients" &
clients=$!
sleep 5
moment=$(date -u +%FT%T.%3NZ)
kvcli delete --prefix app/
kvcli list app/
TIMEFORMAT='that took %1R s'
if [ -n "${UNDO:-}" ]; then
  deleted=$(kvcli changes app/ --json | jq -r '.time' | head -n 1)
  kvcli put app/later kept
  sleep 10 # the history is trimmed every second
  time kvcli undo app/ --time "$deleted" --yes | tail -n 2 | cut -c 1-120
  [ "$(kvcli get app/later)" = kept ] || { echo "the later write is gone" >&2; exit 1; }
  kvcli delete app/later
else
  time kvcli revert app/ --to "$moment" --yes | tail -n 4
  kvcli history app/1
  kvcli diff app/ --since "$moment"
fi
kill -INT $clients
wait $clients

cat "$work/clients"
[ "$(digest)" = "$before" ] || { echo "the keys differ from those before the deletion" >&2; exit 1; }
if grep -q 'Non-2xx\|Socket errors' "$work/clients"; then echo "writes of the clients have failed" >&2; exit 1; fi
echo "all $keys keys are back, and no write of the clients has failed"
