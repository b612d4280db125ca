package io.floe.actors.partition;

import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.after;
import static io.floe.actors.replication.ReplicationRig.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.replication.DataPlane;
import io.floe.actors.replication.ReplicationRig;
import io.floe.actors.transit.Transit;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.placement.ClusterStatus;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.core.FollowerEvent;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.core.WriterCore;
import io.floe.consensus.replication.core.WriterSettings;
import io.floe.consensus.replication.core.WriterTrace;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipReply;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.model.ClusterClock;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.OpenSegment;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The writer, on node 1, of a segment that other nodes copy; the test is those nodes, the router
/// and the metadata log.
class WriterWithCopiesTest {
  private static final ActorTestKit KIT = TestKits.create();
  private static final long BASE = 5;
  private static final long SEGMENT_BYTES = 128L << 20;

  /// Whoever takes nothing for 250 ms is idle.
  private static final WriterSettings HASTY =
      new WriterSettings(
          100, 1 << 20, 100, 1 << 20, 10_000_000L, 200_000_000L, 5_000_000_000L, 50_000_000L);

  /// Never takes a slow test thread for a stalled follower.
  private static final WriterSettings PATIENT =
      new WriterSettings(
          100, 1 << 20, 100, 1 << 20, 100_000_000L, 200_000_000L, 5_000_000_000L, 60_000_000_000L);

  @TempDir Path dir;
  private final FakeStore store = new FakeStore();
  private final TestProbe<PartitionCommand> router = KIT.createTestProbe();
  private final TestProbe<MetadataProtocol> metadataLog = KIT.createTestProbe();
  private final PartitionId id = new PartitionId(new TopicId(UUID.randomUUID()), 0);
  private final List<ActorRef<SegmentWriterCommand>> started = new ArrayList<>();
  private SegmentId segment = new SegmentId(1);
  private DataPlane plane;
  private PartitionState served;

  @BeforeEach
  void startPlane() throws Exception {
    plane = ReplicationRig.plane(dir);
  }

