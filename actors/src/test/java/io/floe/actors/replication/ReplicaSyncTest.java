package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.partition.Footers;
import io.floe.actors.partition.ObjectSegments;
import io.floe.actors.transit.Stubs;
import io.floe.actors.transit.Transit;
import io.floe.api.jobs.Jobs;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.repair.CopyPacer;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.core.replica.ReplicaEvent.Disposition;
import io.floe.consensus.replication.core.replica.ReplicaStart;
import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.consensus.replication.message.ReplicationMessage.Fetch;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.Recovered;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ReplicationThrottle;
import io.floe.model.metadata.SegmentState;
import io.floe.storage.BatchRun;
import io.floe.storage.DurabilityListener;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreSettings;
import io.floe.storage.engine.SegmentStores;
import io.floe.testsupport.disk.SimulatedDisk;
import io.floe.testsupport.disk.SyncGate;
import io.floe.transport.Received;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A replica reports an append, a fence, a recovery, a seal or a repair only after its sync.
///
/// The actors, the store and the transport are real; the test plays the other node. Each test holds
/// the sync, sees no report, releases the sync, and sees the report.
class ReplicaSyncTest {
  private static final ActorTestKit KIT = TestKits.create();
  private static final int EPOCH = 1;
  private static final long ATTEMPT = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final AtomicLong SEGMENT_IDS = new AtomicLong();
  private static final Queue<Throwable> FATAL = new ConcurrentLinkedQueue<>();

  @TempDir static Path dir;
  private static ScriptedPeer peer;
  private static SimulatedDisk disk;
  private static SyncGate syncs;
  private static SegmentStore store;
  private static Footers footers;

  private final SegmentId id = new SegmentId(SEGMENT_IDS.incrementAndGet());
  private final SegmentDescription segment =
      new SegmentDescription(
          new PartitionId(new TopicId(UUID.randomUUID()), 0),
          id,
          EPOCH,
          0,
          OTHER.writer(),
          List.of(OTHER.replica(), SELF.replica()),
          2);

  /// The segment's only batch holds this text.
  private final String marker = UUID.randomUUID().toString();

  private final ByteBuffer batch = batchOf(marker + marker);
  private final long digest =
      BatchRun.verify(batch, 0, EPOCH, ChainDigest.start(id.value())).digest();
  private final TestProbe<ReplicaHost.Command> host = KIT.createTestProbe();
  private final AtomicReference<FeatureLevel> level = new AtomicReference<>(FeatureLevel.HIGHEST);

  @BeforeAll
  static void start() throws Exception {
    peer = new ScriptedPeer(dir);
    disk = SimulatedDisk.mount(dir.resolve("store"));
    syncs = disk.syncs();
    store = SegmentStores.open(StoreSettings.of(dir.resolve("store")));
    footers =
        new Footers(
            ObjectSegments.NONE,
            store,
            SELF.replica(),
            (from, segment, onTable) -> onTable.accept(null),
            ForkJoinPool.commonPool(),
            new Jobs(Thread::new),
            FATAL::add);
  }

  @BeforeEach
  void watch() {
    peer.watch(id);
  }

  @AfterEach
  void releaseSyncs() {
    syncs.release();
    assertThat(FATAL).isEmpty();
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
    peer.close();
    disk.close();
    store.close();
  }

  /// An older writer would drop the whole status, and never use this follower.
  @Test
  void doubtIsReportedOnlyFromFeatureLevel6() throws Exception {
    level.set(FeatureLevel.COMPACTION);
    List<OffsetRange> doubt = List.of(new OffsetRange(0, 99));
    replica(
        new ReplicaStart(true, true, 0, ChainDigest.start(id.value()), 99, List.of(), doubt, 0),
        false);
    assertThat(peer.next(Status.class).doubtEnd()).isZero();
    level.set(FeatureLevel.CLUSTER_SETTINGS);
    assertThat(status().doubtEnd()).isEqualTo(99);
  }

