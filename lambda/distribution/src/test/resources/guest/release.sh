#!/bin/bash
# Builds the package of the commit $2 as berth.deb in the directory $1.
set -euo pipefail

mkdir -p "$1/source"
git -C "$(git rev-parse --show-toplevel)" archive "$2" | tar -x -C "$1/source"
cd "$1/source"
./mvnw --batch-mode --quiet -DskipTests -pl :distribution -am package
mv "$(find . -name 'berth_*_all.deb')" ../berth.deb
cd ..
rm -r source
