package io.floe.gateway.walrus;

import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.TopicId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// What a node that has a client asks of the node that writes the topic.
///
/// ```
///   0         1      2        18
///   +---------+------+--------+------------------------------------------------------
///   | version | kind | topic  | APPEND  batch…
///   |    1    |      |  (16)  | GET     holder sequence(8) receipt(8) moves(8)
///   +---------+------+--------+ SETTLE  holder offset(8) moves(8) received(1)
///                             | FETCH   segment(8) offset(8)
///                             | MOVE    offset(8)
///                             +------------------------------------------------------
///   holder   node(4) process(8) connection(8)
/// ```
///
/// Big-endian.
sealed interface WriterRequest {
  byte VERSION = 1;
  long NO_RECEIPT = -1;

  TopicId topic();

  /// Append one whole batch.
  record Append(TopicId topic, ByteBuffer batch) implements WriterRequest {}

  /// Hand out the next record.
  ///
  /// @param sequence grows with each call of the holder: an older call that comes late is refused
  /// @param receipt offset of the last record that arrived, or [#NO_RECEIPT]; whatever else the
  ///   holder was given comes back
  /// @param moves of that record's [Delivery]
  record Get(TopicId topic, Holder holder, long sequence, long receipt, long moves)
      implements WriterRequest {}

  /// A record has arrived, or will not.
  ///
  /// @param moves of its [Delivery]
  record Settle(TopicId topic, Holder holder, long offset, long moves, boolean isReceived)
      implements WriterRequest {}

  /// Read a record, without the cursor.
  record Fetch(TopicId topic, long segment, long offset) implements WriterRequest {}

  /// Put the cursor somewhere, whatever is on its way.
  record Move(TopicId topic, long offset) implements WriterRequest {}

  default ByteBuffer encode() {
    int restBytes = this instanceof Append append ? append.batch().remaining() : 64;
    ByteBuffer out = ByteBuffer.allocate(18 + restBytes);
    UUID id = topic().value();
    byte kind =
        switch (this) {
          case Append _ -> 1;
          case Get _ -> 2;
          case Settle _ -> 3;
          case Fetch _ -> 4;
          case Move _ -> 5;
        };
    out.put(VERSION)
        .put(kind)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits());
    switch (this) {
      case Append append -> out.put(append.batch().duplicate());
      case Get get ->
          put(out, get.holder())
              .putLong(get.sequence())
              .putLong(get.receipt())
              .putLong(get.moves());
      case Settle settle ->
          put(out, settle.holder())
              .putLong(settle.offset())
              .putLong(settle.moves())
              .put((byte) (settle.isReceived() ? 1 : 0));
      case Fetch fetch -> out.putLong(fetch.segment()).putLong(fetch.offset());
      case Move move -> out.putLong(move.offset());
    }
    return out.flip();
  }

  private static ByteBuffer put(ByteBuffer out, Holder holder) {
    return out.putInt(holder.node().value())
        .putLong(holder.process().value())
        .putLong(holder.connection());
  }

  /// Reads one.
  ///
  /// @throws IllegalArgumentException for anything that [#encode] did not write
  static WriterRequest decode(ByteBuffer in) {
    try {
      byte version = in.get();
      if (version != VERSION) {
        throw new IllegalArgumentException("version " + version + ", not " + VERSION);
      }
      byte kind = in.get();
      TopicId topic = new TopicId(new UUID(in.getLong(), in.getLong()));
      return switch (kind) {
        case 1 -> new Append(topic, in.slice());
        case 2 -> new Get(topic, holder(in), in.getLong(), in.getLong(), in.getLong());
        case 3 -> new Settle(topic, holder(in), in.getLong(), in.getLong(), in.get() == 1);
        case 4 -> new Fetch(topic, in.getLong(), in.getLong());
        case 5 -> new Move(topic, in.getLong());
        default -> throw new IllegalArgumentException("kind " + kind);
      };
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("it ends early", e);
    }
  }

  private static Holder holder(ByteBuffer in) {
    return new Holder(new NodeId(in.getInt()), new ProcessIncarnation(in.getLong()), in.getLong());
  }
}
