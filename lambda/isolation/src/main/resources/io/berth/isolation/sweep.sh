#!/bin/sh
# Waits until its input ends, then removes all that the launcher with the workspace $1 has made.
trap '' HUP INT TERM PIPE
workspace=$1
cgroups=$(cat "$workspace/cgroups")
read -r _

for file in "$workspace"/*/pid; do
  pid=$(tr -cs '0-9' '\n' <"$file" | grep -m 1 .) && kill -s KILL -- "$pid" "-$pid"
done

# Fails as long as one of the cgroups on its input is left.
remove_cgroups() {
  left=0
  while IFS= read -r parent; do
    [ -d "$parent" ] || continue
    # Sandboxes, functions and tenants, deepest first. Some hierarchies have only the last level.
    set -- "$parent"/*/*/*/ "$parent"/*/*/ "$parent"/*/
    for cgroup; do
      while read -r pid; do
        # 0 stands for a process of another pid namespace.
        [ "$pid" = 0 ] || kill -s KILL "$pid"
      done <"$cgroup/cgroup.procs"
      # In version 1 a frozen process does not die.
      [ ! -e "$cgroup/freezer.state" ] || echo THAWED >"$cgroup/freezer.state"
    done
    rmdir "$@" "$parent"
    [ ! -d "$parent" ] || left=1
  done
  return "$left"
}

tries=0
until printf '%s\n' "$cgroups" | remove_cgroups; do
  tries=$((tries + 1))
  # The workspace stays, so that the next worker tries again.
  [ "$tries" -lt 200 ] || exit 1
  sleep 0.05
done
chmod -R u+rwX "$workspace"
rm -rf "$workspace"
