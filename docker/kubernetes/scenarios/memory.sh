# shellcheck shell=bash
# Runs at full load within the chart's memory limit.
# Sourced by ../../try-kubernetes.

# Prints the highest sum of a node's anonymous and shared memory, in MiB, whenever it has risen.
watch_memory() {
  local peak=0 used stat
  while sleep 1; do
    for stat in "$@"; do
      used=$(awk '$1 == "total_rss" || $1 == "total_shmem" { sum += $2 } END { print int(sum / 1048576) }' "$stat/memory.stat")
      ((used <= peak)) || echo $((peak = used))
    done
  done
}

scenario_memory() {
  load_fully
  remove_release
  load_fully --set seccomp.localhostProfile=no-io-uring.json
  expect 'I/O without io_uring' "$(describe_io)" file_channel
}

load_fully() {
  local pod group groups=() watcher producer rate charged highest=0
  helm_chart install "$@"
  await_healthy
  start_load
  for pod in floe-{0,1,2}; do
    groups+=("/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' "/proc/$(process_of "$pod")/cgroup")")
  done
  watch_memory "${groups[@]}" >"$RUN/memory" &
  watcher=$!
  floe topic create full --partitions 300 -c retention.bytes=8388608 -c segment.bytes=8388608
  in_client floe perf produce full --bootstrap "$BOOTSTRAP" --connections 32 --duration 90s --json >"$RUN/rate" 2>>"$LOGS/perf.log" &
  producer=$!
  while kill -0 "$producer" 2>/dev/null; do
    sleep 5
    in_client floe perf consume full --bootstrap "$BOOTSTRAP" --connections 32 --duration 10s 2>>"$LOGS/perf.log"
  done
  wait "$producer"
  kill "$watcher"
  cat "$RUN/rate"
  for group in "${groups[@]}"; do
    expect 'out-of-memory kills' "$(sed -n 's/^oom_kill //p' "$group/memory.oom_control")" 0
    expect 'the memory limit' "$(<"$group/memory.limit_in_bytes")" $((3 << 30))
    charged=$(($(<"$group/memory.max_usage_in_bytes") >> 20))
    ((charged < highest)) || highest=$charged
  done
  for pod in floe-{0,1,2}; do
    expect "restarts of $pod" "$(field "pod/$pod" '.status.containerStatuses[0].restartCount')" 0
  done
  rate=$(grep -o '"mibPerSecond":[0-9]*' "$RUN/rate" | cut -d : -f 2)
  await_healthy
  report "full load at the memory limit, $(describe_io)" \
    "$rate MiB/s; a pod used $highest of 3072 MiB, or $(tail -n 1 "$RUN/memory") MiB without the page cache"
}
