# shellcheck shell=bash
# The Maven modules, and what they depend on.
# Sourced by ../floe.

list_module_directories() {
  sed -n 's|.*<module>\(.*\)</module>.*|\1|p' "$CHECKOUT/pom.xml"
}

# Prints the directory of module $1, which is a name (gateway) or a directory (services/gateway).
module_directory() {
  local directory all
  all=$(list_module_directories)
  for directory in $all; do
    if [[ ${1%/} == "$directory" || ${1%/} == "${directory##*/}" ]]; then
      printf '%s\n' "$directory"
      return
    fi
  done
  fail "there is no module ${1@Q}, only:" "${all//$'\n'/ }"
}

# Prints the given module directories, and those of all modules that their tests need. As in Maven, a
# dependency with the scope `test` is not passed on.
list_needed_modules() {
  list_module_directories | awk -v checkout="$CHECKOUT" -v given="$*" '
    { name = $0; sub(/.*\//, "", name); directory["floe-" name] = $0 }
    END {
      given_count = count = split(given, queue, " ")
      for (i = 1; i <= count; i++) is_queued[queue[i]] = 1
      for (i = 1; i <= count; i++) {
        print queue[i]
        pom = checkout "/" queue[i] "/pom.xml"
        while ((getline line < pom) > 0) {
          if (i > given_count && line ~ /<scope>test</) continue
          if (!match(line, /<artifactId>floe-[^<]*/)) continue
          needed = directory[substr(line, RSTART + 12, RLENGTH - 12)]
          if (needed != "" && !is_queued[needed]++) queue[++count] = needed
        }
        close(pom)
      }
    }'
}

# Whether the tests in the given module directories can start the packaged program.
needs_program() {
  grep -qx cli <<<"$(list_needed_modules "$@")"
}
