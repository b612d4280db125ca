package io.floe.transport;

import io.aeron.ExclusivePublication;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// The sending half of one lane to one peer: a publication and, while a session is up, its seal and
/// its sequence.
///
/// The lock is what makes the order of sequences that of the log, and what keeps a publication
/// mapped while somebody writes into it: it is taken away under the same lock before the client
/// unmaps it. It is held for one copy of a message, and for its seal. An exclusive publication
/// needs such a lock anyway, and is safe when the process stands still in the middle of a write:
/// the driver never takes over a claim of it.
///
/// A sequence is spent only when the frame went into the log, so that the receiver sees every gap.
///
/// Thread-safety: all methods, any thread; those so marked belong to the transport's thread.
final class SendLane {
  private static final ByteBuffer NO_BYTES = ByteBuffer.allocate(0);
  private static final ByteBuffer[] NO_PARTS = {};

  private final int lane;
  private final Authentication.Mode mode;
  private final int node;
  private final long cluster;
  private final int ownMessageBytesMax;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  private final FrameHeader header = new FrameHeader();
  private final byte[] tag = new byte[FrameAuthenticator.TAG_BYTES];
  private final ByteBuffer headerBytes = ByteBuffer.wrap(header.bytes());
  private final ByteBuffer tagBytes = ByteBuffer.wrap(tag);
  private ByteBuffer encrypted = ByteBuffer.allocate(0);

  // Written under the lock, the publication by the transport's thread only; read by that thread
  // without it, so that it never waits for a copy.
  private volatile @Nullable FragmentWriter writer;
  private volatile @Nullable FrameAuthenticator authenticator;
  private volatile boolean isBroken;

  /// A long message of which pieces are still to go.
  private volatile byte @Nullable [] pieces;

  private volatile long piecesOfferedNanos;

  /// Where the lane continues after the message in hand.
  private volatile @Nullable FragmentWriter successor;

  private volatile int datagramBytesMax = TransportSettings.MTU_BYTES_MIN;

  private long session;
  private long nextSequence;
  private int messageBytesMax;
  private int piecesSent;

  private long messagesSent;
  private long bytesSent;
  private long backPressured;
  private long notConnected;

  SendLane(int lane, TransportSettings settings, long cluster) {
    this.lane = lane;
    this.mode = settings.authentication().mode();
    this.node = settings.node().value();
    this.cluster = cluster;
    this.ownMessageBytesMax = settings.messageBytesMax();
  }

  Offer offer(ByteBuffer first, ByteBuffer[] parts) {
    long length = first.remaining();
    for (ByteBuffer part : parts) {
      length += part.remaining();
    }
    synchronized (this) {
      move();
      FrameAuthenticator by = authenticator;
      FragmentWriter to = writer;
      if (length > (by == null ? ownMessageBytesMax : messageBytesMax)) {
        return Offer.TOO_LARGE;
      }
      if (by == null || to == null || isBroken) {
        notConnected++;
        return Offer.NOT_CONNECTED;
      }
      if (pieces != null || !to.hasRoom()) {
        return refused(to.publication().isConnected());
      }
      return length <= frameBytesMax(to)
          ? whole(to, by, (int) length, first, parts)
          : inPieces((int) length, first, parts);
    }
  }

  private Offer refused(boolean isConnected) {
    if (isConnected) {
      backPressured++;
      return Offer.BACK_PRESSURED;
    }
    notConnected++;
    return Offer.NOT_CONNECTED;
  }

  private Offer whole(
      FragmentWriter to, FrameAuthenticator by, int length, ByteBuffer first, ByteBuffer[] parts) {
    Offer result = frame(FrameHeader.MESSAGE, to, by, length, length, first, parts);
    if (result == Offer.SENT) {
      messagesSent++;
      bytesSent += length;
    }
    return result;
  }

