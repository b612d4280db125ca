package io.floe.consensus.replication.message;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/// Several replication messages in one message of the transport. Sent from feature level 6;
/// [EnvelopeBuilder] writes it.
///
/// ```
///   0         1      2           6
///   +---------+------+-----------+------------------------+-----------+---
///   | version | type | length(4) | message and its bytes, | length(4) | …
///   |    1    |  24  |           | as if it came alone    |           |
///   +---------+------+-----------+------------------------+-----------+---
/// ```
///
/// Lengths are little-endian. An envelope holds at least one message, and no other envelope.
///
/// Thread-safety: stateless.
public final class Envelope {
  static final int HEADER_BYTES = 2;
  static final int LENGTH_BYTES = Integer.BYTES;

  private Envelope() {}

  /// One message of an envelope.
  ///
  /// @param bytes a view of the envelope; what follows the message lies between position and limit
  public record Part(ReplicationMessage message, ByteBuffer bytes) {}

  /// Whether the remaining bytes begin as an envelope does.
  public static boolean isEnvelope(ByteBuffer buffer) {
    int at = buffer.position();
    return buffer.remaining() >= HEADER_BYTES
        && buffer.get(at) == ReplicationCodec.VERSION
        && buffer.get(at + 1) == ReplicationCodec.ENVELOPE;
  }

  /// Reads all messages, in their order. The buffer is not changed, and no batch is copied.
  ///
  /// Errors: [MalformedMessage] if any of them is malformed, so that none is delivered.
  public static List<Part> decode(ByteBuffer buffer) {
    if (!isEnvelope(buffer)) {
      throw new MalformedMessage("not an envelope");
    }
    ByteBuffer in = buffer.slice().order(ByteOrder.LITTLE_ENDIAN).position(HEADER_BYTES);
    List<Part> parts = new ArrayList<>();
    do {
      int at = in.position();
      try {
        parts.add(part(in));
      } catch (MalformedMessage e) {
        throw new MalformedMessage(
            "message %d of an envelope of %d bytes, at byte %d: %s"
                .formatted(parts.size() + 1, in.limit(), at, e.getMessage()),
            e);
      }
    } while (in.hasRemaining());
    return parts;
  }

  private static Part part(ByteBuffer in) {
    if (in.remaining() < LENGTH_BYTES) {
      throw new MalformedMessage("the length is missing");
    }
    int length = in.getInt();
    if (length < 1 || length > in.remaining()) {
      throw new MalformedMessage("length " + length + " is not 1 to " + in.remaining());
    }
    ByteBuffer bytes = in.slice(in.position(), length);
    in.position(in.position() + length);
    return new Part(ReplicationCodec.decode(bytes), bytes);
  }
}
