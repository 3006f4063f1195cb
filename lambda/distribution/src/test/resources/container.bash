# Builds Berth's image with buildah and runs it with runc. Sourced in an empty directory, as root.
# shellcheck shell=bash
set -euo pipefail
umask 022

buildah() { command buildah --root "$PWD/storage" --runroot "$PWD/storage-run" --storage-driver vfs "$@"; }
runc() { command runc --root "$PWD/runc" "$@"; }

# build CONTEXT unpacks the image into ./bundle. Its base comes from Debian's packages, so it needs no registry.
build() {
  local base
  mmdebstrap --quiet --variant=apt --dpkgopt=force-unsafe-io bookworm base.tar
  base=$(buildah from scratch)
  buildah add --quiet "$base" base.tar /
  buildah commit --quiet --rm "$base" base
  buildah build --pull-never --isolation chroot --build-arg BASE=base --tag berth "$1"
  buildah push --quiet --disable-compression berth oci:layout:berth
  umoci unpack --image layout:berth bundle
  rm -r base.tar storage layout
  mv bundle/config.json image.json
}

# start [ARGUMENT...] runs the image without a network, and with the privileges and volumes that the manual names.
start() {
  mkdir -p volumes/etc/berth volumes/var/lib/berth
  jq --arg shm "${SHM:-1g}" --args '
    ["CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_FOWNER", "CAP_FSETID", "CAP_KILL", "CAP_NET_BIND_SERVICE", "CAP_SETFCAP",
      "CAP_SETGID", "CAP_SETPCAP", "CAP_SETUID", "CAP_SYS_CHROOT"] as $usual
    | .process.capabilities = {bounding: $usual, effective: $usual, permitted: $usual}
    | .process.terminal = false
    | .process.rlimits = []
    | .process.env += ["BERTH_JAVA_OPTS=-XX:TieredStopAtLevel=1", "BERTH_WARM_UP_CALLS=0"]
    | if $ARGS.positional == [] then . else .process.args = .process.args[:-1] + $ARGS.positional end
    | if $ARGS.positional == [] then . else .mounts += [("/etc/berth", "/var/lib/berth")
        | {destination: ., type: "bind", source: ("../volumes" + .), options: ["bind"]}] end
    | (.mounts[] | select(.destination == "/dev/shm") | .options) = ["nosuid", "nodev", "mode=1777", "size=" + $shm]
    | .linux.maskedPaths = []
    | .linux.readonlyPaths = []
    | .linux.devices = [{path: "/dev/net/tun", type: "c", major: 10, minor: 200, fileMode: 438}]
    | .linux.resources.devices += [{allow: true, type: "c", major: 10, minor: 200, access: "rw"}]
  ' "$@" <image.json >bundle/config.json
  runc run --detach --bundle bundle "$(name)" </dev/null &>log
}

# It also names the container's cgroup, so it must be unique on the machine.
name() { echo "berth-test-${PWD##*/}"; }

inside() { runc exec "$(name)" sh -ec "$1"; }

stop() {
  runc kill "$(name)" TERM
  until [[ $(runc state "$(name)" | jq -r .status) == stopped ]]; do sleep 0.2; done
  remove
}

remove() { runc delete --force "$(name)"; }
