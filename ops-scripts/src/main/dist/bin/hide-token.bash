# Every user of a host can read the arguments of a process, and a join token admits a host. Sourced by berth and berth-container.
# shellcheck shell=bash

# hide_token ARGUMENT... runs the script again with the token of "join TOKEN" on its standard input, or returns if there is none.
hide_token() {
  [[ ${1:-} == join && " $*" != *' --token-file'* ]] || return 0
  local arguments=("$@") i
  for ((i = 1; i < $#; i++)); do
    if [[ ${arguments[i]} == *berth-token-* && ${arguments[i]} != -* ]]; then
      exec "$BASH" "$0" "${@:1:i}" --token-file - "${@:i+2}" <<<"${arguments[i]}"
    fi
  done
}
