#!/usr/bin/env bash
# Copies a distribution to PREFIX/lib/raftkv, and links its programs into PREFIX/bin. Without PREFIX, takes a place that
# is on the PATH and that the user can write to. DESTDIR stages the files below another root.
# Usage: install.sh DISTRIBUTION
set -euo pipefail
dist=${1:?usage: install.sh DISTRIBUTION}
on_path() { [[ :$PATH: = *":$1:"* || :$PATH: = *":$1/:"* ]]; }

prefix=${PREFIX:-}
for candidate in "$HOME/.local" /usr/local "$HOME"; do
  if [ -z "$prefix" ] && on_path "$candidate/bin" && [[ $candidate != /usr/local || -w $candidate/bin ]]; then
    prefix=$candidate
  fi
done
prefix=${prefix:-$HOME/.local}
prefix=${prefix/#\~/$HOME} # not all shells expand it in an argument of make
[[ $prefix = /* ]] || prefix=$PWD/$prefix
prefix=${prefix%/}
bin=${DESTDIR:-}$prefix/bin
home=${DESTDIR:-}$prefix/lib/raftkv
if ! mkdir -p "$bin" "$home" || [ ! -w "$bin" ] || [ ! -w "$home" ]; then
  echo "install.sh: $prefix cannot be written; choose another place with PREFIX=DIRECTORY" >&2
  exit 1
fi

# Old jars must go. A configuration that the user may have edited stays. AOT caches need the jars' times.
for part in "$dist"/*; do
  [ "${part##*/}" = config ] || rm -rf "${home:?}/${part##*/}"
done
kept=nothing
[ ! -e "$home/config/kvstore.yaml" ] || kept=./config/kvstore.yaml
tar -C "$dist" --exclude="$kept" -cf - . | tar -C "$home" --no-same-owner -xf -
for program in kvstore kvcli raftkv; do
  ln -sf "../lib/raftkv/bin/$program" "$bin/$program"
done
echo "Installed kvstore, kvcli and raftkv in $bin"
on_path "$prefix/bin" || echo "Add $prefix/bin to your PATH to run them by their names."
