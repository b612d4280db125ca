# shellcheck shell=bash
# `floe dev`: tasks for contributors.
# Sourced by ../floe.

dev_usage() {
  cat <<'END'
Usage: floe dev TASK

Tasks for contributors; each prints the command that it runs.

  format                  format all Java sources
  docs                    regenerate docs/reference/cli.md, configuration.md and the benchmark tables
  measure [REPORT...]     repeat the runs of docs/evidence/benchmarks, and replace their reports
  compile [MODULE]        compile, and check with Error Prone and NullAway; run no tests
  test MODULE [TEST]      tests of that module alone, or its named classes or Class#method;
                          commas separate several, and * stands for any part of a class's name
  retest MODULE [--changed | --shard NAME]
                          tests of one module as it was last built: one job of `floe test`
  times                   record the times of the last passed `floe test` in tooling/checks
  shards                  the shard of each test class
  processes [TEST]        tests with real processes (multi-jvm-tests)
  bugs [NAME...]          plant each bug of tooling/checks/planted-bugs, and check that a test fails
  console                 type-check, lint and unit-test the web console (needs Node.js 26)
  sim [--raft|--cluster] --seed N
                          the seeded simulation of the metadata group (--raft) or of the data plane
                          of a cluster (--cluster, the default):
                          one run with its story; --seeds A..B counts; --bug NAME plants a bug;
                          --trace FILE writes what was done;
                          --cluster --transactions adds transactions, --compaction a compacted topic,
                          and --transit replication through the object store
  sim --share --seed N    the simulation of a share partition; also --seeds A..B and --bug NAME
  sim --clocks --seed N   the simulation of a wrong clock; also --seeds A..B and --bug NAME
  sim --tables --seed N   the simulation of a table's workers; also --seeds A..B
  sim --mirror --seed N   the simulation of a mirrored partition; also --seeds A..B and --bug NAME
  sim --scale [--nodes N] [--partitions N]
                          the costs of a cluster of 100 nodes and 100,000 partitions (some minutes)
  sim                     the tests of the simulations
  spec [CONFIG...]        the TLA+ specification, large configurations (spec/README.md)
  spec trace FILE         checks a trace of Raft nodes, or of a partition, against the specification
  matrix [OPTIONS]        real nodes under kills, partitions and other faults; --help has the options
  example [NAME]          run a program of libraries/examples; without NAME, list them
  classpath               the class path of the floe command
  startup-cache           make the JVM's startup cache of what is built, if there is none
  install-kcat            install kcat, which some process tests use, if that is allowed
  java                    the JDK in use
  clean                   delete all build output

Examples:
  floe dev test storage RecoverySettlesTest
  floe dev test cli 'ConsumeFromTest#readsTheTwoEnds'
END
}

# Prints the Maven command and runs it under the build lock.
maven_shown() {
  lock_build
  printf '+ mvn %s\n' "$*" >&2
  # Maven inherits the lock, since it writes on when only this script is killed. Tests that start
  # ./floe get what is built: they would wait for this very lock.
  FLOE_NO_BUILD=1 run_maven "$@"
  unlock_build
}

command_dev() {
  local task=${1:-} module=''
  [[ $# == 0 ]] || shift
  case $task in
    '' | -h | --help | help) dev_usage; [[ -n $task ]] || exit 2; return ;;
  esac
  # These have a help of their own.
  if [[ $task != @(sim|matrix) && ${1:-} == @(-h|--help) ]]; then
    dev_usage
    return
  fi
  find_jdk
  case $task in
    # The BOM has no parent, and so no formatter.
    format) maven_shown -q spotless:apply -pl '!tooling/bom' ;;
    docs)
      maven_shown -q test -pl cli,tooling/bench -am -Dsurefire.failIfNoSpecifiedTests=false \
        -Dtest=ReferencePagesTest,PublishedFiguresTest -Dfloe.docs.write=true
      ;;
    measure) command_measure "$@" ;;
    compile)
      [[ $# == 0 ]] || module=$(module_directory "$1")
      maven_shown -q process-test-classes ${module:+-pl "$module" -am}
      maven_shown -q test -pl tooling/checks ${module:+-Dfloe.checks.module="$module"}
      ;;
    retest)
      [[ $# -ge 1 ]] || { dev_usage >&2; exit 2; }
      run_test_job "$@"
      ;;
    test)
      [[ $# -ge 1 ]] || { dev_usage >&2; exit 2; }
      command_test_module "$@"
      ;;
    times) record_test_times ;;
    processes)
      ensure_test_tools
      maven_shown verify -pl multi-jvm-tests -am -Dtest=none -Dsurefire.failIfNoSpecifiedTests=false \
        -Dfailsafe.failIfNoSpecifiedTests=false ${1:+-Dit.test="$1" -Dfloe.test.excluded=none}
      ;;
    bugs) command_bugs "$@" ;;
    console)
      local obstacle
      obstacle=$(console_check_obstacle)
      [[ -z $obstacle ]] || fail "cannot run the checks of the web console: $obstacle"
      check_console
      ;;
    sim)
      if [[ $# == 0 ]]; then
        maven_shown test -pl tooling/simulation -am -Dsurefire.failIfNoSpecifiedTests=false \
          -Dtest='*SimulationTest'
        return
      fi
      [[ $1 != [0-9]* ]] || set -- --seed "$@"
      maven_shown -q compile dependency:build-classpath -pl tooling/simulation -am \
        -Dmdep.outputFile=target/dev-classpath
      local -a heap=()
      # A hundred simulated nodes, or a pebibyte's index pages, keep up to 2.5 GiB live.
      [[ " $* " != *" --scale "* && " $* " != *" --pebibyte "* ]] || heap=(-Xms6g -Xmn1g -XX:+UseSerialGC)
      "$FOUND_JDK/bin/java" "${heap[@]}" \
        -cp "$CHECKOUT/tooling/simulation/target/classes:$(<"$CHECKOUT/tooling/simulation/target/dev-classpath")" \
        io.floe.simulation.command.SimulationCommand "$@"
      ;;
    spec)
      maven_shown -q process-classes -pl spec
      printf '+ java io.floe.spec.SpecCommand%s\n' "${*:+ $*}" >&2
      exec "$FOUND_JDK/bin/java" \
        -cp "$CHECKOUT/spec/target/classes:$(<"$CHECKOUT/spec/target/classpath")" \
        io.floe.spec.SpecCommand "$@"
      ;;
    matrix)
      build_if_stale
      build_module_if_stale multi-jvm-tests
      ensure_test_tools
      ensure_faketime
      ensure_seaweedfs
      ensure_pyiceberg
      export FLOE_NO_BUILD=1
      command_matrix "$@"
      ;;
    example) run_example "$@" ;;
    classpath)
      build_if_stale
      packaged_class_path
      printf '\n'
      ;;
    shards) assign_all_classes ;;
    startup-cache) make_aot_cache ;;
    java) printf '%s\n' "$FOUND_JDK" ;;
    install-kcat) ensure_kcat ;;
    clean) maven_shown -q clean ;;
    *)
      printf 'floe: no task %s\n\n' "$task" >&2
      dev_usage >&2
      exit 2
      ;;
  esac
}

