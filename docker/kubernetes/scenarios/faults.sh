# shellcheck shell=bash
# Installs the chart, loses pods and a volume, scales, and grows the volumes.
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

  delete_two_pods
  report 'delete two pods at once'

  container=$(container_of floe-0) address=$(field pod/floe-0 .status.podIP)
  kubectl delete pods --selector app.kubernetes.io/name=floe --wait=false
  await_return floe-0 "$container"
  ! has_field pod/floe-0 .status.podIP "$address" || fail 'floe-0 kept its address'
  report 'delete all pods at once'

  lose_volume
  scale
  grow_volumes
  report 'grow the volumes'

  # lose_address deletes the pod at once, so the Service drops it before the producer rebootstraps.
  upgrade --set config=floe.gateway.silent-node-action=rebootstrap
  await_healthy
  ask_load wait
  lose_address floe-2
  expect 'silent losses that floe-0 noticed' "$(kubectl logs floe-0 | grep -c 'a node is silent')" 1
  report "a pod's address vanishes, with rebootstrap"
}

# Waits until the pod $1 runs another container than $2, and the cluster is healthy.
await_return() {
  await 300 "$1 to return" is_replaced "$1" "$2"
  await_healthy
}

has_other_container() {
  local container
  container=$(container_of "$1") && [[ -n $container && $container != "$2" ]]
}

# Prints the one of the pods $1 and $3 that still has its container, $2 or $4, once the other has a new one.
print_remaining() {
  { has_other_container "$1" "$2" && echo "$3"; } || { has_other_container "$3" "$4" && echo "$1"; }
}

# The second node must still run when the first one's replacement starts.
delete_two_pods() {
  local pod
  local -A containers processes
  for pod in floe-1 floe-2; do
    containers[$pod]=$(container_of "$pod") processes[$pod]=$(process_of "$pod")
  done
  kubectl delete pod floe-1 floe-2 --wait=false
  await 200 'a replacement' print_remaining floe-1 "${containers[floe-1]}" floe-2 "${containers[floe-2]}"
  pod=$(tail -n 1 "$RUN/awaited")
  expect "the process of $pod while the other pod is down" "$(process_of "$pod")" "${processes[$pod]}"
  await_return "$pod" "${containers[$pod]}"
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

# Prints the commands below the heading $1 of the guide.
print_steps() {
  awk -v heading="$1" '$0 == heading { found = 1 } found && /^```/ { if (inside++) exit; next } inside' \
    "$CHECKOUT/docs/operating/kubernetes.md" | grep .
}

# Local volumes have no driver that grows them. This reports what one would.
report_capacity() {
  local size
  size=$(field "$1" .spec.resources.requests.storage)
  admin patch persistentvolume "$(field "$1" .spec.volumeName)" --patch '{"spec": {"capacity": {"storage": "'"$size"'"}}}'
  admin --namespace floe patch "$1" --subresource status --patch '{"status": {"capacity": {"storage": "'"$size"'"}}}'
}

# Prints what changes if a pod or its container is replaced.
print_pod_identities() {
  kubectl get pods --selector app.kubernetes.io/name=floe \
    -o 'jsonpath={.items[*].metadata.uid} {.items[*].status.containerStatuses[*].containerID}'
}

grow_volumes() {
  local pods revisions refusal steps claim
  pods=$(print_pod_identities) revisions=$(helm history floe)
  ! refusal=$(upgrade --set persistence.size=200Gi 2>&1) || fail 'an upgrade changed the claims'
  [[ $refusal == *'cannot grow the volumes'* ]] || fail "$refusal"
  expect 'the revisions after a refused upgrade' "$(helm history floe)" "$revisions"

  steps=$(print_steps '### Grow the volumes')
  (cd -- "$CHECKOUT" && bash -e -o pipefail -c "$steps")
  for claim in pvc/data-floe-{0,1,2}; do
    expect "the request of $claim" "$(field "$claim" .spec.resources.requests.storage)" 200Gi
    report_capacity "$claim"
  done
  expect 'the size of new claims' "$(field statefulset/floe '.spec.volumeClaimTemplates[0].spec.resources.requests.storage')" 200Gi
  await_healthy
  expect 'the pods' "$(print_pod_identities)" "$pods"
}
