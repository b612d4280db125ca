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
    ! node -e 'process.exit(parseInt(process.versions.node) >= 26 ? 0 : 1)' 2>/dev/null; then
    printf 'they need npm and Node.js 26 or later'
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

# The checks as a job of `floe test`: runs them, or says that they are skipped.
report_console_check() {
  local obstacle output
  obstacle=$(console_check_obstacle)
  if [[ -n $obstacle ]]; then
    printf 'SKIPPED the checks of the web console: %s\n' "$obstacle"
  elif output=$(check_console 2>&1); then
    printf 'RESULT the web console passed tsc, ESLint and its unit tests\n'
  else
    printf '[ERROR] %s\n' "${output//$'\n'/$'\n'[ERROR] }" \
      'the checks of the web console failed; to repeat them: ./floe dev console'
    return 1
  fi
}
