package io.floe.consensus.raft.core;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.UUID;
import static io.floe.model.bytes.Formats.VAR;
import static io.floe.model.bytes.Formats.VAR_BYTES;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.coded;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.metadata.IdFormats.STORE;

import io.floe.model.NodeId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The bytes of messages, of persisted batches and of the durable state. Each begins with its
/// version (u8). The fields follow the components of each record, so reordering those changes the
/// bytes.
///
/// Thread-safety: stateless. Errors: [MalformedBytes] from every `decode…` for bytes that no
/// `encode…` of this version wrote.
public final class RaftCodec {
  /// What an entry takes in a message besides its payload, at most: term, kind, length.
  static final int ENTRY_OVERHEAD_BYTES_MAX = 9 + 1 + 5;

  private static final FormatVersion MESSAGE_VERSION = new FormatVersion("Raft message", 1);
  private static final FormatVersion BATCH_VERSION = new FormatVersion("Raft log batch", 1);
  private static final FormatVersion STATE_VERSION = new FormatVersion("Raft log state", 1);
  private static final FormatVersion MEMBERSHIP_VERSION = new FormatVersion("Raft membership", 1);
  private static final int HEAD_BYTES = 96;
  private static final int ENTRY_BYTES_MIN = 3;

  private static final Format<Payload> PAYLOAD =
      VAR_BYTES.as(Payload.class, Payload::of, Payload::bytes);
  private static final Format<Entry.Kind> KIND = coded(Entry.Kind.class, RaftCodec::codeOf);
  private static final Format<MemberId> MEMBER =
      record(MemberId.class, VAR_INT.as(NodeId.class, NodeId::new, NodeId::value), STORE);
  private static final Format<@Nullable MemberId> VOTE = nullable(MEMBER);
  private static final Format<Membership> MEMBERSHIP =
      record(Membership.class, list(VAR_INT, MEMBER), list(VAR_INT, MEMBER));
  private static final Format<Snapshot> SNAPSHOT =
      record(Snapshot.class, VAR, VAR, MEMBERSHIP, PAYLOAD);
  private static final Format<RaftMessage.Header> HEADER =
      record(RaftMessage.Header.class, record(GroupId.class, UUID), MEMBER, MEMBER, VAR);

  private static final Format<RaftMessage.AppendEntries> APPEND_ENTRIES =
      Format.of(
          RaftMessage.AppendEntries.class,
          HEADER.bytesMin() + 4,
          (out, m) -> {
            HEADER.write(out, m.header()).var(m.prevIndex()).var(m.prevTerm()).var(m.commitIndex());
            writeEntries(out, m.entries());
          },
          in -> {
            RaftMessage.Header header = HEADER.read(in);
            long prevIndex = in.var();
            return new RaftMessage.AppendEntries(
                header, prevIndex, in.var(), in.var(), readEntries(in, prevIndex));
          });

  private static final Format<RaftMessage> MESSAGE =
      union(RaftMessage.class)
          .add(1, RaftMessage.RequestVote.class, HEADER, FLAG, FLAG, VAR, VAR)
          .add(2, RaftMessage.Vote.class, HEADER, FLAG, FLAG)
          .add(3, APPEND_ENTRIES)
          .add(4, RaftMessage.AppendAck.class, HEADER, VAR)
          .add(5, RaftMessage.AppendReject.class, HEADER, VAR, VAR, VAR)
          .add(6, RaftMessage.Heartbeat.class, HEADER, VAR, VAR)
          .add(7, RaftMessage.HeartbeatAck.class, HEADER, VAR)
          .add(
              8,
              RaftMessage.InstallSnapshot.class,
              HEADER,
              VAR,
              VAR,
              MEMBERSHIP,
              VAR_INT,
              I32,
              VAR_INT,
              PAYLOAD)
          .add(9, RaftMessage.SnapshotProgress.class, HEADER, VAR, VAR_INT)
          .add(10, RaftMessage.TimeoutNow.class, HEADER)
          .add(11, RaftMessage.ReadRequest.class, HEADER, I64)
          .add(12, RaftMessage.ReadReply.class, HEADER, I64, VAR)
          .build();

  private static final Format<DurableEvent.Appended> APPENDED =
      Format.of(
          DurableEvent.Appended.class,
          2,
          (out, e) -> writeEntries(out.var(e.prevIndex()), e.entries()),
          in -> {
            long prevIndex = in.var();
            return new DurableEvent.Appended(prevIndex, readEntries(in, prevIndex));
          });

