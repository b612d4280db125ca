# shellcheck shell=bash
# Starts the JVM of the floe command.
# Sourced by ../floe and by the archive's bin/floe, which set FLOE_HOME and FOUND_JDK.

# Options that a launcher adds to those of the command.
LAUNCHER_OPTIONS=()

fail() {
  printf 'floe: %s\n' "$1" >&2
  shift
  local line
  for line in "$@"; do printf '      %s\n' "$line" >&2; done
  exit 1
}

# Removes what an environment file leaves around the value of variable $1: a CR, and a pair of quotes.
make_plain() {
  local value=${!1:-}
  value=${value%$'\r'}
  case $value in \"*\" | \'*\') value=${value:1:${#value}-2} ;; esac
  [[ $value == "${!1:-}" ]] || printf -v "$1" %s "$value"
}

make_plain FLOE_JAVA_HOME
make_plain FLOE_JAVA_OPTS
make_plain FLOE_CLASSPATH

# Sets COMMAND_NAME to the first argument that is not an option.
find_command_name() {
  for COMMAND_NAME in "${@:-}"; do
    [[ $COMMAND_NAME == -* ]] || break
  done
}

# Prints the class path in file $2, which has the form lib/a.jar:lib/b.jar, below directory $1.
absolute_class_path() {
  local line
  IFS= read -r line <"$2" || [[ -n $line ]]
  printf '%s' "${line//lib\//"$1/lib/"}"
}

# Adds this command's startup cache from directory $1 to LAUNCHER_OPTIONS, if there is one.
use_startup_cache() {
  # The JVM loads all of a cache when it starts, so clients have a smaller one of their own.
  local cache=$1/client.aot
  case $COMMAND_NAME in
    start) cache=$1/floe.aot ;;
    demo | bench) return 0 ;;
  esac
  # The JVM refuses to start with a cache and another option about class data.
  local others='-Xshare|-XX:(Shared(Archive|ClassList)File|DumpLoadedClassList|ArchiveClassesAtExit|AOTCache|AOTConfiguration)'
  [[ ! "${FLOE_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" =~ $others ]] || return 0
  if [[ ${FLOE_NO_AOT:-0} != 1 && -f $cache ]]; then
    # The JVM checks the cache and goes on without it when it does not fit; no need to say so.
    LAUNCHER_OPTIONS+=("-XX:AOTCache=$cache" "-Xlog:aot*=off" "-Xlog:cds*=off")
  fi
}

# Runs the floe command with class path $1; never returns.
run_java() {
  local class_path=$1 options=()
  shift
  # A tool would wait for ever for a Kafka client's thread that ran out of memory. The JVM's message
  # about it must stay out of the tool's output.
  local tool=(-XX:+UseSerialGC -XX:+ExitOnOutOfMemoryError -XX:+DisplayVMOutputToStderr)
  case $COMMAND_NAME in
    # A node that ran out of memory exits and recovers at its next start. The pause target also
    # keeps the young generation small, which saves a busy node hundreds of megabytes.
    # Less inlining halves the time of the JIT compilers, which a failover competes with (ADR 65).
    start)
      options=(-XX:+ExitOnOutOfMemoryError -XX:MaxGCPauseMillis=20
        -XX:FreqInlineSize=100 -XX:InlineSmallCode=1000 -XX:MaxInlineLevel=9)
      ;;
    # These must run their shutdown hooks, which stop the nodes that they started.
    demo | bench) ;;
    produce | consume | perf) options=("${tool[@]}") ;;
    # Short-lived: what counts is the time to the first line.
    *) options=("${tool[@]}" -XX:TieredStopAtLevel=1) ;;
  esac
  options+=(${LAUNCHER_OPTIONS[@]+"${LAUNCHER_OPTIONS[@]}"})
  # The JVM cannot ask whether descriptor 2 is a terminal.
  [[ ! -t 2 ]] || options+=(-Dfloe.stderr.terminal=true)
  # Split at white space, without globbing. A here-string would need a writable /tmp.
  set -f
  # shellcheck disable=SC2206
  local extra=(${FLOE_JAVA_OPTS:-})
  # In an ASCII locale (C, POSIX, or one that is not installed) the JVM can neither open nor print
  # a name with other characters.
  local java=("$FOUND_JDK/bin/java")
  [[ $(locale charmap 2>/dev/null) != ANSI_X3.4-1968 ]] || java=(env LC_ALL=C.UTF-8 "${java[@]}")
  exec "${java[@]}" "@$FLOE_HOME/config/jvm.options" ${options[@]+"${options[@]}"} \
    ${extra[@]+"${extra[@]}"} -cp "$class_path${FLOE_CLASSPATH:+:$FLOE_CLASSPATH}" io.floe.cli.Floe "$@"
}
