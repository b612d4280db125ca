package io.floe.actors.replication;

import io.floe.consensus.replication.message.EnvelopeBuilder;
import io.floe.consensus.replication.message.ReplicationCodec;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.model.Round;
import io.floe.transport.Offer;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// The messages to one peer, on one lane and in one session, that leave together at the end of the
/// sender's [Round].
///
/// - Messages leave in the order in which they were accepted. One that cannot wait (a large append,
///   or any message outside a round) first sends those before it, and is not copied.
/// - [Offer#SENT] means what it means for the transport: the message arrives, or the session is
///   lost. What the lane refuses stays here until the lane has room.
/// - While the lane refuses, appends are refused too, so their writers wait as they would for the
///   lane itself. Other messages are accepted up to the size limit.
/// - Nothing is carried into the next session, which has a new outbox.
///
/// Ownership: the caller's buffers are read before a call returns. Thread-safety: any thread. The
/// lock is taken before the lane's own. Source: ADR 53.
final class Outbox {
  /// Copying this much costs less than a message of its own, with its system calls and wake-ups.
  static final int COPIED_BYTES_MAX = 32 << 10;

  private static final ByteBuffer[] NO_BYTES = {};

  /// Each thread has its own, so that no header waits for another thread's.
  private static final ThreadLocal<ByteBuffer> HEADERS =
      ThreadLocal.withInitial(() -> ByteBuffer.allocate(ReplicationCodec.HEADER_BYTES_MAX));

  /// A lane of the transport.
  interface Lane {
    Offer offer(ByteBuffer header, ByteBuffer... parts);

    void whenWritable(Runnable task);
  }

  private final Lane lane;
  private final BooleanSupplier mayUseEnvelopes;
  private final EnvelopeBuilder pending;
  private final Runnable drain = this::drain;
  private final AtomicBoolean isAwaitingRoom = new AtomicBoolean();

  /// Whether the lane has refused what is pending. Written under the lock.
  private volatile boolean isRefused;

  private boolean isClosed;

  /// @param sizeBytesMax of what is pending; the lane must take a message of this size
  Outbox(Lane lane, int sizeBytesMax, BooleanSupplier mayUseEnvelopes) {
    this.lane = lane;
    this.mayUseEnvelopes = mayUseEnvelopes;
    pending = new EnvelopeBuilder(sizeBytesMax);
  }

  /// Encodes a message into a buffer that is valid until the calling thread's next call.
  static ByteBuffer header(ReplicationMessage message) {
    int sizeBytes = ReplicationCodec.sizeBytesMax(message);
    ByteBuffer header =
        sizeBytes <= ReplicationCodec.HEADER_BYTES_MAX
            ? HEADERS.get().clear()
            : ByteBuffer.allocate(sizeBytes);
    ReplicationCodec.encode(message, header);
    return header.flip();
  }

  /// Sends a message and the bytes that follow it, by the end of the calling thread's round.
  Offer offer(ReplicationMessage message, ByteBuffer... bytes) {
    Round round = Round.current();
    boolean mayUseEnvelope = mayUseEnvelopes.getAsBoolean();
    boolean mayWait = mayUseEnvelope ? isSmall(bytes) : EnvelopeBuilder.isList(message);
    if (round == null || !mayWait) {
      return offerNow(header(message), bytes);
    }
    Offer offer = add(message, bytes, mayUseEnvelope);
    round.defer(drain);
    return offer;
  }

  private static boolean isSmall(ByteBuffer[] bytes) {
    long sizeBytes = 0;
    for (ByteBuffer each : bytes) {
      sizeBytes += each.remaining();
    }
    return sizeBytes <= COPIED_BYTES_MAX;
  }

  private synchronized Offer add(
      ReplicationMessage message, ByteBuffer[] bytes, boolean mayUseEnvelope) {
    boolean isHeldBack = isClosed || (isRefused && bytes.length > 0);
    if (!isHeldBack && pending.tryAdd(message, bytes, mayUseEnvelope)) {
      return Offer.SENT;
    }
    Offer offer = sendPending();
    if (offer != Offer.SENT || pending.tryAdd(message, bytes, mayUseEnvelope)) {
      return offer;
    }
    return lane.offer(header(message), bytes);
  }

  /// Sends what is pending, and then these bytes as a message of their own.
  Offer offerNow(ByteBuffer header, ByteBuffer... bytes) {
    Offer offer;
    synchronized (this) {
      offer = sendPending();
      if (offer == Offer.SENT) {
        offer = lane.offer(header, bytes);
      }
    }
    awaitRoomIfRefused();
    return offer;
  }

  private void drain() {
    synchronized (this) {
      var _ = sendPending();
    }
    awaitRoomIfRefused();
  }

  /// @return [Offer#SENT] if nothing is pending any more
  private Offer sendPending() {
    if (isClosed) {
      return Offer.NOT_CONNECTED;
    }
    if (pending.isEmpty()) {
      return Offer.SENT;
    }
    Offer offer = lane.offer(pending.bytes(), NO_BYTES);
    isRefused = offer == Offer.BACK_PRESSURED || offer == Offer.NOT_CONNECTED;
    if (!isRefused) {
      pending.clear();
    }
    return offer;
  }

  /// Called without the lock, because a closed transport runs all waiting tasks in this call.
  private void awaitRoomIfRefused() {
    if (isRefused && isAwaitingRoom.compareAndSet(false, true)) {
      lane.whenWritable(
          () -> {
            isAwaitingRoom.set(false);
            drain();
          });
    }
  }

  /// Drops what is pending, because the session is lost. Nothing is sent after this returns.
  synchronized void close() {
    isClosed = true;
    isRefused = false;
    pending.clear();
  }
}
