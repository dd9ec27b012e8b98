#!/usr/bin/env bash
# Fills a store through etcd's API, updates and reads random keys, kills a node and starts it again. With three nodes,
# a follower then misses many writes, and catches up under load. Needs Go, jq, and `etcd` for that side.
# docs/benchmarks.md has the results.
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
port=${PORT:-24700}
# shellcheck source=bootstrap/benchmarks/servers.sh
. "$here/servers.sh" "$dist" "$work" $((port + 10))
go build -C "$here/control-plane" -o "$work/load" .

now() { date +%s%3N; }
address() { if [ "$side" = etcd ]; then echo "${client[store/$1]}"; else echo "127.0.0.1:$((port + $1))"; fi; } # NODE
status() { curl -sf "http://$(address "$1")/v3/maintenance/status" -d '{}' | jq -r "$2"; }
total() { for pid in "${pids[@]}"; do awk "$2" "/proc/$pid/$1"; done | jq -s add; }
ticks() { total stat '{ print $14 + $15 }'; }
written() { total io '$1 == "write_bytes:" { print $2 }'; }
resident() { echo $(($(total status '$1 == "VmRSS:" { print $2 }') / 1024 / nodes)); }

start() { # NODE SETTING...
  local quota=0
  if [ "$side" = etcd ]; then
    start_node store "$1" --quota-backend-bytes=$((32 << 30))
  else
    [ "$side" = heap ] || quota=$((keys * (size + 200) * 21 / 20))
    start_node store "$@" "KVSTORE_OPTS=-Xmx$heap -Xlog:gc:file=$work/gc$1-%p ${KVSTORE_OPTS:-}" \
      --etcd.addr="$(address "$1")" --server.enable-grpc=false --storage.disk-quota-bytes=$quota
  fi
}

await() {
  until curl -sf -o /dev/null "http://$(address "$1")/v3/kv/range" -d '{"key":"AA=="}'; do
    kill -0 "${pids[store/$1]}" || { tail "$work/store/n$1.log" >&2; exit 1; }
    sleep 0.1
  done
}

restart() { # NODE NAME
  local began
  began=$(now)
  start "$1"
  await "$1"
  echo "$2: $(($(now) - began)) ms until a linearizable read"
}

endpoints() { for n in $(seq "$nodes"); do [ -z "${pids[store/$n]:-}" ] || address "$n"; done | paste -sd,; }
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

if [ "$side" = etcd ]; then create_cluster store etcd "$nodes"; else create_cluster store raftkv "$nodes"; fi
for n in $(seq "$nodes"); do start "$n"; done
for n in $(seq "$nodes"); do await "$n"; done
term=$(status 1 .raftTerm)
echo "empty: $(resident) MB resident"
measure fill
if [ -n "$rate" ]; then measure paced -seconds "$seconds" -rate "$rate"; else measure update -seconds "$seconds"; fi
[ -z "${STEADY:-}" ] || measure paced -seconds 60 -rate "$STEADY"
measure get -seconds 10
echo "loaded: $(resident) MB resident, a folder of $(du -sm "$work/store/n1" | cut -f1) MiB," \
  "$(($(status 1 .raftTerm) - term)) elections"
[ "$side" = etcd ] || curl -sf "http://${client[store/1]}/metrics" | grep -E '^raftkv_(history_evicted|value_moved)' || true

node=1
[ "$nodes" = 1 ] || [ "$(status 1 '.leader == .header.member_id')" = false ] || node=2
kill_nodes "store/$node"
restart "$node" restart
if [ "$nodes" != 1 ] && [ "${ABSENT:-60}" != 0 ]; then
  kill_nodes "store/$node"
  measure update -seconds "${ABSENT:-60}" >/dev/null
  "$work/load" -at "$(endpoints)" -keys "$keys" -size "$size" -do paced -rate 200 -seconds 3600 &
  load=$!
  restart "$node" "catch-up at 200 updates a second"
  kill "$load"
  echo "in all: $(($(status "$node" .raftTerm) - term)) elections"
fi
if [ -n "${STEADY:-}" ] && [ "$side" != etcd ]; then
  kill_nodes "${!pids[@]}"
  for n in $(seq "$nodes"); do start "$n" KVSTORE_GC=-XX:+UseShenandoahGC; done
  for n in $(seq "$nodes"); do await "$n"; done
  term=$(status 1 .raftTerm)
  measure paced -seconds 60 -rate "$STEADY"
  echo "with Shenandoah: $(resident) MB resident, $(($(status 1 .raftTerm) - term)) elections"
fi
! grep -h ERROR "$work"/store/*.log
