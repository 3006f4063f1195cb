#!/bin/sh
# Prints length and SHA-256 of the file $1 as JSON.
set -eu
sum=$(sha256sum <"$1")
printf '{"bytes":%d,"sha256":"%s"}' "$(wc -c <"$1")" "${sum%% *}"
