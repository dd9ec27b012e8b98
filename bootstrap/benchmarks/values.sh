#!/usr/bin/env bash
# Fills one server with values of 20 KB through etcd's API, updates random keys, kills the server and starts it again.
# Needs etcd's program `benchmark`, and `etcd` for that side. docs/values-on-disk.md has the results.
#
#   values.sh disk|heap|etcd KEYS UPDATES [HEAP]
set -euo pipefail
side=$1 keys=$2 updates=$3 heap=${4:-1g}
at=127.0.0.1:24790
dist=$(echo "$(dirname "$0")"/../target/dist/raftkv-*/)
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/raftkv-values.XXXXXX")
trap 'kill -9 "$pid"; rm -rf "$work"' EXIT

now() { date +%s%3N; }
field() { awk -v name="$2:" '$1 == name { print $2 }' "/proc/$pid/$1"; }
ticks() { awk '{ print $14 + $15 }' "/proc/$pid/stat"; }

start() {
  local quota=$((keys * 30000))
  [ "$side" = disk ] || quota=0
  if [ "$side" = etcd ]; then
    etcd --data-dir "$work/data" --listen-client-urls "http://$at" --advertise-client-urls "http://$at" \
      --listen-peer-urls http://127.0.0.1:24791 --quota-backend-bytes $((8 << 30)) >>"$work/log" 2>&1 &
  else
    KVSTORE_OPTS="-Xmx$heap -Xlog:gc:file=$work/gc.log" "$dist/bin/kvstore" --storage.data-dir="$work/data" \
      --etcd.addr=$at --server.http-addr=127.0.0.1:24792 --server.enable-grpc=false \
      --storage.disk-quota-bytes=$quota >>"$work/log" 2>&1 &
  fi
  pid=$!
  until curl -sf -o /dev/null "http://$at/v3/kv/range" -d '{"key":"AA=="}'; do
    kill -0 "$pid" || { cat "$work/log" >&2; exit 1; }
    sleep 0.05
  done
}

put() {
  local name=$1 count=$2 began cpu written
  shift 2
  began=$(now) cpu=$(ticks) written=$(field io wchar)
  benchmark --endpoints $at --conns 4 --clients 32 put --val-size 20000 --key-space-size "$keys" --total "$count" "$@" \
    >"$work/load" 2>/dev/null
  ! grep -A5 'Error distribution' "$work/load" || exit 1
  echo "$name: $((count * 1000 / ($(now) - began))) a second, $((($(ticks) - cpu) * 10000 / count)) µs of CPU each," \
    "$((($(field io wchar) - written) / count / 200)) bytes written for 100"
}

start
put fill "$keys" --sequential-keys
put update "$updates"
echo "resident: $(($(field status VmRSS) / 1024)) MB, without mapped files $(($(field status RssAnon) / 1024)) MB"
echo "folder: $(du -sm "$work/data" | cut -f1) MB"
if [ "$side" != etcd ]; then
  awk '/Pause/ { ms = $NF + 0; all++; long += ms > 50; if (ms > most) most = ms }
    END { printf "pauses: %d, of which %d above 50 ms; the longest %.0f ms\n", all, long, most }' "$work/gc.log"
  ! grep ERROR "$work/log" || exit 1
fi
kill -9 "$pid"
wait "$pid" 2>/dev/null || true
began=$(now)
start
echo "restart: $(($(now) - began)) ms"