  private Offer inPieces(int length, ByteBuffer first, ByteBuffer[] parts) {
    byte[] copy = new byte[length];
    ByteBuffer out = ByteBuffer.wrap(copy).put(first.duplicate());
    for (ByteBuffer part : parts) {
      out.put(part.duplicate());
    }
    piecesOfferedNanos = System.nanoTime();
    pieces = copy;
    piecesSent = 0;
    messagesSent++;
    bytesSent += length;
    pump();
    return Offer.SENT;
  }

  /// Sends what goes of a long message.
  ///
  /// @return whether anything went
  synchronized boolean pump() {
    byte[] message = pieces;
    FrameAuthenticator by = authenticator;
    FragmentWriter to = writer;
    if (message == null || by == null || to == null || isBroken) {
      return false;
    }
    boolean hasSent = false;
    while (piecesSent < message.length) {
      int left = message.length - piecesSent;
      int now = Math.min(left, frameBytesMax(to));
      int kind =
          piecesSent == 0
              ? FrameHeader.FIRST_PIECE
              : now == left ? FrameHeader.LAST_PIECE : FrameHeader.PIECE;
      ByteBuffer piece = ByteBuffer.wrap(message, piecesSent, now);
      if (frame(kind, to, by, now, message.length, piece, NO_PARTS) != Offer.SENT) {
        return hasSent;
      }
      hasSent = true;
      piecesSent += now;
    }
    pieces = null;
    return hasSent;
  }

  /// Sends a frame of the session itself, with the lane's next sequence.
  synchronized boolean control(int kind, ByteBuffer payload) {
    FrameAuthenticator by = authenticator;
    FragmentWriter to = writer;
    int length = payload.remaining();
    return by != null
        && to != null
        && !isBroken
        && frame(kind, to, by, length, length, payload, NO_PARTS) == Offer.SENT;
  }

  /// Sends a frame before the session is up, as its first, or outside any.
  synchronized boolean outside(
      int kind, FrameAuthenticator by, long ofSession, ByteBuffer payload) {
    FragmentWriter to = writer;
    if (to == null || isBroken) {
      return false;
    }
    int length = payload.remaining();
    header.set(kind, lane, mode, node, length, length, cluster, ofSession, 0);
    return write(to, by, length, payload, NO_PARTS) == Offer.SENT;
  }

  private Offer frame(
      int kind,
      FragmentWriter to,
      FrameAuthenticator by,
      int payload,
      int message,
      ByteBuffer first,
      ByteBuffer[] parts) {
    header.set(kind, lane, mode, node, payload, message, cluster, session, nextSequence);
    Offer result = write(to, by, payload, first, parts);
    if (result == Offer.SENT) {
      nextSequence++;
    }
    return result;
  }

  /// Writes the frame whose header has been set.
  private Offer write(
      FragmentWriter to, FrameAuthenticator by, int payload, ByteBuffer first, ByteBuffer[] parts) {
    if (!to.hasRoom()) {
      return refused(to.publication().isConnected());
    }
    boolean isComplete = false;
    try {
      int length = FrameHeader.BYTES + payload + by.tagBytes();
      to.begin(length);
      if (by instanceof FrameAuthenticator.Gcm gcm) {
        putEncrypted(to, gcm, length, first, parts);
      } else {
        putPlain(to, by, first, parts);
      }
      isComplete = to.isComplete();
    } finally {
      // A frame that ends in its middle leaves a log that no receiver can continue.
      if (!isComplete) {
        isBroken = true;
      }
    }
    return isComplete ? Offer.SENT : refused(false);
  }

  private void putEncrypted(
      FragmentWriter to,
      FrameAuthenticator.Gcm gcm,
      int length,
      ByteBuffer first,
      ByteBuffer[] parts) {
    if (encrypted.capacity() < length) {
      encrypted = ByteBuffer.allocate(MessagePool.rounded(length));
    }
    gcm.encrypt(header.bytes(), first, parts, encrypted.array());
    to.put(encrypted.limit(length));
  }

