# shellcheck shell=bash
# `floe test`: its options, and the default suite.
# Sourced by ../floe.

test_usage() {
  cat <<'END'
Usage: floe test [--changed] [MAVEN OPTIONS]
       floe test --full | --resume | --shard NAME... | --status

Without options, runs the default suite: it compiles everything, and then runs the tests of several
modules at a time, with a short form of each kind: unit tests, simulations, model checks, and real
processes under faults. No test is retried. Error Prone, NullAway and the format check run alongside,
and so do the web console's checks if Node.js is installed.

  --changed       run only the tests and lint of the changed modules, and a smoke set with one test of
                  each kind. A module has changed if it differs both from the last pass in this
                  checkout and from the upstream branch.

The full suite has every test in its long form. It is divided into shards of at most 20 minutes, and
each run of a shard adds a line to tooling/checks/results.tsv.

  --full          run every shard
  --resume        run the shards that have no pass for their current sources
  --shard NAME    run this shard; may be repeated
  --status        list the shards with their results; exits with 1 unless all have passed

Examples:
  floe test
  floe test --changed
  floe test --shard lint --shard storage
  floe dev test storage      (one module)
END
}

command_test() {
  local mode=default suite=run_default_suite names=() options=()
  while [[ $# -gt 0 ]]; do
    case $1 in
      --full | -Pfull) [[ $mode != default ]] || mode=full ;;
      --changed) suite=run_changed_suite ;;
      --resume | --status) mode=${1#--} ;;
      --shard=*) names+=("${1#*=}") ;;
      --shard)
        [[ $# -ge 2 ]] || fail "--shard needs a name; floe test --status lists them"
        names+=("$2")
        shift
        ;;
      -pl* | --projects* | -rf* | --resume-from*)
        fail "floe test runs all modules; to test one: floe dev test MODULE"
        ;;
      *) options+=("$1") ;;
    esac
    shift
  done
  if [[ $mode == default && ${#names[@]} == 0 ]]; then
    "$suite" ${options[@]+"${options[@]}"}
    return
  fi
  [[ $suite == run_default_suite ]] ||
    fail "--changed is no option of the full suite; --resume runs the shards that a change affects"
  # An option could leave tests out, and the record would not show it.
  [[ ${#options[@]} == 0 ]] ||
    fail "the full suite takes no Maven options, but got ${options[0]@Q}" \
      "set them in MAVEN_OPTS, or run one test: floe dev test MODULE CLASS"
  command_shards "$mode" ${names[@]+"${names[@]}"}
}

# Compiles and packages all modules with their tests, or exits.
compile_for_tests() {
  touch -- "$WORK_DIR/floe.stamp.new"
  printf '+ mvn verify -DskipTests%s\n' "${*:+ $*}" >&2
  run_logged compile run_long_build "$@" ||
    fail "the build failed; the whole log is in $TEST_LOGS/compile.log"
  # The tests start nodes through this script while it holds the build lock.
  export FLOE_NO_BUILD=1
}

# Makes the startup cache, and meanwhile runs the jobs that standard input names, one after another.
# The first must be a module's, since Mavens that download the same test runner can damage it.
# Returns the status of the jobs.
prepare_for_tests() {
  local cache job status=0
  run_logged startup-cache make_aot_cache &
  cache=$!
  while IFS= read -r job; do
    (run_test_job "$job" "$@") || status=1
  done
  wait "$cache" || true
  mv -- "$WORK_DIR/floe.stamp.new" "$WORK_DIR/floe.stamp"
  return "$status"
}

# Fails if a test that the default suite must always have is not among those that ran.
check_required_tests() {
  local missing
  missing=$(sed '/^#/d; /^$/d' "$CHECKOUT/tooling/checks/required-tests.txt" |
    grep -vFxf <(list_test_cases | sed 's/^[^\t]*\.//; s/\t/#/; s/[^A-Za-z0-9_#].*//')) || return 0
  printf '[ERROR] the default suite must run these tests of tooling/checks/required-tests.txt: %s\n' \
    "${missing//$'\n'/ }"
  return 1
}

run_default_suite() {
  local began=$SECONDS status=0 tree console
  find_jdk
  lock_build
  ensure_test_tools
  rm -rf -- "$TEST_LOGS"
  tree=$(write_working_tree 2>/dev/null) || tree=''
  # The build and the training of the startup cache leave a part of a core idle.
  run_test_job console &
  console=$!
  compile_for_tests "$@"
  wait "$console" || status=1
  printf '%s\n' model format | prepare_for_tests "$@" || status=1
  list_test_jobs | longest_first | run_test_jobs "$@" || status=1
  print_test_times
  check_required_tests || status=1
  check_checked_commit || status=1
  print_test_counts
  [[ $status == 0 ]] || fail "tests failed after $((SECONDS - began)) s; the logs are in $TEST_LOGS"
  write_test_times "$((SECONDS - began))"
  remember_pass "$tree" "$@"
  printf 'The default suite passed in %d s.\n' "$((SECONDS - began))"
}
