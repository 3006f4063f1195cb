# Finds a Java runtime. Sourced by the scripts beside it and by ops-scripts/berth; defines functions, runs nothing.
# shellcheck shell=bash

readonly BERTH_MINIMUM_JAVA=17

# Prints the major version of the Java home $1, or nothing if it has no java.
java_major() {
  local home=$1 version="" line
  [[ -x "$home/bin/java" ]] || return 0
  if [[ -r "$home/release" ]]; then
    while IFS= read -r line; do
      [[ "$line" =~ ^JAVA_VERSION=\"([0-9]+) ]] && version=${BASH_REMATCH[1]} && break
    done <"$home/release"
  fi
  if [[ -z "$version" ]]; then
    version=$("$home/bin/java" -version 2>&1 | sed -n 's/.* version "\([0-9][0-9]*\).*/\1/p' | head -n 1)
  fi
  printf '%s' "$version"
}

# Prints candidate Java homes: JAVA_HOME, the java on PATH and the usual system locations.
java_candidates() {
  local java
  if [[ -n "${JAVA_HOME:-}" ]]; then
    printf '%s\n' "$JAVA_HOME"
  fi
  if java=$(command -v java) && java=$(readlink -f "$java"); then
    printf '%s\n' "${java%/bin/java}"
  fi
  local home
  for home in /usr/lib/jvm/* /Library/Java/JavaVirtualMachines/*/Contents/Home; do
    [[ -d "$home" ]] && printf '%s\n' "$home"
  done
  return 0
}

# Prints the newest Java home of at least BERTH_MINIMUM_JAVA, or fails. The first found wins a tie.
# If $1 is "jdk", the home must have a compiler.
find_java_home() {
  local kind=${1:-jre} home major best="" best_major=0
  while IFS= read -r home; do
    major=$(java_major "$home")
    [[ -n "$major" ]] || continue
    [[ "$kind" != jdk || -x "$home/bin/javac" ]] || continue
    if ((major >= BERTH_MINIMUM_JAVA && major > best_major)); then
      best=$home
      best_major=$major
    fi
  done < <(java_candidates)
  [[ -n "$best" ]] || return 1
  printf '%s' "$best"
}

# Prints the option that lets Berth set final fields of Aeron, if the Java in $1 has it.
final_field_option() {
  local major
  major=$(java_major "$1")
  if ((${major:-0} >= 26)); then
    printf '%s' --enable-final-field-mutation=ALL-UNNAMED
  fi
}

# Prints BERTH_JAVA_HOME or the newest Java home. If there is none, explains and fails with 2.
runtime_home() {
  local java_home=${BERTH_JAVA_HOME:-}
  if [[ -z "$java_home" ]] && ! java_home=$(find_java_home jre); then
    printf 'berth: no Java %s or newer found (looked at JAVA_HOME, PATH and /usr/lib/jvm)\n' "$BERTH_MINIMUM_JAVA" >&2
    return 2
  fi
  if [[ ! -x "$java_home/bin/java" ]]; then
    printf 'berth: no java in %s\n' "$java_home" >&2
    return 2
  fi
  printf '%s' "$java_home"
}

# On a small host, the compiler competes with the calls (docs/internals/decisions/threads.md).
# shellcheck disable=SC2034
FRUGAL_COMPILER=(
  -XX:MaxInlineLevel=9 -XX:FreqInlineSize=150 -XX:InlineSmallCode=1000 -XX:LoopOptsCount=5 -XX:LoopUnrollLimit=0
  -XX:Tier4BackEdgeThreshold=400000 -XX:Tier4MinInvocationThreshold=10000 -XX:Tier4InvocationThreshold=15000
  -XX:Tier4CompileThreshold=45000
)

is_small_host() {
  (($(nproc 2>/dev/null || getconf _NPROCESSORS_ONLN) <= 4))
}
