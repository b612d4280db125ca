package io.floe.actors.replication;

import io.floe.model.NodeId;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// A received envelope whose appends go to different replicas without being copied. It returns to
/// the transport when its receiver and all its parts have released it.
///
/// The whole envelope counts against its lane's budget until then. A few small parts that wait
/// could therefore stop the lane for every segment, so a part that has to wait is copied out.
///
/// Thread-safety: any thread may release; a part is used by one thread at a time.
final class SharedEnvelope {
  /// What a copy counts for besides its bytes.
  private static final int COPY_OVERHEAD_BYTES = 128;

  private final Received whole;
  private final AtomicLong copyBytesLeft;
  private final AtomicInteger holders = new AtomicInteger(1);

  /// @param copyBytesLeft the memory that the node has left for copied parts
  SharedEnvelope(Received whole, AtomicLong copyBytesLeft) {
    this.whole = whole;
    this.copyBytesLeft = copyBytesLeft;
  }

  /// Returns a view of the envelope as a message of its own. Call it before [#release].
  Received part(ByteBuffer view) {
    holders.incrementAndGet();
    return new Part(view);
  }

  void release() {
    if (holders.decrementAndGet() == 0) {
      whole.release();
    }
  }

  /// Copies bytes that are a part of an envelope, so that they no longer hold it. Earlier results
  /// of [Received#bytes] become invalid.
  ///
  /// When the memory for copies is used up, the part keeps its envelope. The lane's budget then
  /// holds the sender back, which bounds the memory while the whole store is slow.
  static void unpin(Received bytes) {
    if (bytes instanceof Part part) {
      part.unpin();
    }
  }

  private final class Part implements Received {
    private final AtomicBoolean isReleased = new AtomicBoolean();
    private ByteBuffer bytes;

    /// Zero until it is copied.
    private long chargedBytes;

    Part(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    void unpin() {
      long charge = (long) bytes().remaining() + COPY_OVERHEAD_BYTES;
      if (chargedBytes > 0) {
        return;
      }
      if (copyBytesLeft.addAndGet(-charge) < 0) {
        copyBytesLeft.addAndGet(charge);
        return;
      }
      chargedBytes = charge;
      bytes = ByteBuffer.allocate(bytes.remaining()).put(bytes).flip();
      SharedEnvelope.this.release();
    }

    @Override
    public ByteBuffer bytes() {
      if (isReleased.get()) {
        throw new IllegalStateException("the message was released");
      }
      return bytes;
    }

    @Override
    public void release() {
      if (!isReleased.compareAndSet(false, true)) {
        throw new IllegalStateException("the message is already released");
      }
      if (chargedBytes > 0) {
        copyBytesLeft.addAndGet(chargedBytes);
      } else {
        SharedEnvelope.this.release();
      }
    }

    @Override
    public NodeId peer() {
      return whole.peer();
    }

    @Override
    public StreamKind stream() {
      return whole.stream();
    }

    @Override
    public long sessionNumber() {
      return whole.sessionNumber();
    }
  }
}