  private static final Format<List<DurableEvent>> BATCH =
      list(
          VAR_INT,
          union(DurableEvent.class)
              .add(1, DurableEvent.HardState.class, VAR, VOTE)
              .add(2, APPENDED)
              .add(3, DurableEvent.SnapshotInstalled.class, SNAPSHOT)
              .add(4, DurableEvent.Compacted.class, SNAPSHOT, VAR)
              .build());

  private static final Format<DurableState> STATE =
      Format.of(
          DurableState.class, SNAPSHOT.bytesMin() + 5, RaftCodec::writeState, RaftCodec::readState);

  private RaftCodec() {}

  public static byte[] encodeMessage(RaftMessage message) {
    return encode(MESSAGE_VERSION, MESSAGE, message, payloadBytes(message));
  }

  private static int payloadBytes(RaftMessage message) {
    return switch (message) {
      case RaftMessage.AppendEntries m ->
          m.entries().stream().mapToInt(Entry::encodedBytesMax).sum();
      case RaftMessage.InstallSnapshot m -> m.chunk().sizeBytes() + HEAD_BYTES;
      default -> 0;
    };
  }

  public static RaftMessage decodeMessage(byte[] bytes) {
    return decode(MESSAGE_VERSION, MESSAGE, bytes);
  }

  /// The events of one [RaftEffect.Persist].
  public static byte[] encodeBatch(List<DurableEvent> events) {
    return encode(BATCH_VERSION, BATCH, events, 0);
  }

  public static List<DurableEvent> decodeBatch(byte[] bytes) {
    return decode(BATCH_VERSION, BATCH, bytes);
  }

  /// A whole durable state, for a host whose log takes snapshots of itself.
  public static byte[] encodeState(DurableState state) {
    return encode(STATE_VERSION, STATE, state, 0);
  }

  public static DurableState decodeState(byte[] bytes) {
    return decode(STATE_VERSION, STATE, bytes);
  }

  /// The payload of a [Entry.Kind#CONFIG] entry.
  public static Payload encodeMembership(Membership membership) {
    return Payload.of(encode(MEMBERSHIP_VERSION, MEMBERSHIP, membership, 0));
  }

  public static Membership decodeMembership(Payload payload) {
    return decode(MEMBERSHIP_VERSION, MEMBERSHIP, payload.bytes());
  }

  private static void writeState(ByteWriter out, DurableState state) {
    VOTE.write(out.var(state.term()), state.votedFor());
    SNAPSHOT.write(out, state.snapshot()).var(state.baseIndex()).var(state.baseTerm());
    writeEntries(out, state.entries());
  }

  private static DurableState readState(ByteReader in) {
    long term = in.var();
    MemberId votedFor = VOTE.read(in);
    Snapshot snapshot = SNAPSHOT.read(in);
    long baseIndex = in.var();
    return new DurableState(
        term, votedFor, snapshot, baseIndex, in.var(), readEntries(in, baseIndex));
  }

  /// Leaves out the indexes, which follow from the entry before.
  private static void writeEntries(ByteWriter out, List<Entry> entries) {
    out.var(entries.size());
    for (Entry entry : entries) {
      KIND.write(out.var(entry.term()), entry.kind());
      PAYLOAD.write(out, entry.payload());
    }
  }

  /// @param prevIndex the index of the entry before the first one
  private static List<Entry> readEntries(ByteReader in, long prevIndex) {
    int count = in.varCount(ENTRY_BYTES_MIN);
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 1; i <= count; i++) {
      // An index that overflows is negative, so the entry refuses it.
      entries.add(new Entry(prevIndex + i, in.var(), KIND.read(in), PAYLOAD.read(in)));
    }
    return entries;
  }

  private static int codeOf(Entry.Kind kind) {
    return switch (kind) {
      case NOOP -> 0;
      case CONFIG -> 1;
      case COMMAND -> 2;
    };
  }

  private static <T> byte[] encode(
      FormatVersion version, Format<T> format, T value, int payloadBytes) {
    ByteWriter out = new ByteWriter(HEAD_BYTES + payloadBytes).u8(version.number());
    return format.write(out, value).toBytes();
  }

  private static <T> T decode(FormatVersion version, Format<T> format, byte[] bytes) {
    ByteReader in = new ByteReader(bytes);
    int found = in.u8();
    if (found != version.number()) {
      throw new MalformedBytes(version.unsupported(found));
    }
    return format.readToEnd(in);
  }
}
