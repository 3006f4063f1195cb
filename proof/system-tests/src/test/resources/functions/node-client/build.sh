#!/usr/bin/env bash
# Makes ./code: a function that runs with Lambda's own client for Node, from its unchanged sources.
# The client's installer compiles curl, which takes minutes. This links the system's instead.
# Exits with 77 where npm can't get the packages.
set -euo pipefail

for package in aws-lambda-ric@4.0.2 node-addon-api@8.9.2; do
  archive=$(npm pack --loglevel error --no-update-notifier --ignore-scripts --cache cache "$package") || exit 77
  mkdir "${package%@*}"
  tar -xf "$archive" --strip-components 1 -C "${package%@*}"
done

mkdir core code
tar -xf aws-lambda-ric/deps/aws-lambda-cpp.tar.xz --warning none -C core
tar -xf aws-lambda-ric/deps/curl.tar.xz --warning none -C core ./include/curl
sed 's/@[A-Z_]*@/0/' core/src/version.cpp.in >core/src/version.cpp
g++ -w -std=c++17 -shared -fPIC -DAWS_LAMBDA_LOG=0 -Icore/include -Inode-addon-api -I/usr/include/node \
  core/src/{logging,runtime,version}.cpp aws-lambda-ric/src/native/rapid-client.cc -l:libcurl.so.4 -o code/rapid-client.node

cp aws-lambda-ric/index.mjs "$(dirname "$0")/app.mjs" code
printf '#!/bin/sh\n_HANDLER=app.handler exec /usr/bin/node index.mjs\n' >code/bootstrap
chmod +x code/bootstrap
