package io.floe.consensus.replication.core.sealer;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The fence reports of one seal attempt, and the end offset L that follows from them.
final class SealReplicas {
  private final SegmentDescription segment;
  private final SealerRules rules;

  /// Keyed by index in the replica set, so that the iteration order is deterministic.
  private final Map<Integer, FenceReport> reports = new TreeMap<>();

  /// The conclusion from the reports so far.
  sealed interface Verdict {
    /// The segment's end is known.
    ///
    /// @param endOffset the end offset L
    /// @param digest the chain digest at L
    /// @param countedShort the replicas that are in doubt at L, and are treated as ending there
    record End(long endOffset, long digest, List<ReplicaId> countedShort) implements Verdict {}

    /// The end is not known yet, and further reports may decide it.
    record Wait(String why) implements Verdict {}

    /// Every replica that is not lost has reported, and the record at L may have been acknowledged.
    record Stuck(String why) implements Verdict {}
  }

  SealReplicas(SegmentDescription segment, SealerRules rules) {
    this.segment = segment;
    this.rules = rules;
  }

  void add(int replica, FenceReport report) {
    reports.put(replica, report);
  }

  int count() {
    return reports.size();
  }

  @Nullable FenceReport of(int replica) {
    return reports.get(replica);
  }

  /// The largest end offset that any replica may have, according to the reports.
  long highestKnown() {
    long highest = segment.baseOffset();
    for (FenceReport report : reports.values()) {
      highest = Math.max(highest, Math.max(report.recordedEnd(), report.highWatermark()));
    }
    return highest;
  }

  /// The end of the longest readable prefix, even if later records may have been acknowledged.
  Verdict.End longest() {
    FenceReport best = null;
    for (FenceReport report : reports.values()) {
      if (best == null || report.endOffset() > best.endOffset()) {
        best = report;
      }
    }
    if (best == null) {
      throw new IllegalStateException("no report");
    }
    for (FenceReport report : reports.values()) {
      if (report.endOffset() == best.endOffset() && report.digest() != best.digest()) {
        throw new BrokenInvariant("I1 UniqueContent", report + " and " + best);
      }
    }
    return new Verdict.End(best.endOffset(), best.digest(), List.of());
  }

  /// Like [#longest()], but returns the base offset if no replica has reported.
  Verdict.End longestOrNone() {
    return reports.isEmpty()
        ? new Verdict.End(segment.baseOffset(), ChainDigest.start(segment.id().value()), List.of())
        : longest();
  }

  /// Decides whether the reports determine the segment's end.
  ///
  /// A permanently lost store may have held the record at L, like a store that has not responded,
  /// but the sealer does not wait for it. Otherwise one lost store and one in-doubt replica,
  /// neither of which could have committed the record without the other, would block the seal
  /// forever.
  ///
  /// @param lost the stores of the replica set that will never respond
  Verdict judge(List<ReplicaId> lost) {
    int quorum = rules.recoveryQuorum(segment.replicas().size(), segment.ackQuorum());
    if (reports.size() < quorum || reports.isEmpty()) {
      return new Verdict.Wait(reports.size() + " replicas answered of " + quorum + " needed");
    }
    Verdict.End longest = longest();
    long end = longest.endOffset();
    List<ReplicaId> damaged = new ArrayList<>();
    List<ReplicaId> inDoubt = new ArrayList<>();
    long reportedHighWatermark = 0;
    for (Map.Entry<Integer, FenceReport> entry : reports.entrySet()) {
      FenceReport report = entry.getValue();
      reportedHighWatermark = Math.max(reportedHighWatermark, report.highWatermark());
      if (rules.mayHaveAcked(report, end)) {
        ReplicaId replica = segment.replicas().get(entry.getKey());
        (rules.countsAsShort(report) ? inDoubt : damaged).add(replica);
      }
    }
    int unanswered = segment.replicas().size() - reports.size();
    int lostStores = 0;
    for (int i = 0; i < segment.replicas().size(); i++) {
      lostStores += reports.get(i) == null && lost.contains(segment.replicas().get(i)) ? 1 : 0;
    }
    boolean isReportOutstanding = unanswered > lostStores;
    int possibleHolders = damaged.size() + inDoubt.size() + unanswered;
    String why = null;
    if (reportedHighWatermark > end) {
      why =
          "a replica was told the high watermark "
              + reportedHighWatermark
              + ", readable is only "
              + end;
    } else if (rules.mayBeCommitted(damaged.size() + lostStores, segment.ackQuorum())
        || (isReportOutstanding && rules.mayBeCommitted(possibleHolders, segment.ackQuorum()))) {
      why =
          "the record at "
              + end
              + " may have been acked: "
              + damaged
              + " damaged there, "
              + inDoubt
              + " in doubt, "
              + unanswered
              + " not answering";
    }
    if (why != null) {
      return isReportOutstanding ? new Verdict.Wait(why) : new Verdict.Stuck(why);
    }
    boolean dependsOnDoubt = possibleHolders >= segment.ackQuorum();
    return new Verdict.End(end, longest.digest(), dependsOnDoubt ? inDoubt : List.of());
  }
}
