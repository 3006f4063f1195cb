# Installs the programs that the tests need, and adds them to PATH. Sourced by .ci/run, in the repository's root.
# shellcheck shell=bash

declare -A package_of=(
  [prometheus]=prometheus [lintian]=lintian ['systemd-analyze']=systemd ['g++']=g++ [iptables]=iptables [ip]=iproute2
  [bwrap]=bubblewrap [runc]=runc [pasta]=passt [slirp4netns]=slirp4netns [nft]=nftables [socat]=socat [newuidmap]=uidmap
  ['/usr/bin/python3']=python3 [node]=nodejs [npm]=npm [ruby]=ruby [mke2fs]=e2fsprogs [curl]=curl [xz]=xz-utils
  ['/usr/bin/aws']=awscli [haproxy]=haproxy [nginx]=nginx-light [wrk]=wrk [chromium]=chromium [tmux]=tmux
  [black]=black [flake8]=flake8 [mypy]=mypy [shfmt]=shfmt [shellcheck]=shellcheck [adduser]=adduser [git]=git [pgrep]=procps
  [cargo]=cargo [jq]=jq [make]=make [mvn]=maven ['/usr/bin/pip3']=python3-pip [pipenv]=pipenv
  [buildah]=buildah [skopeo]=skopeo [umoci]=umoci ['docker-registry']=docker-registry [htpasswd]=apache2-utils [openssl]=openssl
  ['qemu-system-x86_64']=qemu-system-x86 ['mkfs.erofs']=erofs-utils [mmdebstrap]=mmdebstrap
)
missing=()
for program in "${!package_of[@]}"; do
  command -v "$program" >/dev/null || missing+=("${package_of[$program]}")
done
/usr/bin/python3 -c 'import boto3' 2>/dev/null || missing+=(python3-boto3)
dpkg-query -s busybox-static &>/dev/null || missing+=(busybox-static)
# The test of micro-VMs also needs current lists, to download its kernel.
apt-get update -qq
if ((${#missing[@]})); then
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}"
fi

# The receiver of traces, which embeds the OpenTelemetry Collector. Debian has none, so it comes from conda-forge.
if ! command -v otel-tui >/dev/null; then
  receiver=${XDG_CACHE_HOME:-$HOME/.cache}/berth-ci/otel-tui-0.7.1
  [[ -x $receiver/bin/otel-tui ]] || micromamba create --quiet --yes --prefix "$receiver" --channel conda-forge otel-tui=0.7.1
  PATH=$PATH:$receiver/bin
fi

# The tests of builds run these. Debian has no uv, and its Gradle is too old for this JDK.
if ! command -v uv >/dev/null || ! command -v go >/dev/null || ! command -v gradle >/dev/null; then
  builders=${XDG_CACHE_HOME:-$HOME/.cache}/berth-ci/builders-1
  [[ -x $builders/bin/gradle ]] || micromamba create --quiet --yes --prefix "$builders" --channel conda-forge uv=0.12.21 go-nocgo=1.26.3 gradle=9.3.1
  # The prefix also has a JDK, which must not replace the machine's.
  mkdir -p "$builders/tools"
  ln -sf "$builders"/bin/{uv,go,gradle} "$builders/tools"
  PATH=$PATH:$builders/tools
fi

# Debian's Poetry cannot export a lock.
if ! command -v poetry >/dev/null; then
  poetry=${XDG_CACHE_HOME:-$HOME/.cache}/berth-ci/poetry-2.5.1
  [[ -x $poetry/bin/poetry ]] || micromamba create --quiet --yes --prefix "$poetry" --channel conda-forge poetry=2.5.1 poetry-plugin-export=1.10.0
  mkdir -p "$poetry/tools"
  ln -sf "$poetry/bin/poetry" "$poetry/tools"
  PATH=$PATH:$poetry/tools
fi

npm ci --no-audit --no-fund
