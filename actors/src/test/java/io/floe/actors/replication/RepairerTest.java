package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.after;
import static io.floe.actors.replication.ReplicationRig.fake;
import static io.floe.actors.replication.ReplicationRig.sealedOn;
import static io.floe.model.metadata.ReplicationThrottle.FOLLOWER;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.actors.metrics.ReplicationMetrics;
import io.floe.actors.metrics.TrafficMetrics;
import io.floe.actors.transit.Transit;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.placement.LivenessView;
import io.floe.consensus.replication.message.ReplicationMessage.Fetch;
import io.floe.consensus.replication.message.ReplicationMessage.FetchRefused;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.storage.ScrubResult;
import io.floe.storage.SegmentCopy;
import io.floe.storage.SegmentSpec;
import io.floe.storage.SegmentStore;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The repairer of a node that cannot reach whoever has the segments: every copy fails.
class RepairerTest {
  /// One more than are copied at once.
  private static final int SEGMENTS = 5;

  /// More than a tiny segment has, of which more are copied at once.
  private static final int RECORDS = 1_000;

  private static final int BYTES_PER_SECOND = 1 << 20;

  private final ActorTestKit kit = TestKits.withManualTime();
  private final TestProbe<MetadataProtocol> metadataLog = kit.createTestProbe();
  private final BlockingQueue<Copy> begun = new LinkedBlockingQueue<>();
  private final BlockingQueue<Look> looks = new LinkedBlockingQueue<>();
  private final CompletableFuture<Boolean> mayBegin = new CompletableFuture<>();
  private final Set<SegmentId> copying = ConcurrentHashMap.newKeySet();
  private final BlockingQueue<SegmentId> deleted = new LinkedBlockingQueue<>();
  private volatile boolean hasRoom = true;
  @TempDir Path dir;
  private @Nullable DataPlane plane;

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
    if (plane != null) {
      plane.close();
    }
  }

  /// What the store was asked for, and when it has let go of it.
  private record Copy(SegmentId segment, CompletableFuture<Void> aborted) {}

  private SegmentCopy begin(SegmentSpec spec) {
    Copy copy = new Copy(spec.id(), new CompletableFuture<>());
    begun.add(copy);
    mayBegin.join();
    return fake(
        SegmentCopy.class,
        (method, _) ->
            method.equals("abort") ? copy.aborted() : CompletableFuture.completedFuture(null));
  }

  /// A copy that the store is to verify.
  private record Look(SegmentId segment, CompletableFuture<ScrubResult> found) {}

  private CompletableFuture<ScrubResult> look(SegmentId segment) {
    Look look = new Look(segment, new CompletableFuture<>());
    looks.add(look);
    return look.found();
  }

  private ActorRef<Repairer.Command> repairer(MetadataState state) throws Exception {
    DataPlane alone = ReplicationRig.plane(dir);
    plane = alone;
    SegmentStore store =
        fake(
            SegmentStore.class,
            (method, arguments) ->
                switch (method) {
                  case "beginCopy" -> begin((SegmentSpec) arguments[0]);
                  case "verify" -> look((SegmentId) arguments[0]);
                  default -> null;
                });
    Replication.Parts parts =
        new Replication.Parts(
            store,
            alone,
            SELF.replica(),
            SELF.writer(),
            metadataLog.getRef(),
            fake(ReplicaFinalizer.class, (_, arguments) -> deleted.add((SegmentId) arguments[0])),
            new ReadableEnds(),
            Runnable::run,
            Duration.ofHours(1),
            BYTES_PER_SECOND,
            new ScrubSettings(Duration.ZERO, 1, 1, dir),
            cause -> {},
            new ReplicationMetrics(),
            new TrafficMetrics(),
            new Transit(new NodeId(1), MetadataState.EMPTY));
    Behavior<Repairer.Command> repairer =
        Repairer.create(
            parts,
            state,
            new AtomicReference<>(LivenessView.of(state, List.of(SELF.id(), OTHER.id()))),
            fake(Replication.Writers.class, (method, arguments) -> null),
            copying,
            segment -> {},
            () -> hasRoom);
    // Time must not pass before the repairer has started its timer.
    CountDownLatch started = new CountDownLatch(1);
    ActorRef<Repairer.Command> actor =
        kit.spawn(
            Behaviors.<Repairer.Command>setup(
                context -> {
                  Behavior<Repairer.Command> running = Behavior.start(repairer, context);
                  started.countDown();
                  return running;
                }));
    started.await();
    return actor;
  }

  private void tick() {
    ManualTime.get(kit.system()).timePasses(Duration.ofSeconds(1));
  }

  private Copy next() throws InterruptedException {
    return Objects.requireNonNull(begun.poll(60, TimeUnit.SECONDS));
  }

  /// A store refuses a second copy of a segment while it holds on to the first, and the node would
  /// stop.
  @Test
  void aCopyThatFailedMakesWayForTheNextSegment() throws Exception {
    // The topic wants two copies.
    MetadataState state =
        after(
            sealedOn(OTHER, new TopicId(UUID.randomUUID()), SEGMENTS, 2, RECORDS),
            new MetadataCommand.RegisterNode(SELF));
    ActorRef<Repairer.Command> repairer = repairer(state);
    tick();
    List<Copy> copies = new ArrayList<>(List.of(next()));
    // Plans again while these copies run.
    repairer.tell(new Repairer.Wanted(new SegmentId(99)));
    tick();
    mayBegin.complete(true);
    while (copies.size() < SEGMENTS - 1) {
      copies.add(next());
    }
    assertThat(begun.poll(50, TimeUnit.MILLISECONDS)).as("before one was let go of").isNull();
    assertThat(copying).hasSize(SEGMENTS - 1);
    copies.forEach(copy -> copy.aborted().complete(null));
    copies.add(next());
    assertThat(copies).extracting(Copy::segment).doesNotHaveDuplicates();
  }

  @Test
  void aCopyThatFailedWithoutASessionBeginsAgainWithTheSession() throws Exception {
    mayBegin.complete(true);
    repairer(
        after(
            sealedOn(OTHER, new TopicId(UUID.randomUUID()), 1, 2),
            new MetadataCommand.RegisterNode(SELF)));
    tick();
    Copy failed = next();
    failed.aborted().complete(null);
    while (!copying.isEmpty()) {
      Thread.sleep(1);
    }
    try (var _ = new ScriptedPeer(Objects.requireNonNull(plane), dir)) {
      plane = null;
      tick();
      assertThat(next().segment()).isEqualTo(failed.segment());
    }
  }

  @Test
  void aRepairWaitsForTheBytesOfEarlierSmallSegments() throws Exception {
    mayBegin.complete(true);
    repairer(
        after(
            sealedOn(OTHER, new TopicId(UUID.randomUUID()), SEGMENTS, 2, RECORDS),
            new MetadataCommand.RegisterNode(SELF)));
    try (ScriptedPeer source = source()) {
      List<Fetch> first = new ArrayList<>();
      while (first.size() < SEGMENTS - 1) {
        first.add(source.next(Fetch.class));
      }
      long beganNanos = System.nanoTime();
      // The oldest repair, which makes way for the fifth, is answered after the others.
      first.reversed().forEach(fetch -> answer(source, fetch, BYTES_PER_SECOND / 8));
      next().aborted().complete(null);
      nextFetch(source);
      assertThat(System.nanoTime() - beganNanos).isGreaterThan(400_000_000L);
    }
  }

  @Test
  void throttledRepairsFetchLittleLeaveRoomForOthersAndOutwaitABusySource() throws Exception {
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state =
        after(sealedOn(OTHER, topic, SEGMENTS + 1, 2), new MetadataCommand.RegisterNode(SELF));
    state =
        after(state, MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.HIGHEST));
    var rate = new MetadataCommand.ConfigChange(FOLLOWER.rate().name(), "8000");
    state = after(state, new MetadataCommand.AlterBrokerSettings(SELF.id(), List.of(rate)));
    var allButTheLast =
        new MetadataCommand.ConfigChange(FOLLOWER.replicas().name(), "0:1,1:1,2:1,3:1,4:1");
    long version = Objects.requireNonNull(state.topic(topic)).version();
    mayBegin.complete(true);
    repairer(
        after(
            state,
            new MetadataCommand.AlterTopicConfigs(topic, version, List.of(allButTheLast), null)));
    try (ScriptedPeer source = source()) {
      List<Fetch> fetches = new ArrayList<>();
      while (fetches.size() < SEGMENTS) {
        fetches.add(source.next(Fetch.class));
      }
      assertThat(fetches)
          .extracting(Fetch::maxBytes)
          .containsExactlyInAnyOrder(1_000, 1_000, 1_000, 1_000, BYTES_PER_SECOND / 8);

      Fetch refused = fetches.getFirst();
      source.send(
          new FetchRefused(refused.requestId(), refused.segment(), FetchRefused.Reason.BUSY, 0));
      assertThat(nextFetch(source).segment()).isEqualTo(refused.segment());
    }
  }

  @Test
  void tinySegmentsAreFetchedNoFasterThanTheSourceAnswers() throws Exception {
    int segments = 3 * BulkServer.READS_MAX;
    mayBegin.complete(true);
    repairer(
        after(
            sealedOn(OTHER, new TopicId(UUID.randomUUID()), segments, 2),
            new MetadataCommand.RegisterNode(SELF)));
    try (ScriptedPeer source = source()) {
      for (int i = 0; i < segments; i++) {
        next();
      }
      List<Fetch> fetches = new ArrayList<>();
      while (fetches.size() < BulkServer.READS_MAX) {
        fetches.add(source.next(Fetch.class));
      }
      assertThat(source.poll(Duration.ofMillis(200))).as("before an answer").isNull();

      for (int i = 0; fetches.size() < segments; i++) {
        Fetch fetch = fetches.get(i);
        source.send(
            new FetchRefused(fetch.requestId(), fetch.segment(), FetchRefused.Reason.NO_COPY, 0));
        fetches.add(source.next(Fetch.class));
      }
      assertThat(fetches).extracting(Fetch::segment).doesNotHaveDuplicates();
    }
  }

  @Test
  void aPartialCopyResumesAfterAFailedFetch() throws Exception {
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state = sealedOn(OTHER, topic, 1, 2);
    int epoch = state.partition(new PartitionId(topic, 0)).chain().getFirst().epoch();
    ByteBuffer batch = MarkerBatch.build(7, (short) 0, false, 0, 0).putInt(12, epoch);
    mayBegin.complete(true);
    repairer(after(state, new MetadataCommand.RegisterNode(SELF)));
    try (ScriptedPeer source = source()) {
      Fetch first = source.next(Fetch.class);
      source.send(new Fetched(first.requestId(), first.segment(), 0, 1, 5, 0), batch);
      Fetch second = nextFetch(source);
      assertThat(second.fromOffset()).isEqualTo(1);
      next().aborted().complete(null);

      source.send(
          new FetchRefused(second.requestId(), second.segment(), FetchRefused.Reason.NO_COPY, 0));
      assertThat(nextFetch(source).fromOffset()).isEqualTo(1);
      assertThat(begun).as("new copies").isEmpty();
    }
  }

  /// Connects the node that has the segments, and lets the repairer plan.
  private ScriptedPeer source() throws Exception {
    ScriptedPeer source = new ScriptedPeer(Objects.requireNonNull(plane), dir);
    plane = null;
    source.watch(new SegmentId(1));
    tick();
    return source;
  }

  /// Sends a whole segment. Its bytes are no batches, so the repair ends with them.
  private static void answer(ScriptedPeer source, Fetch fetch, int sizeBytes) {
    source.send(
        new Fetched(fetch.requestId(), fetch.segment(), 0, 5, 5, 0),
        ByteBuffer.allocate(sizeBytes));
  }

  /// Lets the repairer's timers fire until it fetches. Rates follow the real clock.
  private Fetch nextFetch(ScriptedPeer source) throws InterruptedException {
    while (true) {
      tick();
      if (source.poll(Duration.ofMillis(10)) instanceof Fetch fetch) {
        return fetch;
      }
    }
  }

  @Test
  void copiesThatOthersLostWaitForRoomOnTheDisk() throws Exception {
    hasRoom = false;
    mayBegin.complete(true);
    repairer(
        after(
            sealedOn(OTHER, new TopicId(UUID.randomUUID()), SEGMENTS, 2),
            new MetadataCommand.RegisterNode(SELF)));
    tick();
    assertThat(begun.poll(200, TimeUnit.MILLISECONDS)).isNull();
    hasRoom = true;
    tick();
    next();
  }

  @Test
  void copiesHereThatAreNotWholeAreMadeAnew() throws Exception {
    MetadataState state = sealedOnBoth(OTHER, SELF, 2);
    mayBegin.complete(true);
    ActorRef<Repairer.Command> repairer = repairer(state);
    List<SegmentId> notWhole =
        state.topics().iterator().next().partitions().stream()
            .limit(SEGMENTS - 1)
            .map(partition -> partition.chain().getFirst().id())
            .toList();
    notWhole.forEach(segment -> repairer.tell(new Repairer.Wanted(segment)));
    tick();
    List<SegmentId> copied = new ArrayList<>();
    while (copied.size() < notWhole.size()) {
      copied.add(next().segment());
    }
    assertThat(copied).containsExactlyElementsOf(notWhole);
  }

  /// @param wished copies that the topic wishes
  private static MetadataState sealedOnBoth(NodeRecord writer, NodeRecord other, int wished) {
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state =
        after(sealedOn(writer, topic, SEGMENTS, wished), new MetadataCommand.RegisterNode(other));
    for (int i = 0; i < SEGMENTS; i++) {
      PartitionId id = new PartitionId(topic, i);
      SegmentRecord sealed = Objects.requireNonNull(state.partition(id)).chain().getFirst();
      state =
          after(
              state,
              new MetadataCommand.ReplaceReplica(
                  id, sealed.id(), 5, 0, List.of(writer.replica()), null, other.replica()));
    }
    return state;
  }

  /// Of two copies the one here may be the damaged one, and nobody has met it yet.
  @Test
  void aSurplusCopyGoesOnlyAfterTheOneThatStaysWasFoundSound() throws Exception {
    repairer(sealedOnBoth(SELF, OTHER, 1));
    tick();
    Look damaged = nextLook();
    assertThat(looks.poll(50, TimeUnit.MILLISECONDS)).as("one at a time").isNull();
    damaged.found().complete(new ScrubResult.Damaged(damaged.segment(), List.of(), 1, "rot"));
    Look sound = nextLook();
    assertThat(sound.segment()).isNotEqualTo(damaged.segment());
    sound.found().complete(new ScrubResult.Healthy(sound.segment(), 5, 0, 1, true));
    assertThat(metadataLog.receiveMessage())
        .isInstanceOfSatisfying(
            MetadataProtocol.Submit.class,
            submit ->
                assertThat(submit.command())
                    .isInstanceOfSatisfying(
                        MetadataCommand.ReplaceReplica.class,
                        replace -> {
                          assertThat(replace.segment()).isEqualTo(sound.segment());
                          assertThat(replace.remove()).isEqualTo(OTHER.replica());
                          assertThat(replace.add()).isNull();
                        }));
  }

  private Look nextLook() throws InterruptedException {
    return Objects.requireNonNull(looks.poll(60, TimeUnit.SECONDS));
  }

  /// A node that is emptied may have thousands of segments: one at a time would take hours.
  @Test
  void copiesThatAreNotNeededGoTogether() throws Exception {
    MetadataState state =
        after(sealedOnBoth(OTHER, SELF, 2), new MetadataCommand.SetDraining(OTHER.id(), true));
    repairer(state);
    tick();
    Set<SegmentId> removed = new HashSet<>();
    // Nobody answers.
    while (removed.size() < SEGMENTS) {
      if (metadataLog.receiveMessage() instanceof MetadataProtocol.Submit submit
          && submit.command() instanceof MetadataCommand.ReplaceReplica replace) {
        assertThat(replace.remove()).isEqualTo(OTHER.replica());
        assertThat(removed.add(replace.segment())).isTrue();
      }
    }
  }

  @Test
  void theRepairOfAReplacedInputIsDropped() throws Exception {
    TopicId topic = new TopicId(UUID.randomUUID());
    MetadataState state =
        after(sealedOn(OTHER, topic, 1, 2), new MetadataCommand.RegisterNode(SELF));
    ActorRef<Repairer.Command> repairer = repairer(state);
    tick();
    Copy copy = next();
    repairer.tell(
        new Repairer.Applied(
            List.of(ReplicationRig.rewriteFirst(state, new PartitionId(topic, 0)))));
    mayBegin.complete(true);
    assertThat(deleted.poll(60, TimeUnit.SECONDS)).isEqualTo(copy.segment());
  }
}
