package io.floe.actors.partition;

import io.floe.actors.replication.DataPlane;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.ScheduleStatus;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.OpenFact;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.retention.ArchiveRetention;
import io.floe.consensus.retention.RetentionPlan;
import io.floe.consensus.retention.RetentionPolicy;
import io.floe.consensus.retention.SegmentStatus;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TimeBounds;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.StoreException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One retention check of the partitions that this node writes. A failure in one partition is
/// logged and does not affect the others.
///
/// Thread-safety: one check at a time, on a thread that may block.
final class RetentionCheck {
  private static final Logger LOG = LoggerFactory.getLogger(RetentionCheck.class);

  private final PartitionShared shared;
  private final PartitionDirectory directory;
  private final SegmentAges ages;
  private boolean hasPageFailed;

  /// What is to be done about a partition.
  ///
  /// @param trim for the metadata, or null
  /// @param roll the open segment, when it is to be sealed, or null
  record Step(
      PartitionId partition,
      @Nullable TrimItem trim,
      @Nullable SegmentId roll,
      RetentionPlan.Why why) {

    int producerBytes() {
      OpenFact open = trim == null ? null : trim.open();
      StoredProducers producers = open == null ? null : open.producersAtBase();
      return producers == null ? 0 : producers.sizeBytes();
    }
  }

  RetentionCheck(PartitionShared shared, PartitionDirectory directory) {
    this.shared = shared;
    this.directory = directory;
    DataPlane plane = shared.plane();
    OtherReplicas remote =
        plane == null ? null : OtherReplicas.of(shared.replica(), plane, shared.jobs());
    this.ages =
        new SegmentAges(
            shared.store().reads(),
            remote,
            () -> shared.clock().now().latestMillis(),
            System::nanoTime);
  }

  List<Step> at(MetadataState state) {
    TimeBounds now = shared.clock().now();
    ages.beginCheck();
    hasPageFailed = false;
    List<TopicRecord> topics = new ArrayList<>(state.topics());
    // A check has limits on waiting and reading. In a fixed order, one topic could use them up
    // before another has its turn, every time.
    Collections.shuffle(topics);
    List<Step> steps = new ArrayList<>();
    for (TopicRecord topic : topics) {
      if (!shared.jobs().isClosed()) {
        checkTopic(state, topic, now.earliestMillis(), steps);
      }
    }
    if (now.isDoubted()) {
      ages.forgetClockReadings();
    }
    return steps;
  }

  private void checkTopic(
      MetadataState state, TopicRecord topic, long nowMillis, List<Step> steps) {
    boolean hasFailed = false;
    for (PartitionRecord partition : topic.partitions()) {
      try {
        Step step = checkPartition(state, topic, partition, nowMillis);
        if (step != null) {
          steps.add(step);
        }
      } catch (RuntimeException | Error e) {
        // Errors too: a missing native library must not fill the disk with other topics' records.
        if (!hasFailed) {
          LOG.atWarn()
              .addKeyValue("topic", topic.name())
              .addKeyValue("partition", partition.index())
              .setCause(e)
              .log("retention check failed; the partition keeps its records until the next check");
        }
        hasFailed = true;
      }
    }
  }

  /// Null when there is nothing to do.
  private @Nullable Step checkPartition(
      MetadataState state, TopicRecord topic, PartitionRecord partition, long nowMillis) {
    PartitionId id = new PartitionId(topic.id(), partition.index());
    PartitionLog served =
        partition.last().writer().equals(shared.self()) ? directory.served(id) : null;
    if (served == null) {
      return null;
    }
    RetentionPolicy policy = RetentionPolicy.of(state, topic, partition.index());
    if (ScheduleConfigs.target(topic) != null) {
      ScheduleStatus schedule = directory.schedule(id);
      policy = policy.holding(schedule == null ? 0 : schedule.heldFrom());
    }
    Open open = new Open(partition.last(), served.highWatermark(), policy, nowMillis);
    RetentionPlan plan =
        ArchiveRetention.plan(
            partition, policy, nowMillis, open, new Sealed(partition.chain()), this::entries);
    Step step = step(state, topic, id, partition, plan);
    return step.trim() != null || step.roll() != null ? step : null;
  }