  private void putPlain(
      FragmentWriter to, FrameAuthenticator by, ByteBuffer first, ByteBuffer[] parts) {
    if (by instanceof FrameAuthenticator.Hmac hmac) {
      hmac.begin(header.bytes());
      hmac.add(first);
      for (ByteBuffer part : parts) {
        hmac.add(part);
      }
      hmac.end(tag);
    }
    to.put(headerBytes);
    to.put(first);
    for (ByteBuffer part : parts) {
      to.put(part);
    }
    if (by.tagBytes() > 0) {
      to.put(tagBytes);
    }
  }

  private static int frameBytesMax(FragmentWriter to) {
    return to.publication().maxMessageLength() - FrameHeader.BYTES - FrameAuthenticator.TAG_BYTES;
  }

  // The transport's thread.

  synchronized void writer(@Nullable FragmentWriter to) {
    writer = to;
    successor = null;
    isBroken = false;
    applyDatagramSize();
  }

  /// Follows the path's MTU.
  void datagramBytesMax(int bytes) {
    if (bytes != datagramBytesMax) {
      datagramBytesMax = bytes;
      applyDatagramSize();
    }
  }

  private synchronized void applyDatagramSize() {
    FragmentWriter to = writer;
    if (to != null) {
      to.datagramBytesMax(datagramBytesMax);
    }
  }

  @Nullable FragmentWriter writer() {
    return writer;
  }

  /// Names the publication on which the lane continues; null withdraws it.
  synchronized void moveTo(@Nullable FragmentWriter next) {
    successor = next;
    move();
  }

  /// Continues on the successor, unless a message is half sent. Any thread.
  void move() {
    if (successor == null) {
      return;
    }
    synchronized (this) {
      FragmentWriter next = successor;
      FrameAuthenticator by = authenticator;
      if (next != null
          && by != null
          && pieces == null
          && !isBroken
          && frame(FrameHeader.MOVED, next, by, 0, 0, NO_BYTES, NO_PARTS) == Offer.SENT) {
        writer = next;
        successor = null;
        applyDatagramSize();
      }
    }
  }

  @Nullable ExclusivePublication publication() {
    FragmentWriter to = writer;
    return to == null ? null : to.publication();
  }

  boolean isConnected() {
    ExclusivePublication to = publication();
    return to != null && !isBroken && to.isConnected();
  }

  boolean isBroken() {
    ExclusivePublication to = publication();
    return isBroken || (to != null && to.isClosed());
  }

  /// Begins a session whose opening frame, with sequence 0, is in the log already.
  synchronized void attach(FrameAuthenticator by, long toSession, int bytesMax) {
    authenticator = by;
    session = toSession;
    nextSequence = 1;
    messageBytesMax = bytesMax;
  }

  synchronized void detach() {
    authenticator = null;
    successor = null;
    pieces = null;
  }

  boolean hasPieces() {
    return pieces != null;
  }

  /// A time before which every accepted message is wholly in the log.
  long loggedNanos(long nowNanos) {
    return hasPieces() ? piecesOfferedNanos : nowNanos;
  }

  boolean isWritable() {
    FragmentWriter to = writer;
    return authenticator != null && pieces == null && !isBroken && to != null && to.hasRoom();
  }

  void await(Runnable task) {
    waiting.add(task);
  }

  boolean isAwaited() {
    return !waiting.isEmpty();
  }

  @Nullable Runnable nextWaiting() {
    return waiting.poll();
  }

  int waitingCount() {
    return waiting.size();
  }

  synchronized TransportStatistics.Stream statistics(ReceiveLane received) {
    return new TransportStatistics.Stream(
        messagesSent,
        bytesSent,
        backPressured,
        notConnected,
        received.messages(),
        received.bytes(),
        received.budget().held(),
        received.pauses());
  }

  static ByteBuffer noBytes() {
    return NO_BYTES;
  }
}
