#!/usr/bin/env bash
# Builds etcd's own etcdctl and etcdutl, unchanged, in FOLDER/bin. FOLDER/licenses gets the licences and notices of Go
# and of each module that is linked in. Usage: etcd-tools.sh FOLDER
set -euo pipefail
version=v3.7.4
tools=(go.etcd.io/etcd/{etcdctl,etcdutl}/v3)
to=$(realpath -m "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export GOTOOLCHAIN=auto CGO_ENABLED=0
echo 'module tools' >go.mod # go install refuses etcd's modules, which replace others
go get "${tools[@]/%/@$version}"
go build -ldflags='-s -w' -o "$to/bin/" "${tools[@]}"

install -D -m 0644 -t "$to/licenses/go" "$(go env GOROOT)"/{LICENSE,PATENTS}
go list -deps -f '{{with .Module}}{{.Path}}@{{.Version}} {{.Dir}}{{end}}' "${tools[@]}" | sort -u |
  while read -r module folder; do
    cd "$folder"
    find . -type f -regextype egrep -iregex '.*/(licen[cs]e|copying|notice|patents)[^/]*' ! -name '*.go' \
      -exec install -D -m 0644 {} "$to/licenses/$module/{}" \;
    grep -rqsE 'Apache License|Permission is hereby granted|Redistribution and use' "$to/licenses/$module" ||
      { echo "etcd-tools.sh: $module has no Apache, MIT or BSD licence; review it" >&2; exit 1; }
  done
