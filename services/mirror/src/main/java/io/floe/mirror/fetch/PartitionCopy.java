package io.floe.mirror.fetch;

import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.mirror.cluster.PartitionProgress;
import io.floe.mirror.core.FetchWait;
import io.floe.mirror.core.LagClock;
import io.floe.mirror.core.MirrorCore;
import io.floe.mirror.core.MirrorRules;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorPartition.Epoch;
import io.floe.model.mirror.MirrorTopic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Runs the [MirrorCore] of a partition that this node leads, against its log and the metadata.
///
/// Thread-safety: belongs to the fetcher's job, except [#progress].
final class PartitionCopy implements MirrorCore.Host {
  private static final long OPEN_TRANSACTION_NANOS = Duration.ofSeconds(30).toNanos();

  private static final Duration CONFIRM_PAUSE = Duration.ofMillis(50);

  /// Of other partitions' responses, after which a partition is fetched alone.
  private static final int MISSES_MAX = 3;

  final PartitionLog log;
  final TopicPartition name;
  final Uuid sourceId;
  final MirrorTopic topic;
  final MirrorCore core = new MirrorCore(this, MirrorRules.SAFE);

  final FetchWait wait = new FetchWait();

  /// How often it was fetched without the other partitions of its broker.
  int ownFetches;

  private final Fetcher fetcher;
  private final LagClock lag = new LagClock(System.nanoTime());
  private boolean isSettled = true;
  private boolean isConfirming;
  private long sourceStart;
  private long stableEnd = -1;
  private long sourceEnd = -1;
  private long openSinceNanos;
  private boolean hasOpenTransaction;

  private volatile int checkedEpoch = MirrorCore.NO_LEADER;
  private volatile @Nullable String sourceProblem;
  private volatile @Nullable String localProblem;

  /// What a copy needs from its fetcher.
  interface Fetcher extends Executor {
    void executeAfter(Duration pause, Runnable task);

    MetadataState metadata();

    SourceFacts facts();

    void requireVerification(PartitionCopy copy, String reason);

    void beginEpoch(PartitionCopy copy, MirrorChange.EpochStart start);

    void fail(PartitionCopy copy, MirrorChange.Fail failure);

    void appending();

    /// Counts an acknowledged batch.
    ///
    /// @param records that were acknowledged
    void appended(int records);
  }

  PartitionCopy(PartitionLog log, MirrorTopic topic, Fetcher fetcher) {
    this.log = log;
    this.topic = topic;
    this.fetcher = fetcher;
    name = new TopicPartition(topic.name(), log.id().index());
    sourceId =
        new Uuid(
            topic.sourceId().getMostSignificantBits(), topic.sourceId().getLeastSignificantBits());
  }

  /// @param problem why the source cannot be read, or null
  void lostLeader(@Nullable String problem) {
    core.sourceLeader(MirrorCore.NO_LEADER);
    checkedEpoch = MirrorCore.NO_LEADER;
    sourceProblem = problem;
  }

  void problem(String problem) {
    sourceProblem = problem;
  }

  void observed(long logStart, long stable, long highWatermark, long nowNanos) {
    if (stable != stableEnd || !hasOpenTransaction) {
      openSinceNanos = nowNanos;
    }
    sourceStart = logStart;
    stableEnd = stable;
    sourceEnd = highWatermark;
    hasOpenTransaction = stable < highWatermark;
  }

  void resumed() {
    lag.resumed(System.nanoTime());
  }

  boolean isBehind(long offset) {
    return offset < stableEnd;
  }

  /// A fetch of an offset below the stable end has found no batch in any partition.
  void foundNothing(MirrorCore.Request request, long nowNanos) {
    if (hasOpenTransaction) {
      core.unchanged(request);
    } else {
      core.foundNothing(request, sourceEnd, nowNanos);
    }
  }

  /// Whether only a fetch without other partitions can show that the source has no batch here.
  boolean needsOwnFetch() {
    return wait.misses() >= MISSES_MAX && mayLackBatches();
  }

  /// A fetch was answered, perhaps only by leaving the partition out.
  void contacted(long nowNanos) {
    long end = log.highWatermark();
    if (sourceEnd - end >= MirrorLimits.JUMP_MIN) {
      fetcher.facts().refresh(topic.name());
    }
    // Records behind an open transaction are acknowledged too, and a failover loses them.
    lag.observed(sourceEnd, end, nowNanos);
    checkedEpoch = core.checkedEpoch();
    sourceProblem = waitProblem(end, nowNanos);
  }

  private @Nullable String waitProblem(long end, long nowNanos) {
    if (wait.misses() > 0 && wait.millis() >= FetchWait.MILLIS_MAX / 2) {
      return ("the source returns no records at offset %s, although it ends at %s. If it reads them from"
              + " remote storage, raise its remote.fetch.max.wait.ms; if its last offsets have no"
              + " batch, write one record to the partition there")
          .formatted(end, stableEnd);
    }
    return hasOpenTransaction && nowNanos - openSinceNanos > OPEN_TRANSACTION_NANOS
        ? "it waits for an open transaction at the source, from offset " + stableEnd
        : null;
  }

