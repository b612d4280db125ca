package io.floe.consensus.replication.message;

import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.AskSummary;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.consensus.replication.message.ReplicationMessage.Fence;
import io.floe.consensus.replication.message.ReplicationMessage.FenceRefused;
import io.floe.consensus.replication.message.ReplicationMessage.FenceReport;
import io.floe.consensus.replication.message.ReplicationMessage.Fenced;
import io.floe.consensus.replication.message.ReplicationMessage.Fetch;
import io.floe.consensus.replication.message.ReplicationMessage.FetchRefused;
import io.floe.consensus.replication.message.ReplicationMessage.FetchTable;
import io.floe.consensus.replication.message.ReplicationMessage.Fetched;
import io.floe.consensus.replication.message.ReplicationMessage.FetchedTable;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermark;
import io.floe.consensus.replication.message.ReplicationMessage.HighWatermarks;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipCheck;
import io.floe.consensus.replication.message.ReplicationMessage.LeadershipReply;
import io.floe.consensus.replication.message.ReplicationMessage.Nack;
import io.floe.consensus.replication.message.ReplicationMessage.Recover;
import io.floe.consensus.replication.message.ReplicationMessage.RecoverFailed;
import io.floe.consensus.replication.message.ReplicationMessage.Recovered;
import io.floe.consensus.replication.message.ReplicationMessage.Status;
import io.floe.consensus.replication.message.ReplicationMessage.Summary;
import io.floe.consensus.replication.message.ReplicationMessage.WithBytes;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.WriterId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// The bytes of messages.
///
/// ```
///   0         1      2
///   +---------+------+---------------------+-----------------------------------+
///   | version | type | fields in the order | bytes that follow, of messages    |
///   |    1    |      | of the record       | that are WithBytes                |
///   +---------+------+---------------------+-----------------------------------+
///
///   list         count(2) element…
///   enum         ordinal(1)            boolean  0 or 1 (1)
///   description  topic(16) index(4) id(8) epoch(4) base(8) node(4) process(8) ackQuorum(1)
///                replicas: count(1) { node(4) incarnation(8) }…
/// ```
///
/// All numbers are little-endian. Enums may only grow at their end.
///
/// Thread-safety: stateless. Errors: [MalformedMessage] from [#decode] for anything that [#encode]
/// did not write; what is read never decides how much is allocated before so many bytes are there.
public final class ReplicationCodec {
  public static final int VERSION = 1;

  /// Elements of one [HighWatermarks] or [Acks].
  public static final int SEGMENTS_MAX = 4_000;

  /// Bytes of a header that has no list: a buffer of this size takes any message but those.
  public static final int HEADER_BYTES_MAX = 1_024;

  private static final int REPLICA_BYTES = 12;
  static final int PAIR_BYTES = 16;

  private static final int APPEND = 1;
  private static final int HIGH_WATERMARKS = 2;
  private static final int ACKS = 3;
  private static final int NACK = 4;
  private static final int FENCED = 5;
  private static final int ASK_STATUS = 6;
  private static final int STATUS = 7;
  private static final int FENCE = 8;
  private static final int FENCE_REPORT = 9;
  private static final int FENCE_REFUSED = 10;
  private static final int RECOVER = 11;
  private static final int RECOVERED = 12;
  private static final int RECOVER_FAILED = 13;
  private static final int LEADERSHIP_CHECK = 14;
  private static final int LEADERSHIP_REPLY = 15;
  private static final int FETCH = 16;
  private static final int FETCHED = 17;
  private static final int FETCH_REFUSED = 18;
  private static final int FETCH_TABLE = 19;
  private static final int FETCHED_TABLE = 20;
  private static final int ASK_SUMMARY = 21;
  private static final int SUMMARY = 22;

  /// A [Status] with its `doubtEnd`, which [#STATUS] lacks. Only from feature level 6.
  private static final int STATUS_IN_DOUBT = 23;

  /// Several messages; see [Envelope]. Only from feature level 6.
  static final int ENVELOPE = 24;

  /// Only from feature level 12.
  private static final int APPEND_STUBS = 25;

  private ReplicationCodec() {}

