package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.TestKits;
import io.floe.actors.transit.Transit;
import io.floe.consensus.replication.core.replica.ReplicaEvent;
import io.floe.consensus.replication.message.Envelope;
import io.floe.consensus.replication.message.EnvelopeBuilder;
import io.floe.consensus.replication.message.ReplicationCodec;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.Round;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.storage.BatchRun;
import io.floe.storage.OpenSegment;
import io.floe.storage.SegmentStore;
import io.floe.testsupport.Waits;
import io.floe.transport.DataAddress;
import io.floe.transport.Offer;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import io.floe.transport.Transport;
import io.floe.transport.TransportListener;
import io.floe.transport.TransportSettings;
import io.floe.transport.TransportStatistics;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A data plane, and a bare transport as its peer, which sees and writes the bytes on the wire.
class DataPlaneEnvelopesTest {
  private static final BlockingQueue<ByteBuffer> WIRE = new LinkedBlockingQueue<>();
  private static final BlockingQueue<ReplicationMessage> DELIVERED = new LinkedBlockingQueue<>();
  private static final AtomicBoolean HAS_SESSION = new AtomicBoolean();

  @TempDir static Path dir;
  private static DataPlane plane;
  private static Transport peer;

  private static final class Listener implements TransportListener {
    @Override
    public void onMessage(NodeId from, StreamKind stream, Received message) {
      WIRE.add(copy(message.bytes()));
      message.release();
    }

    @Override
    public void onSession(NodeId from, long number, ProcessIncarnation incarnation) {
      HAS_SESSION.set(true);
    }

    @Override
    public void onSessionLost(NodeId from, long number, String cause) {
      HAS_SESSION.set(false);
    }
  }

  @BeforeAll
  static void connect() throws Exception {
    plane = DataPlane.start(settings(SELF.id()), cause -> {});
    plane.owner(
        fake(
            DataPlane.Owner.class,
            (method, arguments) -> {
              if (method.equals("onReplicaMessage")) {
                DELIVERED.add((ReplicationMessage) arguments[1]);
              }
              return null;
            }));
    peer = Transport.start(settings(OTHER.id()), new Listener());
    plane.peer(OTHER.id(), peer.address());
    openSession();
  }

  private static void openSession() {
    peer.peer(SELF.id(), plane.address());
    Waits.eventually(() -> plane.isConnected(OTHER.id()) && HAS_SESSION.get());
  }

