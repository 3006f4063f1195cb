#!/bin/sh
# Makes the files kernel and initrd of a micro-VM in the working directory.
# $1 is a kernel's package, or is empty for the distribution's.
set -eu
umask 022
package=$1

fail() {
  echo "$1"
  exit 1
}

if [ -z "$package" ]; then
  name=$(apt-cache depends linux-image-cloud-amd64 2>log | sed -n 's/^ *Depends: \(linux-image-\)/\1/p')
  [ -n "$name" ] || fail "APT does not know linux-image-cloud-amd64: run 'apt-get update', or name a kernel's package file"
  apt-get -qq download "$name" >log 2>&1 || fail "$name cannot be downloaded ($(tail -n 1 log)): run 'apt-get update'"
  package=$(echo ./*.deb)
fi
dpkg-deb -x "$package" unpacked 2>log || fail "$package cannot be unpacked ($(head -n 1 log)): name a kernel's package file"
cp unpacked/boot/vmlinuz-* kernel 2>log || fail "$package has no kernel: name a package such as linux-image-VERSION-cloud-amd64"

mkdir -p boot/modules
cp /bin/busybox boot
: >boot/modules/order

# Adds a module after those that it depends on.
add() {
  [ ! -e "boot/modules/$1.ko" ] || return 0
  file=$(find unpacked -name "$1.ko*")
  case $file in
    *.ko) cp "$file" boot/modules ;;
    *.ko.xz) busybox xzcat "$file" >"boot/modules/$1.ko" ;;
    *)
      grep -rqF --include modules.builtin "/$1.ko" unpacked || fail "the kernel lacks the module $1: use Debian's cloud kernel"
      return 0
      ;;
  esac
  for needed in $(tr '\0' '\n' <"boot/modules/$1.ko" | sed -n 's/^depends=//p' | tr , ' '); do
    add "$needed"
  done
  echo "$1.ko" >>boot/modules/order
}

for module in virtio_mmio virtio_blk virtio_net erofs ext4 overlay; do
  add "$module"
done
cd boot
find . | busybox cpio -o -H newc -R 0:0 >../initrd
