#!/usr/bin/env bash
# Creates certificates for development and trials with openssl, signed by an authority of their own.
# Usage: certs.sh [FOLDER]   (./certs)
# CLIENT (admin) is the name of the client. HOSTS holds more names and addresses of the servers, separated by spaces.
# FORCE=1 replaces existing certificates.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)
folder=${1:-$root/certs}
client=${CLIENT:-admin}
authority_days=3650
days=397
nodes=(node1 node2 node3)

die() {
  echo "certs: $*" >&2
  exit 1
}

command -v openssl >/dev/null || die "openssl is not on the PATH; install it"
[[ $client =~ ^[A-Za-z0-9._@-]{1,64}$ ]] ||
  die "CLIENT=$client: a name is 1 to 64 letters, digits, dots, dashes, underscores, @"
if [ -e "$folder/ca-cert.pem" ] || [ -e "$folder/ca-key.pem" ]; then
  [ "${FORCE:-}" = 1 ] ||
    die "$folder has certificates already; FORCE=1 replaces all of them, and the old ones are no longer trusted"
fi
umask 077
mkdir -p "$folder"
# Create all files in a temporary folder and move them at the end, so that a failure leaves the old files intact.
work=$(mktemp -d "$folder/.new.XXXXXX")
trap 'rm -rf "$work"' EXIT

run() {
  openssl "$@" 2>"$work/openssl.log" || die "openssl $1 failed: $(tail -n 3 "$work/openssl.log")"
}

# Prints names and addresses in openssl's format.
san() {
  local host list=()
  for host in "$@"; do
    if [[ $host == *:* || $host =~ ^[0-9]+(\.[0-9]+){3}$ ]]; then list+=("IP:$host"); else list+=("DNS:$host"); fi
  done
  (
    IFS=,
    echo "${list[*]}"
  )
}

# request FILE NAME: creates a key, and a request for its certificate. LibreSSL, the openssl of macOS, would spell out
# the parameters of the curve, and Java takes only its name.
request() {
  run req -new -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes \
    -subj "/CN=$2" -keyout "$work/$1-key.pem" -out "$work/request"
}

# issue FILE NAME USAGES [HOST...]: creates a key and a certificate for it, signed by the authority.
issue() {
  local file=$1 name=$2 usages=$3
  shift 3
  {
    echo "basicConstraints=critical,CA:FALSE"
    echo "keyUsage=critical,digitalSignature"
    echo "extendedKeyUsage=$usages"
    echo "subjectKeyIdentifier=hash"
    echo "authorityKeyIdentifier=keyid"
    [ $# -eq 0 ] || echo "subjectAltName=$(san "$@")"
  } >"$work/extensions"
  request "$file" "$name"
  run x509 -req -sha256 -days "$days" -in "$work/request" -CA "$work/ca-cert.pem" -CAkey "$work/ca-key.pem" \
    -set_serial "0x$(openssl rand -hex 16)" -extfile "$work/extensions" -out "$work/$file-cert.pem"
}

# The extensions of req -x509 would depend on the machine's openssl.cnf.
printf '%s\n' basicConstraints=critical,CA:TRUE keyUsage=critical,keyCertSign,cRLSign subjectKeyIdentifier=hash \
  >"$work/extensions"
request ca "RaftKV development authority"
run x509 -req -sha256 -days "$authority_days" -in "$work/request" -signkey "$work/ca-key.pem" \
  -set_serial "0x$(openssl rand -hex 16)" -extfile "$work/extensions" -out "$work/ca-cert.pem"
machine=$(hostname 2>/dev/null || true)
[ "$machine" != localhost ] || machine=
# Use one array that is never empty: bash 3.2, which macOS has, treats an empty array as unset.
read -ra names <<<"localhost 127.0.0.1 ::1 $machine ${HOSTS:-}"
# A single server only accepts connections. A cluster's node also opens connections to other nodes.
issue server server serverAuth "${names[@]}"
issue client "$client" clientAuth
for node in "${nodes[@]}"; do
  issue "$node" "$node" serverAuth,clientAuth "$node" "${names[@]}"
done
rm -f "$work/request" "$work/extensions" "$work/openssl.log"
chmod 0600 "$work"/*-key.pem
chmod 0644 "$work"/*-cert.pem
mv -f "$work"/*.pem "$folder"

cat <<LINES
Created in $folder, for development only (with ca-key.pem, anybody can act as any server or client):
  ca-cert.pem, ca-key.pem           the authority, for $authority_days days
  server-cert.pem, server-key.pem   a single server: $(san "${names[@]}"), $days days
  client-cert.pem, client-key.pem   the client $client
  node1- to node3-cert.pem, -key    the nodes of a cluster, as servers and clients
Use them:
  kvstore --tls.enabled             in the folder that contains certs/; --tls.enable-mtls makes clients show certificates
  kvcli --server https://localhost:8080 --tls --ca-cert $folder/ca-cert.pem \\
    --cert $folder/client-cert.pem --key $folder/client-key.pem get k
  curl --cacert $folder/ca-cert.pem --cert $folder/client-cert.pem --key $folder/client-key.pem https://localhost:8080/health
  TLS=1 make raft-cluster           three nodes with TLS on every link
LINES
