#!/usr/bin/env bash
# Runs PIT on the subjects of subjects.txt, and prints the mutants that no test notices. The tests must be compiled.
# PIT's Maven plugin works module by module, but a subject spans modules. Usage: run.sh [SUBJECT...]
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../.."
JAVA=
# shellcheck source=/dev/null
. bootstrap/src/dist/bin/find-java
quick=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1)
mapfile -t subjects < <(grep -o '^[a-z]\+' "$here/subjects.txt" | uniq)

fail() {
  echo "mutations: $1" >&2
  exit 1
}
commas() { printf '%s\n' "$@" | tr : '\n' | awk '!seen[$0]++' | paste -sd,; }

# Usage: mutate SUBJECT FOLDER
mutate() {
  local name file target class classes=() tests=() sources=() code=() path=()
  while read -r name; do
    file=$(git ls-files -co --exclude-standard {domain,application,adapters-{raft,storage},bootstrap}"/*/$name.java")
    [ -f "$file" ] || fail "subjects.txt names $name, which must be one file, but is: ${file:-none}"
    target=$PWD/${file%%/src/*}/target
    class=$(sed 's|.*/java/||; s|\.java$||; y|/|.|' <<<"$file")
    if [[ $name = *Test ]]; then
      tests+=("$class" "$class\$*")
      path+=("$target"/{test-,}classes "$(cat "$target/test-class-path")")
    else
      classes+=("$class" "$class\$*")
      code+=("$target/classes")
      sources+=("$PWD/${file%%/java/*}/java")
    fi
  done < <(sed -n "s/^$1 //p" "$here/subjects.txt" | tr ' ' '\n')
  rm -rf "$2"
  mkdir -p "$2/tmp"
  # A mutant may write or delete the wrong file, so the tests run in an empty folder.
  (cd "$2/tmp" && "$JAVA" "${quick[@]}" -cp "$(cat "$here/target/libraries")" \
    org.pitest.mutationtest.commandline.MutationCoverageReport --reportDir "$2" --outputFormats XML,HTML \
    --targetClasses "$(commas "${classes[@]}")" --targetTests "$(commas "${tests[@]}")" \
    --classPath "$(commas "${code[@]}" "${path[@]}")" --mutableCodePaths "$(commas "${code[@]}")" \
    --sourceDirs "$(commas "${sources[@]}")" --threads "$(getconf _NPROCESSORS_ONLN)" \
    --jvmArgs "$(IFS=, && echo "${quick[*]}"),-Xmx1g,-XX:MetaspaceSize=256m,-Djava.io.tmpdir=$2/tmp") >"$2/log" 2>&1 ||
    fail "PIT failed; see $2/log"
}

# Usage: report SUBJECT FOLDER
report() {
  awk -F "'" -v subject="$1" '
    function tag(name, parts) { split($0, parts, "</?" name ">"); return parts[2] }
    !/^<mutation / { next }
    { total++; count[$4]++ }
    $4 != "KILLED" && $4 != "TIMED_OUT" {
      line = tag("sourceFile") ":" tag("lineNumber") ": " $4 ": " tag("description")
      gsub(/[a-z]+\//, "", line)
      gsub(/&quot;/, "\"", line)
      print "  " line | "sort -V"
    }
    END {
      printf "%s: %d/%d killed, %d of them by a timeout\n", subject, count["KILLED"] + count["TIMED_OUT"], total,
        count["TIMED_OUT"]
      fflush()
      close("sort -V")
    }' "$2/mutations.xml"
}

# shellcheck disable=SC2086 # MVN is a command with flags
[ "$here/target/libraries" -nt "$here/pom.xml" ] || ${MVN:-mvn -B -ntp} -q -f "$here/pom.xml" \
  dependency:build-classpath -Dmdep.outputFile=target/libraries -Dmdep.regenerateFile
[ $# != 0 ] || set -- "${subjects[@]}"
for subject; do
  [[ " ${subjects[*]} " = *" $subject "* ]] || fail "there is no subject '$subject', only: ${subjects[*]}"
  mutate "$subject" "$here/target/$subject"
  report "$subject" "$here/target/$subject"
done