  @Test
  void appendIsAcknowledgedAfterItsSync() throws Exception {
    follower();
    syncs.holdAfterWriteOf(marker);
    sendAppend();
    syncs.awaitHeld();
    assertThat(peer.drain(id)).isEmpty();
    assertThat(status().durableEnd()).isZero();

    syncs.release();
    assertThat(peer.next(Acks.class).segments()).containsExactly(new DurableEnd(id, 1));
  }

  @Test
  void fenceIsReportedAfterItsSync() throws Exception {
    followerWithTheBatch();
    syncs.hold(file -> file.getFileName().toString().startsWith("fences"));
    peer.send(new Fence(segment, ATTEMPT, 0));
    syncs.awaitHeld();
    assertThat(peer.drain(id)).isEmpty();

    syncs.release();
    assertThat(peer.next(FenceReport.class).endOffset()).isEqualTo(1);
  }

  /// The replica takes over from a writer on this node that stopped with an append in flight.
  @Test
  void appendOfAStoppedWriterCountsAfterItsSync() throws Exception {
    syncs.holdAfterWriteOf(marker);
    appendAsWriter();
    syncs.awaitHeld();
    replica(true).tell(ReplicaCommand.WriterStopped.WRITER_STOPPED);
    assertThat(peer.drain(id)).isEmpty();
    Status status = status();
    assertThat(status.acceptedEnd()).isEqualTo(1);
    assertThat(status.durableEnd()).isZero();

    syncs.release();
    peer.send(new Fence(segment, ATTEMPT, 0));
    assertThat(peer.next(FenceReport.class).endOffset()).isEqualTo(1);
  }

  @Test
  void recoveryIsReportedAfterTheFetchedRecordsAreSynced() throws Exception {
    follower();
    syncs.holdAfterWriteOf(marker);
    peer.send(new Recover(segment, ATTEMPT, 1, digest, OTHER.id()));
    answerFetch();
    syncs.awaitHeld();
    assertThat(peer.drain(id)).isEmpty();

    syncs.release();
    assertThat(peer.next(Recovered.class).endOffset()).isEqualTo(1);
  }

  @Test
  void sealEndsAfterItsFooterIsSynced() throws Exception {
    ActorRef<ReplicaCommand> replica = followerWithTheBatch();
    syncs.hold(file -> file.getFileName().toString().startsWith(id + "."));
    replica.tell(
        new ReplicaCommand.Event(new ReplicaEvent.SealedApplied(1, digest, Disposition.FINAL)));
    syncs.awaitHeld();
    // Only a replica that has not finished still answers.
    assertThat(peer.drain(id)).isEmpty();
    host.expectNoMessage(Duration.ZERO);

    syncs.release();
    host.expectMessageClass(ReplicaHost.Done.class, TIMEOUT);
  }

  @Test
  void aFollowerKeepsItsProducerStateUntilItsFooterIsSynced() throws Exception {
    ActorRef<ReplicaCommand> replica = followerWithTheBatch();
    syncs.hold(file -> file.getFileName().toString().startsWith(id + "."));
    replica.tell(
        new ReplicaCommand.Event(new ReplicaEvent.SealedApplied(1, digest, Disposition.FINAL)));
    syncs.awaitHeld();
    assertThat(footers.followed().encodeAt(id, 1)).isEqualTo(ReplicaFinalizer.emptyTable(1));

    syncs.release();
    host.expectMessageClass(ReplicaHost.Done.class, TIMEOUT);
    assertThat(footers.followed().encodeAt(id, 1)).isNull();
  }

  /// The peer never answers a request for the producer state.
  @Test
  void aFollowerOfTheNextSegmentTakesTheProducerStateThatItsNodeHasKept() throws Exception {
    var _ = followerWithTheBatch();
    SegmentId next = new SegmentId(SEGMENT_IDS.incrementAndGet());
    peer.watch(next);
    KIT.spawn(
            SegmentReplica.create(
                shared(),
                host.getRef(),
                successor(next),
                id,
                Starts.of(successor(next), null),
                false,
                false))
        .tell(new ReplicaCommand.Event(new ReplicaEvent.Opened()));

    assertThat(peer.next(Status.class).isReady()).isTrue();
    assertThat(store.producerStateAtBase(next))
        .succeedsWithin(TIMEOUT)
        .isEqualTo(footers.followed().encodeForSuccessor(id, 1));
  }

