#!/usr/bin/env bash
# Keeps a deleted pod's node running while the cluster lacks another one. Kubernetes starts a rolling
# update without regard to the other pods or the disruption budget. See ADR 66.
# $1 is the name of the chart's objects, and $2 the DNS domain of their namespace.
name=$1 domain=$2 self=$((${POD_NAME##*-} + 1))

# Prints the addresses of the Service NAME-$1.
lookup() {
  getent ahosts "$name-$1.$domain." | cut -d ' ' -f 1 | grep .
}

# After an uninstall, or when all pods are deleted, there is no service to keep up. A rollback to a chart
# of 0.3.0 or earlier removes both NAME-ready and NAME-pods.
is_cluster_stopping() {
  ! lookup headless || { ! lookup ready && lookup pods; }
} >/dev/null

are_others_ready() {
  ! lookup headless | grep -qvxFf <(lookup ready; hostname -i | tr ' ' '\n')
}

has_finding() {
  [[ $report =~ \"kind\":\"($1)\",\"nodes\":\[($2)\] ]]
}

# Findings that name only this node are no reason to keep it.
is_needed() {
  local safe=${report#*\"safeToStop\":[} report=${report//"\"nodes\":[$self]"/}
  has_finding 'UNDER_REPLICATED|LAGGING|WRITER_IN_TROUBLE|FAILING_OVER|NOT_WRITABLE|NOT_READABLE' '[0-9,]+' ||
    { has_finding 'NODE_DOWN|NODE_SILENT' '[0-9,]+' && [[ ,${safe%%]*}, != *,$self,* ]]; } ||
    # A repair names no node. The pod that receives it is not ready.
    { has_finding UNDER_REPLICATED '' && ! are_others_ready; }
}

log() {
  printf '%s\n' "preStop: $1" >/proc/1/fd/2
}

failures=0 waits=0
# A node that does not listen serves nobody.
while (: <>/dev/tcp/127.0.0.1/9092) 2>/dev/null && ! is_cluster_stopping; do
  # The node's own options may open ports or files that only one process can have.
  report=$(FLOE_JAVA_OPTS=-Xmx256m timeout 20 floe doctor --json \
    --bootstrap "$POD_NAME.$name-headless.$domain:9092" 2>/tmp/floe-pre-stop.err)
  if [[ $report == *'"safeToStop":'* ]]; then
    failures=0
    # Only its restart can bring a larger volume.
    if has_finding DISK_FULL "$self" || ! is_needed; then
      exit 0
    fi
    ((waits++ % 12)) || log "node $self keeps running until the other nodes have their replicas; see 'floe doctor'"
  elif ((++failures == 3)); then
    log "stopping unchecked, because 'floe doctor' fails: $(tail -n 1 /tmp/floe-pre-stop.err)"
    exit 0
  fi
  sleep 4
done
