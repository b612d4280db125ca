package io.floe.transport;

import io.aeron.DirectBufferVector;
import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import java.nio.ByteBuffer;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.agrona.concurrent.UnsafeBuffer;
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
  private static final byte[] NOTHING = new byte[0];

  /// A term ends in the middle of an offer at most once; more would be a fault of Aeron.
  private static final int ADMIN_ACTIONS_MAX = 4;

  private final int lane;
  private final Authentication.Mode mode;
  private final int node;
  private final long cluster;
  private final int ownMessageBytesMax;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  private final FrameHeader header = new FrameHeader();
  private final byte[] tag = new byte[FrameAuthenticator.TAG_BYTES];
  private final DirectBufferVector headerVector =
      new DirectBufferVector(header.buffer(), 0, FrameHeader.BYTES);
  private final DirectBufferVector tagVector =
      new DirectBufferVector(new UnsafeBuffer(tag), 0, FrameAuthenticator.TAG_BYTES);
  private DirectBufferVector[] partVectors = new DirectBufferVector[0];
  private DirectBufferVector[][] vectorsByCount = new DirectBufferVector[0][];
  private byte[] scratch = NOTHING;
  private final UnsafeBuffer scratchBuffer = new UnsafeBuffer(NOTHING);

  // Written under the lock, the publication by the transport's thread only; read by that thread
  // without it, so that it never waits for a copy.
  private volatile @Nullable ExclusivePublication publication;
  private volatile @Nullable FrameAuthenticator authenticator;
  private volatile boolean isBroken;

  /// A long message of which pieces are still to go.
  private volatile byte @Nullable [] pieces;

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
      FrameAuthenticator by = authenticator;
      ExclusivePublication to = publication;
      if (length > (by == null ? ownMessageBytesMax : messageBytesMax)) {
        return Offer.TOO_LARGE;
      }
      if (by == null || to == null || isBroken) {
        notConnected++;
        return Offer.NOT_CONNECTED;
      }
      if (pieces != null || to.availableWindow() <= 0) {
        return refused(to.isConnected());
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
      ExclusivePublication to,
      FrameAuthenticator by,
      int length,
      ByteBuffer first,
      ByteBuffer[] parts) {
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
    ExclusivePublication to = publication;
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
    ExclusivePublication to = publication;
    int length = payload.remaining();
    return by != null
        && to != null
        && !isBroken
        && frame(kind, to, by, length, length, payload, NO_PARTS) == Offer.SENT;
  }

  /// Sends a frame before the session is up, as its first, or outside any.
  synchronized boolean outside(
      int kind, FrameAuthenticator by, long ofSession, ByteBuffer payload) {
    ExclusivePublication to = publication;
    if (to == null || isBroken) {
      return false;
    }
    int length = payload.remaining();
    header.set(kind, lane, mode, node, length, length, cluster, ofSession, 0);
    return sent(offerFrame(to, by, length, payload, NO_PARTS)) == Offer.SENT;
  }

  private Offer frame(
      int kind,
      ExclusivePublication to,
      FrameAuthenticator by,
      int payload,
      int message,
      ByteBuffer first,
      ByteBuffer[] parts) {
    header.set(kind, lane, mode, node, payload, message, cluster, session, nextSequence);
    Offer result = sent(offerFrame(to, by, payload, first, parts));
    if (result == Offer.SENT) {
      nextSequence++;
    }
    return result;
  }

  private Offer sent(long position) {
    if (position > 0) {
      return Offer.SENT;
    }
    if (position == Publication.CLOSED || position == Publication.MAX_POSITION_EXCEEDED) {
      isBroken = true;
      return refused(false);
    }
    return refused(position != Publication.NOT_CONNECTED);
  }

  private long offerFrame(
      ExclusivePublication to,
      FrameAuthenticator by,
      int payload,
      ByteBuffer first,
      ByteBuffer[] parts) {
    boolean isDone = false;
    try {
      long position;
      if (by instanceof FrameAuthenticator.Gcm gcm) {
        int length = FrameHeader.BYTES + payload + FrameAuthenticator.TAG_BYTES;
        byte[] bytes = scratch(length);
        gcm.encrypt(header.bytes(), first, parts, bytes);
        int tries = 0;
        do {
          position = to.offer(scratchBuffer, 0, length);
        } while (position == Publication.ADMIN_ACTION && ++tries < ADMIN_ACTIONS_MAX);
      } else {
        DirectBufferVector[] vectors = vectors(by, first, parts);
        int tries = 0;
        do {
          position = to.offer(vectors);
        } while (position == Publication.ADMIN_ACTION && ++tries < ADMIN_ACTIONS_MAX);
      }
      isDone = true;
      return position;
    } finally {
      // Whoever fails in the middle of a write leaves a hole in the log that nobody closes.
      if (!isDone) {
        isBroken = true;
      }
    }
  }

  private DirectBufferVector[] vectors(
      FrameAuthenticator by, ByteBuffer first, ByteBuffer[] parts) {
    int count = 0;
    count = addPart(count, first);
    for (ByteBuffer part : parts) {
      count = addPart(count, part);
    }
    if (by instanceof FrameAuthenticator.Hmac hmac) {
      hmac.begin(header.bytes());
      hmac.add(first);
      for (ByteBuffer part : parts) {
        hmac.add(part);
      }
      hmac.end(tag);
    }
    int size = 1 + count + (by.tagBytes() == 0 ? 0 : 1);
    DirectBufferVector[] vectors = vectorsOf(size);
    vectors[0] = headerVector;
    System.arraycopy(partVectors, 0, vectors, 1, count);
    if (by.tagBytes() > 0) {
      vectors[size - 1] = tagVector;
    }
    return vectors;
  }

  private int addPart(int count, ByteBuffer part) {
    int length = part.remaining();
    if (length == 0) {
      // Aeron takes an empty vector for a mistake.
      return count;
    }
    if (count == partVectors.length) {
      DirectBufferVector[] more = new DirectBufferVector[count * 2 + 2];
      System.arraycopy(partVectors, 0, more, 0, count);
      for (int i = count; i < more.length; i++) {
        more[i] = new DirectBufferVector(new UnsafeBuffer(NOTHING), 0, 0);
      }
      partVectors = more;
    }
    DirectBufferVector vector = partVectors[count];
    ((UnsafeBuffer) vector.buffer()).wrap(part, part.position(), length);
    vector.reset(vector.buffer(), 0, length);
    return count + 1;
  }

  private DirectBufferVector[] vectorsOf(int size) {
    if (size >= vectorsByCount.length) {
      DirectBufferVector[][] more = new DirectBufferVector[size + 1][];
      System.arraycopy(vectorsByCount, 0, more, 0, vectorsByCount.length);
      for (int i = vectorsByCount.length; i < more.length; i++) {
        more[i] = new DirectBufferVector[i];
      }
      vectorsByCount = more;
    }
    return vectorsByCount[size];
  }

  private byte[] scratch(int length) {
    if (scratch.length < length) {
      scratch = new byte[MessagePool.rounded(length)];
      scratchBuffer.wrap(scratch);
    }
    return scratch;
  }

  private static int frameBytesMax(ExclusivePublication publication) {
    return publication.maxMessageLength() - FrameHeader.BYTES - FrameAuthenticator.TAG_BYTES;
  }

  // The transport's thread.

  synchronized void publication(@Nullable ExclusivePublication to) {
    publication = to;
    isBroken = false;
  }

  @Nullable ExclusivePublication publication() {
    return publication;
  }

  boolean isConnected() {
    ExclusivePublication to = publication;
    return to != null && !isBroken && to.isConnected();
  }

  boolean isBroken() {
    ExclusivePublication to = publication;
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
    pieces = null;
  }

  boolean hasPieces() {
    return pieces != null;
  }

  boolean isWritable() {
    ExclusivePublication to = publication;
    return authenticator != null
        && pieces == null
        && !isBroken
        && to != null
        && to.availableWindow() > 0;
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
