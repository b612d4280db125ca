# Three nodes on one machine, to try out. Build the image first: docker/build
#
#   docker compose -f docker/compose.yaml up
#
# Kafka clients in this network use floe1:9092, and clients on the host 127.0.0.1:19092. Each
# listener tells its clients the addresses that they can reach. The console is at
# http://127.0.0.1:19640.
x-node: &node
  image: floe:latest
  read_only: true
  # The JVM and the compression libraries write here, and the latter are loaded from here.
  tmpfs: ["/tmp:exec,mode=1777"]
  cap_drop: [ALL]
  # Without this profile io_uring is blocked, and a node falls back to file channels.
  security_opt: ["no-new-privileges:true", "seccomp=seccomp.json"]
  # For the shared memory of the replication between nodes.
  shm_size: 256m
  ulimits:
    nofile: { soft: 20000, hard: 20000 }
  stop_grace_period: 15s
  restart: unless-stopped

x-settings: &settings
  FLOE_SET_CLUSTER_SEEDS: floe1:25520,floe2:25520,floe3:25520
  FLOE_SET_HTTP_LISTEN: 0.0.0.0:9640
  # The default listener, --kafka, serves the host. The listener INTERNAL serves other containers.
  FLOE_SET_GATEWAY_ADVERTISED_HOST: 127.0.0.1
  FLOE_SET_GATEWAY_LISTENERS_INTERNAL_LISTEN__PORT: "9092"

services:
  floe1:
    <<: *node
    hostname: floe1
    command: [start, --node-id, "1", --kafka, "0.0.0.0:19092", --native, "0.0.0.0:9093",
              --cluster, "floe1:25520", --data, "floe1:25521"]
    environment:
      <<: *settings
      FLOE_SET_GATEWAY_LISTENERS_INTERNAL_ADVERTISED__HOST: floe1
    ports: ["127.0.0.1:19092:19092", "127.0.0.1:19640:9640"]
    volumes: [floe1:/var/lib/floe]
  floe2:
    <<: *node
    hostname: floe2
    command: [start, --node-id, "2", --kafka, "0.0.0.0:19093", --native, "0.0.0.0:9093",
              --cluster, "floe2:25520", --data, "floe2:25521"]
    environment:
      <<: *settings
      FLOE_SET_GATEWAY_LISTENERS_INTERNAL_ADVERTISED__HOST: floe2
    ports: ["127.0.0.1:19093:19093", "127.0.0.1:19641:9640"]
    volumes: [floe2:/var/lib/floe]
  floe3:
    <<: *node
    hostname: floe3
    command: [start, --node-id, "3", --kafka, "0.0.0.0:19094", --native, "0.0.0.0:9093",
              --cluster, "floe3:25520", --data, "floe3:25521"]
    environment:
      <<: *settings
      FLOE_SET_GATEWAY_LISTENERS_INTERNAL_ADVERTISED__HOST: floe3
    ports: ["127.0.0.1:19094:19094", "127.0.0.1:19642:9640"]
    volumes: [floe3:/var/lib/floe]

volumes:
  floe1:
  floe2:
  floe3:
