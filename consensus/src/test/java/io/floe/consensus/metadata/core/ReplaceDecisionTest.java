package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A segment is on nodes 1 and 2. Node 2 loses its store after a move away from node 1 was planned.
class ReplaceDecisionTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final SegmentId SEGMENT = new SegmentId(1);
  private static final ReplicaId HEALTHY = node(1, 1).replica();
  private static final ReplicaId LOST = node(2, 2).replica();
  private static final ReplicaId NEW = node(3, 3).replica();

  private MetadataState state = MetadataState.EMPTY;

  private static NodeRecord node(int id, long store) {
    return new NodeRecord(
        new NodeId(id), new StoreIncarnation(store), new ProcessIncarnation(1), "host", id, null);
  }

  private void apply(MetadataCommand command) {
    assertThat(MetadataMachine.decide(state, command))
        .isInstanceOfSatisfying(
            Decision.Accepted.class,
            accepted ->
                accepted.events().forEach(event -> state = MetadataMachine.apply(state, event)));
  }

  private void sealOnTwoNodes(FeatureLevel level) {
    apply(new MetadataCommand.FoundCluster("c", level));
    apply(new MetadataCommand.RegisterNode(node(1, 1)));
    apply(new MetadataCommand.RegisterNode(node(2, 2)));
    apply(new MetadataCommand.CreateTopic(PARTITION.topic(), "t", 1, 2, new TreeMap<>()));
    SegmentRecord open = Objects.requireNonNull(state.partition(PARTITION)).last();
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    PARTITION,
                    SEGMENT,
                    0,
                    5,
                    0,
                    false,
                    List.of(HEALTHY, LOST),
                    true,
                    open.writer(),
                    open.replicas(),
                    open.ackQuorum()))));
    apply(new MetadataCommand.RegisterNode(node(3, 3)));
  }

  private void wipeNode2() {
    apply(MetadataCommand.RegisterNode.over(state.node(LOST.node()), node(2, 22)));
  }

  private MetadataCommand replace(@Nullable ReplicaId remove, @Nullable ReplicaId add) {
    List<ReplicaId> holders =
        Objects.requireNonNull(state.partition(PARTITION)).chain().getFirst().holders();
    return new MetadataCommand.ReplaceReplica(PARTITION, SEGMENT, 5, 0, holders, remove, add);
  }

  @Test
  void aHealthyReplicaIsReplacedOnlyAfterTheLostOne() {
    sealOnTwoNodes(FeatureLevel.COMPACTION);
    wipeNode2();
    assertThat(MetadataMachine.decide(state, replace(HEALTHY, NEW)))
        .isInstanceOf(Decision.Refused.class);
    apply(replace(LOST, NEW));
    apply(replace(HEALTHY, node(2, 22).replica()));
  }

  @Test
  void aLostReplicaDoesNotMakeAHealthyOneSurplus() {
    sealOnTwoNodes(FeatureLevel.COMPACTION);
    apply(replace(null, NEW));
    wipeNode2();
    assertThat(MetadataMachine.decide(state, replace(HEALTHY, null)))
        .isInstanceOf(Decision.Refused.class);
    apply(replace(LOST, null));
  }

  /// Nodes of an earlier release must decide the same.
  @Test
  void earlierFeatureLevelsKeepTheirDecision() {
    sealOnTwoNodes(FeatureLevel.INITIAL);
    wipeNode2();
    apply(replace(HEALTHY, NEW));
  }
}
