#!/usr/bin/env bash
# Sends the bursts of the overload benchmark to three nodes with heaps of 1 GB: directly, through HAProxy with
# deploy/haproxy/haproxy.cfg, and through nginx. Each gRPC connection also renews a lease of 5 s. Fails if a request
# fails or a lease ends. Needs Linux, Go, curl, jq, haproxy and nginx.
#
#   proxies.sh [BURST...]      large-puts, json-puts, small-puts, lists, watches or logins; all by default
#
# WAYS chooses among "direct haproxy nginx". DIST names another distribution, and PORT the first port.
set -euo pipefail
[ $# != 0 ] || set -- lists watches logins small-puts large-puts json-puts
here=$(cd "$(dirname "$0")" && pwd)
dist=${DIST:-$(echo "$here"/../target/dist/raftkv-*/)}
work=$(mktemp -d "${BENCH_DIR:-${TMPDIR:-/tmp}}/raftkv-proxies.XXXXXX")
port=${PORT:-24900} keys=20000
(cd "$here/control-plane" && go build -o "$work/load" .)
# shellcheck source=bootstrap/benchmarks/servers.sh
. "$here/servers.sh" "$dist" "$work" $((port + 20))

at() { echo "127.0.0.1:$((port + $1))"; }
nodes=$(at 1),$(at 2),$(at 3)
declare -A grpc=([direct]=$nodes [haproxy]=$(at 4) [nginx]=$(at 5))
declare -A json=([direct]=$nodes [haproxy]=$(at 6) [nginx]=$(at 7))

create_cluster store raftkv 3
for n in 1 2 3; do
  start_node store "$n" "KVSTORE_OPTS=-Xmx1g ${KVSTORE_OPTS:-}" --server.enable-grpc=false "--etcd.addr=$(at "$n")" \
    --auth.enabled=false
done
for n in 1 2 3; do
  curl -sf --retry 60 --retry-delay 1 --retry-all-errors -o /dev/null "http://${client[store/$n]}/ready"
  export "RAFTKV_$n=127.0.0.1" "RAFTKV_HTTP_$n=${client[store/$n]#*:}" "RAFTKV_GRPC_$n=$((port + n))"
done

# The shipped file has no port for etcd's JSON gateway.
cat >"$work/json.cfg" <<END
listen json
  bind ${json[haproxy]}
  server n1 $(at 1)
  server n2 $(at 2)
  server n3 $(at 3)
END
BIND_HTTP=$(at 8) BIND_GRPC=${grpc[haproxy]} BIND_STATS=$(at 9) \
  haproxy -db -f "$dist/deploy/haproxy/haproxy.cfg" -f "$work/json.cfg" >"$work/haproxy.log" 2>&1 &
cat >"$work/nginx.conf" <<END
daemon off; master_process off; pid nginx.pid; worker_rlimit_nofile 8192;
events { worker_connections 4096; }
http {
  access_log off; client_max_body_size 0; keepalive_requests 1000000;
  client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
  upstream nodes { server $(at 1); server $(at 2); server $(at 3); keepalive 256; }
  upstream gateways { server $(at 1); server $(at 2); server $(at 3); }
  server { listen ${grpc[nginx]} http2; location / { grpc_pass grpc://nodes; } }
  server { listen ${json[nginx]}; location / { proxy_pass http://gateways; proxy_http_version 1.1; } }
}
END
(ulimit -n 8192 && exec nginx -p "$work" -c nginx.conf -e nginx.log) &
"$work/load" -at "$nodes" -do fill -keys $keys >/dev/null

# Prints the seconds, failures, lost leases, slowest renewal and last error of a burst. Usage: measure WAY BURST
measure() {
  if [ "$2" = json-puts ]; then # HTTP/1.1 has one request on a connection, and so no renewal beside it
    "$work/load" -at "${json[$1]}" -do greedy -case "burst-$2" | tail -n 1 | jq -r '[.Seconds, .Failed, 0, "-", .Why] | @tsv'
  else
    "$work/load" -at "${grpc[$1]}" -do overload -case "burst-$2" -keys $keys -seconds 0.1 -recovery 1ms -own-leases |
      jq -r '[.greedy_seconds, .greedy_failed + .failed, .greedy_lost_leases + .lost_leases, .greedy_renewal_max,
        .greedy_why // .why] | @tsv'
  fi
}

code=0
echo '| burst | way | seconds | failures | lost leases | slowest renewal, ms | peak memory of a node, MB |'
for burst; do
  for way in ${WAYS:-direct haproxy nginx}; do
    for pid in "${pids[@]}"; do echo 5 >"/proc/$pid/clear_refs"; done # forgets the peak
    result=$(measure "$way" "$burst")
    IFS=$'\t' read -r seconds failures lost renewal why <<<"$result"
    peak=$(for pid in "${pids[@]}"; do awk '/^VmHWM/ { print int($2 * 1024 / 1e6) }' "/proc/$pid/status"; done |
      sort -n | tail -n 1)
    LC_ALL=C printf '| %s | %s | %.1f | %s | %s | %s | %s | %s\n' \
      "$burst" "$way" "$seconds" "$failures" "$lost" "$renewal" "$peak" "$why"
    [ "$failures$lost" = 00 ] || code=1
  done
done
exit "$code"
