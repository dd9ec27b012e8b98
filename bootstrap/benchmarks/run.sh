#!/usr/bin/env bash
# Runs the benchmarks one after the other and writes a report in Markdown. "quick" takes less time than "full", but its
# figures mean little. docs/benchmarks.md explains what is measured.
# Usage: run.sh [full|quick] [REPORT]
# Environment: DIST     the distribution; by default the one that make dist has built
#              BENCH_DIR  the folder for data during the run, on a real disk and not on a file system in memory
#              PORT     the first of the ports on which the servers listen; by default any free ones
#              SECTIONS   the parts to run; by default all of one node: machine jmh one-node;
#                         "machine cluster" for HTTP on three nodes,
#                         "machine kubernetes everyday control-plane claims jmh one-key check-perf shards
#                         restart" beside etcd, "machine zookeeper curator" beside ZooKeeper,
#                         "overload" for fairness, "interfaces" for each feature through each interface
#              ROUNDS               the rounds of kubernetes, overload and zookeeper
#              CASES, SIDES         the cases of overload, control-plane or interfaces; the stores of overload
#              VARIANT    NAME=value: everyday, control-plane and put-cpu compare RaftKV with this variable and without
#              LOAD       the program in control-plane, if it is built already
#              DOCS       a document in which the report replaces the text between two marks
# A section or row that fails is marked in the report. The others still run, and the exit status is 1.
set -euo pipefail
cd "$(dirname "$0")/../.."
effort=${1:-full}
report=${2:-target/benchmarks.md}
dist=${DIST:-$(echo bootstrap/target/dist/raftkv-*/ | cut -d' ' -f1)}
folder=${BENCH_DIR:-bootstrap/benchmarks/target/data}
sections=${SECTIONS:-machine jmh one-node}
lib=bootstrap/benchmarks/target/lib
load=${LOAD:-$PWD/bootstrap/benchmarks/target/load}
logs=${report%.md}-logs
begin="<!-- report: generated -->"
end="<!-- end of report -->"

fail() {
  echo "run.sh: $1" >&2
  exit 1
}
case $effort in full | quick) ;; *) fail "the effort is full or quick, not $effort" ;; esac
case ${KEYS:-}${FIRST:-}${SECOND:-}${ROUNDS:-} in *[!0-9]*) fail "KEYS, FIRST, SECOND and ROUNDS take only digits" ;; esac
case ${VARIANT:-a=} in [!=]*=*) ;; *) fail "VARIANT is NAME=value, such as KVSTORE_OPTS=-Xmx1g" ;; esac
# Nothing would read a misspelt variable, and both sides would be equal. The server checks the names of its settings.
case ${VARIANT:-} in
  '' | RAFTKV_*__*=* | KVSTORE_OPTS=* | KVSTORE_GC=* | KVSTORE_SMALL=* | KVSTORE_LARGE_VALUES=*) ;;
  JAVA_HOME=* | JAVA_TOOL_OPTIONS=* | JDK_JAVA_OPTIONS=* | MALLOC_ARENA_MAX=* | GLIBC_TUNABLES=* | LD_PRELOAD=*) ;;
  *) fail "VARIANT names the unknown variable ${VARIANT%%=*}; name a setting (RAFTKV_SECTION__KEY) or KVSTORE_OPTS, or add the variable to run.sh" ;;
esac
[ -d "$dist/bin" ] || fail "there is no distribution in $dist: run make dist first"
[ -d "$lib" ] || fail "the benchmarks are not built: run make dist first"
[ ! -f "$dist/libexec/raftkv.aot" ] || KVSTORE_OPTS=-XX:AOTMode=on "$dist/bin/kvstore" --version >/dev/null 2>&1 ||
  echo "run.sh: the servers cannot use the AOT cache of $dist; it needs the same JVM, and a copy needs cp -a" >&2
programs=
for name in $sections; do
  case $name in
    machine | jmh | zookeeper | curator | interfaces) ;;
    overload) [ "${SIDES:-}" = raftkv ] || programs="$programs etcd" ;;
    everyday | control-plane | claims | put-cpu) [ -n "${VARIANT:-}" ] || programs="$programs etcd" ;;
    *) programs="etcd wrk" ;;
  esac
done
case " $sections " in *" check-perf "*) programs="$programs etcdctl" ;; esac
case " $sections " in *" one-"* | *" cluster "*) programs="$programs h2load" ;; esac
for program in $programs; do
  command -v "$program" >/dev/null || fail "$program is not in the PATH; see docs/benchmarks.md"
