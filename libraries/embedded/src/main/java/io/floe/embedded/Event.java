package io.floe.embedded;

import io.floe.model.bytes.FormatVersion;
import io.floe.storage.StoreException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// One change of the [Catalog], as it lies in the log's own segment: a record whose value is
///
/// ```
///   0      1
///   +------+--------------------------------------------------------------------
///   | kind | 1 TOPIC    id(16) name        3 SEALED   topic(16) segment(8) base(8) end(8)
///   |      | 2 DROPPED  id(16)             4 DELETED  topic(16) segment(8)
///   |      | 5 CURSOR   topic(16) offset(8) name      6 OPENED  epoch(4) nextSegment(8)
///   +------+--------------------------------------------------------------------
///   name   as Java's modified UTF-8, with its length(2)
/// ```
///
/// These kinds are format version 1. An event of a later version begins with kind 0, followed by
/// the version in one byte.
///
/// Big-endian. Each says what is, not what changes: applied twice, or again after newer ones of a
/// segment that follows, the outcome is the same.
sealed interface Event {
  FormatVersion VERSION = new FormatVersion("embedded log catalog", 1);

  record TopicMade(UUID id, String name) implements Event {}

  record TopicDropped(UUID id) implements Event {}

  record SegmentSealed(UUID topic, long segment, long baseOffset, long endOffset)
      implements Event {}

  record SegmentDeleted(UUID topic, long segment) implements Event {}

  record CursorMoved(UUID topic, String name, long offset) implements Event {}

  /// The log was opened.
  ///
  /// @param nextSegment no segment of this or a higher id was ever made before
  record Opened(int epoch, long nextSegment) implements Event {}

  default ByteBuffer encode() {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      switch (this) {
        case TopicMade e -> {
          id(out, 1, e.id());
          out.writeUTF(e.name());
        }
        case TopicDropped e -> id(out, 2, e.id());
        case SegmentSealed e -> {
          id(out, 3, e.topic());
          out.writeLong(e.segment());
          out.writeLong(e.baseOffset());
          out.writeLong(e.endOffset());
        }
        case SegmentDeleted e -> {
          id(out, 4, e.topic());
          out.writeLong(e.segment());
        }
        case CursorMoved e -> {
          id(out, 5, e.topic());
          out.writeLong(e.offset());
          out.writeUTF(e.name());
        }
        case Opened e -> {
          out.writeByte(6);
          out.writeInt(e.epoch());
          out.writeLong(e.nextSegment());
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private static void id(DataOutputStream out, int kind, UUID id) throws IOException {
    out.writeByte(kind);
    out.writeLong(id.getMostSignificantBits());
    out.writeLong(id.getLeastSignificantBits());
  }

  private static UUID id(DataInputStream in) throws IOException {
    return new UUID(in.readLong(), in.readLong());
  }

  /// Reads one.
  ///
  /// @param source where the event is stored, for errors
  /// @throws IOException for an event that is cut short
  /// @throws StoreException UNSUPPORTED_VERSION
  static Event decode(ByteBuffer value, Object source) throws IOException, StoreException {
    byte[] bytes = new byte[value.remaining()];
    value.duplicate().get(bytes);
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    int kind = in.readByte();
    return switch (kind) {
      case 0 ->
          throw StoreException.unsupported(source, VERSION.unsupported(in.readUnsignedByte()));
      case 1 -> new TopicMade(id(in), in.readUTF());
      case 2 -> new TopicDropped(id(in));
      case 3 -> new SegmentSealed(id(in), in.readLong(), in.readLong(), in.readLong());
      case 4 -> new SegmentDeleted(id(in), in.readLong());
      case 5 -> {
        UUID id = id(in);
        long offset = in.readLong();
        yield new CursorMoved(id, in.readUTF(), offset);
      }
      case 6 -> new Opened(in.readInt(), in.readLong());
      default -> throw StoreException.unsupported(source, VERSION.undefined("event kind " + kind));
    };
  }
}
