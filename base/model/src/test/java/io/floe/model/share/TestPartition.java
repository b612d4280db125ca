package io.floe.model.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.batch.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// A core with a log in memory, which a test drives step by step. Members [#A] and [#B] have
/// joined.
final class TestPartition {
  static final LockOwner A = new LockOwner(1, "a");
  static final LockOwner B = new LockOwner(2, "b");
  static final int LOCK_MILLIS = 30_000;

  /// Builds a policy from Kafka's defaults.
  static final class Configs {
    private boolean isOrderedByKey;
    private int unfinishedMax = 2_000;
    private int deliveriesMax = 5;
    private long backoffMillis;
    private long backoffMaxMillis = 60_000;
    private boolean mayRenew = true;
    private boolean hasDeadLetters;

    Configs orderedByKey() {
      isOrderedByKey = true;
      return this;
    }

    Configs unfinishedMax(int records) {
      unfinishedMax = records;
      return this;
    }

    Configs deliveriesMax(int deliveries) {
      deliveriesMax = deliveries;
      return this;
    }

    Configs backoff(long millis, long maxMillis) {
      backoffMillis = millis;
      backoffMaxMillis = maxMillis;
      return this;
    }

    Configs withoutRenewal() {
      mayRenew = false;
      return this;
    }

    Configs deadLetters() {
      hasDeadLetters = true;
      return this;
    }

    SharePolicy policy() {
      return new SharePolicy(
          isOrderedByKey,
          unfinishedMax,
          deliveriesMax,
          LOCK_MILLIS,
          backoffMillis,
          backoffMaxMillis,
          mayRenew,
          hasDeadLetters);
    }

    TestPartition over(ByteBuffer... batches) {
      return new TestPartition(policy(), batches);
    }

    /// With one batch from offset 0, as [Batches#of] makes it.
    TestPartition over(String keys) {
      return over(Batches.of(0, keys));
    }
  }

  final List<ByteBuffer> log;
  final Map<ShareOutcome, Long> counts = new EnumMap<>(ShareOutcome.class);
  SharePartitionCore core;
  ShareState stored = new ShareState(0, List.of());
  long endOffset;
  long nowMillis;

  private TestPartition(SharePolicy policy, ByteBuffer... batches) {
    log = new ArrayList<>();
    List.of(batches).forEach(this::append);
    load(policy);
  }

  static Configs configs() {
    return new Configs();
  }

  void append(ByteBuffer batch) {
    log.add(batch);
    endOffset = BatchHeader.nextOffset(batch, 0);
  }

  /// Replaces the core by one that knows only the last committed state.
  void reload() {
    load(core.policy());
  }

  void load(SharePolicy policy) {
    core =
        new SharePartitionCore(
            stored,
            policy,
            ShareRules.SAFE,
            (outcome, count) -> counts.merge(outcome, count, Long::sum));
    core.join(A);
    core.join(B);
    commit();
    scan();
  }

  void scan() {
    while (core.hasRoom() && core.scanOffset() < endOffset) {
      ScannedRecords scanned = core.beginScan(endOffset);
      scanned.add(read(scanned.fromOffset()), List.of());
      scanned.skipTo(endOffset);
      core.admit(scanned, nowMillis);
      core.checkState();
    }
  }

  private ByteBuffer read(long offset) {
    return Batches.join(
        log.stream()
            .filter(batch -> BatchHeader.nextOffset(batch, 0) > offset)
            .toArray(ByteBuffer[]::new));
  }

  /// Commits the pending changes, if there are any.
  ShareState commit() {
    ShareState state = core.beginWrite();
    if (state != null) {
      stored = state;
      core.writeCommitted();
    }
    core.checkState();
    return stored;
  }

  /// Locks and reads records, but does not settle the delivery.
  Delivery read(LockOwner member, int recordsMax, boolean completesBatch, int bytesMax) {
    Delivery delivery = core.acquire(member, recordsMax, completesBatch, bytesMax, nowMillis);
    if (delivery != null) {
      delivery.add(read(delivery.nextOffset()));
      delivery.skipTo(endOffset);
    }
    return delivery;
  }

  List<AcquiredRange> settle(Delivery delivery) {
    List<AcquiredRange> ranges =
        delivery == null ? List.of() : core.settle(delivery, true, nowMillis);
    if (!ranges.isEmpty()) {
      assertThat(Batches.offsetsIn(delivery.batches())).isEqualTo(Batches.offsetsIn(ranges));
    }
    core.checkState();
    return ranges;
  }

  List<AcquiredRange> fetchRanges(LockOwner member, int recordsMax) {
    scan();
    return settle(read(member, recordsMax, false, 1 << 20));
  }

  List<Long> fetch(LockOwner member, int recordsMax) {
    return Batches.offsetsIn(fetchRanges(member, recordsMax));
  }

  List<Long> fetch(LockOwner member) {
    return fetch(member, Integer.MAX_VALUE);
  }

  AcknowledgeResult tryAcknowledge(LockOwner member, Acknowledgement... acknowledgements) {
    AcknowledgeResult result = core.acknowledge(member, List.of(acknowledgements), nowMillis);
    core.checkState();
    return result;
  }

  /// Returns the write that the acknowledgement waits for.
  long acknowledge(LockOwner member, Acknowledgement.Type type, long first, long last) {
    AcknowledgeResult result = tryAcknowledge(member, new Acknowledgement(first, last, type));
    assertThat(result).isInstanceOf(AcknowledgeResult.Applied.class);
    return ((AcknowledgeResult.Applied) result).write();
  }

  long acknowledge(LockOwner member, Acknowledgement.Type type, long offset) {
    return acknowledge(member, type, offset, offset);
  }

  void pass(long millis) {
    nowMillis += millis;
    core.tick(nowMillis);
    core.checkState();
  }

  ShareStatus status() {
    return core.status(nowMillis);
  }

  static ShareState state(long startOffset, ShareState.Range... ranges) {
    return new ShareState(startOffset, List.of(ranges));
  }

  static ShareState.Range finished(long first, long last) {
    return new ShareState.Range(first, last, RecordState.FINISHED, 0);
  }

  static ShareState.Range available(long first, long last, int deliveryCount) {
    return new ShareState.Range(first, last, RecordState.AVAILABLE, deliveryCount);
  }

  static ShareState.Range archiving(long first, long last, int deliveryCount) {
    return new ShareState.Range(first, last, RecordState.ARCHIVING, deliveryCount);
  }
}
