# shellcheck shell=bash
# Finds the JDK and sets FOUND_JDK.
# Sourced by ../floe and by the archive's bin/floe.

readonly JDK_MAJOR=25

# Major version of the JDK in $1, from its release file (no JVM is started), or nothing.
jdk_major() {
  [[ -x $1/bin/java && -r $1/release ]] || return 0
  local line
  while IFS= read -r line; do
    if [[ $line == JAVA_VERSION=* ]]; then
      line=${line#*\"}
      printf '%s' "${line%%[.\"+-]*}"
      return 0
    fi
  done <"$1/release"
}

# shellcheck disable=SC2034 # The other scripts use FOUND_JDK.
find_jdk() {
  local home
  if [[ -n ${FLOE_JAVA_HOME:-} ]]; then
    [[ $(jdk_major "$FLOE_JAVA_HOME") == "$JDK_MAJOR" ]] ||
      fail "FLOE_JAVA_HOME=$FLOE_JAVA_HOME is not a JDK $JDK_MAJOR" \
        "point it at one, or unset it to let floe choose"
    FOUND_JDK=$FLOE_JAVA_HOME
    return
  fi
  local path_java='' candidates=()
  [[ -z ${JAVA_HOME:-} ]] || candidates+=("$JAVA_HOME")
  if path_java=$(command -v java); then
    path_java=$(readlink -f -- "$path_java" 2>/dev/null || printf '%s' "$path_java")
    candidates+=("${path_java%/bin/java}")
  fi
  shopt -s nullglob
  candidates+=(
    /usr/lib/jvm/*"$JDK_MAJOR"* /usr/lib64/jvm/*"$JDK_MAJOR"* /usr/java/*"$JDK_MAJOR"*
    "${SDKMAN_DIR:-$HOME/.sdkman}"/candidates/java/"$JDK_MAJOR"*
    "$HOME"/.jdks/*"$JDK_MAJOR"* /opt/*"$JDK_MAJOR"* /opt/*/*"$JDK_MAJOR"* /opt/java/openjdk
    /Library/Java/JavaVirtualMachines/*"$JDK_MAJOR"*/Contents/Home
  )
  shopt -u nullglob
  local seen='' major
  for home in "${candidates[@]}"; do
    major=$(jdk_major "$home")
    if [[ $major == "$JDK_MAJOR" ]]; then
      FOUND_JDK=$home
      return
    fi
    [[ -z $major ]] || seen+="${seen:+, }$home (Java $major)"
  done
  fail "Floe needs a JDK $JDK_MAJOR and found ${seen:-none}" \
    "install one (https://adoptium.net, or: sdk install java $JDK_MAJOR-tem)" \
    "or set FLOE_JAVA_HOME to where it is"
}
