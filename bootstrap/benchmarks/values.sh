#!/usr/bin/env bash
# Fills a store through etcd's API, updates and reads random keys, kills a node and starts it again. With three nodes,
# a follower then misses many writes, and catches up under load. Needs Go, jq, and `etcd` for that side.
# docs/values-on-disk.md has the results.
#
#   values.sh disk|heap|etcd NODES KEYS VALUE_BYTES HEAP SECONDS [UPDATES_A_SECOND]
#
# DIST names another distribution. ABSENT is the follower's absence in seconds; 0 leaves that step out.
# STEADY adds a minute of so many updates a second, and another one after a restart with the collector Shenandoah.
set -euo pipefail
[ $# -ge 6 ] || { sed -n '2,9s/^# \?//p' "$0" >&2; exit 2; }
side=$1 nodes=$2 keys=$3 size=$4 heap=$5 seconds=$6 rate=${7:-}
here=$(cd "$(dirname "$0")" && pwd)
dist=${DIST:-$(echo "$here"/../target/dist/raftkv-*/)}
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/raftkv-values.XXXXXX")
pids=()
finish() {
  local code=$? job
  for job in $(jobs -p); do kill -9 "$job" && wait "$job" || true; done 2>/dev/null
  rm -rf "$work"/data* "$work/load"
  echo "logs: $work"
  exit "$code"
}
trap finish EXIT
go build -C "$here/control-plane" -o "$work/load" .

now() { date +%s%3N; }
address() { echo "127.0.0.1:$((${PORT:-24700} + 10 * $1 + $2))"; } # NODE KIND; 0 is for clients
peers() { for n in $(seq "$nodes"); do echo "n$n=$1$(address "$n" 1)"; done | paste -sd,; }
status() { curl -sf "http://$(address "$1" 0)/v3/maintenance/status" -d '{}' | jq -r "$2"; }
total() { for pid in "${pids[@]}"; do awk "$2" "/proc/$pid/$1"; done | jq -s add; }
ticks() { total stat '{ print $14 + $15 }'; }
written() { total io '$1 == "write_bytes:" { print $2 }'; }
resident() { echo $(($(total status '$1 == "VmRSS:" { print $2 }') / 1024 / nodes)); }

start() {
  local n=$1 quota=0 flags=()
  if [ "$side" = etcd ]; then
    etcd --name "n$n" --data-dir "$work/data$n" --quota-backend-bytes $((32 << 30)) \
      --listen-client-urls "http://$(address "$n" 0)" --advertise-client-urls "http://$(address "$n" 0)" \
      --listen-peer-urls "http://$(address "$n" 1)" --initial-advertise-peer-urls "http://$(address "$n" 1)" \
      --initial-cluster "$(peers http://)" >>"$work/log$n" 2>&1 &
  else
    [ "$side" = heap ] || quota=$((keys * (size + 200) * 21 / 20))
    [ "$nodes" = 1 ] || flags=(--raft.enabled --raft.node-id="n$n" --raft.raft-addr="$(address "$n" 1)"
      --raft.raft-dir="$work/data$n/raft" --raft.initial-cluster="$(peers '')")
    KVSTORE_OPTS="-Xmx$heap -Xlog:gc:file=$work/gc$n-%p ${KVSTORE_OPTS:-}" "$dist/bin/kvstore" "${flags[@]}" \
      --storage.data-dir="$work/data$n" --etcd.addr="$(address "$n" 0)" --server.http-addr="$(address "$n" 2)" \
      --server.enable-grpc=false --storage.disk-quota-bytes=$quota >>"$work/log$n" 2>&1 &
  fi
  pids[n]=$!
}

await() {
  until curl -sf -o /dev/null "http://$(address "$1" 0)/v3/kv/range" -d '{"key":"AA=="}'; do
    kill -0 "${pids[$1]}" || { tail "$work/log$1" >&2; exit 1; }
    sleep 0.1
  done
}

stop() {
  { kill -9 "${pids[$1]}" && wait "${pids[$1]}"; } 2>/dev/null || true
  unset "pids[$1]"
}

restart() { # NODE NAME
  local began
  began=$(now)
  start "$1"
  await "$1"
  echo "$2: $(($(now) - began)) ms until a linearizable read"
}

endpoints() { for n in "${!pids[@]}"; do address "$n" 0; done | paste -sd,; }
pauses() { find "$work" -name 'gc*' -exec cat {} + | awk '/Pause.*ms$/' | sort; }

measure() { # LOAD FLAGS...
  local cpu bytes
  cpu=$(ticks) bytes=$(written)
  pauses >"$work/pauses"
  "$work/load" -at "$(endpoints)" -keys "$keys" -size "$size" -do "$@" >"$work/result"
  jq -r --arg load "$1" "(if \$load == \"fill\" then $keys else .n end) as \$n |"'
    "\($load): \($n) in \(.seconds | round) s, \($n / .seconds | round) a second, P99 \(.p99) ms, longest \(.max) ms, " +
    "\($cpu * 10000 / $n | round) µs of CPU each, \($bytes / $n * 100 | round / 100) bytes written for one, " +
    "\(.events) events, \(.failed) failed \(.why // "")"' --argjson cpu $(($(ticks) - cpu)) \
    --argjson bytes $((($(written) - bytes) / nodes / size)) "$work/result"
  pauses | comm -13 "$work/pauses" - | awk '{ ms = $NF + 0; long += ms > 50; if (ms > most) most = ms }
    END { if (NR) printf "  pauses: %d, of which %d above 50 ms; the longest %.0f ms\n", NR, long, most }'
}

for n in $(seq "$nodes"); do start "$n"; done
for n in $(seq "$nodes"); do await "$n"; done
term=$(status 1 .raftTerm)
echo "empty: $(resident) MB resident"
measure fill
if [ -n "$rate" ]; then measure paced -seconds "$seconds" -rate "$rate"; else measure update -seconds "$seconds"; fi
[ -z "${STEADY:-}" ] || measure paced -seconds 60 -rate "$STEADY"
measure get -seconds 10
echo "loaded: $(resident) MB resident, a folder of $(du -sm "$work/data1" | cut -f1) MiB," \
  "$(($(status 1 .raftTerm) - term)) elections"
[ "$side" = etcd ] || curl -sf "http://$(address 1 2)/metrics" | grep -E '^raftkv_(history_evicted|value_moved)' || true

node=1
[ "$nodes" = 1 ] || [ "$(status 1 '.leader == .header.member_id')" = false ] || node=2
stop "$node"
restart "$node" restart
if [ "$nodes" != 1 ] && [ "${ABSENT:-60}" != 0 ]; then
  stop "$node"
  measure update -seconds "${ABSENT:-60}" >/dev/null
  "$work/load" -at "$(endpoints)" -keys "$keys" -size "$size" -do paced -rate 200 -seconds 3600 &
  load=$!
  restart "$node" "catch-up at 200 updates a second"
  kill "$load"
  echo "in all: $(($(status "$node" .raftTerm) - term)) elections"
fi
if [ -n "${STEADY:-}" ] && [ "$side" != etcd ]; then
  for n in $(seq "$nodes"); do stop "$n"; done
  for n in $(seq "$nodes"); do KVSTORE_GC=-XX:+UseShenandoahGC start "$n"; done
  for n in $(seq "$nodes"); do await "$n"; done
  term=$(status 1 .raftTerm)
  measure paced -seconds 60 -rate "$STEADY"
  echo "with Shenandoah: $(resident) MB resident, $(($(status 1 .raftTerm) - term)) elections"
fi
! grep -h ERROR "$work"/log*
