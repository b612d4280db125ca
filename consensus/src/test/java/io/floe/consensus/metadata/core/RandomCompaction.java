package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.CleanStep;
import io.floe.model.PartitionId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Random;

/// Draws the steps of compaction passes between the commands of a [RandomMetadata].
final class RandomCompaction {
  private final Random random;
  private final RandomMetadata others;

  RandomCompaction(long seed, RandomMetadata others) {
    random = new Random(seed);
    this.others = others;
  }

  MetadataCommand next(MetadataState state) {
    if (!state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)) {
      return MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.COMPACTION);
    }
    if (state.topicCount() == 0 || random.nextBoolean()) {
      MetadataCommand other = others.next(state);
      // With few partitions, the other commands often meet a pending rewrite.
      boolean isGrowth =
          other instanceof MetadataCommand.CreateTopic
              ? state.topicCount() > 0
              : other instanceof MetadataCommand.CreatePartitions && state.partitionCount() > 3;
      return isGrowth ? next(state) : other;
    }
    TopicRecord topic = any(List.copyOf(state.topics()));
    if (!topic.isCompacted() || random.nextInt(40) == 0) {
      String policy = topic.isCompacted() ? "delete" : "compact";
      return new MetadataCommand.AlterTopicConfigs(
          topic.id(), -1, List.of(new MetadataCommand.ConfigChange("cleanup.policy", policy)));
    }
    return step(state, topic, any(topic.partitions()));
  }

  private MetadataCommand step(MetadataState state, TopicRecord topic, PartitionRecord partition) {
    PartitionId id = new PartitionId(topic.id(), partition.index());
    long version = topic.version() - rarely();
    long generation = partition.compaction().generation() - rarely();
    PendingRewrite pending = partition.compaction().pending();
    int draw = random.nextInt(10);
    if (draw == 0) {
      long offset = any(partition.chain()).baseOffset();
      return new MetadataCommand.AdvanceCleanOffset(
          id, version, generation, offset, step(partition));
    }
    if (pending != null && draw == 1) {
      return new MetadataCommand.CancelRewrite(id, pending.output());
    }
    if (pending != null && draw > 3) {
      List<ReplicaId> holders = pending.targets().stream().filter(_ -> rarely() == 0).toList();
      return new MetadataCommand.CommitRewrite(
          id,
          version,
          pending.output(),
          random.nextLong(),
          holders,
          new RecordAges(1, 2),
          step(partition));
    }
    int first = random.nextInt(partition.chain().size());
    int last = Math.min(first + random.nextInt(2), partition.chain().size() - 1);
    return new MetadataCommand.BeginRewrite(
        id,
        version,
        generation,
        partition.chain().get(first).id(),
        partition.chain().get(last).id(),
        any(List.copyOf(state.nodes())).writer(),
        state.nodes().stream().map(NodeRecord::replica).toList(),
        pending == null || random.nextBoolean() ? null : pending.output());
  }

  private CleanStep step(PartitionRecord partition) {
    return new CleanStep(
        random.nextInt(1_000),
        random.nextBoolean() ? CompactionState.NO_TOMBSTONE : any(partition.chain()).baseOffset(),
        random.nextBoolean() ? null : new CompactionState.Pass(1, 2, 3, 4));
  }

  private int rarely() {
    return random.nextInt(12) == 0 ? 1 : 0;
  }

  private <T> T any(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }
}
