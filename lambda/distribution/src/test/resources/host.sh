#!/bin/sh
# The first process of a test host. It keeps all changes to the system's directories in memory,
# which it mounts at $1, and copies the package $2 there. The host exists until the input ends.
set -eu
umask 022
[ $$ = 1 ]

mount -t tmpfs -o size=16g,mode=755 host "$1"
cd "$1"
cp "$2" berth.deb
for name in etc lib usr var; do
  [ ! -L "/$name" ] || continue
  mkdir "$name" "$name.work"
  mount -t overlay -o "lowerdir=/$name,upperdir=$name,workdir=$name.work" host "/$name"
done
# Without the machine's /run, the package's scripts cannot reach its systemd.
for directory in /run /dev/shm /var/tmp /tmp; do
  mount -t tmpfs host "$directory"
done
mv berth.deb /run
mkdir /tmp/home
ip link set lo up
echo ready
# While the shell waits for this command, it also reaps orphans.
cat
