#!/usr/bin/env bash
# Creates a Java runtime with the modules that RaftKV needs, without compilers and similar tools.
# Usage: link-java.sh JDK FOLDER
#
# Log4j needs most of java.se. The others: jdk.jcmd and jdk.jfr for diagnosis, jdk.management.agent for JMX,
# jdk.naming.dns for names in DNS, jdk.unsupported for the networking libraries. Of java.desktop, only the beans are
# used, so its libraries for fonts, images and sound are left out.
set -euo pipefail
"$1/bin/jlink" --output "$2" --add-modules \
  java.se,jdk.crypto.ec,jdk.jcmd,jdk.jfr,jdk.management,jdk.management.agent,jdk.naming.dns,jdk.net,jdk.unsupported \
  --strip-java-debug-attributes --no-header-files --no-man-pages --exclude-files='glob:/java.desktop/lib/**'
# Debian's JDK has its licence among its documents instead.
[ -f "$2/legal/java.base/LICENSE" ] || cp "$1/docs/copyright" "$2/legal/java.base/LICENSE"
# jlink could add four archives of classes, of 15 MB each. Only this one fits the flags of RaftKV's scripts.
"$2/bin/java" -Xshare:dump -XX:+UseCompactObjectHeaders -Xlog:disable -Xlog:all=error:stderr
