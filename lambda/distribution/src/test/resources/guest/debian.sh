#!/bin/bash
# Installs the Debian release $2, with all that Berth's package needs and recommends, in the directory $1.
set -euo pipefail
umask 022

packages=(
  linux-image-cloud-amd64 tiny-initramfs systemd-sysv udev dbus procps curl zip
  adduser default-jre-headless bubblewrap e2fsprogs iproute2 nftables python3 slirp4netns
)
# The kernel's own hook would choose the drivers of this machine.
INITRD=No mmdebstrap --variant=apt --dpkgopt=force-unsafe-io --include="${packages[*]}" "$2" "$1"
version=$(ls "$1/lib/modules")
chroot "$1" mktirfs -o /boot/initrd -m no -M no --include-modules=virtio_pci,virtio_blk,ext4 "$version"
ln "$1/boot/vmlinuz-$version" "$1/boot/kernel"
