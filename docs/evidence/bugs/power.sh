# Sourced by the reproductions: a private network, and a disk with a default ext4 whose power can be cut. Needs root.
# The servers and the mount end with the script, because it is the first process of its own namespaces.
# A step that fails ends the script with 2, so that it is not taken for a run without the bug.
set -eEu
trap 'exit 2' ERR
[ "${1:-}" = --inside ] || unshare --mount --net true
[ "${1:-}" = --inside ] || exec unshare --mount --net --pid --fork --kill-child --mount-proc bash "$0" --inside
ip link set lo up
work=$(mktemp -d)
cd "$work"
echo "The logs are in $work"
trap 'rm -f "$work"/*.img' EXIT
trap 'exit 130' INT TERM
truncate --size 1G live.img
mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 live.img
mkdir disk
mount -o loop live.img disk

# usage: cut_power PID...
# Replaces the disk with a copy of its device, which lacks what was only in the page cache.
# As a control, SYNC=1 syncs the disk first.
cut_power() {
  kill -STOP "$@"
  [ -z "${SYNC:-}" ] || sync --file-system disk
  # The copy is that of one instant only if the kernel wrote nothing meanwhile.
  local before=
  until [ "$before" = "$(stat --format %y live.img)" ]; do
    before=$(stat --format %y live.img)
    cp --sparse=always live.img after.img
  done
  kill -KILL "$@"
  wait "$@" 2>/dev/null || true
  umount disk
  mv after.img live.img
  mount -o loop live.img disk
}

# usage: eventually COMMAND...
eventually() {
  local deadline=$((SECONDS + 90))
  until "$@" >/dev/null 2>&1; do
    ((SECONDS < deadline)) || { echo "never succeeded: $*" >&2; exit 2; }
    sleep 0.2
  done
}
