# shellcheck shell=bash
# Creates and chooses the JVM's ahead-of-time caches.
# Sourced by ../floe.

# Whether the JVM's startup cache is newer than every jar that it was made from.
has_aot_cache() {
  [[ -f $DIST_DIR/floe.aot ]] &&
    [[ -z $(find "$DIST_DIR/lib" "$CHECKOUT/cli/target/floe-cli.jar" -type f -newer "$DIST_DIR/floe.aot" -print -quit) ]]
}

# Adds the cache for this command to LAUNCHER_OPTIONS, if there is a current one.
choose_aot_cache() {
  # The JVM loads all of a cache when it starts, so clients have a smaller one of their own.
  local cache
  case $COMMAND_NAME in
    start) cache=$DIST_DIR/floe.aot ;;
    demo | bench) return 0 ;;
    *) cache=$DIST_DIR/client.aot ;;
  esac
  if [[ ${FLOE_NO_AOT:-0} != 1 && $cache -nt $CHECKOUT/cli/target/floe-cli.jar ]]; then
    # The JVM checks the cache and goes on without it when it does not fit; no need to say so.
    LAUNCHER_OPTIONS+=("-XX:AOTCache=$cache" "-Xlog:aot*=off" "-Xlog:cds*=off")
  fi
}

# Scrapes the node on port $1 of loopback, so that the cache holds the classes of a scrape.
request_metrics() (
  exec 3<>"/dev/tcp/127.0.0.1/$1" || exit
  printf 'GET /metrics HTTP/1.0\r\n\r\n' >&3
  while read -r -t 10 _ <&3; do :; done
)

# Creates the JVM's startup caches by running a node in an empty directory, and a client of it.
# A cache halves the CPU time of a start. If this fails, there is no cache and no error.
make_aot_cache() {
  [[ ${FLOE_NO_AOT:-0} != 1 ]] || return 0
  local directory cache=$DIST_DIR/floe.aot client=$DIST_DIR/client.aot ready pid i
  mkdir -p -- "$WORK_DIR"
  # Process tests in two JVMs ask for it at the same time.
  exec 8>"$WORK_DIR/aot.lock"
  ! command -v flock >/dev/null || flock 8
  if has_aot_cache; then
    exec 8>&-
    return 0
  fi
  rm -f -- "$cache" "$client"
  directory=$(mktemp -d 2>/dev/null || mktemp -d "$WORK_DIR/aot.XXXXXX") || return 0
  "$FOUND_JDK/bin/java" "@$CHECKOUT/config/jvm.options" "-XX:AOTCacheOutput=$cache.new" \
    "-Xlog:aot*=off" "-Xlog:cds*=off" -cp "$(packaged_class_path)" io.floe.cli.Floe start \
    --data-dir "$directory/data" --kafka 127.0.0.1:0 --http 127.0.0.1:0 --cluster 127.0.0.1:0 \
    >"$directory/out" 2>"$WORK_DIR/aot.log" </dev/null 8>&- 9>&- &
  pid=$!
  trap 'kill -KILL "$pid" 2>/dev/null || true; rm -rf -- "$directory" "$cache.new" "$client.new"; exit 130' INT TERM
  for ((i = 0; i < 600; i++)); do
    ! grep -qs READY "$directory/out" || break
    kill -0 "$pid" 2>/dev/null || break
    sleep 0.1
  done
  ready=$(cat -- "$directory/out")
  if [[ $ready =~ \"http\":\"127.0.0.1:([0-9]+)\" ]]; then
    request_metrics "${BASH_REMATCH[1]}" >/dev/null 2>&1 || true
  fi
  if [[ $ready =~ \"kafka\":\"([^\"]+)\" ]]; then
    if "$FOUND_JDK/bin/java" "@$CHECKOUT/config/jvm.options" -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
      "-XX:AOTCacheOutput=$client.new" "-Xlog:aot*=off" "-Xlog:cds*=off" -cp "$(packaged_class_path)" \
      io.floe.cli.Floe topic list --bootstrap "${BASH_REMATCH[1]}" >>"$WORK_DIR/aot.log" 2>&1 \
      </dev/null 8>&- 9>&-; then
      mv -- "$client.new" "$client"
    fi
  fi
  kill -TERM "$pid" 2>/dev/null || true
  if wait "$pid" && [[ -f $cache.new ]]; then
    mv -- "$cache.new" "$cache"
  fi
  trap - INT TERM
  rm -rf -- "$directory" "$cache.new" "$cache.new.config" "$client.new" "$client.new.config"
  exec 8>&-
}
