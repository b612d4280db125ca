package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_NODE;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_SEGMENT;
import static io.floe.consensus.metadata.core.Refusal.Reason.UNKNOWN_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.BeginSeal;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSealItem;
import io.floe.consensus.metadata.core.MetadataCommand.BeginSeals;
import io.floe.consensus.metadata.core.MetadataCommand.CreatePartitions;
import io.floe.consensus.metadata.core.MetadataCommand.CreateTopic;
import io.floe.consensus.metadata.core.MetadataCommand.ForceSeal;
import io.floe.consensus.metadata.core.MetadataCommand.GiveUpSegments;
import io.floe.consensus.metadata.core.MetadataCommand.Placing;
import io.floe.consensus.metadata.core.MetadataCommand.RegisterNode;
import io.floe.consensus.metadata.core.MetadataCommand.ReplaceReplica;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpen;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataCommand.SetDraining;
import io.floe.consensus.metadata.core.MetadataCommand.UnregisterNode;
import io.floe.consensus.raft.core.RaftSettings;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.NodeLoad;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pcollections.PVector;

/// The commands of replicated segments, and how first segments are placed.
class ReplicationCommandsTest {
  private static final long JUMP = MetadataLimits.FORCED_JUMP_MIN;

  private static PartitionId partition(int topic, int index) {
    return new PartitionId(topicId(topic), index);
  }

  private static ReplicaId replica(int id) {
    return node(id, 100 + id, 1).replica();
  }

  private static MetadataFixture ofRacks(String... racks) {
    MetadataFixture cluster = new MetadataFixture();
    cluster.accept(new MetadataCommand.FoundCluster("c"));
    for (int id = 0; id < racks.length; id++) {
      NodeRecord node = node(id, 100 + id, 1);
      cluster.accept(
          new RegisterNode(
              new NodeRecord(
                  node.id(), node.store(), node.process(), "h", 1, racks[id], "d", 2, false)));
    }
    return cluster;
  }

  private static List<Integer> writers(TopicRecord topic) {
    return topic.partitions().stream()
        .map(partition -> partition.last().writer().node().value())
        .toList();
  }

  private static List<Integer> nodesOf(SegmentRecord segment) {
    return segment.replicas().stream().map(replica -> replica.node().value()).toList();
  }

