package io.floe.consensus.replication.message;

import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermark;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermarks;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/// Collects messages, in order, into one message of the transport.
///
/// Adjacent [Acks] of one store, and adjacent [HighWatermarks], are merged into one list, which
/// every release reads. A single message is sent as it is, and several as an [Envelope].
///
/// Ownership: the bytes of a message are copied. The buffer grows as needed, up to the limit, and
/// is reused. Thread-safety: none.
public final class EnvelopeBuilder {
  private static final int INITIAL_BYTES = 4 << 10;

  private final int sizeBytesMax;
  private ByteBuffer out = ByteBuffer.allocate(0);
  private int count;

  private @Nullable ReplicationMessage last;
  private int lastAt;

  /// The elements of the last message, if it is a list. They end the buffer.
  private int lastElements;

  public EnvelopeBuilder(int sizeBytesMax) {
    this.sizeBytesMax = sizeBytesMax;
  }

  /// Whether messages of this type can be merged without an envelope.
  public static boolean isList(ReplicationMessage message) {
    return message instanceof Acks || message instanceof HighWatermarks;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /// Adds a message and the remaining bytes of each buffer, whose positions do not change.
  ///
  /// @param mayUseEnvelope whether the receiver reads envelopes
  /// @return false if it does not fit, or would need an envelope; nothing is added then
  public boolean tryAdd(ReplicationMessage message, ByteBuffer[] bytes, boolean mayUseEnvelope) {
    if (continuesLast(message)) {
      return tryMerge(message);
    }
    if (count > 0 && !mayUseEnvelope) {
      return false;
    }
    long neededBytes =
        (long) Envelope.HEADER_BYTES
            + Envelope.LENGTH_BYTES
            + ReplicationCodec.sizeBytesMax(message);
    for (ByteBuffer each : bytes) {
      neededBytes += each.remaining();
    }
    if (!tryReserve(neededBytes)) {
      return false;
    }
    if (count == 0) {
      out.clear().put((byte) ReplicationCodec.VERSION).put((byte) ReplicationCodec.ENVELOPE);
    }
    // The position moves last, so that an exception leaves no partial message.
    int at = out.position();
    ByteBuffer part = out.duplicate().position(at + Envelope.LENGTH_BYTES);
    ReplicationCodec.encode(message, part);
    int end = part.position();
    for (ByteBuffer each : bytes) {
      out.put(end, each, each.position(), each.remaining());
      end += each.remaining();
    }
    out.position(end);
    count++;
    last = message;
    lastAt = at;
    lastElements = elements(message);
    writeLastLength();
    return true;
  }

  private boolean continuesLast(ReplicationMessage message) {
    boolean isSameList =
        switch (message) {
          case Acks acks ->
              last instanceof Acks before
                  && before.store().equals(acks.store())
                  && before.life() == acks.life();
          case HighWatermarks _ -> last instanceof HighWatermarks;
          default -> false;
        };
    return isSameList && lastElements + elements(message) <= ReplicationCodec.SEGMENTS_MAX;
  }

  private static int elements(ReplicationMessage message) {
    return switch (message) {
      case Acks acks -> acks.segments().size();
      case HighWatermarks marks -> marks.segments().size();
      default -> 0;
    };
  }

  private boolean tryMerge(ReplicationMessage message) {
    int elements = elements(message);
    if (!tryReserve((long) elements * ReplicationCodec.PAIR_BYTES)) {
      return false;
    }
    int countAt = out.position() - lastElements * ReplicationCodec.PAIR_BYTES - Short.BYTES;
    if (message instanceof Acks acks) {
      for (DurableEnd each : acks.segments()) {
        ReplicationCodec.element(out, each);
      }
    } else if (message instanceof HighWatermarks marks) {
      for (HighWatermark each : marks.segments()) {
        ReplicationCodec.element(out, each);
      }
    }
    lastElements += elements;
    out.putShort(countAt, (short) lastElements);
    writeLastLength();
    return true;
  }

  private void writeLastLength() {
    out.putInt(lastAt, out.position() - lastAt - Envelope.LENGTH_BYTES);
  }

  private boolean tryReserve(long moreBytes) {
    long neededBytes = out.position() + moreBytes;
    if (neededBytes > sizeBytesMax) {
      return false;
    }
    if (neededBytes > out.capacity()) {
      int capacity = (int) Math.min(sizeBytesMax, Math.max(INITIAL_BYTES, 2 * neededBytes));
      out = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN).put(out.flip());
    }
    return true;
  }

  /// A view of what is to be sent, valid until the next change. The builder must not be empty.
  public ByteBuffer bytes() {
    int from = count == 1 ? Envelope.HEADER_BYTES + Envelope.LENGTH_BYTES : 0;
    return out.slice(from, out.position() - from);
  }

  public void clear() {
    out.clear();
    count = 0;
    last = null;
  }
}
