package io.floe.simulation.cluster.recovery;

import static io.floe.simulation.cluster.history.ClusterHistory.check;

import io.floe.model.metadata.RecoveryReport;
import io.floe.simulation.cluster.compaction.KeyedRecord;
import io.floe.simulation.cluster.compaction.OriginalLog;
import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Judges the chain that a recovery has chosen for a compacted partition, record by record. The
/// survivors may hold replaced inputs, committed outputs, and outputs that were never committed.
///
/// Errors: [io.floe.consensus.BrokenInvariant].
public final class CompactedRecoveryCheck {
  private final RecoveryReport.Partition report;
  private final Set<RecoverySimulation.Case> cases;

  public CompactedRecoveryCheck(
      RecoveryReport.Partition report, Set<RecoverySimulation.Case> cases) {
    this.report = report;
    this.cases = cases;
  }

  /// Each key's latest value is kept or reported, and a deleted key is back only where reported.
  ///
  /// @param logStartOffset as it was really committed
  public void judge(OriginalLog original, long logStartOffset, List<StoredBatch> recovered) {
    List<KeyedRecord> kept =
        recovered.stream()
            .flatMap(batch -> batch.records().stream())
            .filter(record -> record.offset() >= report.deletedBelow())
            .toList();
    Set<KeyedRecord> present = new HashSet<>(kept);
    List<KeyedRecord> written = original.visible(logStartOffset, Long.MAX_VALUE);
    for (KeyedRecord latest : OriginalLog.latestValues(written)) {
      check(
          present.contains(latest) || isLossReported(latest),
          "readable or reported",
          "%s is the latest of its key, and gone; the report has %s",
          latest,
          report);
    }
    Map<Integer, KeyedRecord> lastWritten = new HashMap<>();
    written.forEach(record -> lastWritten.put(record.key(), record));
    for (KeyedRecord value : OriginalLog.latestValues(kept)) {
      KeyedRecord last = lastWritten.get(value.key());
      if (last != null
          && last.isTombstone()
          && last.offset() > value.offset()
          && !isLossReported(last)) {
        cases.add(RecoverySimulation.Case.DELETED_KEY_BACK);
        check(
            risks(value).contains(RecoveryReport.Risk.STALE),
            "readable or reported",
            "%s is back after %s; the report has %s",
            value,
            last,
            report);
      }
    }
  }

  private boolean isLossReported(KeyedRecord record) {
    return risks(record).stream().anyMatch(risk -> risk != RecoveryReport.Risk.STALE);
  }

  private List<RecoveryReport.Risk> risks(KeyedRecord record) {
    return report.ranges().stream()
        .filter(range -> range.from() <= record.offset() && record.offset() < range.to())
        .map(RecoveryReport.Range::risk)
        .toList();
  }
}
