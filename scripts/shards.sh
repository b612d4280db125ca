# shellcheck shell=bash
# The shards of the full suite, which tooling/checks/shards.txt defines.
# Sourced by ../floe.

readonly SHARDS_FILE=$CHECKOUT/tooling/checks/shards.txt
readonly shard_seconds_max=1200

# Prints the file's entries, each with the name of its shard in front.
list_shard_entries() {
  awk '/^ *(#|$)/ { next }
       /^\[/ { gsub(/[][]/, ""); shard = $1; next }
       { $1 = $1; print shard, $0 }' "$SHARDS_FILE"
}

list_shards() {
  list_shard_entries | awk '!seen[$1]++ { print $1 }'
}

require_shard() {
  local all
  all=$(list_shards)
  grep -qFx -- "$1" <<<"$all" || fail "there is no shard ${1@Q}, only:" "${all//$'\n'/ }"
}

# Prints the values of the entries of shard $1 that have the keyword $2, one entry a line.
shard_values() {
  list_shard_entries | sed -n "s/^$1 $2 //p"
}

# Prints `SHARD MODULE FILE` for each test class of the module in directory $1. Fails if a class is in
# no shard, or if a pattern takes no class.
assign_classes() {
  list_test_classes "$1" | awk -v module="${1##*/}" -v entries=<(list_shard_entries) '
    BEGIN {
      while ((getline < entries) > 0) {
        for (i = 3; $2 == module && i <= NF; i++) { shard[++count] = $1; pattern[count] = $i }
      }
    }
    {
      class = $0
      gsub(/.*\/|\.java$/, "", class)
      for (i = 1; i <= count && class !~ "^(" pattern[i] ")$"; i++) {}
      if (i <= count) { print shard[i], module, $0; is_used[i] = 1 }
      else problem(class " of " module " is in no shard")
    }
    END {
      for (i = 1; i <= count; i++) {
        if (!is_used[i]) problem(pattern[i] " of the shard " shard[i] " takes no class of " module)
      }
      exit has_failed
    }
    function problem(text) {
      print "floe: " text "; see tooling/checks/shards.txt" > "/dev/stderr"
      has_failed = 1
    }'
}

# Prints what `assign_classes` prints, for all modules.
assign_all_classes() {
  local module status=0
  while IFS= read -r module; do
    [[ ! -d $CHECKOUT/$module/src/test/java ]] || assign_classes "$module" || status=1
  done < <(list_module_directories)
  return "$status"
}

list_shard_jobs() {
  shard_values "$1" check | tr ' ' '\n'
  list_shard_entries |
    awk -v shard="$1" '$1 == shard && $2 !~ /^(check|tools|reads|may-skip)$/ && !seen[$2]++ { print $2 }'
}

# A tool that cannot be installed is no error here: its tests are skipped, and the record says so.
install_shard_tools() {
  local tool
  ensure_test_tools
  for tool in $(shard_values "$1" tools); do
    case $tool in
      mkfs | faketime | helm | seaweedfs | prometheus | chromium | postgresql | mysql | pyiceberg | engines) "ensure_$tool" || true ;;
      c-headers | kafka-clients | python-clients) "ensure_${tool/-/_}" || true ;;
      kubernetes) "$CHECKOUT/docker/try-kubernetes" prepare 9>&- || true ;;
      *) ensure_application "$tool" || true ;;
    esac
  done
}

# Builds unless the last build for shards was of the same sources, and none was touched since.
build_for_shards() {
  local stamp=$WORK_DIR/shards.stamp sources
  export FLOE_NO_BUILD=1
  sources=$(list_checksums | short_hash)
  if [[ -f $stamp && $(<"$stamp") == "$sources" ]] && ! has_sources_newer_than "$stamp"; then
    return
  fi
  rm -f -- "$stamp"
  printf '%s\n' "$sources" >"$stamp.new"
  TEST_LOGS=$WORK_DIR/test-logs/build
  compile_for_tests
  # The shard that has the tests of `model` records their failures.
  prepare_for_tests <<<model || true
  mv -- "$stamp.new" "$stamp"
}

