# Runs before Helm changes the StatefulSet. The nodes that it is about to remove leave the ring, one at a time.
# If this fails, Helm stops and no pod is removed.
set -euo pipefail

fail() { echo "$*" >&2; exit 1; }
ring() { torc -server "$SERVERS" "$@"; }
settle() { ring STATUS -wait settled -timeout "${SETTLE_SECONDS}s" || fail "The ring is not settled, so no pod was changed."; }

# Argo CD runs this hook before the first installation too. The second lookup shows that DNS works.
if ! getent hosts "$PEERS" >/dev/null && getent hosts "$KNOWN_NAME" >/dev/null && ! getent hosts "$PEERS" >/dev/null; then
  echo "The ring has no pods yet."
  exit 0
fi

if $REQUIRE_SETTLED; then settle; fi
status=$(ring -json STATUS) || fail "Cannot list the ring's nodes. If replicaCount does not shrink, use --no-hooks."
if $REQUIRE_SAME_PROTOCOL; then
  ours=$(torc-node -version | grep -oP 'peer protocol \K\d+' || true)
  theirs=$(grep -oP '"peer_protocol":\K\d+' <<<"$status" | sort -u || true)
  [ "$ours" = "$theirs" ] || fail "This image speaks another peer protocol than the ring, so its first pod would never become ready." \
    "No pod was changed. Upgrade with --set upgrade.atOnce=true, and then restart all pods as Helm's notes say."
fi
copies=$(grep -oP '"replicas":\K\d+' <<<"$status")
ordinals=$(grep -oP "\"id\":\"$STATEFUL_SET-\\K\\d+(?=\")" <<<"$status" | sort -rn)

for ordinal in $ordinals; do
  [ "$ordinal" -ge "$POD_COUNT" ] || break
  [ "$POD_COUNT" -ge "$copies" ] || fail "$POD_COUNT pods cannot hold $copies copies of each key. Run torc REPLICAS first."
  settle
  ring LEAVE "$STATEFUL_SET-$ordinal"
done
