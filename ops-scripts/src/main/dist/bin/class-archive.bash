# Manages a class-data archive, which cuts a short command's class loading time to a third.
# Sourced by bin/berth; defines functions, runs nothing.
# shellcheck shell=bash

# picocli targets Java 5, and its classes can be archived only if no newer subclass is.
readonly WITHOUT_HEIRS='/^@.*picocli/d; /^io\/berth\/ops\/.*(Converter|CommandFactory|[$]Version)( |$)/d'

readonly MIN_FREE_KB=262144

# Succeeds if the archive $1 is newer than the Java in $2 and the libraries in $3.
is_archive_fresh() {
  [[ -e "$1" && -z "$(find "$2/release" "$3"/*.jar -cnewer "$1" 2>/dev/null)" ]]
}

# Prints the user's own directory for the archives of the libraries in $1.
archive_cache() {
  printf '%s' "${XDG_CACHE_HOME:-${HOME:-/nowhere}/.cache}/berth/${1//[^[:alnum:]]/-}"
}

# Prints where clusters keep their archive named $3 for the Java in $1 and the libraries in $2, after
# deleting one that is out of date. The clusters make it themselves.
cluster_archive() {
  local java_home=$1 lib=$2 dir=$2 archive
  [[ -w "$dir" ]] || dir=$(archive_cache "$lib")
  archive=$dir/$3${java_home//[^[:alnum:]]/-}.jsa
  if [[ -e "$archive" ]] && ! is_archive_fresh "$archive" "$java_home" "$lib"; then
    rm -f "$archive"
  fi
  printf '%s' "$archive"
}

# Prints the archive's path for the Java in $1 and the libraries in $2, creating it if needed next
# to the libraries or else in the user's cache. Prints nothing if neither is writable. $3 is the
# class path; further arguments are JVM options.
class_archive() {
  local java_home=$1 lib=$2 name dir archive
  shift 2
  name=berth${java_home//[^[:alnum:]]/-}.jsa
  for dir in "$lib" "$(archive_cache "$lib")"; do
    archive=$dir/$name
    if is_archive_fresh "$archive" "$java_home" "$lib"; then
      printf '%s' "$archive"
      return
    fi
    if mkdir -p "$dir" 2>/dev/null && [[ -w "$dir" ]]; then
      make_class_archive "$archive" "$java_home" "$@"
      printf '%s' "$archive"
      return
    fi
  done
}

# A failure leaves an empty archive, so that later commands do not retry. A nearly full disk
# only postpones the archive.
make_class_archive() {
  local archive=$1 java_home=$2 class_path=$3 part free_kb
  shift 3
  read -r _ _ _ free_kb _ < <(df -Pk "${archive%/*}" 2>/dev/null | tail -n 1) || true
  [[ "$free_kb" == *[^0-9]* ]] || ((${free_kb:-MIN_FREE_KB} >= MIN_FREE_KB)) || return 0
  part=$(mktemp -d "$archive.XXXXXX") || return 0
  printf 'berth: getting ready for the Java in %s; this is done once\n' "$java_home" >&2
  if "$java_home/bin/java" "$@" -XX:DumpLoadedClassList="$part/classes" -cp "$class_path" io.berth.ops.Rehearsal &&
    sed -E "$WITHOUT_HEIRS" "$part/classes" >"$part/list" &&
    "$java_home/bin/java" "$@" -XX:+UseG1GC -Xshare:dump -XX:SharedClassListFile="$part/list" \
      -XX:SharedArchiveFile="$part/archive" -cp "$class_path"; then
    sync "$part/archive"
    mv "$part/archive" "$archive"
  else
    : >"$archive"
  fi >/dev/null 2>&1
  rm -rf "$part"
}
