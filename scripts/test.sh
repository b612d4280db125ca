# shellcheck shell=bash
# `floe test`.
# Sourced by ../floe.

# The lines of Maven's log that are shown: modules, test classes, failures, printed results.
readonly test_lines='^\[ERROR\]|^\[WARNING\] Tests run|^\[INFO\] Tests run:|^\[INFO\] (Building floe-|BUILD )|^(RESULT|SKIPPED)'

test_usage() {
  cat <<'END'
Usage: floe test [--full] [MAVEN OPTIONS]

Builds everything and runs the tests, with a short form of each kind: unit tests, simulations,
model checks, and real processes under faults. No test is retried. The web console's checks run
alongside if Node.js is installed.

  --full    also run the long forms: more seeds, rounds and faults, and the tests tagged "full"

Examples:
  floe test
  floe test --full
  floe test -pl storage -am
END
}

# Runs Maven with the compiler in its own JVM, which takes a quarter less time than a new compiler
# for each module. Error Prone needs the compiler's internals.
run_maven_with_compiler() {
  local package flags=()
  for package in api file main model parser processing tree util; do
    flags+=("--add-exports=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED")
  done
  for package in code comp; do
    flags+=("--add-opens=jdk.compiler/com.sun.tools.javac.$package=ALL-UNNAMED")
  done
  MAVEN_OPTS="${flags[*]} ${MAVEN_OPTS:--XX:+UseSerialGC}" run_maven -Dfloe.javac.fork=false "$@"
}

command_test() {
  local began=$SECONDS status=0 option options=()
  for option in "$@"; do
    [[ $option != --full ]] || option=-Pfull
    options+=("$option")
  done
  set -- ${options[@]+"${options[@]}"}
  find_jdk
  lock_build
  ensure_test_tools
  if [[ " $* " == *' -Pfull '* ]]; then
    ensure_helm
    ensure_prometheus
    ensure_chromium
    ensure_kafka_clients
  fi
  touch -- "$WORK_DIR/floe.stamp.new"
  # Independent modules are built and tested concurrently.
  local threads=(-T 3) is_whole=1
  [[ " $* " != *' -T'* && " $* " != *' --threads'* ]] || threads=()
  # A build of selected modules may leave the packaged program stale.
  case " $*" in
    *' -pl'* | *' --projects'* | *' -rf'* | *' --resume-from'*) is_whole=0 ;;
  esac
  set -- ${threads[@]+"${threads[@]}"} "$@"
  printf '+ mvn verify%s\n' "${*:+ $*}" >&2
  # The tests fork nodes through this script while the build goes on.
  export FLOE_NO_BUILD=1
  [[ $is_whole == 0 ]] || start_console_check
  set +e
  run_maven_with_compiler verify "$@" 2>&1 9>&- |
    tee "$WORK_DIR/test.log" | grep --text --line-buffered -E "$test_lines"
  status=${PIPESTATUS[0]}
  set -e
  await_console_check || status=1
  if [[ $status == 0 ]]; then
    if [[ $is_whole == 1 ]]; then
      mv -- "$WORK_DIR/floe.stamp.new" "$WORK_DIR/floe.stamp"
      make_aot_cache
    fi
    awk '/^\[(INFO|WARNING)\] Tests run:.*[0-9]$/ { gsub(",", ""); run += $4; skipped += $10 }
         END { printf "%d tests passed", run - skipped
               if (skipped) printf ", %d skipped", skipped }' \
      "$WORK_DIR/test.log"
    printf ' in %d s\n' "$((SECONDS - began))"
  else
    fail "tests failed after $((SECONDS - began)) s; the whole log is in $WORK_DIR/test.log"
  fi
}
