#!/usr/bin/env bash
# Builds all files of a release into target/release, and publishes nothing. Needs Linux, for the packages. CACHES=no
# leaves out the AOT caches, which need minutes of load. PACKAGES=no leaves out the files with a Java runtime.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
JAVA=
# shellcheck source=/dev/null
. bootstrap/src/dist/bin/find-java
export JAVA_HOME=${JAVA%/bin/java} MVN=${MVN:-mvn -B -ntp}
version=$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)
name=raftkv-$version
chart=deploy/kubernetes/raftkv
grep -qxF "appVersion: \"${version%-SNAPSHOT}\"" $chart/Chart.yaml ||
  { echo "release.sh: set appVersion in $chart/Chart.yaml to ${version%-SNAPSHOT}" >&2; exit 1; }

# The directory gets its name once it is complete.
out=$PWD/target/release.unfinished
rm -rf "$out" target/release
mkdir -p "$out"

echo "Building $version+$(.mvn/commit), with sources, Javadoc and the SBOM"
$MVN -q deploy cyclonedx:makeAggregateBom -Dmaven.test.skip -Drelease.directory="$out" -am \
  -pl bootstrap/spring,adapters-grpc/client/testing,application/testkit,bootstrap/embedded,deploy/operator

echo "Packing the archives, the packages and the chart, for several minutes"
pack() { tar -C "$(dirname "$1")" --owner=0 --group=0 -czf "$out/$2" "$(basename "$1")"; }
[ "${CACHES:-yes}" = no ] || ARCHIVE=no bootstrap/src/train/make-dist.sh "bootstrap/target/dist/$name" >/dev/null
pack "bootstrap/target/dist/$name" "$name.tar.gz"
pack "deploy/operator/target/dist/raftkv-operator-$version" "raftkv-operator-$version.tar.gz"
pack $chart "raftkv-$(sed -n 's/^version: //p' $chart/Chart.yaml).tgz"
if [ "${PACKAGES:-yes}" = yes ]; then
  deploy/packages/build.sh
  cp bootstrap/target/packages/raftkv* "$out"
fi

sums=$(cd "$out" && find . -type f -printf '%P\0' | sort -z | xargs -0 sha256sum)
echo "$sums" >"$out/SHA256SUMS"
mv "$out" target/release
du -sh target/release/*
