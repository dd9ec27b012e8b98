#!/usr/bin/env bash
# Creates the contents of the image from a finished build: FOLDER/java, a Java runtime without compilers and
# similar tools, and FOLDER/raftkv, the distribution with its AOT caches. Usage: install.sh FOLDER
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
to=$1
jdk=${JAVA_HOME:?needs a JDK of 25 or newer}
"$root/deploy/packages/link-java.sh" "$jdk" "$to/java"
cp -r "$root"/bootstrap/target/dist/raftkv-*/ "$to/raftkv"
"$jdk/bin/java" "$root/deploy/packages/TrimJars.java" "$to/raftkv/lib"
# A cache fits only jars with the same time, which an image's layers may round to the next second.
touch -d "@$(date +%s)" "$to"/raftkv/lib/*.jar
JAVA_HOME="$to/java" "$to/raftkv/bin/raftkv" train
