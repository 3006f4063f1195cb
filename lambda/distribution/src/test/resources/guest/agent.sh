#!/bin/bash
# Runs the test's commands in the guest. Each ends with a NUL, and gets its exit code, a line break, its output and a NUL.
set -euo pipefail

port=/dev/virtio-ports/agent
until [ -e $port ]; do sleep 0.1; done
exec <>$port >&0
printf '0\nbooted\0'
while IFS= read -r -d '' commands; do
  code=0
  output=$(timeout 600 bash -euo pipefail -c "cd; . /test/prepare.bash; . /test/steps.bash; $commands" 2>&1 </dev/null) || code=$?
  printf '%s\n%s\0' "$code" "$output"
done
