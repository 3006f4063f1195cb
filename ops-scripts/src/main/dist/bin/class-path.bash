# shellcheck shell=bash
# Sourced by the launchers.

# Prints the jars in the directory $1 as a class path. They are named one by one, because a class archive holds for
# one class path only. Later names come first: an archive that is unpacked over an older version leaves that version's
# jars behind, and those must not shadow the new ones.
jars_in() {
  local jar path=
  for jar in "$1"/*.jar; do
    # The package links the jars that it has removed to this directory, for services that still run.
    [[ -L "$jar" && "$jar" -ef "$1/previous/${jar##*/}" ]] || path=$jar${path:+:$path}
  done
  printf '%s' "$path"
}
