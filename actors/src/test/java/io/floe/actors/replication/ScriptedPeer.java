package io.floe.actors.replication;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.SELF;
import static io.floe.actors.replication.ReplicationRig.fake;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.testsupport.Waits;
import io.floe.transport.DataAddress;
import io.floe.transport.Offer;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import io.floe.transport.TransportException;
import io.floe.transport.TransportSettings;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Two connected data planes: that of the node under test, and that of another node whose writer,
/// sealer and repair source a test plays.
public final class ScriptedPeer implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// More than the messages that an actor sends itself before it answers.
  private static final int ROUND_TRIPS = 5;

  private final DataPlane tested;
  private final DataPlane peer;
  private final BlockingQueue<ReplicationMessage> heard = new LinkedBlockingQueue<>();
  private long nonce;

  public ScriptedPeer(Path dir) throws TransportException {
    this(plane(SELF.id(), dir), dir);
  }

  /// Connects to a data plane that runs already, and closes it too.
  ScriptedPeer(DataPlane tested, Path dir) throws TransportException {
    this.tested = tested;
    peer = plane(OTHER.id(), dir);
    tested.owner(fake(DataPlane.Owner.class, (method, arguments) -> null));
    tested.peer(OTHER.id(), peer.address());
    peer.peer(SELF.id(), tested.address());
    Waits.await()
        .alias("connected")
        .until(() -> tested.isConnected(OTHER.id()) && peer.isConnected(SELF.id()));
  }

  private static DataPlane plane(NodeId node, Path dir) throws TransportException {
    return DataPlane.start(
        TransportSettings.builder(
                node, "c", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
            .directory(dir)
            .peerTimeout(TIMEOUT)
            .build(),
        cause -> {});
  }

  /// The data plane of the node under test.
  public DataPlane testedPlane() {
    return tested;
  }

  /// Listens for what the tested node says about this segment, and forgets earlier messages.
  public void watch(SegmentId segment) {
    heard.clear();
    Inbox inbox = new Inbox(segment);
    peer.owner(inbox);
    peer.registerWriter(segment, inbox);
  }

  /// Fills the tested node's `DATA` lane. This end reads nothing until the returned task runs.
  public Runnable blockData() throws Exception {
    SegmentId other = new SegmentId(Long.MAX_VALUE);
    CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    peer.registerReplica(
        other,
        fake(
            ReplicaInbox.class,
            (_, _) -> {
              blocked.complete(true);
              return released.completeOnTimeout(true, TIMEOUT.toSeconds(), TimeUnit.SECONDS).join();
            }));
    var message =
        new ReplicationMessage.HighWatermarks(
            List.of(new ReplicationMessage.HighWatermark(other, 1)));
    tested.send(OTHER.id(), message);
    blocked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    // More than the receive window.
    var append = new ReplicationMessage.Append(other, 0, 0, 1, 0, 0, 0);
    ByteBuffer bytes = ByteBuffer.allocate(256 << 10);
    for (int i = 0; i < 10; i++) {
      Waits.await()
          .pollDelay(Duration.ZERO)
          .until(() -> tested.offer(OTHER.id(), StreamKind.DATA, append, bytes) == Offer.SENT);
    }
    return () -> released.complete(true);
  }

  /// Everything travels on one lane, so the tested node receives it in the order of the calls.
  void send(ReplicationMessage message, ByteBuffer... bytes) {
    Offer offer;
    while ((offer = peer.offer(SELF.id(), StreamKind.ACKS, message, bytes))
        == Offer.BACK_PRESSURED) {
      CompletableFuture<Boolean> room = new CompletableFuture<>();
      peer.whenWritable(SELF.id(), StreamKind.ACKS, () -> room.complete(true));
      assertThat(room).succeedsWithin(TIMEOUT);
    }
    assertThat(offer).isEqualTo(Offer.SENT);
  }

  /// Fetches from the start of the watched segment, and returns the tested node's response.
  @Nullable ReplicationMessage fetch(SegmentId segment, boolean isRecovery) throws Exception {
    CompletableFuture<@Nullable ReplicationMessage> response = new CompletableFuture<>();
    peer.fetch(
        SELF.id(),
        id -> new ReplicationMessage.Fetch(id, segment, 0, Long.MAX_VALUE, 1 << 20, isRecovery),
        TIMEOUT,
        (message, bytes) -> {
          if (bytes != null) {
            bytes.release();
          }
          response.complete(message);
        });
    return response.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Returns the tested node's producer table of a segment, or null if it gives none.
  byte @Nullable [] fetchTable(SegmentId segment) throws Exception {
    CompletableFuture<byte @Nullable []> table = new CompletableFuture<>();
    peer.fetchTable(SELF.id(), segment, TIMEOUT, table::complete);
    return table.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  /// Returns the next message of a type, skipping others.
  public <T extends ReplicationMessage> T next(Class<T> type) throws InterruptedException {
    while (true) {
      ReplicationMessage message = next();
      if (type.isInstance(message)) {
        return type.cast(message);
      }
    }
  }

  /// Returns the next message, or null if none comes in time.
  @Nullable ReplicationMessage poll(Duration timeout) throws InterruptedException {
    return heard.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
  }

  private ReplicationMessage next() throws InterruptedException {
    return Objects.requireNonNull(
        heard.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "the tested node sent nothing");
  }

  /// Returns everything that the replica of a segment has to say so far. The replica answers
  /// questions in order, so what was due arrives before the last answer.
  List<ReplicationMessage> drain(SegmentId segment) throws InterruptedException {
    List<ReplicationMessage> messages = new ArrayList<>();
    for (int i = 0; i < ROUND_TRIPS; i++) {
      send(new ReplicationMessage.LeadershipCheck(segment, 0, ++nonce));
      for (var message = next();
          !(message instanceof ReplicationMessage.LeadershipReply);
          message = next()) {
        messages.add(message);
      }
    }
    return messages;
  }

  @Override
  public void close() {
    tested.close();
    peer.close();
  }

  private final class Inbox implements DataPlane.Owner, WriterInbox {
    private final SegmentId segment;

    Inbox(SegmentId segment) {
      this.segment = segment;
    }

    @Override
    public void onAck(NodeId from, StoreIncarnation store, long life, long endOffset) {
      heard.add(
          new ReplicationMessage.Acks(
              store, life, List.of(new ReplicationMessage.DurableEnd(segment, endOffset))));
    }

    @Override
    public void onMessage(NodeId from, ReplicationMessage.OfSegment message) {
      heard.add(message);
    }

    @Override
    public void onSealerMessage(NodeId from, ReplicationMessage.OfSegment message) {
      heard.add(message);
    }

    @Override
    public void onFetch(NodeId from, ReplicationMessage.OfSegment request) {
      heard.add(request);
    }

    @Override
    public void onReplicaMessage(
        NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes) {
      heard.add(message);
    }

    @Override
    public void onSession(NodeId node, boolean isOpen) {}

    @Override
    public void onSession(NodeId node) {}

    @Override
    public void onSessionLost(NodeId node) {}
  }
}
