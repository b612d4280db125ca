# shellcheck shell=bash
# `floe test`.
# Sourced by ../floe.

# The lines of Maven's log that are shown: test classes, failures, printed results.
readonly test_lines='^\[ERROR\] .|^\[WARNING\] (Tests run|.*\.java:)|^\[INFO\] Tests run:|^(RESULT|SKIPPED)'

# Most tests wait more than they compute, so more jobs than cores run at a time.
readonly test_jobs_at_once=3

# These jobs start first, in this order, so that no long one is left to run alone at the end.
readonly long_test_jobs=(multi-jvm-tests checks actors gateway cli streams simulation
  compatibility storage http spec consensus transport server format)

test_usage() {
  cat <<'END'
Usage: floe test [--full] [MAVEN OPTIONS]

Compiles everything, and then runs the tests of several modules at a time, with a short form of each
kind: unit tests, simulations, model checks, and real processes under faults. No test is retried.
Error Prone, NullAway and the format check run alongside, and so do the web console's checks if
Node.js is installed.

  --full    also run the long forms: more seeds, rounds and faults, and the tests tagged "full"

Examples:
  floe test
  floe test --full
  floe dev test storage      (one module)
END
}

# Runs a command as job $1: keeps its log, shows the lines that matter, and notes its outcome and time.
run_logged() {
  local name=$1 log=$WORK_DIR/test-logs/$1 status=0 seconds user system TIMEFORMAT='%0R %0U %0S'
  shift
  mkdir -p -- "$WORK_DIR/test-logs"
  { time "$@" 2>&1 </dev/null 9>&-; } 2>"$log.time" | tee "$log.log" |
    { grep --text --line-buffered -E "$test_lines" || true; } || status=1
  read -r seconds user system <"$log.time"
  printf '%-18s %-7s %5d s %5d s\n' "$name" "$([[ $status == 0 ]] && echo passed || echo FAILED)" \
    "$seconds" "$((user + system))" >"$log.time"
  return "$status"
}

# Runs the tests of module $1 as it was last built, or the format check. Maven tests a module only
# after those that it depends on, so each job has a Maven of its own that skips all other tests.
run_test_job() {
  local job=$1 module classes checked goals=(surefire:test)
  shift
  if [[ $job == format ]]; then
    if [[ " $* " != *' -Pfull '* ]] &&
      checked=$(git -C "$CHECKOUT" rev-parse -q --verify \
        "$(cat -- "$CHECKOUT/tooling/checks/checked-commit" 2>/dev/null)^{commit}" 2>/dev/null); then
      set -- "-Dfloe.format.since=$checked" "$@"
    fi
    # The BOM has no parent, and so no formatter.
    run_logged format run_maven spotless:check -pl '!tooling/bom' "$@"
    return
  fi
  module=$(module_directory "$job") || return
  job=${module##*/}
  classes=$WORK_DIR/test-logs/$job.classes
  [[ -d $CHECKOUT/$module/src/test/java ]] || fail "the module $job has no tests"
  mkdir -p -- "$WORK_DIR/test-logs"
  (cd -- "$CHECKOUT/$module/src/test/java" && find . -name '*Test.java' | cut -c 3-) >"$classes"
  [[ $job != multi-jvm-tests ]] || goals+=(failsafe:integration-test failsafe:verify)
  # The empty compile phase lets Maven find the other modules' classes.
  FLOE_NO_BUILD=1 run_logged "$job" run_maven compile "${goals[@]}" -pl "$module" -am \
    -Dmaven.main.skip -Dmaven.resources.skip "-Dsurefire.includesFile=$classes" "$@"
}

# Prints the names of all jobs but that of `model`, the long ones first.
list_test_jobs() {
  local module name
  printf '%s\n' "${long_test_jobs[@]}"
  while IFS= read -r module; do
    name=${module##*/}
    if [[ -d $CHECKOUT/$module/src/test/java && " model ${long_test_jobs[*]} " != *" $name "* ]]; then
      printf '%s\n' "$name"
    fi
  done < <(list_module_directories)
}

print_test_times() {
  printf '\n%-18s %-7s %7s %7s\n' job '' time CPU
  sort -k 3,3nr "$WORK_DIR"/test-logs/*.time
}

command_test() {
  local began=$SECONDS status=0 option options=()
  for option in "$@"; do
    case $option in
      --full) option=-Pfull ;;
      -pl* | --projects* | -rf* | --resume-from*)
        fail "floe test runs all modules; to test one: floe dev test MODULE"
        ;;
    esac
    options+=("$option")
  done
  set -- ${options[@]+"${options[@]}"}
  find_jdk
  lock_build
  ensure_test_tools
  if [[ " $* " == *' -Pfull '* ]]; then
    ensure_mkfs
    ensure_helm
    ensure_seaweedfs
    ensure_prometheus
    ensure_chromium
    ensure_kafka_clients
    ensure_applications
  fi
  rm -rf -- "$WORK_DIR/test-logs"
  touch -- "$WORK_DIR/floe.stamp.new"
  printf '+ mvn verify -DskipTests%s\n' "${*:+ $*}" >&2
  run_logged compile run_maven verify -T 2 -DskipTests "$@" ||
    fail "the build failed; the whole log is in $WORK_DIR/test-logs/compile.log"
  # The tests start nodes through this script while it holds the build lock.
  export FLOE_NO_BUILD=1
  start_console_check
  # One job runs alone, since Mavens that download the same test runner can damage it.
  run_test_job model "$@" || status=1
  run_logged startup-cache make_aot_cache
  mv -- "$WORK_DIR/floe.stamp.new" "$WORK_DIR/floe.stamp"
  list_test_jobs |
    xargs -P "$test_jobs_at_once" -I '{job}' "$CHECKOUT/floe" dev retest '{job}' "$@" 9>&- || status=1
  await_console_check || status=1
  print_test_times
  [[ $status == 0 ]] ||
    fail "tests failed after $((SECONDS - began)) s; the logs are in $WORK_DIR/test-logs"
  awk '/^\[(INFO|WARNING)\] Tests run:.*[0-9]$/ { gsub(",", ""); run += $4; skipped += $10 }
       END { printf "%d tests passed", run - skipped
             if (skipped) printf ", %d skipped", skipped }' \
    "$WORK_DIR"/test-logs/*.log
  printf ' in %d s\n' "$((SECONDS - began))"
}
