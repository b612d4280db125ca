# shellcheck shell=bash
# Starts the JVM of the floe command.
# Sourced by ../floe.

# Runs the floe command with class path $1; never returns.
run_java() {
  local class_path=$1 options=()
  shift
  case $COMMAND_NAME in
    # A node that ran out of memory exits and recovers at its next start. The pause target also
    # keeps the young generation small, which saves a busy node hundreds of megabytes.
    start) options=(-XX:+ExitOnOutOfMemoryError -XX:MaxGCPauseMillis=20) ;;
    demo | bench) ;;
    produce | consume) options=(-XX:+UseSerialGC) ;;
    # Short-lived: what counts is the time to the first line.
    *) options=(-XX:+UseSerialGC -XX:TieredStopAtLevel=1) ;;
  esac
  # The JVM loads all of a cache when it starts, so clients have a smaller one of their own.
  local cache=
  case $COMMAND_NAME in
    start) cache=$DIST_DIR/floe.aot ;;
    demo | bench) ;;
    *) cache=$DIST_DIR/client.aot ;;
  esac
  if [[ -n $cache && ${FLOE_NO_AOT:-0} != 1 && $cache -nt $CHECKOUT/cli/target/floe-cli.jar ]]; then
    # The JVM checks the cache and goes on without it when it does not fit; no need to say so.
    options+=("-XX:AOTCache=$cache" "-Xlog:aot*=off" "-Xlog:cds*=off")
  fi
  # The JVM cannot ask whether descriptor 2 is a terminal.
  [[ ! -t 2 ]] || options+=(-Dfloe.stderr.terminal=true)
  local extra=()
  read -r -a extra <<<"${FLOE_JAVA_OPTS:-}" || true
  # In an ASCII locale (C, POSIX, or one that is not installed) the JVM can neither open nor print
  # a name with other characters.
  local java=("$FOUND_JDK/bin/java")
  [[ $(locale charmap 2>/dev/null) != ANSI_X3.4-1968 ]] || java=(env LC_ALL=C.UTF-8 "${java[@]}")
  exec "${java[@]}" "@$CHECKOUT/config/jvm.options" ${options[@]+"${options[@]}"} \
    ${extra[@]+"${extra[@]}"} -cp "$class_path${FLOE_CLASSPATH:+:$FLOE_CLASSPATH}" io.floe.cli.Floe "$@"
}

# The packaged class path, in cli/target/floe/classpath as lib/a.jar:lib/b.jar.
packaged_class_path() {
  local line
  IFS= read -r line <"$DIST_DIR/classpath" || [[ -n $line ]]
  line=${line//lib\//"$DIST_DIR/lib/"}
  printf '%s:%s' "$CHECKOUT/cli/target/floe-cli.jar" "$line"
}
