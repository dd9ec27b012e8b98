#!/usr/bin/env bash
# Builds all files of a release into target/release. Publishes and installs nothing. Needs Linux, for the packages.
# PACKAGES=no leaves out the files with a Java runtime, and CACHES=no their AOT caches. IMAGE names the repository of
# the server's image for the chart; the operator's is then IMAGE-operator.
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

step() { printf '[%3d s] %s\n' "$SECONDS" "$1"; }
pack() { tar -C "$(dirname "$1")" --owner=0 --group=0 -czf "$out/$2" "$(basename "$1")"; }

# Adds a module to the Maven repository. mvn deploy would also write into the user's own repository.
add_module() { # FOLDER ARTIFACT
  local folder=$out/maven/io/raftkv/$2/$version file
  mkdir -p "$folder"
  cp "$1/pom.xml" "$folder/$2-$version.pom"
  for file in "$1/target/$2-$version"{,-sources,-javadoc}.jar; do
    [ ! -f "$file" ] || cp "$file" "$folder"
  done
  for file in "$folder"/*; do
    sha1sum <"$file" | cut -d ' ' -f 1 >"$file.sha1"
    md5sum <"$file" | cut -d ' ' -f 1 >"$file.md5"
  done
}

# The packages take longest, and mostly use one core. So they begin first, from a copy, and the rest runs beside them.
packages=
if [ "${PACKAGES:-yes}" = yes ]; then
  step "Building the server $version+$(.mvn/commit)"
  $MVN -q package -Dmaven.test.skip -pl bootstrap -am
  mkdir "$out/server"
  cp -rp "bootstrap/target/dist/$name" "$out/server/"
  DIST=$out/server/$name deploy/packages/build.sh | while read -r line; do step "$line"; done &
  packages=$!
  trap wait EXIT
fi

step "Building the libraries with sources and Javadoc, the operator and the SBOM"
# shellcheck disable=SC2086 # MVN is a command with flags
nice -n 19 $MVN -q package cyclonedx:makeAggregateBom -Dmaven.test.skip -Drelease.directory="$out" -am \
  -pl adapters-grpc/client/testing,application/testkit,bootstrap/embedded,deploy/operator \
  -pl bootstrap/member/spring,bootstrap/shedlock,bootstrap/spring/integration

step "Collecting the Maven artifacts"
add_module . raftkv
sed -n 's|.*<module>\(.*\)</module>|\1|p' pom.xml | while read -r module; do
  ! grep -qF '<unpublished>false' "$module/pom.xml" ||
    add_module "$module" "$(sed -n 's|^  <artifactId>\(.*\)</artifactId>|\1|p' "$module/pom.xml")"
done

step "Packing the chart, and the archives for any Java"
cp -r $chart "$out/raftkv"
[ -z "${IMAGE:-}" ] || sed -i -E "s#^( +repository: )raftkv(-operator)?\$#\\1$IMAGE\\2#" "$out/raftkv/values.yaml"
pack "$out/raftkv" "raftkv-$(sed -n 's/^version: //p' $chart/Chart.yaml).tgz"
rm -r "$out/raftkv"
pack "deploy/operator/target/dist/raftkv-operator-$version" "raftkv-operator-$version.tar.gz"
rm -f "bootstrap/target/dist/$name"/libexec/*.aot # they would fit only this machine's build of Java
pack "bootstrap/target/dist/$name" "$name.tar.gz"

if [ -n "$packages" ]; then
  wait "$packages"
  rm -r "$out/server"
  cp bootstrap/target/packages/raftkv* "$out"
fi

step "Computing the checksums"
sums=$(cd "$out" && find . -type f -printf '%P\0' | sort -z | xargs -0 sha256sum)
echo "$sums" >"$out/SHA256SUMS"
mv "$out" target/release
step "The release is in target/release"
du -sh target/release/*