# Repeats the command of each named report, or of all. A failed run leaves its report as it was.
command_measure() {
  local directory=$CHECKOUT/docs/evidence/benchmarks name names arguments failed=()
  names=("$directory"/*.json)
  names=("${names[@]##*/}")
  names=("${names[@]%.json}")
  [[ $# -gt 0 ]] || set -- "${names[@]}"
  for name in "$@"; do
    [[ -f $directory/$name.json ]] || fail "there is no report ${name@Q}, only:" "${names[*]}"
  done
  for name in "$@"; do
    read -r -a arguments < <(sed -n 's/^  "command" : "\(.*\)",$/\1/p' "$directory/$name.json") ||
      fail "the report $name has no command"
    [[ $name != server-3 ]] || arguments+=(--charts "$CHECKOUT/docs/images")
    printf '+ floe bench %s\n' "${arguments[*]}" >&2
    "$CHECKOUT/floe" bench "${arguments[@]}" --json "$directory/$name.json" || failed+=("$name")
  done
  [[ ${#failed[@]} == 0 ]] || fail "these runs failed: ${failed[*]}"
  printf 'Now run ./floe dev docs, and check the text around the tables that change.\n'
}

# Runs the example program $1, or lists the examples.
run_example() {
  local programs program names
  programs=$(cd -- "$CHECKOUT/libraries/examples/src/main/java" && grep -rl 'static void main' io | sort)
  if ! program=$(grep -- "/${1:-}\.java\$" <<<"$programs"); then
    names=()
    while IFS= read -r program; do names+=("$program"); done < <(sed 's|.*/||; s|\.java$||' <<<"$programs" | sort)
    [[ $# == 0 ]] || fail "no example $1, only:" "${names[@]}"
    printf '%s\n' "${names[@]}"
    return
  fi
  shift
  program=${program%.java}
  maven_shown -q compile dependency:build-classpath -pl libraries/examples -am \
    -Dmdep.outputFile=target/dev-classpath
  # SLF4J would warn that Pekko logs while it initializes.
  exec "$FOUND_JDK/bin/java" "@$CHECKOUT/config/jvm.options" -Dslf4j.internal.verbosity=ERROR \
    -cp "$CHECKOUT/libraries/examples/target/classes:$(<"$CHECKOUT/libraries/examples/target/dev-classpath")" \
    "${program//\//.}" "$@"
}

# Runs the fault matrix as root, or else as root of a user namespace with its own network.
command_matrix() {
  local java=("$FOUND_JDK/bin/java" "@$CHECKOUT/config/jvm.options" -Dfloe.log.level=OFF
    -Dfloe.log.libraries=OFF "-Dfloe.root=$CHECKOUT"
    -cp "$CHECKOUT/multi-jvm-tests/target/classes:$(<"$CHECKOUT/multi-jvm-tests/target/classpath")"
    io.floe.multijvm.matrix.MatrixCommand)
  printf '+ java io.floe.multijvm.matrix.MatrixCommand%s\n' "${*:+ $*}" >&2
  if [[ $(id -u) != 0 ]] && unshare -Urnm true 2>/dev/null; then
    # `ip netns` keeps its names below /run, which only root may write.
    exec unshare -Urnm sh -c 'mount -t tmpfs tmpfs /run && exec "$@"' sh "${java[@]}" "$@"
  fi
  exec "${java[@]}" "$@"
}