  /// An upper bound of what [#encode] writes.
  public static int sizeBytesMax(ReplicationMessage message) {
    return switch (message) {
      case HighWatermarks m -> 8 + m.segments().size() * PAIR_BYTES;
      case Acks m -> 24 + m.segments().size() * PAIR_BYTES;
      case FenceReport m -> 80 + (m.damaged().size() + m.inDoubt().size()) * PAIR_BYTES;
      default -> HEADER_BYTES_MAX;
    };
  }

  /// Writes a header at the buffer's position and moves it behind.
  ///
  /// Errors: `BufferOverflowException` when there is no room; see [#sizeBytesMax].
  public static void encode(ReplicationMessage message, ByteBuffer buffer) {
    ByteBuffer out = buffer.slice().order(ByteOrder.LITTLE_ENDIAN);
    out.put((byte) VERSION);
    switch (message) {
      case Append m -> append(out, APPEND, m);
      case ReplicationMessage.AppendStubs(Append frame, BlockRef block) ->
          append(out, APPEND_STUBS, frame)
              .putInt(block.origin().value())
              .putLong(block.parcel())
              .putLong(block.sweep())
              .putLong(block.nonce())
              .putInt(block.position())
              .putInt(block.sizeBytes())
              .putInt(block.crc());
      case HighWatermarks m -> {
        count(out.put((byte) HIGH_WATERMARKS), m.segments().size(), SEGMENTS_MAX);
        for (HighWatermark each : m.segments()) {
          element(out, each);
        }
      }
      case Acks m -> {
        out.put((byte) ACKS).putLong(m.store().value()).putLong(m.life());
        count(out, m.segments().size(), SEGMENTS_MAX);
        for (DurableEnd each : m.segments()) {
          element(out, each);
        }
      }
      case Nack m ->
          store(segment(out, NACK, m.segment()), m.store())
              .putLong(m.life())
              .putLong(m.acceptedEnd())
              .put(code(m.reason()));
      case Fenced m -> store(segment(out, FENCED, m.segment()), m.store()).putLong(m.attempt());
      case AskStatus m -> segment(out, ASK_STATUS, m.segment()).putInt(m.epoch());
      case Status m -> {
        boolean isInDoubt = m.doubtEnd() != 0;
        store(segment(out, isInDoubt ? STATUS_IN_DOUBT : STATUS, m.segment()), m.store())
            .putLong(m.life())
            .putLong(m.durableEnd())
            .putLong(m.acceptedEnd())
            .putLong(m.fencedAttempt())
            .put((byte) (m.isReady() ? 1 : 0));
        if (isInDoubt) {
          out.putLong(m.doubtEnd());
        }
      }
      case Fence m -> {
        description(out.put((byte) FENCE), m.description());
        out.putLong(m.attempt()).putLong(m.metadataVersion());
      }
      case FenceReport m -> {
        store(segment(out, FENCE_REPORT, m.segment()), m.store())
            .putLong(m.attempt())
            .putLong(m.endOffset())
            .putLong(m.digest())
            .putLong(m.recordedEnd());
        ranges(out, m.damaged());
        ranges(out, m.inDoubt());
        out.putLong(m.highWatermark());
      }
      case FenceRefused m ->
          store(segment(out, FENCE_REFUSED, m.segment()), m.store())
              .putLong(m.attempt())
              .put(code(m.reason()))
              .putLong(m.higherAttempt());
      case Recover m -> {
        description(out.put((byte) RECOVER), m.description());
        out.putLong(m.attempt())
            .putLong(m.endOffset())
            .putLong(m.digest())
            .putInt(m.source().value());
      }
      case Recovered m ->
          store(segment(out, RECOVERED, m.segment()), m.store())
              .putLong(m.attempt())
              .putLong(m.endOffset())
              .putLong(m.digest());
      case RecoverFailed m ->
          store(segment(out, RECOVER_FAILED, m.segment()), m.store())
              .putLong(m.attempt())
              .putInt(m.source().value())
              .put(code(m.reason()));
      case LeadershipCheck m ->
          segment(out, LEADERSHIP_CHECK, m.segment()).putInt(m.epoch()).putLong(m.nonce());
      case LeadershipReply m ->
          store(segment(out, LEADERSHIP_REPLY, m.segment()), m.store())
              .putLong(m.nonce())
              .putLong(m.fencedAttempt());
      case Fetch m ->
          request(out, FETCH, m.requestId(), m.segment())
              .putLong(m.fromOffset())
              .putLong(m.toOffset())
              .putInt(m.maxBytes())
              .put((byte) (m.isRecovery() ? 1 : 0));
      case Fetched m ->
          request(out, FETCHED, m.requestId(), m.segment())
              .putLong(m.fromOffset())
              .putLong(m.nextOffset())
              .putLong(m.highWatermark())
              .putLong(m.digest());
      case FetchRefused m ->
          request(out, FETCH_REFUSED, m.requestId(), m.segment())
              .put(code(m.reason()))
              .putLong(m.nextOffset());
      case FetchTable m -> request(out, FETCH_TABLE, m.requestId(), m.segment());
      case FetchedTable m ->
          request(out, FETCHED_TABLE, m.requestId(), m.segment())
              .putInt(m.position())
              .putInt(m.totalBytes());
      case AskSummary m -> request(out, ASK_SUMMARY, m.requestId(), m.segment());
      case Summary m ->
          request(out, SUMMARY, m.requestId(), m.segment())
              .putLong(m.sizeBytes())
              .putLong(m.maxTimestamp());
    }
    buffer.position(buffer.position() + out.position());
  }

