package io.floe.transport;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A peer: its lanes and the way from one session to the next.
///
/// # How a session comes about
///
/// 1. While there is none, each end sends handshakes on the control lane, every quarter of a
///    second, with a random number (*nonce*) that it has never used before and with the nonce that
///    it heard of the other (*echo*).
/// 2. A handshake that echoes our nonce was made for us and just now: with it both nonces are
///    known, and from them the session's id and keys. It is answered once, so that the other end
///    gets as far. One that does not is answered with our own nonce and changes nothing: an old
///    handshake that somebody sends again cannot end a session, nor bring one back. A handshake
///    also names the session that its sender has; one from an end that has the same session as this
///    end asks for nothing.
/// 3. Behind that answer each end sends `OPEN` on the control lane; who has got the other's knows
///    that the session is known there, and sends `OPEN` as the first frame on every other lane.
///    Those are repeated: after a restart of the peer's driver a publication still counts as
///    connected, and the new receiver misses what was sent before it joined.
/// 4. An end that has sent all of its `OPEN` frames and got all of the other's confirms that with
///    an `ALIVE`. It is *up* when it has the other's confirmation too: now every lane works in both
///    directions, and the next nonce is drawn.
///
/// # How it ends
///
/// A lane without a receiver, an image that is gone, silence, a frame that is not authentic or out
/// of sequence, a gap that retransmissions do not fill, a farewell, a fresh handshake of a peer
/// that began anew, another address, a driver that broke, the removal of its key. Whichever end
/// finds out greets, and the other one follows.
///
/// The publications outlive sessions: frames of an old session that are still in them are dropped
/// by the receiver, by the session's id.
///
/// Thread-safety: the transport's thread, except where said.
final class Peer {
  private static final Logger LOG = LoggerFactory.getLogger(Peer.class);

  private static final long HANDSHAKE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /// Aeron's heartbeat interval, within which a new receiver notices an idle publication.
  private static final long OPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /// Signs of life in one `peerTimeout`.
  private static final int ALIVE_PER_TIMEOUT = 8;

  /// A lane gets this long to fill a gap, or `peerTimeout` if that is longer. A path whose MTU has
  /// fallen is probed in less time.
  private static final long STALL_NANOS_MIN = TimeUnit.SECONDS.toNanos(2);

  /// Bounds the memory of [#pairedNonces].
  private static final int PAIRED_NONCES_MAX = 16;

  private static final ByteBuffer NO_NONCE = ByteBuffer.allocate(Handshake.NONCE_BYTES);

  /// What the peers of one transport share.
  record Shared(
      TransportSettings settings,
      TransportListener listener,
      KeyRing keys,
      long cluster,
      SecureRandom random,
      SessionNumbers numbers,
      PeerAddress.Resolver resolver,
      Runnable wakeThread) {}

  /// Gives each session of a transport a number of its own.
  static final class SessionNumbers {
    private long last;

    long next() {
      return ++last;
    }
  }

  private final Shared shared;
  private final NodeId node;
  private final SendLane[] send = new SendLane[Lane.COUNT];
  private final ReceiveLane[] received = new ReceiveLane[Lane.COUNT];
  private final Publications publications;
  private PeerAddress address;
  private long registeredIncarnation;

  /// The peer's nonces that have formed a session with `ownNonce`.
  private final Set<ByteBuffer> pairedNonces = new HashSet<>();

  private ByteBuffer ownNonce;
  private ByteBuffer peerNonce = NO_NONCE;
  private long newestIncarnation;
  private @Nullable Session forming;
  private @Nullable Session current;
  private boolean mustAnswer;
  private long handshakeSentNanos;
  private long openSentNanos;
  private long aliveNanos;
  private @Nullable Alive peerAlive;
  private long peerAliveNanos;

  // Read by any thread.
  private volatile boolean hasHeard;
  private volatile long heardNanos;
  private volatile long sessionNumber;
  private final AtomicLong sessions = new AtomicLong();
  private volatile long roundTripNanos = -1;
  private volatile int messageBytesMax;
  private volatile boolean isForgotten;

