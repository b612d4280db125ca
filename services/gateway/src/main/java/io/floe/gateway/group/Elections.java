package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes one of Kafka's coordinators lead the partitions of its topic that this node writes, and
/// resign from the others.
///
/// Thread-safety: confined to the [CoordinatorThread], but for [#onTrouble].
final class Elections {
  private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
  private static final long RETRY_MILLIS = 500;

  /// Kafka's coordinator, as far as elections concern it.
  ///
  /// @param onElection takes the partition and its epoch
  record Coordinator(
      OffsetsLog log, BiConsumer<Integer, Integer> onElection, IntConsumer onResignation) {}

  private final Log log;
  private final String topicName;
  private final CoordinatorThread thread;
  private final Coordinator coordinator;

  /// Leaderships that ended and may still have appends on their way to the log.
  private final Map<Integer, CoordinatorLeadership> unsettled = new HashMap<>();

  private @Nullable TopicId topicId;
  private boolean isRetryDue;

  Elections(Log log, String topicName, CoordinatorThread thread, Coordinator coordinator) {
    this.log = log;
    this.topicName = topicName;
    this.thread = thread;
    this.coordinator = coordinator;
  }

  void follow(TopicRecord topic) {
    if (topicId == null) {
      topicId = topic.id();
    }
    if (!topic.id().equals(topicId)) {
      LOG.atError()
          .addKeyValue("topic", topicName)
          .log("the offsets topic was replaced; restart the node");
      return;
    }
    for (PartitionRecord partition : topic.partitions()) {
      follow(topic, partition);
    }
  }

  private void follow(TopicRecord topic, PartitionRecord partition) {
    int index = partition.index();
    PartitionLog served = log.partition(Caller.NODE, new PartitionId(topic.id(), index));
    int epoch = partition.last().epoch();
    boolean isWriter =
        served != null
            && partition.last().state() instanceof SegmentState.Open
            && partition.last().writer().node().equals(log.nodeId());
    OffsetsLog.Elected now = coordinator.log().elected(index);
    if (now != null && !(isWriter && now.epoch() == epoch && now.log().equals(served))) {
      resign(index, "another node leads the partition");
      now = null;
    }
    if (now == null && isWriter && served != null) {
      CoordinatorLeadership before = unsettled.get(index);
      if (before != null && !before.isSettled()) {
        // Its appends could land behind what is loaded now.
        followLater();
        return;
      }
      unsettled.remove(index);
      coordinator.log().elect(index, new OffsetsLog.Elected(served, epoch));
      coordinator.onElection().accept(index, epoch);
    }
  }

  /// Once, however many partitions ask for it.
  private void followLater() {
    if (!isRetryDue) {
      isRetryDue = true;
      thread.run(
          () -> {
            isRetryDue = false;
            TopicRecord topic = log.metadata().topic(topicName);
            if (topic != null) {
              follow(topic);
            }
          },
          RETRY_MILLIS);
    }
  }

  private void resign(int index, String why) {
    CoordinatorLeadership ended = coordinator.log().resign(index);
    if (ended != null) {
      unsettled.put(index, ended);
    }
    LOG.atInfo()
        .addKeyValue("topic", topicName)
        .addKeyValue("partition", index)
        .addKeyValue("cause", why)
        .log("no longer the group coordinator");
    coordinator.onResignation().accept(index);
  }

  /// A load failed or a leadership ended by itself. Another load repairs both.
  void onTrouble(OffsetsLog.Elected as, String why) {
    int index = as.log().id().index();
    LOG.atWarn()
        .addKeyValue("topic", topicName)
        .addKeyValue("partition", index)
        .addKeyValue("cause", why)
        .log("reloading the groups of an offsets partition");
    thread.run(
        () -> {
          // If it was elected again since, the trouble is over.
          if (as.equals(coordinator.log().elected(index))) {
            resign(index, why);
          }
          followLater();
        },
        0);
  }
}