  private static ByteBuffer append(ByteBuffer out, int type, Append frame) {
    return segment(out, type, frame.segment())
        .putInt(frame.epoch())
        .putLong(frame.baseOffset())
        .putLong(frame.endOffset())
        .putLong(frame.digestBefore())
        .putLong(frame.digest())
        .putLong(frame.highWatermark());
  }

  static void element(ByteBuffer out, HighWatermark mark) {
    out.putLong(mark.segment().value()).putLong(mark.highWatermark());
  }

  static void element(ByteBuffer out, DurableEnd end) {
    out.putLong(end.segment().value()).putLong(end.endOffset());
  }

  /// The order of an enum's values is part of the wire format: they may only grow at the end.
  @SuppressWarnings("EnumOrdinal")
  private static byte code(Enum<?> value) {
    return (byte) value.ordinal();
  }

  /// Reads a header from the buffer's position to its limit, and moves the position to where the
  /// bytes that follow begin; to the limit when none do.
  ///
  /// Errors: [MalformedMessage]; the position is anywhere then.
  public static ReplicationMessage decode(ByteBuffer buffer) {
    ByteBuffer slice = buffer.slice();
    Reader in = new Reader(slice.order(ByteOrder.LITTLE_ENDIAN));
    int version = in.u8();
    if (version != VERSION) {
      throw new MalformedMessage("version " + version + "; this program reads " + VERSION);
    }
    ReplicationMessage message = valid(() -> message(in.u8(), in));
    int rest = slice.remaining();
    if (message instanceof WithBytes) {
      if (rest == 0) {
        throw new MalformedMessage("no bytes after " + message);
      }
    } else if (rest > 0) {
      throw new MalformedMessage(rest + " bytes too many after " + message);
    }
    buffer.position(buffer.position() + slice.position());
    return message;
  }

