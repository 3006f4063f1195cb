#!/busybox sh
# shellcheck shell=dash
# The first process of a micro-VM. It mounts the guest's root at /base, and becomes the agent.
set -e
/busybox mkdir -p /base /dev /proc /sys
/busybox mount -t devtmpfs dev /dev
/busybox mount -t proc proc /proc
/busybox mount -t sysfs sys /sys
while read -r module; do
  /busybox insmod "/modules/$module"
done </modules/order
/busybox mount -t erofs -o ro /dev/vda /base
/busybox ln -s base/usr base/bin base/lib base/lib64 /
exec /usr/bin/perl /agent
