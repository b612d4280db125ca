# shellcheck shell=bash
# Installs the chart, loses pods and a volume, and scales.
# Sourced by ../../try-kubernetes.

scenario_faults() {
  local container address
  helm_chart install --set external.enabled=true
  await_healthy
  start_load
  helm test floe --logs
  floe_outside topic create outside --partitions 3 --bootstrap "$MACHINE:30090"
  seq 100 | floe_outside produce outside --bootstrap "$MACHINE:30091"
  expect 'records through node ports' "$(floe_outside consume outside --until-end --bootstrap "$MACHINE:30092" | wc -l)" 100
  report 'install, helm test, a client outside' "$(describe_io)"

  container=$(container_of floe-1)
  delete_pod floe-1
  await_return floe-1 "$container"
  report 'delete a pod'

  container=$(container_of floe-2)
  kill -KILL "$(process_of floe-2)"
  await_return floe-2 "$container"
  report 'kill a container'

  lose_address floe-0
  report "a pod's address vanishes"
  ask_load stop
  printf '%s\n' "bootstrap.servers=$BOOTSTRAP" request.timeout.ms=3000 socket.connection.setup.timeout.ms=1000 |
    put_in_client /tmp/impatient.properties
  ask_load start /tmp/impatient.properties
  sleep 2
  lose_address floe-1
  report 'the same, with request.timeout.ms=3000'
  ask_load stop
  ask_load start /tmp/open.properties
  sleep 2

  container=$(container_of floe-0) address=$(field pod/floe-0 .status.podIP)
  kubectl delete pods --selector app.kubernetes.io/name=floe --wait=false
  await_return floe-0 "$container"
  ! has_field pod/floe-0 .status.podIP "$address" || fail 'floe-0 kept its address'
  report 'delete all pods at once'

  lose_volume
  scale
}

# Waits until the pod $1 runs another container than $2, and the cluster is healthy.
await_return() {
  await 300 "$1 to return" is_replaced "$1" "$2"
  await_healthy
}

# As when its machine fails: nothing answers at the address, not even with a refusal.
lose_address() {
  local container process
  container=$(container_of "$1") process=$(process_of "$1")
  nsenter --target "$process" --net ip link set eth0 down
  kill -KILL "$process"
  kubectl delete pod "$1" --force --wait=false 2>&1
  await_return "$1" "$container"
}

lose_volume() {
  local container
  floe topic create bulk --partitions 6
  in_client floe perf produce bulk --bootstrap "$BOOTSTRAP" --rate 20000 --warm-up 0s --duration 10s 2>&1
  ask_load wait
  container=$(container_of floe-0)
  kubectl delete persistentvolumeclaim data-floe-0 --wait=false
  delete_pod floe-0
  await_return floe-0 "$container"
  floe segment verify --all
  report 'delete the volume of pod 0'
}

is_drained() {
  [[ $(floe doctor --json) == *'"DRAINED"'* ]]
}

scale() {
  upgrade --set replicas=4
  await_healthy
  floe cluster rebalance
  await_healthy
  report 'scale to four nodes and rebalance'

  floe cluster drain 4
  await 200 'the drain' is_drained
  floe cluster remove-node 4
  upgrade --set replicas=3
  await_healthy
  kubectl delete persistentvolumeclaim data-floe-3
  report 'drain, and scale back to three'
}
