package io.floe.transport;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One session in the making, in use or over.
///
/// ```
/// FORMING ──▶ UP ──▶ OVER      up: both ends have confirmed the other's OPEN on every lane
///    └───────────────▲
/// ```
///
/// Thread-safety: none; the transport's thread.
final class Session {
  enum State {
    FORMING,
    UP,
    OVER
  }

  private final Peer peer;
  private final Keys keys;
  private final ByteBuffer ownNonce;
  private final ByteBuffer peerNonce;
  private final long peerIncarnation;
  private final int messageBytesMax;
  private final long startNanos;
  private final long id;
  private final FrameAuthenticator[] out = new FrameAuthenticator[Lane.COUNT];
  private final FrameAuthenticator[] in = new FrameAuthenticator[Lane.COUNT];
  private final long[] expected = new long[Lane.COUNT];
  private final @Nullable Inbound[] bound = new Inbound[Lane.COUNT];
  private final boolean[] hasSentOpen = new boolean[Lane.COUNT];
  private boolean isAnswered;
  private boolean hasConfirmed;
  private boolean isConfirmedByPeer;
  private State state = State.FORMING;
  private long number;

  /// @param handshake of the peer, which was made for us and just now
  /// @param messageBytesMax what both ends take
  Session(
      Peer peer,
      Keys keys,
      Keys.End own,
      Keys.End other,
      Handshake handshake,
      int messageBytesMax,
      long nowNanos) {
    this.peer = peer;
    this.keys = keys;
    this.ownNonce = own.nonce();
    this.peerNonce = handshake.nonce();
    this.peerIncarnation = handshake.incarnation();
    this.messageBytesMax = messageBytesMax;
    this.startNanos = nowNanos;
    Keys.Session derived = keys.session(own, other);
    this.id = derived.id();
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      out[lane] = derived.authenticator(own.node(), lane);
      in[lane] = derived.authenticator(other.node(), lane);
    }
  }

  /// Whether a handshake is of the two that made this session.
  boolean isMadeBy(Handshake handshake) {
    return handshake.nonce().equals(peerNonce) && handshake.echo().equals(ownNonce);
  }

  Peer peer() {
    return peer;
  }

  /// Of the cluster key that this session is derived from.
  Keys keys() {
    return keys;
  }

  long id() {
    return id;
  }

  long number() {
    return number;
  }

  long peerIncarnation() {
    return peerIncarnation;
  }

  int messageBytesMax() {
    return messageBytesMax;
  }

  long startNanos() {
    return startNanos;
  }

  State state() {
    return state;
  }

  void becomeUp(long asNumber) {
    state = State.UP;
    number = asNumber;
  }

  /// Drops what is half received.
  void becomeOver() {
    state = State.OVER;
    for (Inbound inbound : bound) {
      if (inbound != null) {
        inbound.discard();
      }
    }
  }

  FrameAuthenticator out(int lane) {
    return out[lane];
  }

  FrameAuthenticator in(int lane) {
    return in[lane];
  }

  /// The peer knows key updates. Call it before the session is up, while no other thread sends.
  void enableKeyUpdates() {
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      out[lane].enableKeyUpdates();
      in[lane].enableKeyUpdates();
    }
  }

  /// The sequence of the lane's next frame.
  long expected(int lane) {
    return expected[lane];
  }

  void advance(int lane) {
    expected[lane]++;
  }

  /// Where the lane's frames come in; null before its OPEN came.
  @Nullable Inbound bound(int lane) {
    return bound[lane];
  }

  void bind(int lane, Inbound inbound) {
    bound[lane] = inbound;
  }

  /// Aeron's session ids of the publications that carry the peer's stream lanes.
  List<Integer> boundPublications() {
    return Arrays.stream(bound, Lane.CONTROL + 1, Lane.COUNT)
        .map(inbound -> inbound == null ? 0 : inbound.image().sessionId())
        .toList();
  }

  /// Whether our handshake went out that lets the peer form this session.
  boolean isAnswered() {
    return isAnswered;
  }

  void answered() {
    isAnswered = true;
  }

  boolean hasSentOpen(int lane) {
    return hasSentOpen[lane];
  }

  void openSent(int lane) {
    hasSentOpen[lane] = true;
  }

  /// Whether this end has told the peer that the session is complete here.
  boolean hasConfirmed() {
    return hasConfirmed;
  }

  void confirmationSent() {
    hasConfirmed = true;
  }

  /// Whether the peer has our OPEN on every lane.
  boolean isConfirmedByPeer() {
    return isConfirmedByPeer;
  }

  void confirmationReceived() {
    isConfirmedByPeer = true;
  }

  boolean isComplete() {
    for (int lane = 0; lane < Lane.COUNT; lane++) {
      if (bound[lane] == null || !hasSentOpen[lane]) {
        return false;
      }
    }
    return true;
  }
}
