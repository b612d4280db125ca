# shellcheck shell=bash
# The jobs of `floe test`: the tests of one module, or one check.
# Sourced by ../floe.

# Holds each job's log, time and test cases. A shard sets a directory of its own.
TEST_LOGS=$WORK_DIR/test-logs/default

# The lines of Maven's log that are shown: test classes, failures, printed results.
test_lines='^\[ERROR\] .|^\[WARNING\] (Tests run|.*\.java:)|^\[INFO\] Tests run:|^(RESULT|SKIPPED)|planted bugs were'

# Most tests wait more than they compute, so more jobs than cores run at a time.
readonly test_jobs_at_once=3

# Runs a command as job $1: keeps its log, shows the lines that matter, and notes its outcome and time.
run_logged() {
  local name=$1 log=$TEST_LOGS/$1 status=0 seconds user system TIMEFORMAT='%0R %0U %0S'
  shift
  mkdir -p -- "$TEST_LOGS"
  { time "$@" 2>&1 </dev/null 9>&-; } 2>"$log.time" | tee "$log.log" |
    { grep --text --line-buffered -E "$test_lines" || true; } || status=1
  read -r seconds user system <"$log.time"
  printf '%-18s %-7s %5d s %5d s\n' "$name" "$([[ $status == 0 ]] && echo passed || echo FAILED)" \
    "$seconds" "$((user + system))" >"$log.time"
  return "$status"
}

# Prints the names of the modules' jobs, but for that of `model`.
list_test_jobs() {
  local module
  while IFS= read -r module; do
    [[ $module == */model || ! -d $CHECKOUT/$module/src/test/java ]] || printf '%s\n' "${module##*/}"
  done < <(list_module_directories)
}

# Runs the jobs that standard input names, several at a time.
run_test_jobs() {
  xargs -P "$test_jobs_at_once" -I '{job}' "$CHECKOUT/floe" dev retest '{job}' "$@" 9>&-
}

# Runs job $1 on what was last built. With `--shard NAME` next, it runs that shard's part of the job
# in its long form; with `--changed`, the part that `floe test --changed` has selected. Other arguments
# go to Maven.
run_test_job() {
  local job=$1 shard=''
  shift
  if [[ ${1:-} == --shard ]]; then
    shard=${2:-}
    require_shard "$shard"
    TEST_LOGS=$WORK_DIR/test-logs/$shard
    set -- -Pfull "${@:3}"
  elif [[ ${1:-} == --changed ]]; then
    TEST_LOGS=$WORK_DIR/test-logs/changed
    shift
  fi
  case $job in
    format) run_logged format check_format "$@" ;;
    console) run_logged console report_console_check ;;
    planted-bugs) run_logged planted-bugs check_planted_bugs || { cat -- "$TEST_LOGS/$job.log"; return 1; } ;;
    *) run_module_tests "$job" "$shard" "$@" ;;
  esac
}

# The default suite reads only the files that differ from the checked commit.
check_format() {
  local checked
  if [[ " $* " != *' -Pfull '* ]] &&
    checked=$(git -C "$CHECKOUT" rev-parse -q --verify \
      "$(cat -- "$CHECKOUT/tooling/checks/checked-commit" 2>/dev/null)^{commit}" 2>/dev/null); then
    set -- "-Dfloe.format.since=$checked" "$@"
  fi
  # The BOM has no parent, and so no formatter.
  run_maven spotless:check -pl '!tooling/bom' "$@"
}

# Prints the test classes of the module in directory $1, as io/floe/SomeTest.java.
list_test_classes() (
  cd -- "$CHECKOUT/$1/src/test/java" && find . -name '*Test.java' | cut -c 3- | LC_ALL=C sort
)

# Runs the tests of module $1: those in shard $2, or those in the job's file `.selected`, or else all.
# Maven tests a module only after those that it depends on, so each job has a Maven of its own that
# skips all other tests.
run_module_tests() {
  local module job shard=$2 classes processes status=0 goals=(surefire:test)
  module=$(module_directory "$1") || return
  shift 2
  job=${module##*/}
  classes=$TEST_LOGS/$job.classes
  [[ -d $CHECKOUT/$module/src/test/java ]] || fail "the module $job has no tests"
  mkdir -p -- "$TEST_LOGS"
  if [[ -f $TEST_LOGS/$job.selected ]]; then
    cp -- "$TEST_LOGS/$job.selected" "$classes"
  elif [[ -z $shard ]]; then
    list_test_classes "$module" >"$classes"
  else
    assign_classes "$module" | awk -v shard="$shard" '$1 == shard { print $3 }' >"$classes"
    [[ -s $classes ]] || fail "the shard $shard has no test of the module $job"
  fi
  processes=$(sed -n 's|.*/\(.*MultiJvmTest\)\.java|\1|p' "$classes" | paste -s -d , -)
  [[ -z $processes ]] || goals+=(failsafe:integration-test failsafe:verify "-Dit.test=$processes"
    -Dfailsafe.failIfNoSpecifiedTests=false)
  rm -rf -- "$CHECKOUT/$module"/target/{surefire,failsafe}-reports
  # The empty compile phase lets Maven find the other modules' classes.
  FLOE_NO_BUILD=1 run_logged "$job" run_maven compile "${goals[@]}" -pl "$module" -am \
    -Dmaven.main.skip -Dmaven.resources.skip -Dfloe.test.packaged=true \
    "-Dsurefire.includesFile=$classes" "$@" || status=1
  { cat -- "$CHECKOUT/$module"/target/{surefire,failsafe}-reports/TEST-*.xml 2>/dev/null || true; } |
    awk -f "$CHECKOUT/tooling/checks/test-cases.awk" >"$TEST_LOGS/$job.cases"
  return "$status"
}

# Prints the test cases of the jobs that ran: class, method, outcome, and the reason of a skip.
list_test_cases() {
  cat -- "$TEST_LOGS"/*.cases 2>/dev/null || true
}

# Prints the skipped tests with their reasons, and the number of tests with each outcome.
print_test_counts() {
  list_test_cases | awk -F '\t' '
    $3 == "skipped" { printf "SKIPPED %s#%s: %s\n", $1, $2, $4 }
    { count[$3]++ }
    END { printf "%d passed, %d failed, %d skipped\n", count["passed"], count["failed"], count["skipped"] }'
}
