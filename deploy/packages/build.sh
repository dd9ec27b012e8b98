#!/usr/bin/env bash
# Makes packages from a finished build, for machines like this one: a .deb, an .rpm and a tar.gz, each with a Java
# runtime. They are in bootstrap/target/packages. PACKAGE_VERSION sets another version. CACHES=no leaves out the start
# caches, which need a minute of load. DIST names a copy of the build's distribution.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../.." && pwd)
dist=${DIST:-$(echo "$root"/bootstrap/target/dist/raftkv-*/)}
[ -f "$dist/NOTICE" ] || { echo "build.sh: there is no finished build; use make packages" >&2; exit 1; }
name=$(basename "$dist")
out=$root/bootstrap/target/packages

case $(uname -s)-$(uname -m) in
  Linux-x86_64) deb=amd64 rpm=x86_64 ;;
  Linux-aarch64) deb=arm64 rpm=aarch64 ;;
  *) echo "build.sh: packages can be built on Linux only, on x86-64 or ARM64" >&2; exit 1 ;;
esac

JAVA=
. "$dist/bin/find-java"
jdk=${JAVA%/bin/java}
[ -x "$jdk/bin/jlink" ] || { echo "build.sh: $jdk has no jlink; set JAVA_HOME to a JDK" >&2; exit 1; }
# "~" sorts a version before its release, and the time of the commit sorts the builds of a version.
version=${PACKAGE_VERSION:-${name#raftkv-}}
if [ "$version" != "${version%-SNAPSHOT}" ]; then
  version="${version%-SNAPSHOT}~$(TZ=UTC git -C "$root" log -1 --format=%cd --date=format-local:%Y%m%d%H%M%S \
    2>/dev/null || date -u +%Y%m%d%H%M%S)"
fi

# The tar.gz: the distribution with a Java runtime, and caches that this runtime recorded.
echo "Creating the Java runtime"
rm -rf "$out"
folder=$out/$name-linux-$rpm
mkdir -p "$out"
cp -rp "$dist" "$folder"
rm -f "$folder"/libexec/*.aot
"$jdk/bin/java" "$here/TrimJars.java" "$folder/lib" &
"$here/link-java.sh" "$jdk" "$folder/java"
wait $!
# A cache fits only files with the times of the recording, and an .rpm has one time for all of its files.
time=$(date -u -r "$(echo "$folder"/lib/picocli-*.jar)" +%FT%TZ)
find "$folder" -exec touch -h -d "$time" {} +
if [ "${CACHES:-yes}" = yes ]; then
  "$folder/bin/raftkv" train >/dev/null
fi
echo "Packing the .deb, the .rpm and the tar.gz with that runtime"

# The files of the .deb and the .rpm.
files=$out/files
home=$files/usr/lib/raftkv
mkdir -p "$files"/usr/{bin,lib/systemd/system,share/bash-completion/completions,share/doc/raftkv} "$files/etc/raftkv"
cp -rpl "$folder" "$home"
for program in kvstore kvcli raftkv; do
  ln -s "../lib/raftkv/bin/$program" "$files/usr/bin/$program"
done
ln -s ../lib/raftkv/bin/etcd "$files/usr/bin/raftkv-etcd"
sed -e '1,/^#$/d' -e 's|/opt/raftkv|/usr/lib/raftkv|g' "$root/deploy/systemd/raftkv.service" \
  >"$files/usr/lib/systemd/system/raftkv.service"
"$folder/bin/kvcli" completion bash >"$files/usr/share/bash-completion/completions/kvcli"
{
  cat "$root/LICENSE"
  printf '\nThe files and folders that the following notice names are in /usr/lib/raftkv.\n\n'
  cat "$dist/NOTICE"
} >"$files/usr/share/doc/raftkv/copyright"
# A new server listens on this machine only, because access control is off.
sed -e 's|^#   bin/kvstore --config config/kvstore.yaml|#   systemctl restart raftkv|' \
  -e 's|bin/kvstore --help|kvstore --help|' \
  -e 's|^#server:|server:            # for other machines: first set auth and tls, then ":8080" and ":9090"|' \
  -e 's|^#\(  [a-z]*_addr: "\)\(:[89]0[89]0"\)|\1127.0.0.1\2|' \
  "$dist/config/kvstore.yaml" >"$files/etc/raftkv/kvstore.yaml"
chmod -R u=rwX,go=rX "$files"
chmod 0750 "$files/etc/raftkv"
chmod 0640 "$files/etc/raftkv/kvstore.yaml"

mkdir "$out/deb"
cp "$here"/deb/* "$out/deb/"
sed -i "s/^Version:.*/Version: $version/; s/^Architecture:.*/Architecture: $deb/" "$out/deb/control"
tar -C "$files" --sort=name --owner=root:0 --group=root:0 -cf "$out/files.tar" ./etc ./usr
tar -C "$out" --owner=0 --group=0 -czf "$folder.tar.gz" "$(basename "$folder")" &
# shellcheck disable=SC2086 # MVN is a command with flags
${MVN:-mvn -B -ntp} -q -f "$here/pom.xml" package -Dout="$out" -Dpackage.version="$version" -Dtime="$time" \
  -Ddeb="raftkv_${version}_$deb.deb" -Drpm="raftkv-$version-1.$rpm.rpm" -Drpm.architecture="$rpm"
wait $!
rm -rf "$out/deb" "$files" "$out/files.tar" "$folder"
echo "The packages are in ${out#"$root"/}"
