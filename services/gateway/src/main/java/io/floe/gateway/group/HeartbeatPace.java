package io.floe.gateway.group;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;

/// When members of consumer groups (KIP-848) are to send their next heartbeat: sooner while their
/// group rebalances.
///
/// A member hears that it must give a partition up, or may take one, only in the answer to a
/// heartbeat. At a fixed interval a partition that moves is read by nobody until its next owner
/// happens to ask. But each answer names the time until the next heartbeat, so the coordinator can
/// call members back early without any change to clients. Who owns what, and when a session ends,
/// stay the matter of Kafka's coordinator.
///
/// Thread-safety: any thread. Source: ADR 0015.
final class HeartbeatPace {
  /// Between two early heartbeats of all groups together: a node gets 1,000 more a second at most,
  /// however many members start at once.
  private static final long SPACING_NANOS = 1_000_000;

  /// For so many of its usual intervals after a change a group counts as rebalancing. Within the
  /// first one every member hears of it, and the second gives them time to let go of partitions.
  private static final int REBALANCE_INTERVALS = 2;

  private final long earlyNanos;

  /// Until when, by group, in the order of their last changes.
  private final SequencedMap<String, Long> rebalancing = new LinkedHashMap<>();

  /// When the early heartbeat is due that was asked for last.
  private long lastDueNanos;

  /// @param early between the heartbeats of a rebalance; zero leaves all intervals as they are
  HeartbeatPace(Duration early, long nowNanos) {
    earlyNanos = early.toNanos();
    lastDueNanos = nowNanos;
  }

  /// Notes a heartbeat and tells the interval for its answer, never more than the coordinator's.
  int intervalMillis(
      ConsumerGroupHeartbeatRequestData request,
      ConsumerGroupHeartbeatResponseData answer,
      long nowNanos) {
    return answer.errorCode() == Errors.NONE.code()
        ? intervalMillis(
            request.groupId(), isChange(request, answer), answer.heartbeatIntervalMs(), nowNanos)
        : answer.heartbeatIntervalMs();
  }

  /// The same for a share group. A member that joins first gets no partitions, because their state
  /// is still being initialized.
  int intervalMillis(
      ShareGroupHeartbeatRequestData request,
      ShareGroupHeartbeatResponseData answer,
      long nowNanos) {
    boolean isChange = request.memberEpoch() != answer.memberEpoch();
    return answer.errorCode() == Errors.NONE.code()
        ? intervalMillis(request.groupId(), isChange, answer.heartbeatIntervalMs(), nowNanos)
        : answer.heartbeatIntervalMs();
  }

  private synchronized int intervalMillis(
      String groupId, boolean isChange, int usualMillis, long nowNanos) {
    if (earlyNanos == 0) {
      return usualMillis;
    }
    while (!rebalancing.isEmpty() && nowNanos - rebalancing.firstEntry().getValue() >= 0) {
      rebalancing.pollFirstEntry();
    }
    if (isChange) {
      long lastingNanos = REBALANCE_INTERVALS * TimeUnit.MILLISECONDS.toNanos(usualMillis);
      rebalancing.putLast(groupId, nowNanos + lastingNanos);
    }
    boolean isRebalancing = rebalancing.getOrDefault(groupId, nowNanos) - nowNanos > 0;
    long waitNanos = Math.max(earlyNanos, lastDueNanos + SPACING_NANOS - nowNanos);
    long waitMillis = Math.ceilDiv(waitNanos, 1_000_000);
    if (!isRebalancing || waitMillis >= usualMillis) {
      return usualMillis;
    }
    lastDueNanos = nowNanos + waitNanos;
    return (int) waitMillis;
  }

  /// Groups that are remembered.
  synchronized int groupCount() {
    return rebalancing.size();
  }

  /// Whether the member joins, gets another epoch or other partitions. That one has left shows in
  /// the epoch of the next who asks.
  private static boolean isChange(
      ConsumerGroupHeartbeatRequestData request, ConsumerGroupHeartbeatResponseData answer) {
    if (request.memberEpoch() != answer.memberEpoch()) {
      return true;
    }
    if (answer.assignment() == null) {
      return false;
    }
    if (request.topicPartitions() == null) {
      return true;
    }
    // Who says everything about itself hears its assignment again, changed or not.
    Set<Map.Entry<Uuid, Integer>> owned = new HashSet<>();
    for (var topic : request.topicPartitions()) {
      topic.partitions().forEach(index -> owned.add(Map.entry(topic.topicId(), index)));
    }
    Set<Map.Entry<Uuid, Integer>> assigned = new HashSet<>();
    for (var topic : answer.assignment().topicPartitions()) {
      topic.partitions().forEach(index -> assigned.add(Map.entry(topic.topicId(), index)));
    }
    return !owned.equals(assigned);
  }
}
