#!/usr/bin/env bash
# Counts the puts that a new cluster of three nodes serves in its first 15 s. Each distribution gets its own Java
# client, in a new process with only the quick compiler. The distributions take turns.
# Usage: first-seconds.sh DIST...    environment: ROUNDS=3 PORT=21000
set -euo pipefail
port=${PORT:-21000}
work=$(mktemp -d)
nodes=()
stop() {
  [ ${#nodes[@]} = 0 ] || kill -9 "${nodes[@]}"
  wait 2>/dev/null
  nodes=()
}
trap 'stop; rm -rf "$work"' EXIT

javac -proc:none -cp "$1/lib/*" -d "$work" "$(dirname "$0")/load/FirstPuts.java"
members=n1=127.0.0.1:$((port + 1)),n2=127.0.0.1:$((port + 2)),n3=127.0.0.1:$((port + 3))
for _ in $(seq "${ROUNDS:-3}"); do
  for dist in "$@"; do
    for n in 1 2 3; do
      "$dist/bin/kvstore" --raft.enabled --raft.node-id="n$n" --raft.raft-addr="127.0.0.1:$((port + n))" \
        --raft.initial-cluster="$members" --server.http-addr="127.0.0.1:$((port + 10 + n))" \
        --server.grpc-addr="127.0.0.1:$((port + 20 + n))" --storage.data-dir="$work/data/n$n" >"$work/n$n.log" 2>&1 &
      nodes+=($!)
    done
    for n in 1 2 3; do
      curl -sf --retry 60 --retry-delay 1 --retry-all-errors "127.0.0.1:$((port + 10 + n))/ready" >/dev/null
    done
    puts=$(java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow \
      --enable-native-access=ALL-UNNAMED -cp "$work:$dist/lib/*" FirstPuts "127.0.0.1:$((port + 21))" \
      "127.0.0.1:$((port + 22))" "127.0.0.1:$((port + 23))")
    echo "$puts $dist"
    stop 2>/dev/null
    rm -rf "$work/data"
  done
done
