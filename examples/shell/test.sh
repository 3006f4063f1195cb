#!/bin/sh
set -eu
file=$(mktemp)
trap 'rm "$file"' EXIT
printf abc >"$file"

result=$(sh "$(dirname "$0")/checksum.sh" "$file")
echo "$result"
[ "$result" = '{"bytes":3,"sha256":"ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"}' ]
