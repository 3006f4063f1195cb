# shellcheck shell=bash
# The steps that run in a chroot, before the guest boots.

ADDRESS=10.0.2.15
export BERTH_WARM_UP_CALLS=0

prepare_system() {
  echo guest >/etc/hostname
  echo '127.0.0.1 localhost guest' >/etc/hosts
  echo '/dev/vda / ext4 defaults 0 0' >/etc/fstab
  : >/etc/resolv.conf
  systemd-machine-id-setup
  printf '%s\n' '[Match]' Type=ether '[Network]' "Address=$ADDRESS/24" LinkLocalAddressing=no >/etc/systemd/network/guest.network
  printf '%s\n' '[Service]' User=root 'ExecStart=bash /test/agent.sh' '[Install]' WantedBy=multi-user.target \
    >/etc/systemd/system/agent.service
  systemctl enable agent systemd-networkd
  systemctl mask timers.target getty.target
  local options='-XX:TieredStopAtLevel=1 -XX:SharedArchiveFile=/test/installed.jsa'
  echo "DefaultEnvironment=BERTH_WARM_UP_CALLS=0 \"BERTH_JAVA_OPTS=$options\"" >>/etc/systemd/system.conf
}

# Archives the classes that a cluster loads from /test/$1.deb, because the emulator would spend minutes on them.
archive_classes() (
  dpkg-deb --fsys-tarfile "/test/$1.deb" | tar -x -C / ./usr/share/berth
  PATH=$PATH:/usr/share/berth/bin
  # shellcheck source=/dev/null
  . class-path.bash && . class-archive.bash
  if [ ! -e /test/classes ]; then
    cd "$(mktemp -d)" || exit
    skip_own_archive
    HOME=$PWD JAVA_TOOL_OPTIONS="-XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=$PWD/%p.list" sh -ec '
      berth cluster start --nodes 1 --workers 1
      berth functions create probe --code /test/probe.py
      berth invoke probe "[\"variable\", \"HOME\"]"
      berth cluster stop --delete'
    sed -E "s/ id: .*//; $WITHOUT_HEIRS" ./*.list | awk '!seen[$0]++' >/test/classes
  fi
  java -Xshare:dump -Xlog:disable -XX:SharedClassListFile=/test/classes "-XX:SharedArchiveFile=/test/$1.jsa" \
    -cp "$(jars_in /usr/share/berth/lib)"
  rm -r /usr/share/berth
)

# An empty archive keeps the berth command from creating one.
skip_own_archive() {
  : >/usr/share/berth/lib/berth-usr-lib-jvm-java-17-openjdk-amd64.jsa
}

# Installs or upgrades to /test/$1.deb. This also runs in the guest.
install_package() {
  dpkg --unpack "/test/$1.deb"
  skip_own_archive
  ln -sf "$1.jsa" /test/installed.jsa
  dpkg --configure berth
}

# All services start at the same time on one slow CPU.
lengthen_timeouts() {
  mkdir -p /etc/berth
  printf 'berth.%s\n' cell.start.timeout=60s cell.worker.silence=20s cell.lease=20s \
    cell.worker.short.grace=25s cell.placement.expiry=20s >>/etc/berth/node.properties
}

# Follows the manual of the previous release.
set_up_by_hand() {
  local key
  export BERTH_JAVA_OPTS='-XX:TieredStopAtLevel=1 -XX:SharedArchiveFile=/test/installed.jsa'
  key=$(berth keys make | grep -o 'berth-public-[^ ]*' | sed -n 1p)
  echo "prod = $ADDRESS:20110" >>~/.config/berth/cells
  berth node init --nodes $ADDRESS --operator "$key"
  lengthen_timeouts
  berth-service node &
  {
    berth worker join worker-0 --nodes $ADDRESS --memory 1024
    berth front-end init --nodes $ADDRESS
  } | grep -o 'berth keys add .*' | sed 's/$/ --connect-timeout 120s/' | sh -e
  berth front-end add-key default | grep -o 'export .*' >~/access
  kill $!
  wait
  systemctl enable berth-node berth-events berth-worker berth-front-end
}
