package io.floe.consensus.metadata.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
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
import io.floe.model.metadata.SegmentState.Sealed;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A segment is on nodes 1 and 2. The cluster changes after a move to node 3 was planned.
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
    if (add == null) {
      return new ReplaceReplica(PARTITION, SEGMENT, 5, 0, sealed().replicas(), remove, null);
    }
    ProcessIncarnation process = Objects.requireNonNull(state.node(add.node())).process();
    return ReplaceReplica.offering(
        state.featureLevel(), PARTITION, SEGMENT, sealed(), remove, add, process);
  }

  private Sealed sealed() {
    return (Sealed) Objects.requireNonNull(state.partition(PARTITION)).chain().getFirst().state();
  }

  private void restartNode3() {
    NodeRecord next =
        new NodeRecord(NEW.node(), NEW.incarnation(), new ProcessIncarnation(2), "host", 3, null);
    apply(MetadataCommand.RegisterNode.over(state.node(NEW.node()), next));
  }

  private void assertExpired(MetadataCommand late) {
    assertThat(MetadataMachine.decide(state, late))
        .isInstanceOfSatisfying(
            Decision.Refused.class,
            refused -> assertThat(refused.refusal().message()).contains("may have deleted"));
    apply(replace(HEALTHY, NEW));
  }

  @Test
  void anOfferEndsWhenItsNodeRestarts() {
    sealOnTwoNodes(FeatureLevel.COMPACTION);
    MetadataCommand late = replace(HEALTHY, NEW);
    restartNode3();
    assertExpired(late);
  }

  @Test
  void anOfferEndsWhenTheSegmentMovesAwayAndBack() {
    sealOnTwoNodes(FeatureLevel.COMPACTION);
    MetadataCommand late = replace(HEALTHY, NEW);
    apply(late);
    apply(replace(NEW, HEALTHY));
    assertExpired(late);
  }

  @Test
  void aProposalFromBeforeTheLevelWasRaisedIsRefused() {
    sealOnTwoNodes(FeatureLevel.INITIAL);
    MetadataCommand late = replace(HEALTHY, NEW);
    apply(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.COMPACTION));
    assertExpired(late);
  }

  @Test
  void offersAndRevisionsAreStoredInFormat9() {
    sealOnTwoNodes(FeatureLevel.COMPACTION);
    apply(replace(HEALTHY, NEW));
    MetadataCommand back = replace(NEW, HEALTHY);
    byte[] bytes = CommandCodec.encode(back);
    assertThat(HexFormat.of().formatHex(bytes))
        .startsWith("090e")
        .endsWith("0000000000000001" + "00000001");
    assertThat(CommandCodec.decode(bytes)).isEqualTo(back);

    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(state, chunks::add);
    assertThat(chunks.getFirst()[0]).isEqualTo((byte) 9);
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    chunks.forEach(assembler::add);
    state = assembler.done();
    assertThat(sealed().revision()).isEqualTo(1);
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
    MetadataCommand late = replace(HEALTHY, NEW);
    restartNode3();
    apply(late);
    assertThat(sealed().revision()).isZero();
  }
}