  private static TransportSettings settings(NodeId node) {
    return TransportSettings.builder(
            node, "c", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
        .directory(dir)
        .peerTimeout(Duration.ofMinutes(1))
        .build();
  }

  @AfterAll
  static void close() {
    plane.close();
    peer.close();
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return Objects.requireNonNull(queue.poll(1, TimeUnit.MINUTES), "nothing arrived");
  }

  private static AskStatus ask(int segment) {
    return new AskStatus(new SegmentId(segment), 1);
  }

  private static Acks acks(DurableEnd... ends) {
    return new Acks(SELF.store(), 1, List.of(ends));
  }

  private static long bytesHeld() {
    TransportStatistics.Peer of = plane.statistics().peers().get(OTHER.id());
    return of.streams().get(StreamKind.DATA).bytesHeld();
  }

  private static void toPlane(ByteBuffer bytes) {
    assertThat(peer.offer(SELF.id(), StreamKind.DATA, bytes)).isEqualTo(Offer.SENT);
  }

  private static EnvelopeBuilder envelope(ReplicationMessage... messages) {
    EnvelopeBuilder builder = new EnvelopeBuilder(1 << 16);
    for (ReplicationMessage message : messages) {
      builder.tryAdd(message, new ByteBuffer[0], true);
    }
    return builder;
  }

  /// Release 0.2.0 would drop an envelope.
  @Test
  void envelopesAreSentOnlyFromFeatureLevel6() throws Exception {
    DurableEnd one = new DurableEnd(new SegmentId(1), 1);
    DurableEnd two = new DurableEnd(new SegmentId(2), 2);
    Runnable round =
        () -> List.of(acks(one), acks(two), ask(3)).forEach(each -> plane.send(OTHER.id(), each));

    plane.featureLevel(FeatureLevel.COMPACTION);
    Round.run(round);
    assertThat(ReplicationCodec.decode(next(WIRE))).isEqualTo(acks(one, two));
    assertThat(ReplicationCodec.decode(next(WIRE))).isEqualTo(ask(3));

    plane.featureLevel(FeatureLevel.CLUSTER_SETTINGS);
    Round.run(round);
    assertThat(Envelope.decode(next(WIRE)))
        .extracting(Envelope.Part::message)
        .containsExactly(acks(one, two), ask(3));
  }

  @Test
  void aMessageOfALostSessionIsNotSentInTheNext() throws Exception {
    plane.featureLevel(FeatureLevel.CLUSTER_SETTINGS);
    Round.run(
        () -> {
          plane.send(OTHER.id(), ask(1));
          peer.forget(SELF.id());
          Waits.eventually(() -> !plane.isConnected(OTHER.id()) && !HAS_SESSION.get());
          openSession();
        });
    plane.send(OTHER.id(), ask(2));

    assertThat(ReplicationCodec.decode(next(WIRE))).isEqualTo(ask(2));
  }

  @Test
  void aMalformedEnvelopeIsDroppedWholeAndTheNextIsDeliveredInOrder() throws Exception {
    ByteBuffer cut = envelope(ask(1), ask(2)).bytes();
    toPlane(cut.limit(cut.limit() - 1));
    toPlane(envelope(ask(3), ask(4)).bytes());

    assertThat(List.of(next(DELIVERED), next(DELIVERED))).containsExactly(ask(3), ask(4));
    Waits.eventually(() -> bytesHeld() == 0);
  }

  @Test
  void aReplicaThatWaitsForSpaceLetsGoOfTheEnvelopeAndKeepsItsBytes() throws Exception {
    SegmentId id = new SegmentId(100);
    ByteBuffer batch =
        new BatchBuilder(Compression.NONE, 1 << 16)
            .begin(0)
            .append(1, null, ByteBuffer.wrap(new byte[] {1, 2, 3}))
            .build();
    BatchHeader.stamp(batch, batch.position(), 0, 1);
    long start = ChainDigest.start(id.value());
    Append append = new Append(id, 1, 0, 1, start, BatchRun.verify(batch, 0, 1, start).digest(), 0);
    AtomicReference<OpenSegment.Space> space = new AtomicReference<>(OpenSegment.Space.PREPARING);
    CompletableFuture<ByteBuffer> stored = new CompletableFuture<>();
    OpenSegment tail =
        fake(
            OpenSegment.class,
            (method, arguments) -> {
              if (method.equals("append")) {
                stored.complete(copy((ByteBuffer) arguments[0]));
              }
              return method.equals("reserve") ? space.get() : (Object) 0L;
            });
    ActorTestKit kit = TestKits.create();
    try {
      ActorRef<ReplicaCommand> replica = follower(kit, id, tail);
      assertThat(((Status) ReplicationCodec.decode(next(WIRE))).isReady()).isTrue();
      EnvelopeBuilder envelope = envelope();
      envelope.tryAdd(append, new ByteBuffer[] {batch}, true);
      envelope.tryAdd(ask(5), new ByteBuffer[0], true);
      toPlane(envelope.bytes());
      assertThat(next(DELIVERED)).isEqualTo(ask(5));
      Waits.eventually(() -> bytesHeld() == 0);
      // Takes the envelope's memory from the transport's pool.
      toPlane(envelope(ask(6), ask(7), ask(8), ask(9), ask(10)).bytes());
      for (int segment = 6; segment <= 10; segment++) {
        assertThat(next(DELIVERED)).isEqualTo(ask(segment));
      }
      assertThat(stored).isNotDone();

      space.set(OpenSegment.Space.READY);
      replica.tell(ReplicaCommand.Space.SPACE);
      assertThat(Waits.get(stored)).isEqualTo(batch);
    } finally {
      kit.shutdownTestKit();
    }
  }

  private static ActorRef<ReplicaCommand> follower(
      ActorTestKit kit, SegmentId id, OpenSegment tail) {
    SegmentStore store =
        fake(SegmentStore.class, (method, _) -> method.equals("open") ? tail : null);
    SegmentDescription segment =
        new SegmentDescription(
            new PartitionId(new TopicId(new UUID(1, 1)), 0),
            id,
            1,
            0,
            OTHER.writer(),
            List.of(OTHER.replica(), SELF.replica()),
            2);
    ReplicaShared shared =
        new ReplicaShared(
            store,
            plane,
            SELF.replica(),
            SELF.writer(),
            new FenceGroups(store),
            fake(
                ReplicaFinalizer.class,
                (method, _) -> method.equals("followed") ? new FollowedProducers() : null),
            new ReadableEnds(),
            Runnable::run,
            () -> FeatureLevel.HIGHEST,
            cause -> {},
            new Transit(new NodeId(1), MetadataState.EMPTY));
    ActorRef<ReplicaCommand> replica =
        kit.spawn(
            SegmentReplica.create(
                shared,
                kit.<ReplicaHost.Command>createTestProbe().getRef(),
                segment,
                null,
                Starts.of(segment, null),
                false,
                false));
    replica.tell(new ReplicaCommand.Event(new ReplicaEvent.Opened()));
    return replica;
  }
}