  private static ReplicationMessage message(int type, Reader in) {
    return switch (type) {
      case APPEND -> append(in);
      case APPEND_STUBS ->
          new ReplicationMessage.AppendStubs(
              append(in),
              new BlockRef(in.node(), in.i64(), in.i64(), in.i64(), in.i32(), in.i32(), in.i32()));
      case HIGH_WATERMARKS -> highWatermarks(in);
      case ACKS -> acks(in);
      case NACK ->
          new Nack(in.segment(), in.store(), in.i64(), in.offset(), in.oneOf(Nack.Reason.values()));
      case FENCED -> new Fenced(in.segment(), in.store(), in.offset());
      case ASK_STATUS -> new AskStatus(in.segment(), in.i32());
      case STATUS, STATUS_IN_DOUBT ->
          new Status(
              in.segment(),
              in.store(),
              in.i64(),
              in.offset(),
              in.offset(),
              in.offset(),
              in.flag(),
              type == STATUS ? 0 : in.offset());
      case FENCE -> new Fence(in.description(), in.offset(), in.offset());
      case FENCE_REPORT ->
          new FenceReport(
              in.segment(),
              in.store(),
              in.offset(),
              in.offset(),
              in.i64(),
              in.offset(),
              in.ranges(),
              in.ranges(),
              in.offset());
      case FENCE_REFUSED ->
          new FenceRefused(
              in.segment(),
              in.store(),
              in.offset(),
              in.oneOf(FenceRefused.Reason.values()),
              in.offset());
      case RECOVER -> new Recover(in.description(), in.offset(), in.offset(), in.i64(), in.node());
      case RECOVERED -> new Recovered(in.segment(), in.store(), in.offset(), in.offset(), in.i64());
      case RECOVER_FAILED ->
          new RecoverFailed(
              in.segment(),
              in.store(),
              in.offset(),
              in.node(),
              in.oneOf(RecoverFailed.Reason.values()));
      case LEADERSHIP_CHECK -> new LeadershipCheck(in.segment(), in.i32(), in.i64());
      case LEADERSHIP_REPLY -> new LeadershipReply(in.segment(), in.store(), in.i64(), in.offset());
      case FETCH ->
          new Fetch(in.i64(), in.segment(), in.offset(), in.offset(), in.size(), in.flag());
      case FETCHED -> fetched(in);
      case FETCH_REFUSED ->
          new FetchRefused(
              in.i64(), in.segment(), in.oneOf(FetchRefused.Reason.values()), in.offset());
      case FETCH_TABLE -> new FetchTable(in.i64(), in.segment());
      case FETCHED_TABLE -> fetchedTable(in);
      case ASK_SUMMARY -> new AskSummary(in.i64(), in.segment());
      case SUMMARY -> new Summary(in.i64(), in.segment(), in.offset(), in.offset());
      case ENVELOPE -> throw new MalformedMessage("an envelope where a single message must be");
      default -> throw new MalformedMessage("unknown type " + type);
    };
  }

  private static Append append(Reader in) {
    Append append =
        new Append(
            in.segment(), in.i32(), in.offset(), in.offset(), in.i64(), in.i64(), in.offset());
    if (append.endOffset() <= append.baseOffset()) {
      throw new MalformedMessage("nothing to append: " + append);
    }
    return append;
  }

  private static Fetched fetched(Reader in) {
    Fetched fetched =
        new Fetched(in.i64(), in.segment(), in.offset(), in.offset(), in.offset(), in.i64());
    if (fetched.nextOffset() <= fetched.fromOffset()) {
      throw new MalformedMessage("nothing fetched: " + fetched);
    }
    return fetched;
  }

  private static FetchedTable fetchedTable(Reader in) {
    FetchedTable table = new FetchedTable(in.i64(), in.segment(), in.size(), in.size());
    if (in.remaining() > table.totalBytes() - table.position()) {
      throw new MalformedMessage(in.remaining() + " bytes do not fit " + table);
    }
    return table;
  }

