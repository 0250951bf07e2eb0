# Runs the node. Kubernetes restarts a node that has left the ring, and keeps its volume for a later scale-up.
# So such a node stays out for the life of its pod, and joins with an empty folder in a new pod.
set -eu

# The ring spreads a new IP at once, while DNS caches keep the old one.
case $POD_IP in
  *:*) any='[::]' own="[$POD_IP]" ;;
  *) any=0.0.0.0 own=$POD_IP ;;
esac
export TORC_ADDR=$any:6379 TORC_SENTINEL_ADDR=$any:26379 TORC_ADVERTISE=$own:6379
# The default of three quarters leaves too little for buffers in a small container.
export TORC_MEMORY=${TORC_MEMORY:-$((MEMORY_LIMIT_MIB / 2))MiB}

node='' stopping=false
trap 'stopping=true; [ -z "$node" ] || kill -TERM "$node"' TERM

# Sets `code`. Only the message tells a folder that has left from other failures to start.
run_node() {
  exec 3> >(exec sed -u '/this node left the ring; start with an empty/w /run/torc/left' >&2)
  local log=$!
  if $stopping; then exit 0; fi
  # Passes SIGTERM on, and kills a node that hangs: the pod's grace period is long enough for moving all keys.
  timeout --foreground --kill-after="$STOP_SECONDS" 0 torc-node 2>&3 3>&- &
  node=$!
  exec 3>&-
  # A signal interrupts `wait`.
  while kill -0 "$node" 2>/dev/null; do wait "$node" || true; done
  wait "$node" && code=0 || code=$?
  node=''
  wait "$log" || true
}

[ -e /run/torc/started ] && new_pod=false || new_pod=true
touch /run/torc/started
run_node
if [ "$code" = 1 ] && [ -s /run/torc/left ]; then
  $new_pod || { echo "$TORC_ID has left the ring. To make it join again, delete this pod." >&2; exit 1; }
  echo "$TORC_ID left the ring earlier, and joins again. Its old folder is now $TORC_DATA_DIR.left." >&2
  rm -rf "$TORC_DATA_DIR.left"
  mv "$TORC_DATA_DIR" "$TORC_DATA_DIR.left"
  run_node
fi
exit "$code"
