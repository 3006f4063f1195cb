#!/bin/sh
# Generates the codecs with SBE's tool, and builds the client "invoke" in the current directory:
#   build.sh SBE_TOOL AERON_CLUSTER_JAR [SCHEMAS]
# SBE_TOOL is the jar of sbe-all, or a class path with sbe-tool and Agrona. SCHEMAS is the directory of Berth's schemas.
# Set AERON to the prefix of Aeron's C library if that is not /usr/local.
set -eu

[ $# -eq 2 ] || [ $# -eq 3 ] || { echo "usage: build.sh SBE_TOOL AERON_CLUSTER_JAR [SCHEMAS]" >&2 && exit 2; }
here=$(dirname "$0")
schemas=${3:-$here/../schemas}
aeron=${AERON:-/usr/local}

unzip -o -j -q "$2" '*aeron-cluster-codecs.xml'
java --add-opens java.base/jdk.internal.misc=ALL-UNNAMED -Dsbe.target.language=C -Dsbe.output.dir=codecs -cp "$1" \
  uk.co.real_logic.sbe.SbeTool aeron-cluster-codecs.xml "$schemas/berth-protocol.xml" "$schemas/berth-payload.xml"
"${CC:-cc}" -std=gnu11 -O2 -Wall -Wextra -Wno-unused-parameter -isystem codecs -isystem "$aeron/include" \
  -isystem "$aeron/include/aeron" -o invoke "$here/invoke.c" -L"$aeron/lib" -Wl,-rpath,"$aeron/lib" -laeron
