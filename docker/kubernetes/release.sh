# shellcheck shell=bash
# What the scenarios do with the release `floe`, its pods and the checked load.
# Sourced by ../try-kubernetes.

readonly CHART=$HERE/helm/floe BOOTSTRAP=floe.floe.svc.cluster.local:9092

# Runs the command $1 of helm on `chart`, with the default values but for the image and for one machine,
# which may have fewer cores than they request.
helm_chart() {
  helm "$1" floe "${chart:-$CHART}" --set image.repository=localhost/floe,image.tag=try \
    --set spread.onePerMachine=false,resources.requests.cpu=200m "${@:2}"
}

compile_load() {
  find_jdk
  "$FOUND_JDK/bin/javac" -proc:none -d "$CACHE/load" -cp "$CHECKOUT/cli/target/floe/lib/*" \
    "$CHECKOUT/multi-jvm-tests/src/test/java/io/floe/multijvm/PodLoad.java"
  echo '<configuration><appender name="e" class="ch.qos.logback.core.ConsoleAppender"><target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %m%n</pattern></encoder></appender>
    <root level="info"><appender-ref ref="e"/></root></configuration>' >"$CACHE/load/logback.xml"
}

# Runs `floe` in pod 0.
floe() {
  kubectl exec floe-0 -- floe "$@"
}

# Runs `floe` of this checkout outside the cluster.
floe_outside() {
  FLOE_NO_BUILD=1 ip netns exec outside "$CHECKOUT/floe" "$@"
}

in_client() {
  kubectl exec client -- "$@"
}

# Copies standard input to the file $1 of the client pod.
put_in_client() {
  kubectl exec -i client -- tee "$1" >/dev/null
}

field() {
  kubectl get "$1" -o "jsonpath={$2}"
}

# Whether the field $2 of the object $1 is $3.
has_field() {
  [[ $(field "$1" "$2") == "$3" ]]
}

expect() {
  [[ $2 == "$3" ]] || fail "$1: expected '$3', but got '$2'"
}

container_of() {
  field "pod/$1" '.status.containerStatuses[0].containerID' | sed 's|.*/||'
}

# Prints the process id of a pod's node, as the machine sees it.
process_of() {
  ctr --namespace k8s.io tasks ls | awk -v id="$(container_of "$1")" '$1 == id && $3 == "RUNNING" { print $2 }' | grep .
}

# Whether the pod $1 has a ready container other than $2.
is_replaced() {
  [[ $(container_of "$1") != "$2" ]] && has_field "pod/$1" '.status.containerStatuses[0].ready' true
}

is_rolled_out() {
  local generation observed wanted all ready updated
  IFS=, read -r generation observed wanted all ready updated <<<"$(field statefulset/floe \
    '.metadata.generation},{.status.observedGeneration},{.spec.replicas},{.status.replicas},{.status.readyReplicas},{.status.updatedReplicas')"
  [[ $generation == "$observed" && $all,$ready,$updated == "$wanted,$wanted,$wanted" ]]
}

await_healthy() {
  await 400 'the rollout' is_rolled_out
  await 120 'a healthy cluster' floe doctor
}

describe_io() {
  kubectl logs floe-0 | sed -n 's/^READY.*"io":"\([a-z_]*\)".*/\1/p'
}

has_other_uid() {
  ! has_field "pod/$1" .metadata.uid "$2"
}

# The wait of `kubectl delete` can mistake a pod's replacement, which has the same name, for the pod.
delete_pod() {
  local uid
  uid=$(field "pod/$1" .metadata.uid)
  kubectl delete pod "$1" --wait=false
  await 120 "$1 to stop" has_other_uid "$1" "$uid"
}

has_no_node() {
  [[ -z $(kubectl get pods --selector app.kubernetes.io/name=floe -o name) ]]
}

upgrade() {
  helm upgrade floe "$CHART" --reuse-values "$@"
}

# Sends a command to PodLoad, and sets `reply`.
ask_load() {
  echo "$*" >&"${LOAD[1]}"
  read -r -t 300 reply <&"${LOAD[0]}" || fail "the load did not answer '$*'"
}

start_load() {
  floe topic create checked --partitions 12
  kubectl apply -f "$HERE/kubernetes/client.yaml"
  kubectl wait --for condition=Ready pod/client --timeout 60s
  tar -C "$CACHE" -c load | kubectl exec -i client -- tar -x -C /tmp
  echo "bootstrap.servers=$BOOTSTRAP" | put_in_client /tmp/open.properties
  coproc LOAD {
    kubectl exec -i client -- java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 \
      -Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener \
      -cp '/tmp/load:/opt/floe/lib/*' io.floe.multijvm.PodLoad 2>>"$LOGS/load.log"
  }
  ask_load start /tmp/open.properties
  sleep 2
}

# Ends step $1: checks the records, and adds a line with the remark $2 to the report.
report() {
  local reply millis
  ask_load wait
  millis=$reply
  ask_load check
  [[ $reply == 'ok '* ]] || fail "$1: $reply"
  printf '%-52s longest wait %6d ms, %6d records checked%s\n' "$1" "$millis" "${reply#ok }" "${2:+; $2}" >>"$LOGS/report"
  say "$(tail -n 1 "$LOGS/report")"
}

uninstall() {
  helm uninstall floe
  await 60 'the pods to stop' has_no_node
  kubectl delete persistentvolumeclaims --all
}

remove_release() {
  local input=${LOAD[1]}
  exec {input}>&-
  wait "$LOAD_PID"
  uninstall
  kubectl delete pods,secrets --all
}

# Kubernetes deletes the log of a pod with the pod.
follow_logs() {
  local file
  while sleep 1; do
    for file in /var/log/containers/*_floe_*.log; do
      [[ ! -e $file || -e $LOGS/${file##*/} ]] || daemon "$(basename "$file" .log)" tail -n +1 -F "$file"
    done
  done
}

save_state() {
  admin --request-timeout 10s --namespace floe get events --sort-by .lastTimestamp >"$LOGS/events.log" 2>&1 || true
  admin --request-timeout 10s describe pods --all-namespaces >"$LOGS/pods.log" 2>&1 || true
}
