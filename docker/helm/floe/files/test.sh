#!/usr/bin/env bash
# `helm test`: the cluster is healthy, and returns what is produced to a temporary topic.
set -euo pipefail

topic=helm-test-$RANDOM$RANDOM
floe() {
  FLOE_JAVA_OPTS=-Xmx256m bash "${BASH_SOURCE[0]%/*}/node.sh" "$@" --bootstrap "$BOOTSTRAP"
}

floe doctor
floe topic create "$topic" --partitions 3
trap 'floe topic delete "$topic"' EXIT
seq 100 | floe produce "$topic"
diff <(seq 100) <(floe consume "$topic" --until-end | sort -n)
echo 'read the 100 records that were produced'
