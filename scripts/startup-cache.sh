# shellcheck shell=bash
# Creates the JVM's ahead-of-time caches: floe.aot for nodes, and client.aot for the other commands.
# Sourced by ../floe.

# Whether the JVM's startup cache is newer than every jar that it was made from.
has_aot_cache() {
  [[ -f $DIST_DIR/floe.aot ]] &&
    [[ -z $(find "$DIST_DIR/lib" "$CHECKOUT/cli/target/floe-cli.jar" -type f -newer "$DIST_DIR/floe.aot" -print -quit) ]]
}

# Both caches are made together, so this stands for the other one too.
is_client_cache_current() {
  [[ $DIST_DIR/client.aot -nt $CHECKOUT/cli/target/floe-cli.jar ]]
}

# Replaces this shell with the training run, which writes both caches into the present directory.
# The arguments are those of `train`.
exec_training() {
  # The user's settings are for real nodes, and may name a real bucket or cluster.
  unset "${!FLOE_@}"
  # The JVM that assembles a cache reads this. Cached machine code would fit only this CPU.
  export JDK_AOT_VM_OPTIONS='-XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:TieredStopAtLevel=1'
  FLOE_HOME=$1 FLOE_JAVA_HOME=$2 FLOE_NO_BUILD=1 FLOE_NO_INSTALL=1 FLOE_NO_AOT=1 \
    exec "$2/bin/java" "@$1/config/jvm.options" -XX:AOTCacheOutput=floe.aot "-Xlog:aot*=off" -cp "$3" \
    io.floe.cli.Training "$PWD" '-XX:AOTCacheOutput=client.aot -Xlog:aot*=off'
}

# Makes the caches for the Floe in directory $1, with the runtime $2 and the class path $3. Puts them
# into directory $4, and the log into file $5.
train() {
  local directory pid name status=0
  directory=$(mktemp -d 2>/dev/null || mktemp -d "$WORK_DIR/aot.XXXXXX") || return
  (cd -- "$directory" && exec_training "$@") >"$5" 2>&1 </dev/null 8>&- 9>&- &
  pid=$!
  trap 'kill "$pid" 2>/dev/null || true; wait "$pid" || true; rm -rf -- "$directory"; exit 130' INT TERM
  wait "$pid" || status=1
  # A cache gets its name only when it is whole.
  for name in floe.aot client.aot; do
    [[ $status == 0 ]] && mv -- "$directory/$name" "$4/$name.new" && mv -- "$4/$name.new" "$4/$name" || status=1
  done 2>>"$5"
  trap - INT TERM
  rm -rf -- "$directory"
  return "$status"
}

# Creates the caches of this checkout. If that fails, there are none, and that is no error.
make_aot_cache() {
  [[ ${FLOE_NO_AOT:-0} != 1 ]] || return 0
  mkdir -p -- "$WORK_DIR"
  # Process tests in two JVMs ask for it at the same time.
  exec 8>"$WORK_DIR/aot.lock"
  ! command -v flock >/dev/null || flock 8
  if ! has_aot_cache; then
    rm -f -- "$DIST_DIR"/{floe,client}.aot
    train "$CHECKOUT" "$FOUND_JDK" "$(packaged_class_path)" "$DIST_DIR" "$WORK_DIR/aot.log" || true
  fi
  exec 8>&-
}