  private SegmentDescription successor(SegmentId next) {
    return new SegmentDescription(
        segment.partition(), next, EPOCH, 1, OTHER.writer(), segment.replicas(), 2);
  }

  @Test
  void recoveryWritesAdvanceTheProducerStateAndAShortReplicaFreesIt() throws Exception {
    ActorRef<ReplicaCommand> replica = follower();
    peer.send(new Recover(segment, ATTEMPT, 1, digest, OTHER.id()));
    answerFetch();
    peer.next(Recovered.class);
    assertThat(footers.followed().encodeAt(id, 1)).isEqualTo(ReplicaFinalizer.emptyTable(1));

    replica.tell(new ReplicaCommand.Event(new ReplicaEvent.SealedApplied(2, 0, Disposition.FINAL)));
    host.expectMessageClass(ReplicaHost.RepairWanted.class, TIMEOUT);
    assertThat(footers.followed().encodeAt(id, 1)).isNull();
  }

  @Test
  void repairedReplicaIsProposedAfterItsSync() throws Exception {
    BlockingQueue<MetadataCommand> proposed = new LinkedBlockingQueue<>();
    ActorRef<Runnable> repairer = KIT.spawn(runner());
    CompletableFuture<RepairTask> created = new CompletableFuture<>();
    CopyPacer pacer = new CopyPacer(1L << 30, System.nanoTime());
    FetchSlots slots = new FetchSlots();
    RepairTask task =
        new RepairTask(
            parts(),
            segment,
            new SegmentState.Sealed(1, digest, List.of(OTHER.replica()), false),
            null,
            2,
            List.of(OTHER.id()),
            fake(
                RepairTask.Host.class,
                (method, arguments) -> {
                  switch (method) {
                    case "later" ->
                        repairer.tell(
                            () -> created.join().handle((RepairTask.Signal) arguments[0]));
                    case "propose" -> proposed.add((MetadataCommand) arguments[0]);
                    default -> {}
                  }
                  return switch (method) {
                    case "pacer" -> pacer;
                    case "slots" -> slots;
                    case "throttle" -> ReplicationThrottle.UNLIMITED;
                    case "featureLevel" -> FeatureLevel.COMPACTION;
                    default -> null;
                  };
                }),
            false);
    syncs.holdAfterWriteOf(marker);
    created.complete(task);
    repairer.tell(task::begin);
    answerFetch();
    syncs.awaitHeld();
    awaitIdle(repairer);
    assertThat(proposed).isEmpty();

    syncs.release();
    assertThat(proposed.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
        .isInstanceOf(MetadataCommand.ReplaceReplica.class);
  }

  private static Behavior<Runnable> runner() {
    return Behaviors.receiveMessage(
        action -> {
          action.run();
          return Behaviors.same();
        });
  }

  /// Twice, because the first round can leave work in the mailbox.
  private static void awaitIdle(ActorRef<Runnable> runner) throws InterruptedException {
    Semaphore done = new Semaphore(0);
    for (int i = 0; i < 2; i++) {
      runner.tell(done::release);
      done.acquire();
    }
  }

  private static Replication.Parts parts() {
    return new Replication.Parts(
        store,
        peer.testedPlane(),
        SELF.replica(),
        SELF.writer(),
        KIT.<MetadataProtocol>createTestProbe().getRef(),
        footers,
        new ReadableEnds(),
        ForkJoinPool.commonPool(),
        Duration.ofHours(1),
        1 << 20,
        new ScrubSettings(Duration.ZERO, 1, 1, dir.resolve("scrubbed")),
        FATAL::add,
        new ReplicationMetrics(),
        new TrafficMetrics(),
        new Transit(new NodeId(1), MetadataState.EMPTY));
  }

  /// Starts the replica with what the store holds, and waits until it hears the other node.
  private ActorRef<ReplicaCommand> replica(boolean isWriterHere) throws InterruptedException {
    return replica(Starts.of(segment, store.status(id)), isWriterHere);
  }

  private ActorRef<ReplicaCommand> replica(ReplicaStart start, boolean isWriterHere)
      throws InterruptedException {
    ActorRef<ReplicaCommand> replica =
        KIT.spawn(
            SegmentReplica.create(
                shared(), host.getRef(), segment, null, start, false, isWriterHere));
    replica.tell(new ReplicaCommand.Event(new ReplicaEvent.Opened()));
    // The first round ends behind OPENED, the second behind the preparation that it starts.
    Semaphore done = new Semaphore(0);
    for (int i = 0; i < 2; i++) {
      // A replica ignores this message and releases its bytes.
      Received bytes =
          fake(
              Received.class,
              (method, arguments) -> {
                done.release();
                return null;
              });
      replica.tell(
          new ReplicaCommand.Message(SELF.id(), new Fetched(0, id, 0, 1, 1, digest), bytes));
      done.acquire();
    }
    return replica;
  }

  @Test
  void aNodeWithoutAnObjectStoreAnswersStubsWithANack() throws InterruptedException {
    var _ = follower();

    peer.send(
        new ReplicationMessage.AppendStubs(
            new Append(id, EPOCH, 0, 1, ChainDigest.start(id.value()), digest, 0),
            new BlockRef(OTHER.id(), 1, 0, 0, 0, batch.remaining(), 0)),
        Stubs.of(batch, 0, EPOCH, 0));

    assertThat(peer.next(ReplicationMessage.Nack.class).reason())
        .isEqualTo(ReplicationMessage.Nack.Reason.GAP);
    sendAppend();
    assertThat(peer.next(Acks.class).segments().getFirst().endOffset()).isEqualTo(1);
  }

  private ReplicaShared shared() {
    return new ReplicaShared(
        store,
        peer.testedPlane(),
        SELF.replica(),
        SELF.writer(),
        new FenceGroups(store),
        footers,
        new ReadableEnds(),
        ForkJoinPool.commonPool(),
        level::get,
        FATAL::add,
        new Transit(new NodeId(1), MetadataState.EMPTY));
  }

  private ActorRef<ReplicaCommand> follower() throws InterruptedException {
    ActorRef<ReplicaCommand> replica = replica(false);
    assertThat(peer.next(Status.class).isReady()).isTrue();
    return replica;
  }

  private ActorRef<ReplicaCommand> followerWithTheBatch() throws InterruptedException {
    ActorRef<ReplicaCommand> replica = follower();
    sendAppend();
    peer.next(Acks.class);
    return replica;
  }

  private void sendAppend() {
    peer.send(
        new Append(id, EPOCH, 0, 1, ChainDigest.start(id.value()), digest, 0), batch.duplicate());
  }

  private void answerFetch() throws InterruptedException {
    long request = peer.next(Fetch.class).requestId();
    peer.send(new Fetched(request, id, 0, 1, 1, digest), batch.duplicate());
  }

  private Status status() throws InterruptedException {
    peer.send(new AskStatus(id, EPOCH));
    return peer.next(Status.class);
  }

  private void appendAsWriter() throws InterruptedException {
    Semaphore notified = new Semaphore(0);
    OpenSegment open =
        store.open(
            new SegmentSpec(id, segment.partition(), 0, EPOCH, false),
            ReplicaFinalizer.emptyTable(0),
            fake(
                DurabilityListener.class,
                (method, arguments) -> {
                  notified.release();
                  return null;
                }));
    while (open.reserve(batch.remaining()) == OpenSegment.Space.PREPARING) {
      notified.acquire();
    }
    open.append(batch, 0);
  }

  private static ByteBuffer batchOf(String value) {
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 16)
            .begin(0)
            .append(1, null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)))
            .build();
    BatchHeader.stamp(batch, batch.position(), 0, EPOCH);
    return batch;
  }
}
