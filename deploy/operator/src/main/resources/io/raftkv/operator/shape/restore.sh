# Runs raftkv restore in a pod. The first argument is check or restore; the others are options of the tool.
set -eu
task=$1
shift
if [ -f /etc/raftkv/restore/identity ]; then
  set -- "$@" --identity=/etc/raftkv/restore/identity
fi
if [ "$task" = check ]; then
  raftkv restore "$@" --data-dir=/tmp/unwritten --dry-run >/tmp/report
  head -n 1 /tmp/report >/dev/termination-log
  exit
fi
# This script runs again whenever the pod's machine restarts. It must leave a finished restore alone.
data=$RAFTKV_STORAGE__DATA_DIR
[ ! -e "$data/member.properties" ] || exit 0
for snapshot in "$data"/snapshots/*.rkv; do
  if [ -e "$snapshot" ] && [ ! -e "$data/restoring" ]; then
    exit 0
  fi
done
exec raftkv restore "$@" --data-dir="$data"