  /// The log start that follows the source's, or null if the log has it.
  MirrorChange.@Nullable LogStart trim() {
    long start = Math.min(sourceStart, log.highWatermark());
    return start > log.logStartOffset() ? new MirrorChange.LogStart(log.id(), start) : null;
  }

  PartitionProgress progress(long nowNanos) {
    // In this order, so that the end is not older than the epochs.
    int leaderEpoch = log.epoch();
    int checked = checkedEpoch;
    long end = log.highWatermark();
    String local = localProblem;
    long endAtSource = lag.sourceEnd();
    OffsetGaps known = endAtSource - end < MirrorLimits.JUMP_MIN ? OffsetGaps.NONE : gaps();
    return new PartitionProgress(
        log.id().topic().value(),
        log.id().index(),
        leaderEpoch,
        end,
        checked,
        known == null ? -1 : endAtSource,
        lag.lagNanos(end, nowNanos) / 1_000_000,
        lag.contactAgeNanos(nowNanos) / 1_000_000,
        local == null ? sourceProblem : local,
        known == null ? 0 : Math.max(0, endAtSource - end) - known.count(end, endAtSource),
        lag.stalledNanos(nowNanos) / 1_000_000);
  }

  /// Null while they are being read, and the lag is unknown.
  private @Nullable OffsetGaps gaps() {
    SourceFacts.Topic facts = fetcher.facts().of(topic.name());
    return facts == null ? null : facts.gaps().getOrDefault(name.partition(), OffsetGaps.NONE);
  }

  @Override
  public MirrorPartition stored() {
    return fetcher.metadata().mirrors().partition(log.id());
  }

  /// After an unknown outcome, only a writer that is confirmed knows the end.
  @Override
  public long logEnd() {
    if (!isSettled && !isConfirming) {
      isConfirming = true;
      var _ =
          log.confirmLeadership()
              .whenCompleteAsync(
                  (isLeader, _) -> {
                    isSettled = Boolean.TRUE.equals(isLeader);
                    isConfirming = false;
                  },
                  task -> fetcher.executeAfter(CONFIRM_PAUSE, task));
    }
    return isSettled ? log.highWatermark() : -1;
  }

  @Override
  public void append(ByteBuffer batch) {
    int sizeBytes = batch.remaining();
    int records = BatchHeader.recordCount(batch, 0);
    fetcher.appending();
    log.appendMirrored(
        batch, result -> fetcher.execute(() -> appended(sizeBytes, records, result)));
  }

  private void appended(int sizeBytes, int records, AppendResult result) {
    switch (result) {
      case AppendResult.Acked _ -> localProblem = null;
      // The batches behind a refused one are out of order, which says nothing new.
      case AppendResult.Refused refused
          when refused.reason() == AppendResult.Reason.OUT_OF_ORDER_SEQUENCE -> {}
      case AppendResult.Refused refused -> localProblem = refused.message();
      case AppendResult.Unknown _ -> isSettled = false;
    }
    fetcher.appended(result instanceof AppendResult.Acked ? records : 0);
    core.appended(sizeBytes, result instanceof AppendResult.Acked, System.nanoTime());
  }

  @Override
  public boolean mayJump() {
    MetadataState state = fetcher.metadata();
    PartitionRecord partition = state.partition(log.id());
    return state.featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)
        && partition != null
        && partition.gaps().size() < MetadataLimits.FORCED_GAPS_MAX;
  }

  @Override
  public boolean isCompacted() {
    TopicRecord record = fetcher.metadata().topic(topic.id());
    return record != null && record.isCompacted();
  }

  @Override
  public boolean mayLackBatches() {
    if (!isCompacted() || !fetcher.metadata().featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4)) {
      return false;
    }
    fetcher.facts().refresh(topic.name());
    SourceFacts.Topic facts = fetcher.facts().of(topic.name());
    return facts != null && facts.mayLackBatches();
  }

  @Override
  public void requireVerification(String reason) {
    String tooEarly =
        fetcher
            .metadata()
            .featureLevel()
            .problem(FeatureLevel.RELEASE_0_4, "to continue, the mirror");
    if (tooEarly == null) {
      fetcher.requireVerification(this, reason);
    } else {
      fetcher.execute(
          () -> core.verificationImpossible(reason + ", as after a compaction; " + tooEarly));
    }
  }

  @Override
  public void beginEpoch(Epoch expected, Epoch next, long skippedTo) {
    fetcher.beginEpoch(
        this, new MirrorChange.EpochStart(log.id(), log.epoch(), expected, next, skippedTo));
  }

  @Override
  public void fail(String reason, boolean hasDiverged) {
    checkedEpoch = MirrorCore.NO_LEADER;
    fetcher.fail(
        this,
        new MirrorChange.Fail(
            log.id().topic(), "partition " + log.id().index() + ": " + reason, hasDiverged));
  }
}
