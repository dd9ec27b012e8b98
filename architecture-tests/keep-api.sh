#!/usr/bin/env bash
# Builds a commit, and keeps its public signatures. CompatibilityTest then compares the code with only that commit.
# Usage: keep-api.sh COMMIT. Needs Maven, and a JDK 25 or newer in JAVA_HOME.
set -euo pipefail
commit=${1:?usage: keep-api.sh COMMIT}
java=${JAVA_HOME:?must name a JDK 25 or newer}/bin/java
cd "$(dirname "$0")/.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

git archive "$commit" | tar -x -C "$work"
(
  cd "$work"
  "$(command -v mvn || echo ./mvnw)" -B -q compile -Dmaven.test.skip -am \
    -pl "$(git -C "$OLDPWD" grep -l '<unpublished>false' "$commit" -- '*/pom.xml' | sed 's/^[^:]*://' | paste -sd,)"
)
"$java" architecture-tests/src/test/java/io/raftkv/architecture/PublicApi.java "$work" "$work/api.jar.gz"
kept=architecture-tests/src/test/resources/api
rm -f "$kept"/*
mv "$work/api.jar.gz" "$kept/$(git rev-parse --short=8 "$commit^{commit}").jar.gz"
ls "$kept"/*
