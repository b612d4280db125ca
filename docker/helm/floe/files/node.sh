#!/usr/bin/env bash
# Runs floe with the settings that follow from the pod's ordinal, such as "node.sh config check".
set -euo pipefail

ordinal=${POD_NAME##*-}
export FLOE_SET_NODE_ID=$((ordinal + 1))
if [[ -n ${EXTERNAL_HOST:-} ]]; then
  export FLOE_SET_GATEWAY_LISTENERS_EXTERNAL_ADVERTISED_HOST=${EXTERNAL_HOST//'{ordinal}'/$ordinal}
fi
if [[ -n ${EXTERNAL_FIRST_PORT:-} ]]; then
  export FLOE_SET_GATEWAY_LISTENERS_EXTERNAL_ADVERTISED_PORT=$((EXTERNAL_FIRST_PORT + ordinal))
fi
exec floe "$@"
