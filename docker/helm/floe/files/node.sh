#!/usr/bin/env bash
# Runs floe with the settings that follow from the pod's ordinal, such as "node.sh config check".
set -euo pipefail

ordinal=${POD_NAME##*-}
export FLOE_SET_NODE_ID=$((ordinal + 1))
# Unlike the TCP listeners, the UDP socket accepts only IPv4 on 0.0.0.0.
if [[ ${POD_IP:-} == *:* ]]; then
  export REPLICATION_LISTEN='[::]:25521'
fi
# Releases up to 0.4.0 refuse the setting, and an image's tag need not name its release.
# Not rebootstrap: a Service keeps the pod of a failed machine until the machine is NotReady.
if [[ $(FLOE_JAVA_OPTS='' floe --version) != 'floe 0.'[1-4].* ]]; then
  export SILENT_NODE_ACTION=${SILENT_NODE_ACTION:-refresh}
fi
if [[ -n ${EXTERNAL_HOST:-} ]]; then
  export FLOE_SET_GATEWAY_LISTENERS_EXTERNAL_ADVERTISED_HOST=${EXTERNAL_HOST//'{ordinal}'/$ordinal}
fi
if [[ -n ${EXTERNAL_FIRST_PORT:-} ]]; then
  export FLOE_SET_GATEWAY_LISTENERS_EXTERNAL_ADVERTISED_PORT=$((EXTERNAL_FIRST_PORT + ordinal))
fi
if [[ -n ${TLS_DOMAIN:-} ]]; then
  # The profile of admin is for the certificate that the TLS Secret replaces. This copy has that
  # Secret's CA, and an address that its certificate covers. A value goes on after a final backslash.
  profile=$(mktemp /tmp/floe-admin.XXXXXX)
  {
    sed -E -e ':join' -e '/\\$/ { N; b join }' \
      -e '/^(bootstrap\.servers|ssl\.truststore\.[a-z]+) *=/d' /etc/floe-security/admin.properties
    printf '\n%s' "bootstrap.servers=$POD_NAME.$TLS_DOMAIN:9092" ssl.truststore.type=PEM \
      ssl.truststore.location=/etc/floe-tls/ca.crt ''
  } >"$profile"
  mv "$profile" /tmp/floe-admin.properties
fi
exec floe "$@"
