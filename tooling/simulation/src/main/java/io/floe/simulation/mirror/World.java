package io.floe.simulation.mirror;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MirrorCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorTopic;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePVector;

/// What the parts of a run share: its random numbers, its clock and its metadata.
final class World {
  static final String MIRROR = "old";
  static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);

  final Random random;
  final PlantedRules rules;

  /// Whether the source may lose batches and epochs to compaction, or skip offsets.
  final boolean hasSparseSource;

  final Map<MirrorCase, Long> cases = new EnumMap<>(MirrorCase.class);
  MetadataState state = MetadataState.EMPTY;
  long nowNanos;

  private final @Nullable Consumer<String> story;

  World(long seed, MirrorBug bug, @Nullable Consumer<String> story) {
    random = new Random(new SplittableRandom(seed).nextLong());
    rules = new PlantedRules(bug);
    hasSparseSource = seed % 5 == 0;
    this.story = story;
    submit(new MetadataCommand.FoundCluster("here", FeatureLevel.RELEASE_0_4));
    submit(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                new NodeId(1), new StoreIncarnation(1), new ProcessIncarnation(1), "h", 1, null)));
  }

  boolean oneIn(int count) {
    return random.nextInt(count) == 0;
  }

  void count(MirrorCase happened) {
    cases.merge(happened, 1L, Long::sum);
  }

  void tell(String text) {
    if (story != null) {
      story.accept(text);
    }
  }

  /// Returns whether it was accepted.
  boolean change(MirrorChange change) {
    tell(change.toString());
    return submit(new MirrorCommand(change));
  }

  private boolean submit(MetadataCommand command) {
    if (!(MetadataMachine.decide(state, CommandCodec.decode(CommandCodec.encode(command)))
        instanceof Decision.Accepted(List<MetadataEvent> events))) {
      return false;
    }
    for (MetadataEvent event : events) {
      state = MetadataMachine.apply(state, event);
    }
    return true;
  }

  long mirrorVersion() {
    return Objects.requireNonNull(state.mirrors().mirrors().get(MIRROR)).version();
  }

  MirrorTopic topic() {
    return Objects.requireNonNull(state.mirrors().topics().get(PARTITION.topic()));
  }

  TopicRecord topicRecord() {
    return Objects.requireNonNull(state.topic(PARTITION.topic()));
  }

  PartitionRecord partition() {
    return topicRecord().partitions().getFirst();
  }

  /// Stands for a seal: only the partition's epoch matters here.
  void newLeaderEpoch() {
    MetadataState.Draft draft = state.draft();
    SegmentRecord last = partition().last();
    SegmentRecord next =
        new SegmentRecord(
            last.id(),
            draft.nextEpoch++,
            last.baseOffset(),
            last.writer(),
            last.replicas(),
            1,
            last.state());
    draft.replaceTopic(
        topicRecord()
            .withPartitions(
                TreePVector.singleton(partition().withChain(TreePVector.singleton(next)))),
        0);
    state = draft.done();
  }

  static void check(boolean holds, String invariant, String detail) {
    if (!holds) {
      throw new BrokenInvariant(invariant, detail);
    }
  }
}
