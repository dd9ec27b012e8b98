#!/usr/bin/env bash
# Completes the distribution that Maven has prepared: records AOT caches in a training run, and packs the folder.
# Usage: make-dist.sh FOLDER. TRAINING_SECONDS sets the length of the load. ARCHIVE=no leaves out the tar.gz.
set -euo pipefail
dist=$(cd "$1" && pwd)
here=$(cd "$(dirname "$0")" && pwd)
[ -f "$dist/NOTICE" ] || { echo "make-dist.sh: this build lacks the licences; use make dist" >&2; exit 1; }
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# JAVA is the Java that bin/kvstore will use here: a cache fits only the JVM that recorded it. If this Java has no
# compiler, set TRAINING_JAVA to another Java for running Training.java.
JAVA=
home=$dist
. "$dist/bin/find-java"
export JAVA_HOME=${JAVA%/bin/java}
[[ $JAVA_HOME = /* ]] || JAVA_HOME=$PWD/$JAVA_HOME

rm -f "$dist"/lib/*.aot "$dist.tar.gz"
"${TRAINING_JAVA:-$JAVA}" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow \
  --enable-native-access=ALL-UNNAMED -cp "$dist/lib/*" "$here/Training.java" "$dist" "$work" "${TRAINING_SECONDS:-15}"

# Runs PROGRAM --version with these flags for the JVM. If it fails, prints its output and what it was for.
run() { # PURPOSE PROGRAM FLAGS
  local output
  output=$(cd "$work" && KVSTORE_GC='' KVSTORE_OPTS=$3 KVCLI_OPTS=$3 "$dist/bin/$2" --version 2>&1) && return
  printf '%s\nmake-dist.sh: the JVM could not %s; its messages are above\n' "$output" "$1" >&2
  return 1
}

# The JVM could record and create a cache in one run, but then it starts a second JVM by itself, which does not find
# the modules: the scripts pass the folder lib as an open file.
create() { # PROGRAM CACHE
  local errors='-Xlog:aot*=error:stderr'
  run "create $2.aot" "$1" "-XX:AOTMode=create -XX:AOTConfiguration=$2.conf -XX:AOTCache=$2.aot $errors"
  # The JVM silently ignores a cache that does not fit, except in this mode. Small heaps get the serial collector.
  run "use $2.aot" "$1" "-XX:AOTMode=on -XX:AOTCache=$2.aot $errors"
  run "use $2.aot with the serial collector" "$1" "-XX:AOTMode=on -XX:AOTCache=$2.aot -XX:+UseSerialGC $errors"
}
{
  create kvcli kvcli
  create kvcli kvcli-grpc
} &
client=$!
create kvstore raftkv &
failed=
wait $! || failed=yes
wait "$client" || failed=yes
[ -z "$failed" ] || exit 1
mv "$work"/*.aot "$dist/lib/"
echo "$dist"
if [ "${ARCHIVE:-yes}" = yes ]; then
  tar -C "$(dirname "$dist")" -czf "$dist.tar.gz" "$(basename "$dist")"
  echo "$dist.tar.gz"
fi
