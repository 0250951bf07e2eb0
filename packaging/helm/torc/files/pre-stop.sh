# shellcheck shell=bash
# Runs before SIGTERM. If a scale-down removes this pod, its node leaves the ring, which ends the container.
# Otherwise the node keeps running while the ring may need it for a majority: a rolling update ignores the disruption budget.
# The node may hang, so every step has a timeout.
hold_seconds=$1 drain_seconds=$2 leave_seconds=$3
answer_seconds=15
account=/var/run/secrets/kubernetes.io/serviceaccount
pods='' problem=''

# Sets `pods` to the StatefulSet's replicas. Fewer than three, or a deleted StatefulSet, is a shutdown: those nodes will come back.
is_scaled_away() {
  [ -e $account/token ] || return 1
  local host=$KUBERNETES_SERVICE_HOST path scale
  [[ $host != *:* ]] || host="[$host]"
  path=apis/apps/v1/namespaces/$(<$account/namespace)/statefulsets/${TORC_ID%-*}/scale
  if scale=$(echo "Authorization: Bearer $(<$account/token)" |
    curl --silent --show-error --fail --noproxy '*' --max-time 5 --retry 3 --retry-connrefused --cacert $account/ca.crt \
      --header @- "https://$host:$KUBERNETES_SERVICE_PORT/$path?pretty=false"); then
    pods=$(grep -oP '"spec":\{"replicas":\K\d+' <<<"$scale")
  fi
  [ "${pods:-0}" -ge 3 ] && [ "${TORC_ID##*-}" -ge "$pods" ]
}

leave() {
  local status copies remaining
  while remaining=$((leave_seconds - SECONDS)) && [ "$remaining" -gt 0 ]; do
    status=$(timeout $answer_seconds torc -server localhost:6379 -timeout ${answer_seconds}s -json STATUS) ||
      { problem="STATUS failed"; return; }
    copies=$(grep -oP '"replicas":\K\d+' <<<"$status")
    [ "$pods" -ge "$copies" ] || { problem="$pods pods cannot hold $copies copies of each key"; return; }
    if timeout "$remaining" torc -server localhost:6379 LEAVE "$TORC_ID" >/dev/null; then exit 0; fi
    sleep 1
    is_scaled_away || return
  done
  problem="shutdown.leaveSeconds ran out"
}

while true; do
  if [ -z "$problem" ] && is_scaled_away; then leave; fi
  [ "$SECONDS" -lt "$hold_seconds" ] || break
  timeout $answer_seconds container health || break
  timeout $answer_seconds torc -server localhost:6379 STATUS -wait settled -timeout 3s >/dev/null
  # 2 is a refused login, which waiting does not cure.
  case $? in 0 | 2) break ;; esac
  sleep 1
done
sleep "$drain_seconds"
[ -z "$problem" ] || { echo "$TORC_ID has not left the ring: $problem. Scale up again; its volume still has the data." >&2; exit 1; }
