# shellcheck shell=bash
# The record of the full suite's runs, and the sources that a run stands for.
# Sourced by ../floe.

# One line for each run of a shard. Lines are only ever added, so a failure stays visible.
readonly RESULTS_FILE=$CHECKOUT/tooling/checks/results.tsv

# Everything but the docs and the record itself, as git's pathspecs.
readonly tested_paths=(. ':!docs' ':!*.md' ':!tooling/checks/results.tsv' ':!tooling/checks/checked-commit'
  ':!tooling/checks/job-times.tsv')

# Prints the sources' names, each ended by a NUL. A file counts before it is added to git.
list_sources() (
  local file
  cd -- "$CHECKOUT" || exit
  git ls-files -z --cached --others --exclude-standard -- "${tested_paths[@]}" | LC_ALL=C sort -zu |
    while IFS= read -r -d '' file; do
      [[ ! -f $file ]] || printf '%s\0' "$file"
    done
)

list_checksums() (
  cd -- "$CHECKOUT" || exit
  list_sources | xargs -0 sha256sum --
)

short_hash() {
  sha256sum | cut -c 1-12
}

has_sources_newer_than() {
  local file
  while IFS= read -r -d '' file; do
    [[ ! $CHECKOUT/$file -nt $1 ]] || return 0
  done < <(list_sources)
  return 1
}

# Prints the current commit, followed by + if the sources differ from it.
describe_commit() {
  local changes
  changes=$(git -C "$CHECKOUT" status --porcelain -- "${tested_paths[@]}")
  printf '%s%s\n' "$(git -C "$CHECKOUT" rev-parse --short=10 HEAD)" "${changes:++}"
}

# The arguments are the columns after the date. Their lines are joined by ` | `.
record_result() {
  local line field
  [[ -s $RESULTS_FILE ]] ||
    printf 'date\tshard\tcommit\tsources\toutcome\tseconds\ttests\tfailed\tskipped\n' >"$RESULTS_FILE"
  line=$(date -u +%Y-%m-%dT%H:%MZ)
  for field in "$@"; do
    field=${field//$'\n'/ | }
    field=${field//"$CHECKOUT"/.}
    field=${field//[[:cntrl:]]/ }
    line+=$'\t'${field:--}
  done
  printf '%s\n' "$line" >>"$RESULTS_FILE"
}

list_results() {
  [[ ! -f $RESULTS_FILE ]] || tail -n +2 -- "$RESULTS_FILE" | LC_ALL=C sort -s -k 1,1
}

# Prints the outcome of the last run of shard $1 on the sources with hash $2, or nothing.
recorded_outcome() {
  list_results | awk -F '\t' -v shard="$1" -v sources="$2" \
    '$2 == shard && $4 "" == sources "" { outcome = $5 } END { print outcome }'
}

# Fails if `checked-commit` names a commit on which the shard `lint` has no recorded pass.
check_checked_commit() {
  local commit
  commit=$(cat -- "$CHECKOUT/tooling/checks/checked-commit" 2>/dev/null) || return 0
  list_results | awk -F '\t' -v commit="$commit" \
    '$2 == "lint" && $3 "" == commit "" && $5 == "passed" { found = 1 } END { exit !found }' && return
  printf '[ERROR] only floe test --shard lint may write tooling/checks/checked-commit, and it has no pass on %s\n' \
    "$commit"
  return 1
}

# Prints the state of the named shards. Fails unless each has passed on its current sources.
print_status() {
  list_results | awk -F '\t' -v names="$*" -v hashes="$(hash_shards "$@" | paste -s -d ' ' -)" '
    BEGIN {
      count = split(names, shards, " ")
      split(hashes, hash, " ")
      for (i = 1; i <= count; i++) sources[shards[i]] = hash[i]
    }
    function itemize(prefix, list,   items, count, i, text) {
      count = list == "-" ? 0 : split(list, items, / \| /)
      for (i = 1; i <= count; i++) text = text "  " prefix ": " items[i] "\n"
      return text
    }
    { is_current = $4 "" == sources[$2] "" }
    is_current || !($2 in current) { last[$2] = $0 }
    is_current { current[$2] = 1 }
    is_current && $5 == "failed" { failures[$2] = failures[$2] itemize($2 ", " $1, $8) }
    !is_current && $5 == "failed" { earlier[$2]++ }
    END {
      format = "%-22s %-18s %7s %6s  %-11s %s\n"
      printf format, "shard", "state", "time", "tests", "commit", "date"
      for (i = 1; i <= count; i++) {
        shard = shards[i]
        if (!(shard in last)) { printf "%-22s missing\n", shard; continue }
        split(last[shard], run, "\t")
        state = shard in current ? run[5] : "stale (" run[5] ")"
        passed += state == "passed"
        printf format, shard, state, run[6] " s", run[7], run[3], run[1]
        if (shard in current) skipped = skipped itemize(shard, run[9])
        failed = failed failures[shard]
        failed_earlier += earlier[shard]
      }
      if (skipped != "") printf "\nSkipped:\n%s", skipped
      if (failed != "") printf "\nFailed on these sources, even if a later run passed:\n%s", failed
      printf "\n%d of %d shards have passed on their current sources.\n", passed, count
      if (failed_earlier) printf "Failed runs on other sources: %d, in tooling/checks/results.tsv.\n", failed_earlier
      exit passed != count
    }'
}
