#!/usr/bin/env bash
# Succeeds if the node answers a Kafka request. An open port is not enough: a node binds it first,
# and may then wait long for its cluster.
set -euo pipefail

exec 3<>/dev/tcp/127.0.0.1/9092
# Size 10, ApiVersions (18) version 0, correlation id 1, an empty client id.
printf '\x00\x00\x00\x0a\x00\x12\x00\x00\x00\x00\x00\x01\x00\x00' >&3
# The response begins with its size, whose first byte is 0.
read -r -t 3 -d '' <&3
