package io.floe.simulation.cluster.compaction;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.model.PartitionId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.recovery.CompactedRecoveryCheck;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The rules of the checkers of compacted logs, each on the smallest log that breaks it.
final class CompactedLogCheckTest {
  private static final long END = 7;

  private static final StoredBatch VALUE = batch(BatchKind.PLAIN, new KeyedRecord(0, 1, 10));
  private static final StoredBatch TOMBSTONE =
      batch(BatchKind.PLAIN, new KeyedRecord(1, 1, KeyedRecord.TOMBSTONE));
  private static final StoredBatch LATEST = batch(BatchKind.PLAIN, new KeyedRecord(2, 2, 20));
  private static final StoredBatch KEYLESS =
      batch(BatchKind.PLAIN, new KeyedRecord(3, KeyedRecord.NO_KEY, 30));
  private static final StoredBatch LAST_KEYLESS =
      batch(BatchKind.PLAIN, new KeyedRecord(4, KeyedRecord.NO_KEY, 40));
  private static final StoredBatch ABORTED =
      batch(BatchKind.TRANSACTIONAL, new KeyedRecord(5, 2, 21));
  private static final OriginalLog ORIGINAL =
      new OriginalLog(
          List.of(
              VALUE,
              TOMBSTONE,
              LATEST,
              KEYLESS,
              LAST_KEYLESS,
              ABORTED,
              new StoredBatch(6, info(BatchKind.ABORT), 6, 1)));

  private static BatchInfo info(BatchKind kind) {
    return new BatchInfo(BatchHeader.SIZE_BYTES, 1, 0, 1, (short) 0, 0, kind);
  }

  private static StoredBatch batch(BatchKind kind, KeyedRecord record) {
    return new StoredBatch(record.offset(), info(kind), record.offset(), 1, List.of(record));
  }

  private static void judge(long expiredBelow, StoredBatch... kept) {
    CompactedLogCheck check = new CompactedLogCheck(ORIGINAL, 0);
    for (StoredBatch batch : kept) {
      check.add(batch, true);
    }
    check.checkRemoved(END, expiredBelow);
  }

  @Test
  void acceptsTheLatestRecordsWithOrWithoutAnExpiredTombstone() {
    assertThatCode(() -> judge(0, TOMBSTONE, LATEST, KEYLESS, LAST_KEYLESS))
        .doesNotThrowAnyException();
    assertThatCode(() -> judge(2, LATEST, KEYLESS, LAST_KEYLESS)).doesNotThrowAnyException();
  }

  @Test
  void rejectsAChangedRecord() {
    assertThatThrownBy(() -> judge(0, batch(BatchKind.PLAIN, new KeyedRecord(2, 2, 99))))
        .hasMessageStartingWith("I9");
  }

  @Test
  void rejectsTheLossOfAValueThatOnlyAnAbortedRecordFollows() {
    assertThatThrownBy(() -> judge(0, TOMBSTONE, KEYLESS, LAST_KEYLESS))
        .hasMessageStartingWith("I26");
  }

  @Test
  void rejectsTheLossOfARecordWithoutAKey() {
    assertThatThrownBy(() -> judge(0, TOMBSTONE, LATEST, LAST_KEYLESS))
        .hasMessageStartingWith("I26");
  }

  @Test
  void rejectsTheLossOfATombstoneThatHasNotExpired() {
    assertThatThrownBy(() -> judge(1, LATEST, KEYLESS, LAST_KEYLESS)).hasMessageStartingWith("I26");
  }

  @Test
  void rejectsAValueThatOutlivesItsTombstone() {
    assertThatThrownBy(() -> judge(2, VALUE, LATEST, KEYLESS, LAST_KEYLESS))
        .hasMessageStartingWith("I27");
  }

  private static void recover(List<Range> ranges, StoredBatch... kept) {
    RecoveryReport.Partition report =
        new RecoveryReport.Partition(
            "simulated", new PartitionId(ClusterSimulation.TOPIC, 0), 0, END, END, ranges);
    new CompactedRecoveryCheck(report, new HashSet<>()).judge(ORIGINAL, 0, List.of(kept));
  }

  @Test
  void aRecoveryMayLoseALatestValueOnlyWhereItReportsALoss() {
    recover(List.of(new Range(Risk.MISSING, 2, 3)), KEYLESS, LAST_KEYLESS);
    assertThatThrownBy(() -> recover(List.of(new Range(Risk.STALE, 2, 3)), KEYLESS, LAST_KEYLESS))
        .hasMessageContaining("is the latest of its key, and gone");
  }

  @Test
  void aRecoveryMayBringBackADeletedKeyOnlyInAStaleRange() {
    recover(List.of(new Range(Risk.STALE, 0, 1)), VALUE, LATEST, KEYLESS, LAST_KEYLESS);
    assertThatThrownBy(() -> recover(List.of(), VALUE, LATEST, KEYLESS, LAST_KEYLESS))
        .hasMessageContaining("is back");
  }

  @Test
  void rejectsAnAbortedRecordBelowTheCleanOffset() {
    assertThatThrownBy(() -> judge(0, ABORTED)).hasMessageStartingWith("I27");
  }
}
