# shellcheck shell=bash
# Builds with Maven when the sources have changed.
# Sourced by ../floe.

# Most Mavens run too briefly for the optimising JIT compiler to pay.
maven_jit=-XX:TieredStopAtLevel=1

# Replaces this shell with Maven, so that a caller in the background gets its process id.
exec_maven() {
  command -v mvn >/dev/null ||
    fail "Floe is built with Maven 3.10 or newer, and there is no mvn on the PATH" \
      "install it, e.g.: sdk install maven"
  [[ -x $FOUND_JDK/bin/javac ]] ||
    fail "$FOUND_JDK has no compiler: building needs a JDK, not a JRE" \
      "set FLOE_JAVA_HOME to a JDK $JDK_MAJOR"
  # JDK 25 warns about the Unsafe calls of Maven's own libraries; older JVMs refuse the flag.
  cd -- "$CHECKOUT" || exit
  exec env JAVA_HOME="$FOUND_JDK" \
    MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED $maven_jit ${MAVEN_OPTS:--XX:+UseSerialGC -Xms512m}" \
    mvn -B -Dstyle.color=never "$@"
}

run_maven() {
  (exec_maven "$@")
}

# Runs a Maven that may compile all modules with their tests. That is long enough for the optimising
# JIT compiler, if it inlines little. A third thread compiles while another waits for a download.
run_long_build() {
  local maven_jit='-XX:MaxInlineLevel=4 -XX:FreqInlineSize=60 -XX:InlineSmallCode=600'
  maven_jit+=' -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -Xlog:pagesize=off'
  run_maven verify -T 3 -DskipTests "$@"
}

# The class path of the program that the build packages.
packaged_class_path() {
  printf '%s:%s' "$CHECKOUT/cli/target/floe-cli.jar" "$(absolute_class_path "$DIST_DIR" "$DIST_DIR/classpath")"
}

# Takes the build lock of this checkout, and waits if another process holds it.
lock_build() {
  if command -v flock >/dev/null; then
    # On the checkout itself, since `floe dev clean` deletes what lies in target/.
    exec 9<"$CHECKOUT"
    if ! flock -n 9; then
      local holder=''
      IFS= read -r holder 2>/dev/null <"$WORK_DIR/builder" || true
      printf 'floe: waiting for %s\n' "${holder:-another build}" >&2
      # Fails where the file system has no locks: it goes on as without the program.
      flock 9 || true
    fi
  fi
  mkdir -p -- "$WORK_DIR"
  printf './floe %s, process %s\n' "$COMMAND_NAME" "$$" >"$WORK_DIR/builder"
}

unlock_build() {
  exec 9>&-
}

# Whether a source, a POM or the configuration is newer than the build marked by stamp $1. Looks at
# directories as well, so that a deleted file counts.
is_stale() {
  [[ -f $1 && -f $DIST_DIR/classpath ]] || return 0
  local sources=("$CHECKOUT"/{.,base,services,libraries,tooling}/*/{src/main,pom.xml}
    "$CHECKOUT/pom.xml" "$CHECKOUT/config")
  [[ -n $(find "${sources[@]}" -newer "$1" -print -quit 2>/dev/null) ]]
}

# Shows that the build titled $1 has reached step $2, or has ended if that is empty. A terminal gets
# one line that is rewritten; a log gets a line for each step.
show_step() {
  if [[ -t 2 ]]; then
    printf '\r\033[K%s … %s' "$1" "${2:+$((SECONDS - build_began)) s $2}" >&2
  elif [[ -z $2 ]]; then
    printf '%s … ' "$1" >&2
  elif [[ $2 != "${shown_step:-}" ]]; then
    printf '%s … %s\n' "$1" "$2" >&2
  fi
  shown_step=$2
}

# Waits for Maven (process $1), and shows the progress from its log.
watch_build() {
  local pid=$1 log=$2 title=$3 step
  while kill -0 "$pid" 2>/dev/null; do
    step=$(sed -n -e 's/^\[INFO\] Building floe-\([a-z-]*\) .*\(\[[0-9]*\/[0-9]*\]\)$/\2 \1/p' \
      -e 's/^\[INFO\] Downloading from .*/downloading libraries/p' "$log" | tail -1)
    [[ -z $step ]] || show_step "$title" "$step"
    sleep 0.25
  done
  wait "$pid"
}

# Builds module $2 with its dependencies, and records that in the stamp file $1.
build() {
  local stamp=$1 pid title=building log=$WORK_DIR/build.log
  shift
  lock_build
  # Another process may have built it while this one waited.
  if ! is_stale "$stamp"; then
    unlock_build
    return
  fi
  title='building Floe'
  [[ -f $stamp ]] || title='building Floe (the first time takes a few minutes)'
  # Marks when the build began: what changes from now on is newer than it.
  touch -- "$stamp.new"
  build_began=$SECONDS
  : >"$log"
  exec_maven package -T 2 -pl ":floe-$1" -am -Dmaven.test.skip=true >"$log" 2>&1 9>&- &
  pid=$!
  # The lock is held until Maven has ended: two of them would write the same files.
  trap 'kill "$pid" 2>/dev/null || true; wait "$pid" || true; printf "\n" >&2; exit 130' INT
  trap 'kill "$pid" 2>/dev/null || true; wait "$pid" || true; exit 143' TERM
  if watch_build "$pid" "$log" "$title"; then
    trap - INT TERM
    [[ ${FLOE_NO_AOT:-0} == 1 ]] || show_step "$title" 'startup cache'
    make_aot_cache
    show_step "$title" ''
    mv -- "$stamp.new" "$stamp"
    printf 'done in %d s\n' "$((SECONDS - build_began))" >&2
  else
    trap - INT TERM
    show_step "$title" ''
    printf 'failed after %d s\n' "$((SECONDS - build_began))" >&2
    {
      grep -E '^\[ERROR\] .|^\[WARNING\] .*\.java:' "$log" |
        grep -vE 'Help 1|[Rr]e-run Maven|For more information|After correcting|mvn <args>' |
        head -25
    } >&2 || tail -25 "$log" >&2
    fail "the build failed; the whole log is in $log"
  fi
  unlock_build
}

build_module_if_stale() {
  if [[ ${FLOE_NO_BUILD:-0} != 1 ]] && is_stale "$WORK_DIR/$1.stamp"; then
    build "$WORK_DIR/$1.stamp" "$1"
  fi
}

build_if_stale() {
  if [[ ${FLOE_NO_BUILD:-0} == 1 ]]; then
    [[ -f $DIST_DIR/classpath ]] || fail "nothing is built yet, and FLOE_NO_BUILD=1 forbids to build"
  elif is_stale "$WORK_DIR/floe.stamp"; then
    build "$WORK_DIR/floe.stamp" cli
  fi
}
