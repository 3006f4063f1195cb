#!/usr/bin/env bash
# The function that 'berth init' and 'berth join' call. It needs only bash, which every host of Berth has.
set -euo pipefail

# Sends a request without a body to the Runtime API, and keeps the ID of the invocation in $id.
request() {
  local name value
  exec 3<>"/dev/tcp/${AWS_LAMBDA_RUNTIME_API%:*}/${AWS_LAMBDA_RUNTIME_API##*:}"
  printf '%s /2018-06-01/runtime/invocation/%s HTTP/1.1\r\nHost: runtime\r\nContent-Length: 0\r\n\r\n' "$1" "$2" >&3
  while IFS=$': \r' read -r name value <&3 && [[ -n $name ]]; do
    [[ ${name,,} != lambda-runtime-aws-request-id ]] || id=${value%$'\r'}
  done
}

while true; do
  request GET next
  request POST "$id/response"
done
