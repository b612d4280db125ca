# shellcheck shell=bash
# The sources that a shard runs. Its recorded pass holds until one of them changes.
# Sourced by ../floe.
#
# A file counts unless it is known not to: these are only the modules that the shard does not need,
# the tests of other modules and shards, and packaging if the shard cannot start the program.

# What `floe dist`, images and charts are made of. No POM names them as dependencies.
readonly packaging_paths=(docker tooling/distribution tooling/bom)

# Prints the directories of the modules whose tests shard $1 runs.
list_shard_modules() {
  local job bug name
  for job in $(list_shard_jobs "$1"); do
    case $job in
      format | console) ;;
      planted-bugs)
        module_directory checks
        for name in $(for bug in $(list_bugs); do bug_field "$bug" Module; done | sort -u); do
          module_directory "$name"
        done
        ;;
      *) module_directory "$job" ;;
    esac
  done
}

# Prints the test classes in module directory $1 that only shards other than $2 run. A class that
# another file of the module names is left out, since that file may use its code.
list_foreign_classes() (
  local classes
  classes=$(assign_classes "$1" | awk -v shard="$2" '$1 != shard { print $3 }')
  [[ -n $classes ]] || exit 0
  cd -- "$CHECKOUT/$1/src" || exit
  { grep -rowE --include='*.java' '[A-Z][A-Za-z0-9]*Test' . || true; } |
    awk -F : -v classes="${classes//$'\n'/ }" -v directory="$1/src/test/java/" '
      function class_of(file) { gsub(/.*\/|\.java$/, "", file); return file }
      class_of($1) != $2 { is_named[$2] = 1 }
      END {
        count = split(classes, files, " ")
        for (i = 1; i <= count; i++) if (!is_named[class_of(files[i])]) print directory files[i]
      }'
)

# Prints `+ PATH` for what shard $1 depends on, and `- PATH` for what it does not. The longest path
# that a file is in decides, and the last line among those with the same path.
list_input_rules() {
  local module modules
  mapfile -t modules < <(list_shard_modules "$1")
  list_module_directories | sed 's/^/- /'
  printf -- '- %s\n' "${packaging_paths[@]}" tooling/checks/shards.txt
  printf '+ %s\n' . tooling/checks/test-cases.awk
  ! needs_program "${modules[@]}" || printf '+ %s\n' "${packaging_paths[@]}"
  printf -- '- %s/src/test\n' "${packaging_paths[@]}"
  for module in $(list_needed_modules "${modules[@]}"); do
    printf '+ %s\n- %s/src/test\n' "$module" "$module"
  done
  for module in "${modules[@]}"; do
    printf '+ %s/src/test\n' "$module"
    # A planted bug can name any test.
    [[ $(shard_values "$1" check) == *planted-bugs* ]] ||
      list_foreign_classes "$module" "$1" | sed 's/^/- /'
  done
}

# Keeps those lines of `list_checksums` that shard $1 depends on.
filter_inputs() {
  awk -v rules=<(list_input_rules "$1") -v reads="$(shard_values "$1" reads | paste -s -d ' ' -)" '
    BEGIN {
      while ((getline < rules) > 0) rule[$2] = $1
      for (i = split(reads, paths, " "); i > 0; i--) is_read[paths[i]] = 1
    }
    {
      decision = ""
      path = "./" substr($0, index($0, "  ") + 2)
      do {
        name = path == "." ? path : substr(path, 3)
        if (name in is_read) decision = "+"
        if (decision == "" && name in rule) decision = rule[name]
      } while (sub(/\/[^\/]*$/, "", path))
      if (decision == "+") print
    }'
}

# Fails if a shard reads a path that does not exist.
check_read_paths() {
  local path
  for path in $(shard_values '[^ ]*' reads); do
    [[ -e $CHECKOUT/$path ]] || fail "a shard reads $path, which does not exist; see tooling/checks/shards.txt"
  done
}

# Prints the checksums of the pages that shard $1 reads. Pages are not among the sources.
list_page_checksums() (
  local path
  cd -- "$CHECKOUT" || exit
  for path in $(shard_values "$1" reads); do
    [[ $path != *.md ]] || sha256sum -- "$path"
  done
)

# Prints a hash for each named shard: of its definition, its test classes and its sources.
hash_shards() {
  local shard checksums classes
  checksums=$(list_checksums)
  classes=$(assign_all_classes)
  for shard in "$@"; do
    {
      list_shard_entries | awk -v shard="$shard" '$1 == shard && $2 ~ /^(check|tools|may-skip)$/'
      awk -v shard="$shard" '$1 == shard' <<<"$classes"
      list_page_checksums "$shard"
      filter_inputs "$shard" <<<"$checksums"
    } | short_hash
  done
}
