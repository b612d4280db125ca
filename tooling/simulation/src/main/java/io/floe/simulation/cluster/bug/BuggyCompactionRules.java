package io.floe.simulation.cluster.bug;

import io.floe.consensus.compaction.CompactionPlan;
import io.floe.consensus.compaction.CompactionRules;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.PassInput;
import io.floe.consensus.compaction.PassScope;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import java.util.List;
import java.util.Objects;

/// The rules of the compaction cores, with one of them broken on purpose.
public final class BuggyCompactionRules extends CompactionRules {
  private final CompactionBug bug;
  private final ClusterCompaction cluster;

  public BuggyCompactionRules(CompactionBug bug, ClusterCompaction cluster) {
    this.bug = bug;
    this.cluster = cluster;
  }

  @Override
  protected boolean isHolder(CopyReport report) {
    return bug == CompactionBug.COMMIT_BEFORE_SYNC || super.isHolder(report);
  }

  @Override
  protected long expectedGeneration(long known, long current) {
    return bug == CompactionBug.GENERATION_IGNORED
        ? current
        : super.expectedGeneration(known, current);
  }

  @Override
  protected CompactionPlan.Step nextStep(List<CompactionPlan.Step> steps) {
    return bug == CompactionBug.GROUPS_OUT_OF_ORDER ? steps.getLast() : super.nextStep(steps);
  }

  @Override
  protected long tombstonesExpiredBelow(PassScope scope) {
    if (bug == CompactionBug.LAST_RECORD_EXPIRES) {
      return scope
          .partition()
          .compaction()
          .tombstonesExpiredBelow(cluster.nowMillis(), scope.policy().deleteRetentionMillis());
    }
    if (bug != CompactionBug.TOMBSTONE_AGED_BY_ITS_TIMESTAMP) {
      return super.tombstonesExpiredBelow(scope);
    }
    long expiredMillis = cluster.nowMillis() - scope.policy().deleteRetentionMillis();
    return scope.inputs().stream()
        .takeWhile(input -> input.ages().newestMillis() <= expiredMillis)
        .mapToLong(PassInput::endOffset)
        .max()
        .orElse(0);
  }

  /// The event as [CompactionBug#NEWEST_EPOCH] has it.
  public static MetadataEvent withNewestEpoch(MetadataState before, MetadataEvent event) {
    if (!(event instanceof MetadataEvent.RewriteCommitted committed)) {
      return event;
    }
    PartitionRecord partition = Objects.requireNonNull(before.partition(committed.partition()));
    SegmentRecord output = committed.output();
    return new MetadataEvent.RewriteCommitted(
        committed.partition(),
        new SegmentRecord(
            output.id(),
            partition.chain().get(partition.indexOf(committed.inputs().getLast())).epoch(),
            output.baseOffset(),
            output.writer(),
            output.replicas(),
            output.ackQuorum(),
            output.state(),
            output.rewritten()),
        committed.inputs());
  }
}
