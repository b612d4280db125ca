package io.floe.simulation.cluster.compaction;

import static io.floe.simulation.cluster.history.ClusterHistory.check;

import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/// Compares the sealed part of a compacted log with the [OriginalLog]: I9, I26, I27, and the ends
/// of epochs. Records below the log start offset do not count.
///
/// Errors: [io.floe.consensus.BrokenInvariant].
final class CompactedLogCheck {
  static final String LATEST_KEPT = "I26 LatestKept";
  static final String NO_RESURRECTION = "I27 NoResurrection";

  private final OriginalLog original;
  private final long logStartOffset;
  private final Set<Long> present = new HashSet<>();

  CompactedLogCheck(OriginalLog original, long logStartOffset) {
    this.original = original;
    this.logStartOffset = logStartOffset;
  }

  /// Takes a batch of a sealed segment.
  ///
  /// @param isClean whether it lies below the clean offset, where readers look up no aborts
  void add(StoredBatch batch, boolean isClean) {
    for (KeyedRecord record : batch.records()) {
      if (record.offset() < logStartOffset) {
        continue;
      }
      OriginalLog.Entry written = original.at(record.offset());
      check(
          written != null && written.record().equals(record) && written.epoch() == batch.epoch(),
          "I9 ReadStable",
          "%s of epoch %s was written as %s",
          record,
          batch.epoch(),
          written);
      check(
          Objects.requireNonNull(written).status() == OriginalLog.Status.VISIBLE
              || (batch.info().kind() == BatchKind.TRANSACTIONAL && !isClean),
          NO_RESURRECTION,
          "%s has become visible",
          written);
      present.add(record.offset());
    }
  }

  /// Checks the records that no batch had.
  ///
  /// @param sealedEnd where the open segment begins
  /// @param expiredBelow tombstones below it have been clean for `delete.retention.ms`
  void checkRemoved(long sealedEnd, long expiredBelow) {
    Set<Integer> laterKeys = new HashSet<>();
    Map<Integer, KeyedRecord> removedTombstones = new HashMap<>();
    for (KeyedRecord record : original.visible(logStartOffset, sealedEnd).reversed()) {
      boolean isLatest = !record.hasKey() || laterKeys.add(record.key());
      if (present.contains(record.offset())) {
        KeyedRecord tombstone = removedTombstones.get(record.key());
        check(
            tombstone == null || record.isTombstone(),
            NO_RESURRECTION,
            "%s outlives its tombstone, %s",
            record,
            tombstone);
      } else if (record.isTombstone()) {
        check(
            !isLatest || record.offset() < expiredBelow,
            LATEST_KEPT,
            "the tombstone %s is gone, and only those below %s have expired",
            record,
            expiredBelow);
        removedTombstones.put(record.key(), record);
      } else {
        check(!isLatest, LATEST_KEPT, "%s is the latest of its key, and gone", record);
      }
    }
  }

  /// A leader answers `OffsetForLeaderEpoch` with the end of the last segment whose epoch is not
  /// newer. A consumer that has read beyond that would report a truncation.
  void checkEpochs(List<SegmentRecord> chain) {
    original
        .epochEnds()
        .forEach(
            (epoch, end) -> {
              long answer = chain.getFirst().baseOffset();
              for (SegmentRecord segment : chain) {
                if (segment.epoch() <= epoch) {
                  answer =
                      segment.state() instanceof SegmentState.Sealed sealed
                          ? sealed.endOffset()
                          : Long.MAX_VALUE;
                }
              }
              check(
                  answer >= end,
                  "no false truncation",
                  "epoch %s has records up to %s, and the chain ends it at %s",
                  epoch,
                  end,
                  answer);
            });
  }
}