done
if [ -n "$programs" ]; then
  # A Go program holds its build flags as text, which `go version -m` prints.
  ! LC_ALL=C grep -aqE $'^build\t-gcflags=.*-[Nl]([ "]|$)' "$(command -v etcd)" ||
    fail "$(command -v etcd) is built without optimisation; build one as in docs/benchmarks.md"
  [[ $(etcd --version) = *$'Version: 3.7.4\n'* ]] || echo "run.sh: the published figures are for etcd 3.7.4, not for this etcd" >&2
fi
case " $sections " in *" kubernetes "*)
  for program in kube-apiserver kube-controller-manager openssl; do
    command -v "$program" >/dev/null || fail "$program is not in the PATH; see docs/benchmarks.md"
  done ;;
esac
case " $sections " in *" control-plane "* | *" restart "* | *" overload "* | *" everyday "* | *" claims "* |\
  *" put-cpu "*)
  [ -n "${LOAD:-}" ] || go build -C bootstrap/benchmarks/control-plane -o "$load" . ||
    fail "cannot build the load of a control plane; install the Go that its go.mod names" ;;
esac
if [ -n "${DOCS:-}" ]; then
  grep -qxF "$begin" "$DOCS" && grep -qxF "$end" "$DOCS" || fail "$DOCS lacks the marks $begin and $end"
fi

# Use the same Java as the distribution for measurements within one process.
. "$dist/bin/find-java"
export JAVA_HOME="${JAVA%/bin/java}"
flags="-XX:+UseG1GC -XX:MaxGCPauseMillis=25 -XX:+UseCompactObjectHeaders -XX:+ExitOnOutOfMemoryError"

measure() { # SECTION FLAGS...
  local section=$1
  shift
  # Use the class path, not modules: JMH finds its benchmarks there, and passes the class path to its processes.
  # shellcheck disable=SC2086
  "$JAVA" $flags -Xlog:disable -Xlog:all=error:stderr -XX:+DisplayVMOutputToStderr \
    --enable-native-access=ALL-UNNAMED "$@" -Draftkv.bench.dir="$folder" -Draftkv.bench.port="${PORT:-0}" \
    -Draftkv.bench.load="$load" -Draftkv.bench.logs="$logs" -Draftkv.bench.rounds="${ROUNDS:-}" \
    -Draftkv.bench.dist="$dist" -cp "$lib/*" io.raftkv.benchmarks.Benchmarks "$section" "$effort"
}

section() {
  case $1 in
    # A fixed heap size, so that no figure depends on when the heap grows.
    # JMH itself still uses methods of which the JDK warns.
    jmh) measure jmh -Xms3g -Xmx3g --sun-misc-unsafe-memory-access=allow ;;
    # The prober's own optimizing compiler would take processor time from the servers.
    kubernetes) measure kubernetes -XX:TieredStopAtLevel=1 ;;
    overload)
      measure overload -XX:TieredStopAtLevel=1 -Draftkv.bench.cases="${CASES:-}" -Draftkv.bench.sides="${SIDES:-}"
      ;;
    everyday | control-plane | claims | put-cpu | interfaces)
      measure "$1" -Draftkv.bench.cases="${CASES:-}" -Draftkv.bench.variant="${VARIANT:-}"
      ;;
    *) measure "$1" ;;
  esac
}

mkdir -p "$(dirname "$report")"
rm -rf "$folder"
failed=
trap 'exit 130' INT # Ctrl-C ends the run, not only one section
{
  if [ "$effort" = quick ]; then
    echo "**A quick trial, whose figures mean little.**"
    echo
  fi
  for name in $sections; do
    echo "run.sh: $name, from $(date +%T) on" >&2
    if ! text=$(section "$name"); then
      failed="$failed $name"
      text="**The section \`$name\` has failed.**"
    elif [[ $text = *'**Failed: '* ]]; then
      failed="$failed $name"
    fi
    printf '%s\n' "$text"
    printf '%s\n\n' "$text" >&2
    echo
  done
  echo "Servers run by \`bin/kvstore\`. JVM flags of the measuring process: \`$flags\`"
} >"$report.part"
mv "$report.part" "$report"
rm -rf "$folder"
if [ -n "${DOCS:-}" ]; then
  awk -v begin="$begin" -v end="$end" -v report="$report" '
    $0 == end { inside = 0 }
    !inside { print }
    $0 == begin {
      inside = 1
      print ""
      while ((getline line < report) > 0) print line
      print ""
    }
  ' "$DOCS" >"$DOCS.part"
  cat "$DOCS.part" >"$DOCS"
  rm "$DOCS.part"
fi
echo "run.sh: the report is in $report" >&2
[ -z "$failed" ] || fail "these sections have failed:$failed"
