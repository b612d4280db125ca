# shellcheck shell=bash
# The times of the test jobs, and their record for the default suite.
# Sourced by ../floe.

readonly TIMES_FILE=$CHECKOUT/tooling/checks/job-times.tsv

# Sorts the jobs on standard input by their recorded time, so that no long one is left to run alone at
# the end. A job without a record comes first.
longest_first() {
  awk -F '\t' -v record="$TIMES_FILE" '
    BEGIN { while ((getline < record) > 0) seconds[$1] = $2 }
    { print ($0 in seconds ? seconds[$0] : 999999), $0 }' | sort -s -k 1,1nr | cut -d ' ' -f 2
}

print_test_times() {
  printf '\n%-18s %-7s %7s %7s\n' job '' time CPU
  sort -k 3,3nr "$TEST_LOGS"/*.time
  printf '\nThe slowest classes:\n'
  sed -n 's/.*Time elapsed: \([0-9,]*\).* s .*-- in io\.floe\.\(.*\)/\1 \2/p' "$TEST_LOGS"/*.log |
    tr -d , | sort -nr | awk 'NR <= 20 { printf "%5d s  %s\n", $1, $2 }'
}

# Writes the times of a run of the default suite that passed in $1 seconds to its logs.
write_test_times() {
  {
    printf '# ./floe test at %s on %d cores of: %s\n' "$(describe_commit 2>/dev/null)" \
      "$(getconf _NPROCESSORS_ONLN)" "$(sed -n '/^model name/ { s/.*: //p; q; }' /proc/cpuinfo 2>/dev/null)"
    printf 'job\tseconds\tCPU seconds\n'
    sort -k 3,3nr "$TEST_LOGS"/*.time | awk -v OFS='\t' -v seconds="$1" '
      { print $1, $3, $5; cpu += $5 }
      END { print "all", seconds, cpu }'
  } >"$TEST_LOGS/job-times.tsv"
}

# `floe dev times`
record_test_times() {
  [[ -f $TEST_LOGS/job-times.tsv ]] || fail "there are no times to record, since ./floe test has not passed here"
  cp -- "$TEST_LOGS/job-times.tsv" "$TIMES_FILE"
  cat -- "$TIMES_FILE"
}
