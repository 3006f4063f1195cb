#!/bin/bash
# Writes the guest's disk into the current directory, from the Debian system $1 and the directory "test".
# The commands $2 prepare it in a chroot, which is much quicker than the emulator. Must run in namespaces of its own.
set -euo pipefail
umask 022
[ $$ = 1 ]

mkdir changes root
mount -t tmpfs -o mode=755 changes changes
mkdir changes/upper changes/work
mount -t overlay -o "lowerdir=$1,upperdir=changes/upper,workdir=changes/work" root root
cp -r --no-preserve=mode test root/test
mount -t proc proc root/proc
mount -t tmpfs shm root/dev/shm
hostname guest
ip link set lo up
ip address add 10.0.2.15/32 dev lo
env -i HOME=/root PATH=/usr/sbin:/usr/bin chroot root bash -euo pipefail -c "cd; . /test/prepare.bash; prepare_system; $2"
umount --lazy root/proc root/dev/shm
mke2fs -q -t ext4 -E lazy_itable_init=0 -d root disk 8G
