# shellcheck shell=bash
# The checks of the web console: types, lint and unit tests. Only they need Node.js.
# Sourced by ../floe.

# Whether services/http/node_modules has the versions of the lock file.
has_console_tools() {
  [[ $CHECKOUT/services/http/node_modules/.package-lock.json -nt $CHECKOUT/services/http/package-lock.json ]]
}

# Prints why the checks cannot run here, or nothing if they can.
console_check_obstacle() {
  if ! command -v npm >/dev/null ||
    ! node -e 'process.exit(parseInt(process.versions.node) >= 20 ? 0 : 1)' 2>/dev/null; then
    printf 'they need npm and Node.js 20 or later'
  elif [[ ${FLOE_NO_INSTALL:-0} == 1 ]] && ! has_console_tools; then
    printf 'FLOE_NO_INSTALL=1 forbids installing their tools with npm ci'
  fi
}

check_console() (
  cd -- "$CHECKOUT/services/http" || exit
  if ! has_console_tools; then
    printf '+ npm ci\n' >&2
    npm ci --ignore-scripts --no-audit --no-fund --no-update-notifier || exit
  fi
  printf '+ npm run check\n' >&2
  npm run --no-update-notifier check || exit
  cd -- "$CHECKOUT/multi-jvm-tests" || exit
  "$CHECKOUT/services/http/node_modules/.bin/eslint" --config ../services/http/eslint.config.js src/test/js
)

# Starts the checks in the background, or says that they are skipped. Sets console_check.
start_console_check() {
  local obstacle
  obstacle=$(console_check_obstacle)
  if [[ -n $obstacle ]]; then
    printf 'SKIPPED the checks of the web console: %s\n' "$obstacle"
    return
  fi
  check_console >"$WORK_DIR/console.log" 2>&1 </dev/null 9>&- &
  console_check=$!
}

# Waits for the checks, if they were started. Prints their output and fails if they did.
await_console_check() {
  [[ -n ${console_check:-} ]] || return 0
  if ! wait "$console_check"; then
    cat -- "$WORK_DIR/console.log" >&2
    printf '[ERROR] the checks of the web console failed; to repeat them: ./floe dev console\n' >&2
    return 1
  fi
  printf 'RESULT the web console passed tsc, ESLint and its unit tests\n'
}