  private static HighWatermarks highWatermarks(Reader in) {
    int count = in.count(PAIR_BYTES);
    List<HighWatermark> segments = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      segments.add(new HighWatermark(in.segment(), in.offset()));
    }
    return new HighWatermarks(segments);
  }

  private static Acks acks(Reader in) {
    StoreIncarnation store = in.store();
    long life = in.i64();
    int count = in.count(PAIR_BYTES);
    List<DurableEnd> segments = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      segments.add(new DurableEnd(in.segment(), in.offset()));
    }
    return new Acks(store, life, segments);
  }

  /// Records refuse what cannot be by an `IllegalArgumentException`.
  private static <T> T valid(Supplier<T> read) {
    try {
      return read.get();
    } catch (IllegalArgumentException invalid) {
      throw new MalformedMessage(String.valueOf(invalid.getMessage()), invalid);
    }
  }

  private static ByteBuffer segment(ByteBuffer out, int type, SegmentId segment) {
    return out.put((byte) type).putLong(segment.value());
  }

  private static ByteBuffer request(ByteBuffer out, int type, long requestId, SegmentId segment) {
    return out.put((byte) type).putLong(requestId).putLong(segment.value());
  }

  private static ByteBuffer store(ByteBuffer out, StoreIncarnation store) {
    return out.putLong(store.value());
  }

  private static void count(ByteBuffer out, int count, int max) {
    if (count > max) {
      throw new IllegalArgumentException(count + " elements are more than " + max);
    }
    out.putShort((short) count);
  }

  private static void ranges(ByteBuffer out, List<OffsetRange> ranges) {
    count(out, ranges.size(), SEGMENTS_MAX);
    for (OffsetRange range : ranges) {
      out.putLong(range.from()).putLong(range.to());
    }
  }

  private static void description(ByteBuffer out, SegmentDescription segment) {
    UUID topic = segment.partition().topic().value();
    out.putLong(topic.getMostSignificantBits())
        .putLong(topic.getLeastSignificantBits())
        .putInt(segment.partition().index())
        .putLong(segment.id().value())
        .putInt(segment.epoch())
        .putLong(segment.baseOffset())
        .putInt(segment.writer().node().value())
        .putLong(segment.writer().incarnation().value())
        .put((byte) segment.ackQuorum())
        .put((byte) segment.replicas().size());
    for (ReplicaId replica : segment.replicas()) {
      out.putInt(replica.node().value()).putLong(replica.incarnation().value());
    }
  }

  /// Numbers of one message.
  private static final class Reader {
    private final ByteBuffer in;

    Reader(ByteBuffer in) {
      this.in = in;
    }

    int remaining() {
      return in.remaining();
    }

    private ByteBuffer need(int bytes) {
      if (in.remaining() < bytes) {
        throw new MalformedMessage(
            "ends at byte " + in.limit() + ", where " + bytes + " more are needed");
      }
      return in;
    }

    int u8() {
      return need(1).get() & 0xFF;
    }

    boolean flag() {
      int value = u8();
      if (value > 1) {
        throw new MalformedMessage("flag of value " + value);
      }
      return value == 1;
    }

    int i32() {
      return need(4).getInt();
    }

    int size() {
      int value = i32();
      if (value < 0) {
        throw new MalformedMessage("size " + value + " is negative");
      }
      return value;
    }

    long i64() {
      return need(8).getLong();
    }

    /// An offset, a version or an attempt: none is negative.
    long offset() {
      long value = i64();
      if (value < 0) {
        throw new MalformedMessage("number " + value + " is negative");
      }
      return value;
    }

    int count(int elementBytes) {
      int count = need(2).getShort() & 0xFFFF;
      if (count > SEGMENTS_MAX || count * elementBytes > in.remaining()) {
        throw new MalformedMessage(
            count
                + " elements of "
                + elementBytes
                + " bytes are more than "
                + SEGMENTS_MAX
                + " or than the "
                + in.remaining()
                + " bytes that are left");
      }
      return count;
    }

    SegmentId segment() {
      return new SegmentId(i64());
    }

    StoreIncarnation store() {
      return new StoreIncarnation(i64());
    }

    NodeId node() {
      return new NodeId(i32());
    }

    <E> E oneOf(E[] values) {
      int ordinal = u8();
      if (ordinal >= values.length) {
        throw new MalformedMessage("value " + ordinal + " of an enum of " + values.length);
      }
      return values[ordinal];
    }

    List<OffsetRange> ranges() {
      int count = count(PAIR_BYTES);
      List<OffsetRange> ranges = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        ranges.add(new OffsetRange(i64(), i64()));
      }
      return ranges;
    }

    SegmentDescription description() {
      PartitionId partition = new PartitionId(new TopicId(new UUID(i64(), i64())), i32());
      SegmentId id = segment();
      int epoch = i32();
      long base = i64();
      WriterId writer = new WriterId(node(), new ProcessIncarnation(i64()));
      int ackQuorum = u8();
      int count = u8();
      if (count > SegmentDescription.REPLICAS_MAX) {
        throw new MalformedMessage(count + " replicas");
      }
      need(count * REPLICA_BYTES);
      List<ReplicaId> replicas = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        replicas.add(new ReplicaId(node(), store()));
      }
      return new SegmentDescription(partition, id, epoch, base, writer, replicas, ackQuorum);
    }
  }
}