  @Test
  void placesEntriesOfTheFirstVersionAsTheyWereJudgedThen() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(9, "first", 2, 1);
    cluster.accept(new SetDraining(new NodeId(2), true));
    cluster.accept(
        new CreateTopic(topicId(1), "t", 4, 2, Collections.emptySortedMap(), Placing.IN_TURN));
    // Segments 3 to 6: by id, and whatever else the program knows by now does not count.
    assertThat(writers(cluster.topic("t"))).containsExactly(2, 0, 1, 2);
    assertThat(cluster.topic("t").partitions())
        .extracting(partition -> nodesOf(partition.last()))
        .containsExactly(List.of(2, 0), List.of(0, 1), List.of(1, 2), List.of(2, 0));
    cluster.accept(new CreatePartitions(topicId(1), 4, 5, Placing.IN_TURN));
    assertThat(writers(cluster.topic("t"))).containsExactly(2, 0, 1, 2, 0);
  }

  @Test
  void spreadsLeadersHoweverManyIdsRollsUsedUp() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    TreeSet<Integer> writers = new TreeSet<>();
    for (int i = 0; i < 3; i++) {
      TopicRecord topic = cluster.createTopic(i, "t" + i, 1, 3);
      writers.addAll(writers(topic));
      // Round robin by segment id would come to the same node each time.
      cluster.accept(cluster.seal(cluster.roll(partition(i, 0), 5)));
      cluster.accept(cluster.seal(cluster.roll(partition(i, 0), 9)));
    }
    assertThat(writers).containsExactly(0, 1, 2);
  }

  @Test
  void spreadsEachTopicEvenWhenOneNodeIsEmpty() {
    MetadataFixture cluster = MetadataFixture.ofNodes(2);
    cluster.createTopic(1, "old", 40, 1);
    cluster.accept(new RegisterNode(node(2, 102, 1)));
    TopicRecord topic = cluster.createTopic(2, "new", 6, 1);
    assertThat(writers(topic)).containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
    cluster.accept(new CreatePartitions(topicId(2), 6, 9));
    assertThat(writers(cluster.topic("new")).subList(6, 9)).containsExactlyInAnyOrder(0, 1, 2);
  }

  @Test
  void spreadsCopiesOverRacks() {
    MetadataFixture cluster = ofRacks("a", "a", "a", "b", "b", "c");
    for (PartitionRecord partition : cluster.createTopic(1, "t", 24, 3).partitions()) {
      TreeSet<String> racks = new TreeSet<>();
      for (int node : nodesOf(partition.last())) {
        racks.add("aaabbc".substring(node, node + 1));
      }
      assertThat(racks).as("%s", partition).containsExactly("a", "b", "c");
    }
  }

  @Test
  void avoidsNodesThatAreDownUnlessTheQuorumNeedsThem() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    SegmentRecord two = create(cluster, 1, Placing.avoiding(List.of(new NodeId(0))));
    assertThat(nodesOf(two)).containsExactlyInAnyOrder(1, 2);
    assertThat(two.ackQuorum()).as("never lowered for who is down").isEqualTo(2);
    SegmentRecord all = create(cluster, 2, Placing.avoiding(List.of(new NodeId(0), new NodeId(1))));
    assertThat(nodesOf(all)).containsExactlyInAnyOrder(0, 1, 2);
    assertThat(all.writer().node()).as("who is there writes").isEqualTo(new NodeId(2));
    assertThat(all.ackQuorum()).isEqualTo(2);
  }

  private static SegmentRecord create(MetadataFixture cluster, int number, Placing placing) {
    cluster.accept(
        new CreateTopic(
            topicId(number), "t" + number, 1, 3, Collections.emptySortedMap(), placing));
    return cluster.partition(partition(number, 0)).last();
  }

  @Test
  void drainingNodeTakesNothingNewAndTheWishIsLoweredVisibly() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.accept(new SetDraining(new NodeId(1), true));
    assertThat(cluster.accept(new SetDraining(new NodeId(1), true))).isEmpty();
    assertThat(cluster.state.takerCount()).isEqualTo(2);
    SegmentRecord segment = create(cluster, 1, Placing.SPREAD);
    assertThat(nodesOf(segment)).containsExactlyInAnyOrder(0, 2);
    assertThat(cluster.topic("t1").replicationFactor()).as("the wish stays").isEqualTo(3);
    assertThat(cluster.topic("t1").copies(2)).isEqualTo(2);
    // A draining node helps out when the ack quorum needs it.
    SegmentRecord helped = create(cluster, 2, Placing.avoiding(List.of(new NodeId(0))));
    assertThat(nodesOf(helped)).containsExactlyInAnyOrder(1, 2);
    assertThat(cluster.refuse(new SetDraining(new NodeId(8), true)).reason())
        .isEqualTo(UNKNOWN_NODE);
  }

  @Test
  void keepsDrainingOverARestartAndAWipe() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.accept(new SetDraining(new NodeId(1), true));
    assertThat(cluster.accept(new RegisterNode(node(1, 101, 1)))).isEmpty();
    cluster.accept(new RegisterNode(node(1, 101, 2)));
    cluster.accept(new RegisterNode(node(1, 999, 1), new StoreIncarnation(101)));
    NodeRecord record = cluster.state.node(new NodeId(1));
    assertThat(record).isNotNull();
    assertThat(record != null && record.isDraining()).isTrue();
    cluster.accept(new SetDraining(new NodeId(1), false));
    assertThat(cluster.state.takerCount()).isEqualTo(3);
  }

  @Test
  void refusesToDrainOrRemoveTheLastNodeThatTakesCopies() {
    MetadataFixture cluster = MetadataFixture.ofNodes(2);
    cluster.accept(new SetDraining(new NodeId(0), true));
    assertThat(cluster.refuse(new SetDraining(new NodeId(1), true)).reason()).isEqualTo(CONFLICT);
    assertThat(cluster.refuse(new UnregisterNode(new NodeId(1))).message()).contains("last");
    cluster.accept(new UnregisterNode(new NodeId(0)));
    cluster.accept(new UnregisterNode(new NodeId(1)));
    assertThat(cluster.state.nodes()).isEmpty();
  }

  @Test
  void countsWhatEachNodeHasToDo() {
    MetadataFixture cluster = MetadataFixture.ofNodes(4);
    create(cluster, 1, Placing.avoiding(List.of(new NodeId(3))));
    assertThat(cluster.state.load(new NodeId(0))).isEqualTo(new NodeLoad(1, 1, 0));
    assertThat(cluster.state.load(new NodeId(3))).isEqualTo(NodeLoad.NONE);
    cluster.accept(cluster.seal(cluster.roll(partition(1, 0), 5)));
    assertThat(cluster.state.load(new NodeId(0))).isEqualTo(new NodeLoad(1, 1, 1));
    cluster.accept(new MetadataCommand.DeleteTopic(topicId(1)));
    assertThat(cluster.state.load(new NodeId(0))).isEqualTo(NodeLoad.NONE);
  }

  /// A topic of one partition with segment 1 sealed at 10, digest 99, on nodes 0, 1 and 2 of 5.
  private static MetadataFixture sealedOnThree() {
    MetadataFixture cluster = MetadataFixture.ofNodes(5);
    create(cluster, 1, Placing.avoiding(List.of(new NodeId(3), new NodeId(4))));
    cluster.accept(cluster.seal(cluster.roll(partition(1, 0), 10)));
    return cluster;
  }

  private static ReplaceReplica replace(
      List<ReplicaId> expected, @Nullable ReplicaId remove, @Nullable ReplicaId add) {
    return new ReplaceReplica(partition(1, 0), new SegmentId(1), 10, 99, expected, remove, add);
  }

  private static List<ReplicaId> finals(MetadataFixture cluster) {
    return cluster.partition(partition(1, 0)).chain().get(0).state()
            instanceof SegmentState.Sealed sealed
        ? sealed.replicas()
        : List.of();
  }

  @Test
  void replacesAReplicaOnceHoweverOftenItIsAsked() {
    MetadataFixture cluster = sealedOnThree();
    List<ReplicaId> before = finals(cluster);
    assertThat(before).containsExactly(replica(0), replica(1), replica(2));
    ReplaceReplica command = replace(before, replica(1), replica(4));
    assertThat(cluster.accept(command)).hasSize(1);
    assertThat(finals(cluster)).containsExactly(replica(0), replica(4), replica(2));
    assertThat(cluster.accept(command)).as("the reply was lost").isEmpty();
    assertThat(cluster.refuse(replace(before, replica(2), replica(3))).reason())
        .isEqualTo(CONFLICT);
    // I6: neither end nor digest changed.
    assertThat(cluster.partition(partition(1, 0)).chain().get(0).state())
        .isEqualTo(new SegmentState.Sealed(10, 99, finals(cluster), false));
  }

  @Test
  void refusesReplacementsThatWouldBreakAPromise() {
    MetadataFixture cluster = sealedOnThree();
    List<ReplicaId> now = finals(cluster);
    assertThat(
            cluster
                .refuse(
                    new ReplaceReplica(
                        partition(1, 0), new SegmentId(1), 10, 98, now, replica(1), replica(4)))
                .message())
        .contains("digest");
    assertThat(
            cluster
                .refuse(
                    new ReplaceReplica(
                        partition(1, 0), new SegmentId(1), 9, 99, now, replica(1), replica(4)))
                .reason())
        .isEqualTo(CONFLICT);
    assertThat(
            cluster
                .refuse(
                    new ReplaceReplica(
                        partition(1, 0), new SegmentId(2), 10, 99, now, replica(1), replica(4)))
                .message())
        .contains("not sealed");
    assertThat(
            cluster
                .refuse(
                    new ReplaceReplica(
                        partition(1, 0), new SegmentId(7), 10, 99, now, replica(1), replica(4)))
                .reason())
        .isEqualTo(UNKNOWN_SEGMENT);
    assertThat(
            cluster
                .refuse(
                    new ReplaceReplica(
                        partition(8, 0), new SegmentId(1), 10, 99, now, replica(1), replica(4)))
                .reason())
        .isEqualTo(UNKNOWN_TOPIC);
    // A store that is not registered, or a wiped one under its old name, holds nothing.
    assertThat(cluster.refuse(replace(now, replica(1), node(4, 7, 1).replica())).reason())
        .isEqualTo(UNKNOWN_NODE);
    assertThat(cluster.refuse(replace(now, replica(1), replica(2))).reason()).isEqualTo(CONFLICT);
    assertThat(cluster.refuse(replace(now, replica(3), replica(4))).message())
        .contains("none of the expected");
    assertThat(cluster.refuse(replace(now, null, null)).reason()).isEqualTo(CONFLICT);
    assertThat(cluster.refuse(replace(now, replica(1), null)).message()).contains("fewer than 3");
    assertThat(finals(cluster)).isEqualTo(now);
  }

  @Test
  void wipedStoreMakesRoomForItsNodesNewOne() {
    MetadataFixture cluster = sealedOnThree();
    cluster.accept(new RegisterNode(node(1, 777, 1), new StoreIncarnation(101)));
    List<ReplicaId> now = finals(cluster);
    ReplicaId wiped = node(1, 777, 1).replica();
    assertThat(cluster.refuse(replace(now, replica(2), wiped)).message()).contains("twice");
    cluster.accept(replace(now, replica(1), wiped));
    assertThat(finals(cluster)).containsExactly(replica(0), wiped, replica(2));
  }

  @Test
  void drainedNodeIsEmptiedAndUnregistered() {
    MetadataFixture cluster = sealedOnThree();
    cluster.accept(replace(finals(cluster), null, replica(3)));
    assertThat(finals(cluster)).hasSize(4);
    cluster.accept(replace(finals(cluster), replica(3), null));
    cluster.accept(new SetDraining(new NodeId(3), true));
    cluster.accept(new SetDraining(new NodeId(4), true));
    cluster.accept(new SetDraining(new NodeId(2), true));
    assertThat(cluster.refuse(new UnregisterNode(new NodeId(2))).reason()).isEqualTo(CONFLICT);
    cluster.accept(replace(finals(cluster), replica(2), null));
    SealAndOpenItem roll = cluster.roll(partition(1, 0), 20);
    cluster.accept(
        cluster.seal(
            new SealAndOpenItem(
                roll.partition(),
                roll.segment(),
                0,
                20,
                1,
                false,
                List.of(replica(0), replica(1)),
                true,
                roll.writer(),
                List.of(replica(0), replica(1)),
                2)));
    cluster.accept(new UnregisterNode(new NodeId(2)));
    assertThat(cluster.state.node(new NodeId(2))).isNull();
  }

  private static BeginSealItem begin(int index, long segment, long attempt) {
    return new BeginSealItem(partition(1, index), new SegmentId(segment), attempt);
  }

  @Test
  void beginsManySealsAndNobodyPreEmptsByAccident() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 3, 3);
    cluster.accept(new BeginSeal(partition(1, 2), new SegmentId(3), new NodeId(2)));
    List<MetadataEvent> events =
        cluster.accept(
            new BeginSeals(new NodeId(1), List.of(begin(0, 1, 0), begin(1, 2, 0), begin(2, 3, 0))));
    MetadataEvent.SegmentSealsBegun event = (MetadataEvent.SegmentSealsBegun) events.getFirst();
    assertThat(event.begun()).extracting(item -> item.attempt()).containsExactly(1L, 1L);
    assertThat(event.refused())
        .extracting(item -> item.refusal().reason())
        .containsExactly(CONFLICT);
    assertThat(cluster.partition(partition(1, 2)).last().state())
        .as("its sealer goes on")
        .isEqualTo(new SegmentState.Sealing(1, new NodeId(2)));
    // The same once more: it has its answer in the metadata.
    assertThat(cluster.refuse(new BeginSeals(new NodeId(0), List.of(begin(0, 1, 0)))).reason())
        .isEqualTo(CONFLICT);
    assertThat(cluster.partition(partition(1, 0)).last().state())
        .isEqualTo(new SegmentState.Sealing(1, new NodeId(1)));
    // On purpose, knowing the attempt.
    cluster.accept(new BeginSeals(new NodeId(0), List.of(begin(0, 1, 1))));
    assertThat(cluster.partition(partition(1, 0)).last().state())
        .isEqualTo(new SegmentState.Sealing(2, new NodeId(0)));
    // The single form still takes over whatever the attempt is.
    cluster.accept(new BeginSeal(partition(1, 0), new SegmentId(1), new NodeId(2)));
    assertThat(cluster.partition(partition(1, 0)).last().state())
        .isEqualTo(new SegmentState.Sealing(3, new NodeId(2)));
  }

  @Test
  void refusesSealsThatFitNothing() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 2, 3);
    assertThat(cluster.refuse(new BeginSeals(new NodeId(9), List.of(begin(0, 1, 0)))).reason())
        .isEqualTo(UNKNOWN_NODE);
    assertThat(cluster.refuse(new BeginSeals(new NodeId(1), List.of())).reason())
        .isEqualTo(LIMIT_REACHED);
    assertThat(
            cluster
                .refuse(new BeginSeals(new NodeId(1), Collections.nCopies(1_001, begin(0, 1, 0))))
                .reason())
        .isEqualTo(LIMIT_REACHED);
    assertThat(cluster.refuse(new BeginSeals(new NodeId(1), List.of(begin(7, 1, 0)))).reason())
        .isEqualTo(UNKNOWN_TOPIC);
    assertThat(cluster.refuse(new BeginSeals(new NodeId(1), List.of(begin(0, 9, 0)))).reason())
        .isEqualTo(UNKNOWN_SEGMENT);
    MetadataEvent.SegmentSealsBegun twice =
        (MetadataEvent.SegmentSealsBegun)
            cluster
                .accept(new BeginSeals(new NodeId(1), List.of(begin(0, 1, 0), begin(0, 1, 0))))
                .getFirst();
    assertThat(twice.begun()).hasSize(1);
    assertThat(twice.refused()).hasSize(1);
  }

  @Test
  void sealsAThousandSegmentsInOneEntry() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 1_000, 3);
    List<BeginSealItem> items = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      items.add(begin(i, i + 1, 0));
    }
    BeginSeals command = new BeginSeals(new NodeId(1), items);
    assertThat(cluster.accept(command)).hasSize(1);
    assertThat(CommandCodec.encode(command).length).isLessThan(64 << 10);
    assertThat(cluster.topic("t").partitions())
        .allMatch(partition -> partition.last().state() instanceof SegmentState.Sealing);
  }

  @Test
  void anEntryOfSealsFitsIntoTheLogWithTheMostCopies() {
    List<ReplicaId> replicas = new ArrayList<>();
    for (int i = 0; i < MetadataLimits.REPLICATION_FACTOR_MAX; i++) {
      replicas.add(replica(i));
    }
    SealAndOpenItem item =
        new SealAndOpenItem(
            partition(1, 0),
            new SegmentId(1),
            1,
            7,
            99,
            false,
            replicas,
            false,
            node(0, 100, 1).writer(),
            replicas,
            8);
    byte[] command =
        CommandCodec.encode(
            new SealAndOpen(Collections.nCopies(MetadataLimits.SEALS_PER_ENTRY, item)));
    assertThat(command.length).isLessThan(RaftSettings.DEFAULT.commandBytesMax() - 1024);
  }

  private static SealAndOpenItem forced(
      MetadataFixture cluster, long attempt, long end, List<ReplicaId> finals) {
    SegmentRecord last = cluster.partition(partition(1, 0)).last();
    NodeRecord writer = node(0, 100, 1);
    return new SealAndOpenItem(
        partition(1, 0),
        last.id(),
        attempt,
        end,
        99,
        false,
        finals,
        false,
        writer.writer(),
        List.of(replica(0), replica(1)),
        2);
  }

  @Test
  void forcedSealLeavesAGapThatIsRememberedForEver() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 1, 3);
    cluster.accept(new BeginSeal(partition(1, 0), new SegmentId(1), new NodeId(0)));
    List<ReplicaId> one = List.of(replica(0));
    assertThat(cluster.refuse(cluster.seal(forced(cluster, 1, 7, one))).message())
        .as("not by the ordinary seal")
        .contains("fewer than the 2");
    cluster.accept(new ForceSeal(forced(cluster, 1, 7, one), 7 + JUMP, "two disks are gone"));
    PartitionRecord partition = cluster.partition(partition(1, 0));
    assertThat(partition.gaps())
        .containsExactly(new ForcedGap(new SegmentId(1), 7, 7 + JUMP, "two disks are gone"));
    assertThat(partition.last().baseOffset()).isEqualTo(7 + JUMP);
    assertThat(partition.last().epoch()).isEqualTo(2);
    assertThat(partition.afterGaps(7)).isEqualTo(7 + JUMP);
    assertThat(partition.afterGaps(6)).isEqualTo(6);
    // Empty segments leave the chain, their gaps do not.
    cluster.accept(new BeginSeal(partition(1, 0), new SegmentId(2), new NodeId(0)));
    cluster.accept(new ForceSeal(forced(cluster, 1, 7 + JUMP, List.of()), 7 + 3 * JUMP, "again"));
    partition = cluster.partition(partition(1, 0));
    assertThat(partition.chain()).hasSize(2);
    assertThat(partition.gaps()).hasSize(2);
    assertThat(partition.afterGaps(7)).isEqualTo(7 + 3 * JUMP);
    cluster.accept(cluster.seal(cluster.roll(partition(1, 0), 9 + 3 * JUMP)));
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    MetadataSnapshot.write(cluster.state, assembler::add);
    assertThat(assembler.done().partition(partition(1, 0)))
        .isEqualTo(cluster.partition(partition(1, 0)));
  }

  @Test
  void sealedSegmentsThatAreLostLeaveAGapInTheirPlace() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 1, 1);
    PartitionId id = partition(1, 0);
    for (long end : List.of(10L, 20L, 30L, 40L)) {
      cluster.accept(cluster.seal(cluster.roll(id, end)));
    }
    PVector<SegmentRecord> chain = cluster.partition(id).chain();
    List<ReplicaId> lost = chain.get(0).replicas();
    SegmentId second = chain.get(1).id();
    SegmentId third = chain.get(2).id();
    assertThat(cluster.refuse(new GiveUpSegments(id, second, third, List.of(), "burnt")).message())
        .contains("not sealed with copies on [] alone");
    assertThat(cluster.refuse(new GiveUpSegments(id, third, second, lost, "burnt")).reason())
        .isEqualTo(UNKNOWN_SEGMENT);
    assertThat(cluster.refuse(new GiveUpSegments(id, second, third, lost, " ")).message())
        .contains("reason");
    SegmentId open = chain.get(4).id();
    assertThat(cluster.refuse(new GiveUpSegments(id, third, open, lost, "burnt")).reason())
        .isEqualTo(CONFLICT);
    cluster.accept(new GiveUpSegments(id, second, third, lost, "burnt"));
    PartitionRecord partition = cluster.partition(id);
    assertThat(partition.chain())
        .extracting(SegmentRecord::baseOffset)
        .containsExactly(0L, 30L, 40L);
    assertThat(partition.gaps()).containsExactly(new ForcedGap(third, 10, 30, "burnt"));
    assertThat(partition.logStartOffset()).isZero();
    assertThat(
            cluster
                .refuse(new GiveUpSegments(id, chain.get(0).id(), chain.get(3).id(), lost, "burnt"))
                .message())
        .as("gaps do not overlap")
        .contains("there is a gap before segment " + chain.get(3).id());
    cluster.accept(
        new GiveUpSegments(id, chain.get(0).id(), chain.get(0).id(), lost, "burnt, too"));
    assertThat(cluster.partition(id).logStartOffset()).isEqualTo(30);
    assertThat(cluster.partition(id).gaps())
        .extracting(ForcedGap::toOffset)
        .containsExactly(10L, 30L);
  }

  @Test
  void refusesForcedSealsThatAreNoExplicitAct() {
    MetadataFixture cluster = MetadataFixture.ofNodes(3);
    cluster.createTopic(1, "t", 1, 3);
    List<ReplicaId> one = List.of(replica(0));
    assertThat(cluster.refuse(new ForceSeal(forced(cluster, 0, 7, one), 7 + JUMP, "why")).message())
        .as("nobody was fenced")
        .contains("begin that first");
    cluster.accept(new BeginSeal(partition(1, 0), new SegmentId(1), new NodeId(0)));
    assertThat(cluster.refuse(new ForceSeal(forced(cluster, 2, 7, one), 7 + JUMP, "why")).reason())
        .isEqualTo(CONFLICT);
    assertThat(cluster.refuse(new ForceSeal(forced(cluster, 1, 7, one), 6 + JUMP, "why")).message())
        .contains("past the end");
    assertThat(
            cluster
                .refuse(new ForceSeal(forced(cluster, 1, 7, one), Long.MAX_VALUE, "why"))
                .message())
        .contains("past the end");
    assertThat(cluster.refuse(new ForceSeal(forced(cluster, 1, 7, one), 7 + JUMP, " ")).message())
        .contains("reason");
    assertThat(
            cluster
                .refuse(new ForceSeal(forced(cluster, 1, 7, one), 7 + JUMP, "x".repeat(1_025)))
                .message())
        .contains("reason");
    assertThat(
            cluster
                .refuse(new ForceSeal(forced(cluster, 1, 7, List.of()), 7 + JUMP, "why"))
                .message())
        .as("somebody must hold what is kept")
        .contains("fewer than the 1");
    assertThat(cluster.partition(partition(1, 0)).gaps()).isEmpty();
  }

  @Test
  void ackQuorumOfARollIsLoweredOnlyToTheNodesThatTakeCopies() {
    MetadataFixture cluster = MetadataFixture.ofNodes(2);
    cluster.accept(new CreateTopic(topicId(1), "t", 1, 3, new TreeMap<>(), Placing.SPREAD));
    SealAndOpenItem roll = cluster.roll(partition(1, 0), 5);
    SealAndOpenItem alone =
        new SealAndOpenItem(
            roll.partition(),
            roll.segment(),
            0,
            5,
            99,
            false,
            roll.finalReplicas(),
            true,
            roll.writer(),
            List.of(replica(0)),
            1);
    assertThat(cluster.refuse(cluster.seal(alone)).message()).contains("ack quorum 1");
    cluster.accept(new SetDraining(new NodeId(1), true));
    cluster.accept(cluster.seal(alone));
    assertThat(cluster.partition(partition(1, 0)).last().ackQuorum()).isEqualTo(1);
  }
}
