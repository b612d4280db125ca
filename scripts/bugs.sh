# shellcheck shell=bash
# `floe dev bugs`: checks that the default suite catches planted bugs. See
# docs/internals/planted-bugs.md.
# Sourced by ../floe.

# The exit code of io.floe.checks.DefaultSuiteRun for a test that ran and failed.
readonly test_failed_code=10

bug_patch() {
  printf '%s\n' "$CHECKOUT/tooling/checks/planted-bugs/$1.patch"
}

# Prints field $2 of the header of bug $1.
bug_field() {
  sed -n -e '/^$/q' -e "s/^$2: //p" "$(bug_patch "$1")"
}

# Prints the given names of bugs, or all names if none is given.
list_bugs() {
  local name all
  all=$(basename -s .patch -- "$CHECKOUT"/tooling/checks/planted-bugs/*.patch)
  for name in "$@"; do
    [[ -f $(bug_patch "$name") ]] || fail "there is no planted bug ${name@Q}, only:" "${all//$'\n'/ }"
  done
  printf '%s\n' "${@:-$all}"
}

# Prints the class path of the tests in module directory $1, followed by what DefaultSuiteRun needs.
bug_class_path() {
  local built=$CHECKOUT/$1/target checks=$CHECKOUT/tooling/checks/target libraries launcher
  libraries=$(cat -- "$built/checks-classpath") || return
  launcher=$(grep -o '[^:]*/junit-platform-launcher-[^:/]*\.jar' "$checks/checks-classpath") || return
  printf '%s\n' "$built/test-classes:$built/classes:$libraries:$checks/test-classes:$launcher"
}

# Patches copies of the files of bug $1 in directory $2, and compiles them with class path $3 into
# $2/classes.
compile_bug() {
  local patch scratch=$2 file sources=()
  patch=$(bug_patch "$1")
  while IFS= read -r file; do
    mkdir -p -- "$scratch/${file%/*}" && cp -- "$CHECKOUT/$file" "$scratch/$file" || return
    sources+=("$scratch/$file")
  done < <(sed -n 's|^+++ b/||p' "$patch")
  # Git must not take the directory for a part of a repository above it.
  GIT_CEILING_DIRECTORIES=${scratch%/*} git -C "$scratch" apply "$patch" &&
    "$FOUND_JDK/bin/javac" -J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -g -parameters -proc:none \
      -implicit:none -cp "$3" -d "$scratch/classes" "${sources[@]}"
}

# Runs test $2 (Class#method) of module directory $1 with class path $3. The options are those that
# pom.xml gives Surefire in the default suite.
run_bug_test() (
  cd -- "$CHECKOUT/$1/src/test/java" || exit
  local class
  class=$(find . -name "${2%#*}.java" | sed -e 's|^\./||' -e 's|\.java$||' -e 's|/|.|g')
  cd -- "$CHECKOUT/$1" || exit
  FLOE_NO_BUILD=1 exec "$FOUND_JDK/bin/java" "@$CHECKOUT/config/jvm.options" -ea -Xmx2g \
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 "-Dfloe.root=$CHECKOUT" -Dfloe.test.full=false \
    -Dpekko.cluster.gossip-interval=100ms -Dpekko.cluster.leader-actions-interval=100ms \
    -Djunit.jupiter.execution.timeout.default=5m \
    -Djunit.jupiter.execution.timeout.thread.mode.default=SEPARATE_THREAD \
    -cp "$3" io.floe.checks.DefaultSuiteRun "$class" "${2#*#}" </dev/null 9>&-
)

# Prints the verdict on bug $1, and works in directory $2. The tools write to standard error.
judge_bug() {
  local module test class_path code=0
  test=$(bug_field "$1" Test)
  if ! module=$(module_directory "$(bug_field "$1" Module)") ||
    ! class_path=$(bug_class_path "$module"); then
    echo 'NOT BUILT'
  elif ! compile_bug "$1" "$2" "$class_path" >&2; then
    echo 'BAD PATCH'
  elif ! run_bug_test "$module" "$test" "$class_path" >&2; then
    echo 'BAD TEST'
  else
    printf '\n==== with the bug\n' >&2
    run_bug_test "$module" "$test" "$2/classes:$class_path" >&2 || code=$?
    case $code in
      "$test_failed_code") echo caught ;;
      0) echo SURVIVED ;;
      *) echo CRASHED ;;
    esac
  fi
}

# Checks the named bugs, or all, and fails unless each is caught. The caller has found the JDK, has
# built the tests, and holds the build lock. Patched files exist only in a temporary directory.
check_planted_bugs() (
  local names name verdict began missed=0 count=0 logs=$WORK_DIR/planted-bugs start=$SECONDS
  local row='%-30s %-9s %7s  %s\n'
  names=$(list_bugs "$@") || exit
  scratch=$(mktemp -d "${TMPDIR:-/tmp}/floe-bugs.XXXXXX") || exit
  trap 'rm -rf -- "$scratch"' EXIT
  mkdir -p -- "$logs" || exit
  # shellcheck disable=SC2059 # The header and the rows share their format.
  printf "$row" bug result seconds test
  for name in $names; do
    began=$SECONDS
    verdict=$(judge_bug "$name" "$scratch/$name" 2>"$logs/$name.log")
    # shellcheck disable=SC2059
    printf "$row" "$name" "$verdict" "$((SECONDS - began))" "$(bug_field "$name" Test)"
    count=$((count + 1))
    [[ $verdict == caught ]] || missed=$((missed + 1))
  done
  [[ $missed == 0 ]] || fail "$missed of $count planted bugs were not caught; the logs are in $logs"
  printf '%d of %d planted bugs were caught in %d s\n' "$count" "$count" "$((SECONDS - start))"
)

command_bugs() {
  local names name module modules=tooling/checks
  names=$(list_bugs "$@")
  for name in $names; do
    module=$(module_directory "$(bug_field "$name" Module)")
    [[ ,$modules, == *",$module,"* ]] || modules+=,$module
  done
  ensure_liburing
  lock_build
  if [[ ${FLOE_NO_BUILD:-0} != 1 ]]; then
    printf '+ mvn -q process-test-classes -pl %s -am\n' "$modules" >&2
    run_maven -q process-test-classes -pl "$modules" -am
  fi
  check_planted_bugs "$@"
  unlock_build
}