# Prints what the jobs of the shard left out, as `WHAT: REASON`.
list_skips() {
  list_test_cases | awk -F '\t' '$3 == "skipped" { sub(/.*\./, "", $1); print $1 "#" $2 ": " $4 }'
  # A check prints this line, and so does a test that leaves out one of its steps.
  sed -n 's/^SKIPPED:* //p' "$TEST_LOGS"/*.log | sort -u
  # Surefire reports nothing about a class that is skipped before its first test.
  local file class ran
  ran=$(list_test_cases | cut -f 1 | sed 's/\$.*//' | sort -u)
  while IFS= read -r file; do
    class=${file%.java}
    grep -qFx -- "${class//\//.}" <<<"$ran" || printf '%s: no test ran\n' "${class##*/}"
  done < <(cat -- "$TEST_LOGS"/*.classes 2>/dev/null)
}

# Prints the failed tests, and the failed jobs that have none.
list_failures() {
  local job
  list_test_cases | awk -F '\t' '$3 == "failed" { sub(/.*\./, "", $1); print $1 "#" $2 }'
  while IFS= read -r job; do
    grep -qs ' passed ' "$TEST_LOGS/$job.time" || grep -qs $'\tfailed\t' "$TEST_LOGS/$job.cases" ||
      printf 'the job %s\n' "$job"
  done < <(list_shard_jobs "$1")
}

# Runs shard $1 and records its result. Fails unless it passed.
run_shard() {
  local shard=$1 sources commit began seconds outcome=passed failures skips
  sources=$(hash_shards "$shard")
  commit=$(describe_commit)
  install_shard_tools "$shard"
  build_for_shards
  TEST_LOGS=$WORK_DIR/test-logs/$shard
  rm -rf -- "$TEST_LOGS"
  printf '\n== shard %s\n' "$shard"
  began=$SECONDS
  list_shard_jobs "$shard" | run_test_jobs --shard "$shard" || true
  seconds=$((SECONDS - began))
  print_test_times
  failures=$(list_failures "$shard")
  skips=$(list_skips)
  [[ $(hash_shards "$shard") == "$sources" ]] || skips+="${skips:+$'\n'}all: the sources changed during the run"
  if [[ -n $failures ]]; then
    outcome=failed
  elif [[ -n $skips ]] && grep -qvFf <(shard_values "$shard" may-skip) <<<"$skips"; then
    outcome=incomplete
  fi
  record_result "$shard" "$commit" "$sources" "$outcome" "$seconds" \
    "$(list_test_cases | grep -c $'\tpassed\t' || true)" "$failures" "$skips"
  printf '== shard %s: %s in %d s; the logs are in %s\n' "$shard" "$outcome" "$seconds" "$TEST_LOGS"
  [[ $seconds -le $shard_seconds_max ]] ||
    printf 'floe: the shard %s took over %d s; divide it\n' "$shard" "$shard_seconds_max" >&2
  # Uncommitted changes could hide a finding in the commit.
  if [[ $shard == lint && $outcome == passed && $commit != *+ ]]; then
    printf '%s\n' "$commit" >"$CHECKOUT/tooling/checks/checked-commit"
  fi
  [[ $outcome == passed ]]
}

# $1 is status, resume, full or default. The other arguments name shards; without any, all are meant.
command_shards() {
  local mode=$1 shard shards status=0
  shift
  git -C "$CHECKOUT" rev-parse -q --verify HEAD >/dev/null 2>&1 ||
    fail "the full suite records its results by commit, so it needs git and a clone of the repository"
  for shard in "$@"; do require_shard "$shard"; done
  assign_all_classes >/dev/null || exit 1
  check_read_paths
  shards=("$@")
  [[ $# -gt 0 ]] || mapfile -t shards < <(list_shards)
  if [[ $mode == status ]]; then
    print_status "${shards[@]}"
    return
  fi
  find_jdk
  lock_build
  for shard in "${shards[@]}"; do
    [[ $mode == resume && $(recorded_outcome "$shard" "$(hash_shards "$shard")") == passed ]] ||
      run_shard "$shard" || status=1
  done
  printf '\n'
  print_status "${shards[@]}" || status=1
  return "$status"
}
