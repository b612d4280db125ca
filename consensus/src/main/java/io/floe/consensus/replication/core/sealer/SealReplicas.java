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

/// What the copies of a segment reported in one attempt, and the end that follows from it.
final class SealReplicas {
  private final SegmentDescription segment;
  private final SealerRules rules;

  /// By place in R, so that every run sees them in one order.
  private final Map<Integer, FenceReport> reports = new TreeMap<>();

  /// What follows from the reports.
  sealed interface Verdict {
    /// Where the segment ends.
    ///
    /// @param endOffset L
    /// @param digest D
    /// @param countedShort copies in doubt at L that count as short
    record End(long endOffset, long digest, List<ReplicaId> countedShort) implements Verdict {}

    /// More reports may tell.
    record Wait(String why) implements Verdict {}

    /// All have reported, and the record at L may have been acked.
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

  /// The largest offset that any copy may hold, as far as was reported.
  long highestKnown() {
    long highest = segment.baseOffset();
    for (FenceReport report : reports.values()) {
      highest = Math.max(highest, Math.max(report.recordedEnd(), report.highWatermark()));
    }
    return highest;
  }

  /// The end of the longest readable prefix, whether or not more may have been acked.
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

  /// As [#longest()]; the base when nobody reported.
  Verdict.End longestOrNone() {
    return reports.isEmpty()
        ? new Verdict.End(segment.baseOffset(), ChainDigest.start(segment.id().value()), List.of())
        : longest();
  }

  /// Judges what has been reported.
  ///
  /// A store that is lost for good may have held the record at L, like one that does not answer;
  /// but nobody waits for it. Without that one lost store and one copy in doubt, of which neither
  /// could have made a commit without the other, would block the seal for ever.
  ///
  /// @param lost stores of R that will never answer
  Verdict judge(List<ReplicaId> lost) {
    int quorum = rules.recoveryQuorum(segment.replicas().size(), segment.ackQuorum());
    if (reports.size() < quorum || reports.isEmpty()) {
      return new Verdict.Wait(reports.size() + " replicas answered of " + quorum + " needed");
    }
    Verdict.End longest = longest();
    long end = longest.endOffset();
    List<ReplicaId> unsure = new ArrayList<>();
    List<ReplicaId> inDoubt = new ArrayList<>();
    long toldHighWatermark = 0;
    for (Map.Entry<Integer, FenceReport> entry : reports.entrySet()) {
      FenceReport report = entry.getValue();
      toldHighWatermark = Math.max(toldHighWatermark, report.highWatermark());
      if (rules.mayHaveAcked(report, end)) {
        ReplicaId replica = segment.replicas().get(entry.getKey());
        (rules.countsAsShort(report) ? inDoubt : unsure).add(replica);
      }
    }
    int unanswered = segment.replicas().size() - reports.size();
    int lostForGood = 0;
    for (int i = 0; i < segment.replicas().size(); i++) {
      lostForGood += reports.get(i) == null && lost.contains(segment.replicas().get(i)) ? 1 : 0;
    }
    boolean isMoreToCome = unanswered > lostForGood;
    int atMost = unsure.size() + inDoubt.size() + unanswered;
    String why = null;
    if (toldHighWatermark > end) {
      why =
          "a replica was told the high watermark "
              + toldHighWatermark
              + ", readable is only "
              + end;
    } else if (rules.mayBeCommitted(unsure.size() + lostForGood, segment.ackQuorum())
        || (isMoreToCome && rules.mayBeCommitted(atMost, segment.ackQuorum()))) {
      why =
          "the record at "
              + end
              + " may have been acked: "
              + unsure
              + " damaged there, "
              + inDoubt
              + " in doubt, "
              + unanswered
              + " not answering";
    }
    if (why != null) {
      return isMoreToCome ? new Verdict.Wait(why) : new Verdict.Stuck(why);
    }
    boolean needsDoubt = atMost >= segment.ackQuorum();
    return new Verdict.End(end, longest.digest(), needsDoubt ? inDoubt : List.of());
  }
}