  /// After one failure a check asks the object store no more, so that other topics get their turn.
  private @Nullable List<SegmentRecord> entries(SegmentRecord archive) {
    try {
      return hasPageFailed ? null : shared.footers().outcomes().objects().entries(archive).join();
    } catch (CompletionException e) {
      StoreException cause = SegmentSource.causeOf(e);
      hasPageFailed = cause.category() != StoreException.Category.DAMAGED;
      LOG.atWarn()
          .addKeyValue("cause", cause.getMessage())
          .log("an index page cannot be read; its segments stay until the next check");
      return null;
    }
  }

  private Step step(
      MetadataState state,
      TopicRecord topic,
      PartitionId id,
      PartitionRecord partition,
      RetentionPlan plan) {
    TrimItem trim = plan.isTrim() ? trim(topic, id, partition, plan) : null;
    if (trim != null
        && !(MetadataMachine.decide(state, new MetadataCommand.TrimPartitions(List.of(trim)))
                instanceof Decision.Accepted accepted
            && !accepted.events().isEmpty())) {
      trim = null; // It would change nothing: an entry a look is no way to wait.
    }
    return new Step(id, trim, plan.isRoll() ? partition.last().id() : null, plan.why());
  }

  private TrimItem trim(
      TopicRecord topic, PartitionId id, PartitionRecord partition, RetentionPlan plan) {
    SegmentRecord last = partition.last();
    OpenFact open = null;
    if (plan.isProducerStateNeeded()) {
      StoredProducers producers = producersAtBase(id, partition);
      open = producers == null ? null : new OpenFact(last.id(), false, producers);
    } else if (plan.logStartOffset() >= last.baseOffset()) {
      open = new OpenFact(last.id(), true, null);
    }
    return new TrimItem(id, topic.version(), plan.logStartOffset(), open);
  }

  /// Null when it cannot be read now, or is too large to be kept by the metadata: then the segment
  /// that has it stays until the open one has a record.
  private @Nullable StoredProducers producersAtBase(PartitionId id, PartitionRecord partition) {
    try {
      byte[] producers =
          shared.tables().atBaseOfLast(partition).toCompletableFuture().join().encode();
      return producers.length <= MetadataLimits.TABLE_BYTES_MAX
          ? StoredProducers.of(producers)
          : null;
    } catch (CompletionException e) {
      LOG.atWarn()
          .addKeyValue("partition", id)
          .addKeyValue("cause", e.getMessage())
          .log("producer state cannot be read; keeping the segment that contains it");
      return null;
    }
  }

  /// The sealed segments of one chain.
  private final class Sealed implements RetentionPlan.SealedSegments {
    private final List<SegmentRecord> chain;

    Sealed(List<SegmentRecord> chain) {
      this.chain = chain;
    }

    @Override
    public @Nullable SegmentStatus status(SegmentRecord segment) {
      return ages.status(chain, segment);
    }

    @Override
    public OptionalLong newestRecord(SegmentRecord segment) {
      return ages.newestRecord(segment);
    }
  }

  /// The open segment as the store here sees it.
  private final class Open implements RetentionPlan.OpenSegment {
    private final SegmentRecord segment;
    private final long highWatermark;
    private final RetentionPolicy policy;
    private final long nowMillis;
    private final long writtenMillis;

    Open(SegmentRecord segment, long highWatermark, RetentionPolicy policy, long nowMillis) {
      this.segment = segment;
      this.highWatermark = highWatermark;
      this.policy = policy;
      this.nowMillis = nowMillis;
      this.writtenMillis = ages.seen(segment, highWatermark);
    }

    @Override
    public long highWatermark() {
      return highWatermark;
    }

    @Override
    public long sizeBytes() {
      try {
        return highWatermark <= segment.baseOffset()
            ? 0
            : shared
                .store()
                .reads()
                .bytesBetween(segment.id(), segment.baseOffset(), highWatermark);
      } catch (StoreException e) {
        return 0;
      }
    }

    @Override
    public long maxTimestamp() {
      // It only grows, so one that has not expired needs no second read.
      long last = ages.lastOpenMaxTimestamp(segment);
      return last >= 0 && !policy.isTooOld(last, nowMillis)
          ? last
          : ages.openMaxTimestamp(segment, highWatermark);
    }

    @Override
    public long writtenMillis() {
      return writtenMillis;
    }
  }
}