  @AfterEach
  void stopPlane() {
    started.forEach(KIT::stop);
    plane.close();
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  /// A partition with an open segment on the first nodes; all nodes live.
  private LivenessView cluster(int nodes, int copies) {
    MetadataState state = after(MetadataState.EMPTY, new MetadataCommand.FoundCluster("c"));
    state = after(state, new MetadataCommand.RegisterNode(SELF));
    state =
        after(state, new MetadataCommand.CreateTopic(id.topic(), "t", 1, copies, new TreeMap<>()));
    List<NodeId> live = new ArrayList<>(List.of(SELF.id()));
    for (int other = 2; other <= nodes; other++) {
      state = after(state, new MetadataCommand.RegisterNode(node(other)));
      live.add(node(other).id());
    }
    List<ReplicaId> replicas = new ArrayList<>();
    for (int holder = 1; holder <= copies; holder++) {
      replicas.add(node(holder).replica());
    }
    state =
        after(
            state,
            new MetadataCommand.SealAndOpen(
                List.of(
                    new SealAndOpenItem(
                        id,
                        Objects.requireNonNull(state.partition(id)).last().id(),
                        0,
                        BASE,
                        0,
                        false,
                        List.of(SELF.replica()),
                        true,
                        SELF.writer(),
                        replicas,
                        copies / 2 + 1))));
    return LivenessView.of(state, live);
  }

  private PartitionShared shared(LivenessView livenessView, WriterSettings settings) {
    return new PartitionShared(
        store,
        new Footers(
            ObjectSegments.NONE,
            store,
            SELF.replica(),
            (from, id, onTable) -> onTable.accept(null),
            Runnable::run,
            new Jobs(Thread::new),
            cause -> {}),
        SELF.writer(),
        SELF.replica(),
        metadataLog.getRef(),
        KIT.spawn(RollProposer.create(metadataLog.getRef())),
        1 << 20,
        settings,
        cause -> {},
        Duration.ofMinutes(1),
        plane,
        () -> livenessView,
        () -> true,
        Runnable::run,
        (partition, ended) -> {},
        damaged -> {},
        new TrafficMetrics(),
        new ReplicationMetrics(),
        new PartitionTransactions(ManualVerifier::new, System::nanoTime),
        ClusterClock.SYSTEM,
        new Jobs(Thread::new),
        new Transit(new NodeId(1), MetadataState.EMPTY));
  }

  private ActorRef<SegmentWriterCommand> writer(
      LivenessView livenessView, WriterSettings settings) {
    PartitionRecord record = Objects.requireNonNull(livenessView.metadata().partition(id));
    segment = record.last().id();
    PartitionShared shared = shared(livenessView, settings);
    ProducerState table = new ProducerState();
    table.passOver(BASE);
    served = new PartitionState(id, record);
    ActorRef<SegmentWriterCommand> writer =
        KIT.spawn(
            SegmentWriter.create(
                shared,
                served,
                new WriterCore(record.last(), table, settings, WriterTrace.NONE),
                false,
                new PartitionSettings(SEGMENT_BYTES, PartitionRig.AGE.toMillis()),
                router.getRef()));
    started.add(writer);
    return writer;
  }

  private static CompletableFuture<AppendResult> append(
      ActorRef<SegmentWriterCommand> writer, String text) {
    ByteBuffer batch = PartitionRig.batch(text, 0);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    writer.tell(
        new PartitionCommand.Append(batch, BatchInfo.of(batch, 0), 0, false, result::complete));
    return result;
  }

  /// A follower says that it is there and takes appends.
  private void ready(ActorRef<SegmentWriterCommand> writer, int follower) {
    writer.tell(
        new SegmentWriterCommand.Followed(
            node(follower).id(),
            new FollowerEvent.StatusTold(
                new Status(segment, node(follower).store(), 1, BASE, BASE, 0, true))));
  }

  /// Appends, and returns when the frames for the batch are ahead of any later message.
  private static CompletableFuture<AppendResult> appendAndSend(
      ActorRef<SegmentWriterCommand> writer, String text) throws Exception {
    ByteBuffer batch = PartitionRig.batch(text, 0);
    CompletableFuture<AppendResult> result = new CompletableFuture<>();
    CompletableFuture<Boolean> taken = new CompletableFuture<>();
    PartitionCommand.Appender appender =
        new PartitionCommand.Appender() {
          @Override
          public void taken() {
            taken.complete(true);
          }

          @Override
          public void accept(AppendResult answer) {
            result.complete(answer);
          }
        };
    writer.tell(new PartitionCommand.Append(batch, BatchInfo.of(batch, 0), 0, false, appender));
    taken.get(60, TimeUnit.SECONDS);
    return result;
  }

  private static void ack(ActorRef<SegmentWriterCommand> writer, int follower, long endOffset) {
    writer.tell(
        new SegmentWriterCommand.Followed(
            node(follower).id(), new FollowerEvent.Acked(node(follower).store(), 1, endOffset)));
  }

  private SealAndOpenItem proposal() {
    MetadataProtocol.Submit submitted =
        metadataLog.expectMessageClass(MetadataProtocol.Submit.class, Duration.ofSeconds(60));
    return ((MetadataCommand.SealAndOpen) submitted.command()).items().getFirst();
  }

  private static List<Integer> nodes(List<ReplicaId> replicas) {
    return replicas.stream().map(replica -> replica.node().value()).toList();
  }

  private List<NodeId> deprioritized() {
    return List.copyOf(plane.deprioritized().at(System.nanoTime()));
  }

  @Test
  void aFollowerFarBehindIsLeftOutOfTheNextSegmentAndOfThePlansAfterIt() throws Exception {
    ActorRef<SegmentWriterCommand> writer = writer(cluster(4, 3), PATIENT);
    ready(writer, 2);
    ready(writer, 3);
    store.automatic();
    CompletableFuture<AppendResult> first = appendAndSend(writer, "a");
    ack(writer, 2, BASE + 1);
    assertThat(first.get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Acked.class);
    store.segment(segment.value()).grow(SEGMENT_BYTES / 2);
    CompletableFuture<AppendResult> second = appendAndSend(writer, "b");
    ack(writer, 2, BASE + 2);
    SealAndOpenItem roll = proposal();
    assertThat(second.get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Acked.class);
    assertThat(nodes(roll.finalReplicas())).containsExactly(1, 2);
    assertThat(nodes(roll.nextReplicas())).containsExactlyInAnyOrder(1, 2, 4);
    assertThat(deprioritized()).containsExactly(node(3).id());
  }

  /// Leadership checks are repeated every 200 ms, and a follower that has applied the roll answers
  /// each with its fence.
  @Test
  void aWriterLearnsOfItsUnansweredRollWhileAFollowerKeepsReportingTheSeal() {
    LivenessView livenessView = cluster(3, 3);
    ActorRef<SegmentWriterCommand> writer = writer(livenessView, PATIENT);
    store.automatic();
    writer.tell(new SegmentWriterCommand.Roll("retention", null, null));
    MetadataState rolled =
        after(livenessView.metadata(), new MetadataCommand.SealAndOpen(List.of(proposal())));
    served.chainChanged(rolled.partition(id));

    SegmentWriterCommand sealed =
        new SegmentWriterCommand.LeadershipAnswered(
            node(2).id(), new LeadershipReply(segment, node(2).store(), 1, Fenced.SEALED));
    Cancellable replies =
        KIT.scheduler()
            .scheduleAtFixedRate(
                Duration.ZERO,
                Duration.ofMillis(200),
                () -> writer.tell(sealed),
                KIT.system().executionContext());
    try {
      PartitionCommand.Closing closing =
          router.expectMessageClass(PartitionCommand.Closing.class, Duration.ofSeconds(60));
      assertThat(closing.next()).isEqualTo(rolled.partition(id).last());
    } finally {
      replies.cancel();
    }
  }

  @Test
  void aWriterWhoseOnlyFollowerTakesNothingGivesItsSegmentUp() throws Exception {
    ActorRef<SegmentWriterCommand> writer = writer(cluster(3, 2), HASTY);
    ready(writer, 2);
    store.automatic();
    CompletableFuture<AppendResult> result = append(writer, "a");
    PartitionCommand.Ended ended =
        router.expectMessageClass(PartitionCommand.Ended.class, Duration.ofSeconds(60));
    assertThat(ended.segment()).isEqualTo(segment);
    assertThat(result.get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Unknown.class);
    assertThat(deprioritized()).containsExactly(node(2).id());
  }

  @Test
  void aWriterWaitsForItsFollowerWhereNobodyElseCouldFollow() throws Exception {
    ActorRef<SegmentWriterCommand> writer = writer(cluster(2, 2), HASTY);
    ready(writer, 2);
    store.automatic();
    CompletableFuture<AppendResult> result = append(writer, "a");
    router.expectNoMessage(Duration.ofMillis(600));
    ack(writer, 2, BASE + 1);
    assertThat(result.get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Acked.class);
  }

  @Test
  void aWriterWithAFullDiskRollsToAnotherNode() {
    LivenessView livenessView = cluster(3, 3).withExcluded(List.of(SELF.id()));
    ActorRef<SegmentWriterCommand> writer = writer(livenessView, WriterSettings.DEFAULT);
    store.space(OpenSegment.Space.NO_SPACE);
    CompletableFuture<AppendResult> waits = append(writer, "a");
    SealAndOpenItem roll = proposal();
    assertThat(roll.endOffset()).isEqualTo(BASE);
    assertThat(roll.writer().node()).isNotEqualTo(SELF.id());
    assertThat(nodes(roll.nextReplicas())).doesNotContain(1);
    assertThat(waits).isNotDone();
  }

  @Test
  void aWriterWithAFullDiskRefusesWhereTooFewOthersHaveRoom() throws Exception {
    LivenessView livenessView = cluster(3, 3).withExcluded(List.of(SELF.id(), node(2).id()));
    ActorRef<SegmentWriterCommand> writer = writer(livenessView, WriterSettings.DEFAULT);
    store.space(OpenSegment.Space.NO_SPACE);
    PartitionRig.refused(append(writer, "a"), AppendResult.Reason.NO_SPACE);
    store.space(OpenSegment.Space.READY);
    store.automatic();
    CompletableFuture<AppendResult> healed = append(writer, "b");
    store.awaitAppends(1);
    ready(writer, 3);
    ack(writer, 3, BASE + 1);
    assertThat(healed.get(60, TimeUnit.SECONDS)).isInstanceOf(AppendResult.Acked.class);
  }

  @Test
  void aFullDiskIsReportedAlsoWhenAllPartitionsHaveLeftIt() throws Exception {
    LivenessView livenessView = cluster(1, 1);
    plane.deprioritized().full(SELF.id(), System.nanoTime());
    CompletableFuture<ClusterStatus> said = new CompletableFuture<>();
    PartitionShared shared = shared(livenessView, WriterSettings.DEFAULT);
    ActorRef<StatusExchange.Command> exchange =
        KIT.spawn(
            StatusExchange.create(
                shared,
                new PartitionDirectory(),
                plane.calls(),
                livenessView::metadata,
                said::complete,
                new ImpairmentWatch(SELF.id(), shared.store(), plane)));
    assertThat(said.get(60, TimeUnit.SECONDS).shortage(SELF.id())).contains("nearly full");
    KIT.stop(exchange);
  }
}
