# Installs the programs that the tests need, and adds them to PATH. Sourced by .ci/run, in the repository's root.
# shellcheck shell=bash

# from_conda NAME "PROGRAM..." PACKAGE... links programs that the machine lacks into $tools. The rest of a prefix, such as
# its JDK, must not replace the machine's.
tools=${XDG_CACHE_HOME:-$HOME/.cache}/berth-ci/tools
from_conda() {
  local prefix=${tools%/*}/$1 program
  for program in $2; do
    if ! command -v "$program" >/dev/null; then
      [[ -x $prefix/bin/$program ]] || micromamba create --quiet --yes --prefix "$prefix" --channel conda-forge "${@:3}"
      ln -sf "$prefix/bin/$program" "$tools"
    fi
  done
}

# These are installed while APT works.
mkdir -p "$tools"
{
  # The receiver of traces, which embeds the OpenTelemetry Collector. Debian has none.
  from_conda otel-tui-0.7.1 otel-tui otel-tui=0.7.1
  # The tests of builds run these. Debian has no uv, its Gradle is too old for this JDK, and its Poetry cannot export a lock.
  from_conda builders-1 "uv go gradle" uv=0.12.21 go-nocgo=1.26.3 gradle=9.3.1
  from_conda poetry-2.5.1 poetry poetry=2.5.1 poetry-plugin-export=1.10.0
  # The S3-compatible server for backups. Debian has none.
  from_conda seaweedfs-4.18 weed seaweedfs=4.18
  # A model server, with the SDK and the library that writes its model. Debian has none of them.
  from_conda llama-9222 llama-server 'llama.cpp=9222=cpu*' openai=2.29.0 gguf=0.17.1 python=3.12
  # The client of gRPC. Debian has none.
  from_conda grpcurl-1 grpcurl grpcurl=1
} &
conda=$!
PATH=$PATH:$tools

declare -A package_of=(
  [prometheus]=prometheus [lintian]=lintian ['systemd-analyze']=systemd ['g++']=g++ [iptables]=iptables [ip]=iproute2
  [bwrap]=bubblewrap [runc]=runc [pasta]=passt [slirp4netns]=slirp4netns [nft]=nftables [socat]=socat [newuidmap]=uidmap
  ['/usr/bin/python3']=python3 [node]=nodejs [npm]=npm [ruby]=ruby [mke2fs]=e2fsprogs [curl]=curl [xz]=xz-utils
  ['/usr/bin/aws']=awscli [haproxy]=haproxy [nginx]=nginx-light [wrk]=wrk [chromium]=chromium [tmux]=tmux
  [black]=black [flake8]=flake8 [mypy]=mypy [shfmt]=shfmt [shellcheck]=shellcheck [adduser]=adduser [git]=git [pgrep]=procps
  [cargo]=cargo [jq]=jq [make]=make [mvn]=maven ['/usr/bin/pip3']=python3-pip [pipenv]=pipenv
  [buildah]=buildah [skopeo]=skopeo [umoci]=umoci ['docker-registry']=docker-registry [htpasswd]=apache2-utils [openssl]=openssl
  ['qemu-system-x86_64']=qemu-system-x86 ['mkfs.erofs']=erofs-utils [mmdebstrap]=mmdebstrap [pebble]=pebble [keepalived]=keepalived
  [etcd]=etcd-server [unzip]=unzip [gunicorn]=gunicorn [uvicorn]=uvicorn
)
missing=()
for program in "${!package_of[@]}"; do
  command -v "$program" >/dev/null || missing+=("${package_of[$program]}")
done
/usr/bin/python3 -c 'import boto3' 2>/dev/null || missing+=(python3-boto3)
/usr/bin/python3 -c 'import grpc, websockets' 2>/dev/null || missing+=(python3-grpcio python3-websockets)
dpkg-query -s busybox-static &>/dev/null || missing+=(busybox-static)
# The test of micro-VMs also needs current lists, to download its kernel.
apt-get update -qq
if ((${#missing[@]})); then
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
fi

wait "$conda"
npm ci --no-audit --no-fund
