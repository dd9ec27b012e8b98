#!/usr/bin/env bash
# Completes the distribution that Maven has prepared: records its AOT caches, and packs the folder.
# Usage: make-dist.sh FOLDER. TRAINING_SECONDS sets the length of the load.
set -euo pipefail
dist=$(cd "$1" && pwd)
[ -f "$dist/NOTICE" ] || { echo "make-dist.sh: this build lacks the licences; use make dist" >&2; exit 1; }
rm -f "$dist.tar.gz"
"$dist/bin/raftkv" train
tar -C "$(dirname "$dist")" -czf "$dist.tar.gz" "$(basename "$dist")"
echo "$dist.tar.gz"
