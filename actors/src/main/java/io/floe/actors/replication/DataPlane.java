package io.floe.actors.replication;

import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerService;
import io.floe.consensus.node.StalledLinks;
import io.floe.consensus.placement.DeprioritizedNodes;
import io.floe.consensus.replication.message.Envelope;
import io.floe.consensus.replication.message.MalformedMessage;
import io.floe.consensus.replication.message.ReplicationCodec;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.transport.Authentication;
import io.floe.transport.DataAddress;
import io.floe.transport.HandshakeRefusal;
import io.floe.transport.Offer;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import io.floe.transport.Transport;
import io.floe.transport.TransportException;
import io.floe.transport.TransportListener;
import io.floe.transport.TransportSettings;
import io.floe.transport.TransportStatistics;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The way between the data planes of two nodes: messages of the replication cores, over the
/// transport. It knows who on this node is meant by a message, and nothing of the protocol.
///
/// Whatever is sent may be lost: the cores repeat what matters. Nothing here waits. Small messages
/// to a peer leave together, through its [Outbox].
///
/// Thread-safety: any thread.
public final class DataPlane implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataPlane.class);

  /// Who takes longer is asked again.
  private static final Duration HEARD_TIMEOUT = Duration.ofSeconds(1);

  private final Map<SegmentId, WriterInbox> writers = new ConcurrentHashMap<>();
  private final Map<SegmentId, ReplicaInbox> replicas = new ConcurrentHashMap<>();
  private final Map<NodeId, Boolean> sessions = new ConcurrentHashMap<>();
  private final Set<NodeId> silent = ConcurrentHashMap.newKeySet();
  private final Fetches fetches = new Fetches();
  private final DeprioritizedNodes deprioritized = new DeprioritizedNodes();
  private final StalledLinks stalls = new StalledLinks(deprioritized);
  private final PlaneCalls calls;
  private final NodeId self;
  private final Consumer<Throwable> onFailed;
  private volatile @Nullable Owner owner;
  private volatile @Nullable Transport transport;

  private final Outboxes outboxes = new Outboxes(this::transport);

  /// See [SharedEnvelope#unpin].
  private final AtomicLong copyBytesLeft;

  /// Signs of life come eight times in the time after which a session is lost. Half of it without
  /// one is enough to agree with a node that has lost the session already.
  private final long suspectNanos;

  private DataPlane(TransportSettings settings, Consumer<Throwable> onFailed) {
    this.self = settings.node();
    this.suspectNanos = settings.peerTimeout().toNanos() / 2;
    this.onFailed = onFailed;
    this.copyBytesLeft = new AtomicLong(settings.heldBytesMax());
    this.calls = new PlaneCalls(self, new CallWire());
    calls.serve(PeerService.HEARD, (from, request, reply) -> reply.send(encode(heard())));
    calls.serve(
        PeerService.FULL,
        (from, request, reply) -> {
          deprioritized.full(from, System.nanoTime());
          reply.send(ByteBuffer.allocate(0));
        });
  }

  private final class CallWire implements PlaneCalls.Wire {
    @Override
    public Offer offer(NodeId to, StreamKind lane, ByteBuffer header, ByteBuffer bytes) {
      return outboxes.offerNow(to, lane, header, bytes);
    }

    @Override
    public void whenWritable(NodeId to, StreamKind lane, Runnable task) {
      transport().whenWritable(to, lane, task);
    }
  }

  /// Who hears what is not for a segment that somebody here registered for. Called on the
  /// transport's thread; must not block.
  public interface Owner {

    /// A message to a copy that nobody speaks for yet.
    void onReplicaMessage(
        NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes);

    /// An answer to a sealer or a repair.
    void onSealerMessage(NodeId from, ReplicationMessage.OfSegment message);

    /// A request for bytes.
    void onFetch(NodeId from, ReplicationMessage.OfSegment request);

    /// A node can be talked to, from now on, with nothing of earlier sessions on its way.
    void onSession(NodeId peer);

    void onSessionLost(NodeId peer);
  }

  /// Begins to listen.
  ///
  /// @param onFailed called when no message will ever pass again: the node has to stop
  /// @throws TransportException when the address cannot be used
  public static DataPlane start(TransportSettings settings, Consumer<Throwable> onFailed)
      throws TransportException {
    DataPlane plane = new DataPlane(settings, onFailed);
    plane.transport = Transport.start(settings, plane.new Listener());
    return plane;
  }

  /// From now on messages are heard; what came before was lost.
  public void owner(Owner heard) {
    owner = heard;
    sessions.keySet().forEach(heard::onSession);
  }

  /// Sets the cluster's feature level, which decides what peers can read.
  public void featureLevel(FeatureLevel level) {
    outboxes.featureLevel(level);
  }

  public DataAddress address() {
    return transport().address();
  }

  public void peer(NodeId node, DataAddress address) {
    transport().peer(node, address);
  }

  /// Says which process of a peer the metadata names.
  public void registered(NodeId node, ProcessIncarnation process) {
    transport().registered(node, process);
  }

  /// See [Transport#drop].
  void drop(NodeId node, String cause, Runnable then) {
    transport().drop(node, cause, then);
  }

  public void forget(NodeId node) {
    silent.remove(node);
    transport().forget(node);
  }

  /// Calls between the edges of nodes.
  public PeerRpc calls() {
    return calls;
  }

  public void useKeys(Authentication authentication) {
    transport().useKeys(authentication);
  }

  public TransportStatistics statistics() {
    return transport().statistics();
  }

  /// Whether the session with a node lacks signs of life, or the last one ended for that reason. A
  /// node that stops takes leave, and a crash signal ends the session sooner. An open session
  /// counts because Pekko may give up on the node first.
  public boolean isSilent(NodeId node) {
    return (sessions.containsKey(node) && lacksSignsOfLife(node)) || silent.contains(node);
  }

  /// Aeron's own timeout may end a session a little before the peer timeout. A forgotten peer has
  /// no time.
  private boolean lacksSignsOfLife(NodeId node) {
    long silentNanos = transport().silentNanos(node);
    return silentNanos >= suspectNanos && silentNanos != Long.MAX_VALUE;
  }

  /// Whether there is a session with a node now.
  public boolean isConnected(NodeId node) {
    return sessions.containsKey(node);
  }

  /// The nodes with which there is a session and that were heard of lately, unless their link has
  /// stalled.
  Set<NodeId> heard() {
    Set<NodeId> stalled = stalls.down(System.nanoTime());
    return sessions.keySet().stream()
        .filter(node -> transport().silentNanos(node) < suspectNanos && !stalled.contains(node))
        .collect(Collectors.toSet());
  }

  /// Asks each node that can be talked to whom it hears.
  ///
  /// @param onHeard called for each answer, on any thread; must not block
  void askHeard(BiConsumer<NodeId, Set<NodeId>> onHeard) {
    for (NodeId node : sessions.keySet()) {
      var _ =
          calls
              .call(node, PeerService.HEARD, ByteBuffer.allocate(0), HEARD_TIMEOUT)
              .whenComplete(
                  (answer, failure) -> {
                    if (answer != null) {
                      onHeard.accept(node, decode(answer));
                    }
                  });
    }
  }

  /// Whom this node gives nothing new to write, as they or its own writers said.
  public DeprioritizedNodes deprioritized() {
    return deprioritized;
  }

  public StalledLinks stalls() {
    return stalls;
  }

  /// Says to all nodes, this one included, that its disk is full. Holds for
  /// [DeprioritizedNodes#EXCLUDED_NANOS].
  void tellFull() {
    deprioritized.full(self, System.nanoTime());
    for (NodeId node : sessions.keySet()) {
      var _ = calls.call(node, PeerService.FULL, ByteBuffer.allocate(0), HEARD_TIMEOUT);
    }
  }

  private static ByteBuffer encode(Set<NodeId> nodes) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * nodes.size());
    nodes.forEach(node -> bytes.putInt(node.value()));
    return bytes.flip();
  }

  private static Set<NodeId> decode(ByteBuffer bytes) {
    Set<NodeId> nodes = new HashSet<>();
    while (bytes.remaining() >= Integer.BYTES) {
      nodes.add(new NodeId(bytes.getInt()));
    }
    return nodes;
  }

  /// See [Transport#inTransitNanos].
  public long inTransitNanos(NodeId node) {
    return transport().inTransitNanos(node);
  }

  /// Longest message to a node, header included.
  public int messageBytesMax(NodeId node) {
    return transport().messageBytesMax(node);
  }

  private Transport transport() {
    Transport running = transport;
    if (running == null) {
      throw new IllegalStateException("not started");
    }
    return running;
  }

  /// Who speaks for the writer of a segment on this node. It hears at once of the sessions that
  /// there are, perhaps twice.
  public void registerWriter(SegmentId segment, WriterInbox inbox) {
    writers.put(segment, inbox);
    sessions.keySet().forEach(peer -> inbox.onSession(peer, true));
  }

  public void unregisterWriter(SegmentId segment, WriterInbox inbox) {
    writers.remove(segment, inbox);
  }

  /// Who speaks for this node's copy of a segment.
  public void registerReplica(SegmentId segment, ReplicaInbox inbox) {
    replicas.put(segment, inbox);
  }

  public void unregisterReplica(SegmentId segment, ReplicaInbox inbox) {
    replicas.remove(segment, inbox);
  }

  /// Sends a message without bytes, if there is a way now; to this node itself, too.
  public void send(NodeId to, ReplicationMessage message) {
    if (to.equals(self)) {
      dispatch(self, message, null);
      return;
    }
    Offer offer = offer(to, lane(message), message);
    if (offer == Offer.TOO_LARGE) {
      LOG.atError().addKeyValue("to", to).log("too large for a message: {}", message);
    }
  }

  /// Sends a message, and the bytes that belong to it behind it. Within a [io.floe.model.Round] it
  /// may leave as late as the round's end.
  public Offer offer(NodeId to, StreamKind lane, ReplicationMessage message, ByteBuffer... bytes) {
    return outboxes.offer(to, lane, message, bytes);
  }

  /// Calls once when an offer may succeed again.
  public void whenWritable(NodeId to, StreamKind lane, Runnable task) {
    transport().whenWritable(to, lane, task);
  }

  /// What an answer to a bulk request comes to.
  @FunctionalInterface
  public interface BulkAnswer {

    /// Takes an answer.
    ///
    /// @param message `Fetched`, `FetchRefused` or `FetchedTable`; null when none came in time
    /// @param bytes what follows it, to be released by the callee; null without
    void onAnswer(ReplicationMessage.@Nullable OfSegment message, @Nullable Received bytes);
  }

  /// Makes a request of the id that it has to carry.
  @FunctionalInterface
  public interface BulkRequest {
    ReplicationMessage withId(long requestId);
  }

  /// Asks a node for bytes. The answer comes once, on a thread of the data plane, and must not
  /// block it.
  public void fetch(NodeId from, BulkRequest request, Duration timeout, BulkAnswer answer) {
    long id =
        fetches.begin(
            from,
            timeout.toNanos(),
            System.nanoTime(),
            (message, bytes) -> answer.onAnswer((ReplicationMessage.OfSegment) message, bytes));
    if (offer(from, StreamKind.ACKS, request.withId(id)) != Offer.SENT) {
      fetches.failed(id);
    }
  }

  /// Asks a node for a producer table: the one at the segment's end where it is sealed, the one at
  /// its base where it is open.
  ///
  /// @param onTable called once, as the answer to [#fetch]; with null when none came
  public void fetchTable(
      NodeId from, SegmentId segment, Duration timeout, Consumer<byte @Nullable []> onTable) {
    fetch(
        from,
        id -> new ReplicationMessage.FetchTable(id, segment),
        timeout,
        new TablePieces(onTable));
  }

  /// Time went by.
  public void tick() {
    fetches.tick(System.nanoTime());
  }

  /// Requests are small and go before batches; their answers do not.
  private static StreamKind lane(ReplicationMessage message) {
    return message instanceof ReplicationMessage.HighWatermarks ? StreamKind.DATA : StreamKind.ACKS;
  }

  private void received(NodeId from, Received received) {
    ReplicationMessage message;
    ByteBuffer bytes = received.bytes();
    if (PlaneCalls.isCall(bytes)) {
      calls.received(from, received);
      return;
    }
    if (Envelope.isEnvelope(bytes)) {
      receivedEnvelope(from, received);
      return;
    }
    try {
      message = ReplicationCodec.decode(bytes);
    } catch (MalformedMessage e) {
      drop(from, received, e);
      return;
    }
    deliver(from, message, received);
  }

  private void receivedEnvelope(NodeId from, Received received) {
    List<Envelope.Part> parts;
    try {
      parts = Envelope.decode(received.bytes());
    } catch (MalformedMessage e) {
      drop(from, received, e);
      return;
    }
    SharedEnvelope envelope = new SharedEnvelope(received, copyBytesLeft);
    try {
      for (Envelope.Part part : parts) {
        deliver(from, part.message(), envelope.part(part.bytes()));
      }
    } finally {
      envelope.release();
    }
  }

  private static void drop(NodeId from, Received received, MalformedMessage cause) {
    received.release();
    LOG.atWarn().addKeyValue("from", from).log("unreadable message: {}", cause.getMessage());
  }

  /// @param received positioned behind the message; released here unless its bytes are passed on
  private void deliver(NodeId from, ReplicationMessage message, Received received) {
    boolean isBehind = received.bytes().hasRemaining();
    boolean isTaken = false;
    try {
      dispatch(from, message, isBehind ? received : null);
      isTaken = isBehind;
    } finally {
      if (!isTaken) {
        received.release();
      }
    }
  }

  private void dispatch(NodeId from, ReplicationMessage message, @Nullable Received bytes) {
    Owner heard = owner;
    if (heard == null) {
      if (bytes != null) {
        bytes.release();
      }
      return;
    }
    switch (message) {
      case ReplicationMessage.Acks m -> acks(from, m);
      case ReplicationMessage.HighWatermarks m -> highWatermarks(m);
      case ReplicationMessage.Nack m -> toWriter(from, m);
      case ReplicationMessage.Fenced m -> toWriter(from, m);
      case ReplicationMessage.Status m -> toWriter(from, m);
      case ReplicationMessage.LeadershipReply m -> toWriter(from, m);
      case ReplicationMessage.Append m -> toReplica(heard, from, m, bytes);
      case ReplicationMessage.AppendStubs m -> toReplica(heard, from, m, bytes);
      case ReplicationMessage.AskStatus m -> toReplica(heard, from, m, null);
      case ReplicationMessage.LeadershipCheck m -> toReplica(heard, from, m, null);
      case ReplicationMessage.Fence m -> toReplica(heard, from, m, null);
      case ReplicationMessage.Recover m -> toReplica(heard, from, m, null);
      case ReplicationMessage.FenceReport m -> heard.onSealerMessage(from, m);
      case ReplicationMessage.FenceRefused m -> heard.onSealerMessage(from, m);
      case ReplicationMessage.Recovered m -> heard.onSealerMessage(from, m);
      case ReplicationMessage.RecoverFailed m -> heard.onSealerMessage(from, m);
      case ReplicationMessage.Fetch m -> heard.onFetch(from, m);
      case ReplicationMessage.FetchTable m -> heard.onFetch(from, m);
      case ReplicationMessage.AskSummary m -> heard.onFetch(from, m);
      case ReplicationMessage.Fetched m ->
          fetches.answered(from, m.requestId(), m, bytes, System.nanoTime());
      case ReplicationMessage.FetchedTable m ->
          fetches.answered(from, m.requestId(), m, bytes, System.nanoTime());
      case ReplicationMessage.FetchRefused m ->
          fetches.answered(from, m.requestId(), m, null, System.nanoTime());
      case ReplicationMessage.Summary m ->
          fetches.answered(from, m.requestId(), m, null, System.nanoTime());
    }
  }

  private void acks(NodeId from, ReplicationMessage.Acks acks) {
    for (ReplicationMessage.DurableEnd end : acks.segments()) {
      WriterInbox writer = writers.get(end.segment());
      if (writer != null) {
        writer.onAck(from, acks.store(), acks.life(), end.endOffset());
      }
    }
  }

  private void highWatermarks(ReplicationMessage.HighWatermarks message) {
    for (ReplicationMessage.HighWatermark each : message.segments()) {
      ReplicaInbox replica = replicas.get(each.segment());
      if (replica != null) {
        replica.onHighWatermark(each.highWatermark());
      }
    }
  }

  private void toWriter(NodeId from, ReplicationMessage.OfSegment message) {
    WriterInbox writer = writers.get(message.segment());
    if (writer != null) {
      writer.onMessage(from, message);
    }
  }

  private void toReplica(
      Owner heard, NodeId from, ReplicationMessage.OfSegment message, @Nullable Received bytes) {
    ReplicaInbox replica = replicas.get(message.segment());
    if (replica != null) {
      replica.onMessage(from, message, bytes);
    } else {
      heard.onReplicaMessage(from, message, bytes);
    }
  }

  @Override
  public void close() {
    transport().close();
    fetches.close();
    calls.close();
  }

  private final class Listener implements TransportListener {
    @Override
    public void onMessage(NodeId peer, StreamKind stream, Received message) {
      received(peer, message);
    }

    @Override
    public void onSession(NodeId peer, long sessionNumber, ProcessIncarnation incarnation) {
      outboxes.opened(peer);
      sessions.put(peer, true);
      silent.remove(peer);
      writers.values().forEach(writer -> writer.onSession(peer, true));
      Owner heard = owner;
      if (heard != null) {
        heard.onSession(peer);
      }
    }

    @Override
    public void onSessionLost(NodeId peer, long sessionNumber, String cause) {
      LOG.atInfo().addKeyValue("peer", peer).addKeyValue("cause", cause).log("data session lost");
      if (lacksSignsOfLife(peer)) {
        silent.add(peer);
      }
      outboxes.lost(peer);
      sessions.remove(peer);
      fetches.lost(peer);
      calls.lost(peer);
      writers.values().forEach(writer -> writer.onSession(peer, false));
      Owner heard = owner;
      if (heard != null) {
        heard.onSessionLost(peer);
      }
    }

    @Override
    public void onStalled(NodeId peer, boolean isOutbound) {
      LOG.atWarn()
          .addKeyValue("peer", peer)
          .log(
              "replication {} a peer has stalled: heartbeats arrive and records do not",
              isOutbound ? "to" : "from");
      stalls.stalled(peer, isOutbound, System.nanoTime());
    }

    @Override
    public void onRefused(NodeId claimed, HandshakeRefusal reason, String detail) {
      LOG.atWarn()
          .addKeyValue("claimed", claimed)
          .addKeyValue("reason", reason)
          .log("data session refused: {}", detail);
    }

    @Override
    public void onFailed(Throwable cause) {
      onFailed.accept(cause);
    }
  }
}
