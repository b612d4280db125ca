# shellcheck shell=bash
# `floe dev test`: the tests of one module, or some of them.
# Sourced by ../floe.

# Adds the tests $2 of the module in directory $1 to the selection of its job. $2 has classes or
# Class#method, separated by commas. Fails if a name matches no class.
select_tests() {
  local names name class file found
  mkdir -p -- "$TEST_LOGS"
  IFS=, read -r -a names <<<"$2"
  for name in "${names[@]}"; do
    class=${name%%#*}
    found=''
    while IFS= read -r file; do
      # shellcheck disable=SC2053 # The name is a pattern.
      [[ /${file%.java} != */${class//.//} ]] || found+=$file${name#"$class"}$'\n'
    done < <(list_test_classes "$1")
    [[ -n $found ]] || fail "the module ${1##*/} has no test class ${class@Q}"
    printf '%s' "$found" >>"$TEST_LOGS/${1##*/}.selected"
  done
}

# Fails if a selected class or method has no test case. Surefire would pass without running it.
check_selected_tests() {
  local missing
  missing=$(cat -- "$TEST_LOGS"/*.selected 2>/dev/null | awk -F '#' -v cases=<(list_test_cases) '
    BEGIN {
      while ((getline line < cases) > 0) {
        split(line, field, "\t")
        sub(/\$.*/, "", field[1])
        sub(/[^A-Za-z0-9_].*/, "", field[2])
        has_run[field[1]] = has_run[field[1] "#" field[2]] = 1
      }
    }
    {
      class = $1
      sub(/\.java$/, "", class)
      gsub(/\//, ".", class)
      if ($2 == "" || $2 ~ /[*?]/) { if (!has_run[class]) print class; next }
      for (i = split($2, methods, "+"); i > 0; i--) if (!has_run[class "#" methods[i]]) print class "#" methods[i]
    }') || true
  [[ -n $missing ]] || return 0
  printf '[ERROR] no test ran of: %s\n' "${missing//$'\n'/ }"
  return 1
}

command_test_module() {
  local module options=() status=0
  [[ $# -le 2 ]] || fail "floe dev test takes one list of tests; separate them with commas"
  module=$(module_directory "$1")
  [[ -d $CHECKOUT/$module/src/test/java ]] || fail "the module ${module##*/} has no tests"
  lock_build
  TEST_LOGS=$WORK_DIR/test-logs/module
  rm -rf -- "$TEST_LOGS"
  [[ -z ${2:-} ]] || select_tests "$module" "$2"
  if needs_program "$module"; then ensure_test_tools; else ensure_liburing; fi
  # The tests start nodes through this script while it holds the build lock.
  export FLOE_NO_BUILD=1
  printf '+ mvn package -DskipTests -pl %s -am\n' "$module" >&2
  run_logged compile run_maven package -T 2 -DskipTests -pl "$module" -am ||
    fail "the build failed; the whole log is in $TEST_LOGS/compile.log"
  if [[ -n ${2:-} ]]; then
    # A named test runs whatever its tag, and shows what it prints.
    options=(-Dfloe.test.excluded=none)
    # shellcheck disable=SC2034 # run_logged reads it.
    test_lines='^([^[]|\[[^I]|\[INFO\] (Running|Tests run))'
  fi
  run_module_tests "$module" '' ${options[@]+"${options[@]}"} || status=1
  check_selected_tests || status=1
  print_test_counts
  [[ $status == 0 ]] || fail "tests failed; the log is in $TEST_LOGS/${module##*/}.log"
}
