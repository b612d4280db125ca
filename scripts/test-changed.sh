# shellcheck shell=bash
# `floe test --changed`: the tests and lint of the changed modules, and a smoke set.
# Sourced by ../floe.

readonly CHANGED_TESTS_FILE=$CHECKOUT/tooling/checks/changed-tests.txt

# Holds the git tree of the files that last passed `floe test`, with or without --changed.
readonly LAST_PASS_FILE=$WORK_DIR/last-pass

# Stores the checkout's files as a git tree, and prints its id. The user's index stays as it is.
write_working_tree() (
  cd -- "$CHECKOUT" || exit
  local index
  index=$(git rev-parse --git-path index) || exit
  export GIT_INDEX_FILE=$WORK_DIR/working-tree.index
  cp -p -- "$index" "$GIT_INDEX_FILE" && git add -A . && git write-tree
)

# Remembers that tree $1 has passed, unless Maven options follow: they could have left tests out.
remember_pass() {
  [[ -z $1 || $# -gt 1 ]] || printf '%s\n' "$1" >"$LAST_PASS_FILE"
}

# Prints the trees that count as tested, each with its description.
list_tested_trees() (
  local branch tree found=''
  cd -- "$CHECKOUT" || exit
  if [[ -f $LAST_PASS_FILE ]] && git cat-file -e "$(<"$LAST_PASS_FILE")" 2>/dev/null; then
    found="$(<"$LAST_PASS_FILE") the last pass"$'\n'
  fi
  for branch in origin/HEAD origin/main '@{upstream}' main; do
    [[ $branch != main || $(git branch --show-current) != main ]] || continue
    tree=$(git merge-base HEAD "$branch" 2>/dev/null) || continue
    found+="$tree $branch"$'\n'
    break
  done
  printf '%s' "${found:-$'HEAD the last commit\n'}"
)

# Prints what differs between tree $1 and each of the other trees: module directories, Markdown files,
# and files outside the modules.
list_changes() {
  local tree=$1 tested
  shift
  for tested in "$@"; do
    git -C "$CHECKOUT" -c core.quotePath=false diff --name-only --no-renames "$tested" "$tree" -- . \
      ':!tooling/checks/results.tsv' ':!tooling/checks/checked-commit' ':!tooling/checks/job-times.tsv' |
      awk -v modules=<(list_module_directories) '
        BEGIN { while ((getline < modules) > 0) is_module[$0] = 1 }
        {
          path = $0
          while (!(path in is_module) && sub(/\/[^\/]*$/, "", path)) {}
          print (path in is_module && $0 !~ /\.md$/ ? path : $0)
        }' | LC_ALL=C sort -u
  done | LC_ALL=C sort | uniq -c | sed -n "s/^ *$# //p"
}

# Prints `MODULE TESTS` for the entries of changed-tests.txt that apply to path $1. An empty path gets
# the smoke set.
list_tests_for() {
  local line patterns pattern applies=0
  while IFS= read -r line; do
    case $line in
      '' | '#'*) ;;
      '['*']')
        applies=0
        read -r -a patterns <<<"${line:1:-1}"
        for pattern in "${patterns[@]}"; do
          # shellcheck disable=SC2053 # It is a pattern.
          [[ ${1:-always} != $pattern ]] || applies=1
        done
        ;;
      *) [[ $applies == 0 ]] || printf '%s\n' "$line" ;;
    esac
  done <"$CHANGED_TESTS_FILE"
}

# Selects the tests for the changes on standard input. Sets changed_modules, changed_jobs, and
# unchecked_files to the changes that no test was selected for.
plan_changed_suite() {
  local path modules entries='' found name tests module whole=' ' linted=()
  modules=$(list_module_directories)
  changed_modules=() changed_jobs=() unchecked_files=()
  while IFS= read -r path; do
    [[ -n $path ]] || continue
    found=$(list_tests_for "$path")
    entries+=$found$'\n'
    if grep -qFx -- "$path" <<<"$modules"; then
      changed_modules+=("$path")
      [[ ! -d $CHECKOUT/$path/src ]] || linted+=("$path")
      [[ ! -d $CHECKOUT/$path/src/test/java ]] || { whole+="${path##*/} " && found=whole; }
    fi
    [[ -n $found ]] || unchecked_files+=("$path")
  done
  [[ ${#linted[@]} == 0 ]] || entries+=$'checks ErrorProneTest#findsNothingIn\nformat\n'
  linted_modules=$(IFS=, && printf '%s' "${linted[*]:-}")
  read -r -a changed_jobs <<<"$whole"
  while read -r name tests; do
    [[ -n $name && $whole != *" $name "* ]] || continue
    changed_jobs+=("$name")
    [[ -n $tests ]] || continue
    module=$(module_directory "$name")
    select_tests "$module" "${tests// /,}"
  done < <({ printf '%s' "$entries" && list_tests_for ''; } | sort -u)
}

run_changed_suite() {
  local began=$SECONDS status=0 tree trees=() names='' name tested
  local changed_modules changed_jobs unchecked_files linted_modules
  git -C "$CHECKOUT" rev-parse -q --verify HEAD >/dev/null 2>&1 ||
    fail "--changed needs git and a clone of the repository" "./floe test runs without them"
  find_jdk
  lock_build
  ensure_test_tools
  TEST_LOGS=$WORK_DIR/test-logs/changed
  rm -rf -- "$TEST_LOGS"
  tree=$(write_working_tree)
  while read -r tested name; do
    trees+=("$tested")
    names+=${names:+ and }$name
  done < <(list_tested_trees)
  plan_changed_suite <<<"$(list_changes "$tree" "${trees[@]}")"
  printf 'Modules that differ from %s: %s\n' "$names" "${changed_modules[*]:-none}"
  compile_for_tests "$@"
  prepare_for_tests "$@" <<<model || status=1
  # The whole modules start first, since they take longest and are the most likely to fail.
  printf '%s\n' "${changed_jobs[@]}" | awk '$0 != "model" && !seen[$0]++' |
    run_test_jobs --changed "-Dfloe.checks.module=$linted_modules" "$@" || status=1
  print_test_times
  check_selected_tests || status=1
  print_test_counts
  [[ $status == 0 ]] || fail "tests failed after $((SECONDS - began)) s; the logs are in $TEST_LOGS"
  remember_pass "$tree" "$@"
  printf 'The changed modules and the smoke set passed in %d s.\n' "$((SECONDS - began))"
  [[ ${#unchecked_files[@]} == 0 ]] ||
    printf 'Only the smoke set ran for these changes: %s\n' "${unchecked_files[*]}"
  printf 'Run ./floe test before you merge.\n'
}