  Peer(Shared shared, NodeId node, DataAddress address) {
    this.shared = shared;
    this.node = node;
    this.address = new PeerAddress(node, address, shared.resolver());
    this.ownNonce = newNonce();
    this.messageBytesMax = shared.settings().messageBytesMax();
    long now = System.nanoTime();
    this.handshakeSentNanos = now - HANDSHAKE_NANOS;
    this.aliveNanos = now;
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      send[lane] = new SendLane(lane, shared.settings(), shared.cluster());
      received[lane] = new ReceiveLane(shared.settings().heldBytesMax(), shared.wakeThread());
    }
    this.publications = new Publications(node, send);
  }

  // Any thread.

  NodeId node() {
    return node;
  }

  SendLane send(int lane) {
    return send[lane];
  }

  ReceiveLane received(int lane) {
    return received[lane];
  }

  boolean isForgotten() {
    return isForgotten;
  }

  int messageBytesMax() {
    return messageBytesMax;
  }

  long silentNanos() {
    return hasHeard ? Math.max(0, System.nanoTime() - heardNanos) : Long.MAX_VALUE;
  }

  long inTransitNanos() {
    return publications.inTransitNanos(System.nanoTime());
  }

  TransportStatistics.Peer statistics() {
    Map<StreamKind, TransportStatistics.Stream> streams = new EnumMap<>(StreamKind.class);
    for (StreamKind stream : StreamKind.values()) {
      streams.put(stream, send[stream.lane].statistics(received[stream.lane]));
    }
    return new TransportStatistics.Peer(
        sessionNumber,
        sessions.get(),
        roundTripNanos,
        Map.copyOf(streams),
        publications.mtu(),
        publications.congestion());
  }

  // The transport's thread.

  DataAddress address() {
    return address.advertised();
  }

  long newestIncarnation() {
    return newestIncarnation;
  }

  @Nullable Session session(long id) {
    if (current != null && current.id() == id) {
      return current;
    }
    return forming != null && forming.id() == id ? forming : null;
  }

  /// One round: publications, signs of life, handshakes.
  void tick(MediaPlane plane, TermSizes sizes, long now) {
    preparePublications(plane, sizes, now);
    if (current != null) {
      tickUp(current, plane, sizes, now);
    }
    boolean isDue =
        mustAnswer
            ? now - handshakeSentNanos >= ANSWER_NANOS
            : current == null && now - handshakeSentNanos >= HANDSHAKE_NANOS;
    if (isDue && send[Lane.CONTROL].isConnected()) {
      sendHandshake(now);
    }
    if (forming != null) {
      tickForming(forming, sizes, now);
    }
  }

  /// Sends what waits and tells who waits.
  int work() {
    int work = 0;
    for (SendLane lane : send) {
      if (lane.hasPieces() && lane.pump()) {
        work++;
      }
      if (lane.isAwaited() && lane.isWritable()) {
        work += runWaiting(lane);
      }
    }
    return work;
  }

  /// Whether this peer waits for the driver to do something other than receive data.
  boolean isWaitingForDriver() {
    for (SendLane lane : send) {
      if (lane.hasPieces() || lane.isAwaited()) {
        return true;
      }
    }
    return forming != null;
  }

  private int runWaiting(SendLane lane) {
    // Tasks that ask again at once wait for the next round.
    int count = lane.waitingCount();
    for (int i = 0; i < count; i++) {
      Runnable task = lane.nextWaiting();
      if (task == null) {
        return i;
      }
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.atError().addKeyValue("peer", node).setCause(e).log("A whenWritable task failed");
      }
    }
    return count;
  }

  void runAllWaiting() {
    for (SendLane lane : send) {
      runWaiting(lane);
    }
  }

  private void preparePublications(MediaPlane plane, TermSizes sizes, long now) {
    if (current == null && address.refresh(now)) {
      over("the peer has another IP address");
      publications.removeAll(plane);
    }
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      if (send[lane].isBroken()) {
        over("lane " + Lane.name(lane) + " broke");
        publications.remove(plane, lane);
      }
    }
    publications.followPath(plane);
    publications.followDelivery(plane, now);
    for (int lane = Lane.CONTROL + 1; lane < Lane.COUNT; lane++) {
      replaceIfStalled(plane, lane, now);
    }
    publications.prepare(plane, address, sizes, now);
    if (current == null) {
      publications.cancelResizes(plane);
    } else if (peerAlive != null) {
      publications.resize(plane, sizes, peerAlive, roundTripNanos, now);
    }
  }

  /// Publications outlive sessions, so a stalled one would also block every later session.
  private void replaceIfStalled(MediaPlane plane, int lane, long now) {
    long timeoutNanos = shared.settings().peerTimeout().toNanos();
    Publications.Stall stall =
        publications.stall(lane, Math.max(STALL_NANOS_MIN, timeoutNanos), now);
    if (stall == null) {
      return;
    }
    // A peer that hears nothing at all is merely cut off.
    if (stall == Publications.Stall.UNEXPLAINED
        && current != null
        && peerAlive != null
        && peerAlive.silentNanos() + (now - peerAliveNanos) < timeoutNanos / 2) {
      ByteBuffer cause = ByteBuffer.wrap(new byte[] {FrameHeader.LEAVE_STALLED});
      boolean _ = send[Lane.CONTROL].control(FrameHeader.LEAVE, cause);
      plane.wakeDriver();
      tell(() -> shared.listener().onStalled(node, true));
    }
    over(
        switch (stall) {
          case OVERSIZED -> "the path's MTU fell below what lane " + Lane.name(lane) + " had sent";
          case UNEXPLAINED -> "retransmissions on lane " + Lane.name(lane) + " do not arrive";
        });
    publications.discard(plane, lane);
  }

  private void tickUp(Session session, MediaPlane plane, TermSizes sizes, long now) {
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      if (!send[lane].isConnected()) {
        over("nobody receives lane " + Lane.name(lane));
        return;
      }
    }
    long timeoutNanos = shared.settings().peerTimeout().toNanos();
    if (now - heardNanos > timeoutNanos) {
      over("silent for " + shared.settings().peerTimeout().toMillis() + " ms");
      return;
    }
    if (now - aliveNanos >= timeoutNanos / ALIVE_PER_TIMEOUT && sendAlive(session, sizes, now)) {
      aliveNanos = now;
      // It measures the round trip, which must not include the driver's sleep.
      plane.wakeDriver();
    }
  }

  private boolean sendAlive(Session session, TermSizes sizes, long now) {
    Alive alive =
        new Alive(
            now,
            peerAlive == null ? 0 : peerAlive.stampNanos(),
            peerAlive == null ? 0 : now - peerAliveNanos,
            Math.max(0, now - heardNanos),
            true,
            sizes.roomBytes(),
            session.boundPublications());
    return send[Lane.CONTROL].control(FrameHeader.ALIVE, alive.encode());
  }

  private void tickForming(Session session, TermSizes sizes, long now) {
    boolean mustRepeat = !session.isConfirmedByPeer() && now - openSentNanos >= OPEN_NANOS;
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      boolean isConnected = send[lane].isConnected();
      if (session.hasSentOpen(lane) && !isConnected) {
        giveUpForming("nobody receives lane " + Lane.name(lane));
        return;
      }
      boolean isDue =
          session.hasSentOpen(lane) ? mustRepeat && lane != Lane.CONTROL : mayOpen(session, lane);
      if (isDue
          && isConnected
          && send[lane].outside(
              FrameHeader.OPEN, session.out(lane), session.id(), SendLane.noBytes())) {
        session.openSent(lane);
        openSentNanos = now;
      }
    }
    if (session.isComplete() && !session.hasConfirmed()) {
      attach(session, Lane.CONTROL);
      if (sendAlive(session, sizes, now)) {
        session.confirmationSent();
      }
    }
    if (session.hasConfirmed() && session.isConfirmedByPeer()) {
      up(session, now);
    } else if (now - session.startNanos() > 2 * shared.settings().peerTimeout().toNanos()) {
      giveUpForming("it did not open all lanes in time");
    }
  }

  private void attach(Session session, int lane) {
    send[lane].attach(session.out(lane), session.id(), session.messageBytesMax());
  }

  /// The peer drops an OPEN of a session that it does not know yet.
  private static boolean mayOpen(Session session, int lane) {
    return lane == Lane.CONTROL ? session.isAnswered() : session.bound(Lane.CONTROL) != null;
  }

  private void up(Session session, long now) {
    forming = null;
    current = session;
    address.abandonLookup();
    publications.onSession();
    renewNonce();
    session.becomeUp(shared.numbers().next());
    hasHeard = true;
    heardNanos = now;
    aliveNanos = now - shared.settings().peerTimeout().toNanos();
    messageBytesMax = session.messageBytesMax();
    sessionNumber = session.number();
    sessions.incrementAndGet();
    for (StreamKind stream : StreamKind.values()) {
      attach(session, stream.lane);
    }
    LOG.atInfo()
        .addKeyValue("peer", node)
        .addKeyValue("session", session.number())
        .addKeyValue("incarnation", session.peerIncarnation())
        .log("Session with {}", address.advertised());
    tell(
        () ->
            shared
                .listener()
                .onSession(
                    node, session.number(), new ProcessIncarnation(session.peerIncarnation())));
  }

  /// Ends whatever session there is, in use or in the making.
  void over(String cause) {
    if (forming != null) {
      giveUpForming(cause);
    }
    Session session = current;
    if (session == null) {
      return;
    }
    current = null;
    sessionNumber = 0;
    messageBytesMax = shared.settings().messageBytesMax();
    for (SendLane lane : send) {
      lane.detach();
    }
    session.becomeOver();
    mustAnswer = true;
    LOG.atInfo()
        .addKeyValue("peer", node)
        .addKeyValue("session", session.number())
        .addKeyValue("cause", cause)
        .log("Session lost");
    tell(() -> shared.listener().onSessionLost(node, session.number(), cause));
  }

  private void giveUpForming(String cause) {
    if (forming == null) {
      return;
    }
    LOG.atDebug().addKeyValue("peer", node).addKeyValue("cause", cause).log("No session yet");
    forming.becomeOver();
    forming = null;
    // Another attempt is another session: what was sent in this one must not fit it.
    renewNonce();
    mustAnswer = true;
  }

  private void end(Session session, String cause) {
    if (session == current) {
      over(cause);
    } else if (session == forming) {
      giveUpForming(cause);
    }
  }

  private void sendHandshake(long now) {
    Handshake handshake =
        new Handshake(
            node.value(),
            shared.settings().incarnation().value(),
            newestIncarnation,
            shared.settings().messageBytesMax(),
            ownNonce,
            peerNonce,
            current == null ? 0 : current.id(),
            shared.settings().clusterId());
    if (send[Lane.CONTROL].outside(
        FrameHeader.HANDSHAKE,
        shared.keys().signing().handshake(),
        0,
        ByteBuffer.wrap(handshake.encode()))) {
      handshakeSentNanos = now;
      mustAnswer = false;
      if (forming != null) {
        forming.answered();
      }
    }
  }

  /// A handshake that is authentic and for this node.
  ///
  /// @param signer the key that signed it
  void onHandshake(Handshake handshake, Keys signer) {
    newestIncarnation = Math.max(newestIncarnation, handshake.incarnation());
    publications.onHandshake();
    if (current != null && (current.id() == handshake.session() || current.isMadeBy(handshake))) {
      // The peer is content, or was when this left it. Not even answered: the answer would be
      // fresh.
      return;
    }
    peerNonce = handshake.nonce();
    if (!handshake.echo().equals(ownNonce)) {
      mustAnswer = true;
      return;
    }
    if (forming != null && forming.isMadeBy(handshake)) {
      return;
    }
    if (!pairedNonces.add(handshake.nonce()) || pairedNonces.size() > PAIRED_NONCES_MAX) {
      // The same two nonces would give the keys of an abandoned session, with its counters reset.
      giveUpForming("the peer's nonce changed back, or too often");
      return;
    }
    if (forming != null) {
      // Of the two nonces only the peer's is new: ours stays, since the peer answers to it.
      forming.becomeOver();
      forming = null;
    }
    over("the peer restarted");
    peerAlive = null;
    // During a rotation the ends sign with different keys. Both take that of the lower node id.
    boolean isLower = shared.settings().node().value() < node.value();
    forming =
        new Session(
            this,
            isLower ? shared.keys().signing() : signer,
            new Keys.End(
                shared.settings().node().value(),
                shared.settings().incarnation().value(),
                ownNonce),
            new Keys.End(node.value(), handshake.incarnation(), handshake.nonce()),
            handshake,
            Math.min(shared.settings().messageBytesMax(), handshake.messageBytesMax()),
            System.nanoTime());
    mustAnswer = true;
  }

  /// The key ring has changed.
  void onKeysChanged() {
    if (current != null && !shared.keys().has(current.keys())) {
      over("its key was removed from this node");
    }
    giveUpForming("the keys changed");
    // A nonce is signed with one key only, so that the ends cannot disagree on a session's key.
    renewNonce();
  }

  void onOpen(Session session, int lane, Inbound inbound) {
    session.bind(lane, inbound);
    // The sender of a lane that has moved keeps its old publication until the next heartbeat.
    aliveNanos = System.nanoTime() - shared.settings().peerTimeout().toNanos();
    onHeard();
  }

  void onAlive(Session session, byte[] payload, int length) {
    onHeard();
    Alive alive = Alive.decode(payload, length);
    if (!session.isConfirmedByPeer() && alive != null && alive.knowsKeyUpdates()) {
      session.enableKeyUpdates();
    }
    session.confirmationReceived();
    if (alive == null) {
      return;
    }
    peerAlive = alive;
    peerAliveNanos = heardNanos;
    if (alive.echoedStampNanos() != 0) {
      roundTripNanos =
          Math.max(0, heardNanos - alive.echoedStampNanos() - alive.sinceEchoedNanos());
    }
    if (alive.silentNanos() > shared.settings().peerTimeout().toNanos() / 4 * 3) {
      // It is heard and does not hear: it is about to give this node up.
      end(session, "the peer does not hear this node");
    }
  }

  void onLeave(Session session, boolean isStalled) {
    if (isStalled && session == current) {
      tell(() -> shared.listener().onStalled(node, false));
    }
    end(session, isStalled ? "the peer's messages do not arrive" : "the peer took leave");
  }

  void onSpoiled(Session session, String cause) {
    LOG.atWarn()
        .addKeyValue("peer", node)
        .addKeyValue("cause", cause)
        .log("Rejected a frame; ending the session");
    end(session, cause);
  }

  void onImageGone(Session session, int lane) {
    end(session, "lane " + Lane.name(lane) + " is no longer received");
  }

  void onHeard() {
    heardNanos = System.nanoTime();
    hasHeard = true;
  }

  void onMessage(Session session, int lane, HeldMessage message) {
    received[lane].count(message.length());
    try {
      shared.listener().onMessage(node, Lane.kind(lane), message);
    } catch (RuntimeException e) {
      message.abandon();
      LOG.atError()
          .addKeyValue("peer", node)
          .setCause(e)
          .log("The listener failed to handle a message");
      end(session, "the listener failed to handle a message: " + e);
    }
  }

  /// Seeks the peer at another address.
  void move(@Nullable MediaPlane plane, DataAddress to) {
    over("the peer has another address: " + to);
    removePublications(plane);
    address = new PeerAddress(node, to, shared.resolver());
  }

  /// The metadata names this process of the peer.
  void registered(@Nullable MediaPlane plane, long incarnation) {
    boolean isReplacement = registeredIncarnation != 0 && incarnation > registeredIncarnation;
    registeredIncarnation = Math.max(registeredIncarnation, incarnation);
    // The new process may have connected before its registration was applied here.
    if (isReplacement && (current == null || current.peerIncarnation() < incarnation)) {
      over("the peer registered process " + incarnation);
      removePublications(plane);
    }
  }

  /// Takes leave and gives its publications back. It is not used any more.
  void forget(@Nullable MediaPlane plane, String cause) {
    isForgotten = true;
    leave();
    over(cause);
    removePublications(plane);
    runAllWaiting();
  }

  /// Says farewell, if there is someone to hear it.
  ///
  /// @return whether it was sent
  boolean leave() {
    return current != null && send[Lane.CONTROL].control(FrameHeader.LEAVE, SendLane.noBytes());
  }

  void removePublications(@Nullable MediaPlane plane) {
    publications.removeAll(plane);
  }

  /// Takes the publications away from all threads: their memory goes.
  void unmap() {
    for (SendLane lane : send) {
      lane.writer(null);
    }
  }

  private void tell(Runnable call) {
    try {
      call.run();
    } catch (RuntimeException e) {
      LOG.atError().addKeyValue("peer", node).setCause(e).log("The listener failed");
    }
  }

  private void renewNonce() {
    ownNonce = newNonce();
    pairedNonces.clear();
  }

  private ByteBuffer newNonce() {
    byte[] nonce = new byte[Handshake.NONCE_BYTES];
    shared.random().nextBytes(nonce);
    return ByteBuffer.wrap(nonce).asReadOnlyBuffer();
  }
}
