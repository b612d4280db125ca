package io.floe.consensus.raft.core;

import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The bytes of messages, of persisted batches and of the durable state.
///
/// ```
/// message     version(1)=1 type(1) group(16) from to term(v) fields…
/// batch       version(1)=1 count(v) { type(1) fields… }…
/// state       version(1)=1 term(v) vote snapshot baseIndex(v) baseTerm(v) entries
/// membership  version(1)=1 voters observers
///
/// member   node(v) incarnation(8)        members  count(v) member…
/// entries  count(v) { term(v) kind(1) length(v) payload }…    indexes follow from the entry before
/// snapshot lastIndex(v) lastTerm(v) voters observers length(v) data
/// vote     given(1) [member]
/// (v): 7 bits a byte, lowest first, 1 to 9 bytes; others big-endian
/// ```
///
/// Thread-safety: stateless. Errors: [MalformedBytes] from every `decode…` for bytes that no
/// `encode…` of this version wrote.
public final class RaftCodec {
  /// What an entry takes in a message besides its payload, at most: term, kind, length.
  static final int ENTRY_OVERHEAD_BYTES_MAX = 9 + 1 + 5;

  private static final FormatVersion MESSAGE = new FormatVersion("Raft message", 1);
  private static final FormatVersion BATCH = new FormatVersion("Raft log batch", 1);
  private static final FormatVersion STATE = new FormatVersion("Raft log state", 1);
  private static final FormatVersion MEMBERSHIP = new FormatVersion("Raft membership", 1);
  private static final int HEAD_BYTES = 96;
  private static final int MEMBER_BYTES_MIN = 9;
  private static final int ENTRY_BYTES_MIN = 3;

  private static final int REQUEST_VOTE = 1;
  private static final int VOTE = 2;
  private static final int APPEND_ENTRIES = 3;
  private static final int APPEND_ACK = 4;
  private static final int APPEND_REJECT = 5;
  private static final int HEARTBEAT = 6;
  private static final int HEARTBEAT_ACK = 7;
  private static final int INSTALL_SNAPSHOT = 8;
  private static final int SNAPSHOT_PROGRESS = 9;
  private static final int TIMEOUT_NOW = 10;
  private static final int READ_REQUEST = 11;
  private static final int READ_REPLY = 12;

  private static final int HARD_STATE = 1;
  private static final int APPENDED = 2;
  private static final int SNAPSHOT_INSTALLED = 3;
  private static final int COMPACTED = 4;

  private RaftCodec() {}

  // ---- messages

  public static byte[] encodeMessage(RaftMessage message) {
    ByteWriter out = new ByteWriter(HEAD_BYTES + payloadBytes(message)).u8(MESSAGE.number());
    switch (message) {
      case RaftMessage.RequestVote m ->
          head(out, REQUEST_VOTE, m)
              .flag(m.isPreVote())
              .flag(m.isTransfer())
              .var(m.lastIndex())
              .var(m.lastTerm());
      case RaftMessage.Vote m -> head(out, VOTE, m).flag(m.isPreVote()).flag(m.isGranted());
      case RaftMessage.AppendEntries m -> {
        head(out, APPEND_ENTRIES, m).var(m.prevIndex()).var(m.prevTerm()).var(m.commitIndex());
        entries(out, m.entries());
      }
      case RaftMessage.AppendAck m -> head(out, APPEND_ACK, m).var(m.matchIndex());
      case RaftMessage.AppendReject m ->
          head(out, APPEND_REJECT, m)
              .var(m.prevIndex())
              .var(m.conflictTerm())
              .var(m.conflictIndex());
      case RaftMessage.Heartbeat m -> head(out, HEARTBEAT, m).var(m.commitIndex()).var(m.round());
      case RaftMessage.HeartbeatAck m -> head(out, HEARTBEAT_ACK, m).var(m.round());
      case RaftMessage.InstallSnapshot m -> {
        head(out, INSTALL_SNAPSHOT, m).var(m.lastIndex()).var(m.lastTerm());
        membership(out, m.membership())
            .var(m.snapshotBytes())
            .i32(m.checksum())
            .var(m.offset())
            .varBytes(m.chunk().bytes());
      }
      case RaftMessage.SnapshotProgress m ->
          head(out, SNAPSHOT_PROGRESS, m).var(m.lastIndex()).var(m.nextOffset());
      case RaftMessage.TimeoutNow m -> head(out, TIMEOUT_NOW, m);
      case RaftMessage.ReadRequest m -> head(out, READ_REQUEST, m).i64(m.readId());
      case RaftMessage.ReadReply m -> head(out, READ_REPLY, m).i64(m.readId()).var(m.readIndex());
    }
    return out.toBytes();
  }

  private static int payloadBytes(RaftMessage message) {
    return switch (message) {
      case RaftMessage.AppendEntries m ->
          m.entries().stream().mapToInt(Entry::encodedBytesMax).sum();
      case RaftMessage.InstallSnapshot m -> m.chunk().sizeBytes() + HEAD_BYTES;
      default -> 0;
    };
  }

  private static ByteWriter head(ByteWriter out, int type, RaftMessage message) {
    RaftMessage.Header header = message.header();
    UUID group = header.group().value();
    out.u8(type).i64(group.getMostSignificantBits()).i64(group.getLeastSignificantBits());
    member(out, header.from());
    member(out, header.to());
    return out.var(header.term());
  }

  public static RaftMessage decodeMessage(byte[] bytes) {
    return decode(MESSAGE, bytes, RaftCodec::message);
  }

  private static RaftMessage message(ByteReader in) {
    int type = in.u8();
    RaftMessage.Header header =
        new RaftMessage.Header(
            new GroupId(new UUID(in.i64(), in.i64())), member(in), member(in), in.var());
    return switch (type) {
      case REQUEST_VOTE ->
          new RaftMessage.RequestVote(header, in.flag(), in.flag(), in.var(), in.var());
      case VOTE -> new RaftMessage.Vote(header, in.flag(), in.flag());
      case APPEND_ENTRIES -> {
        long prevIndex = in.var();
        yield new RaftMessage.AppendEntries(
            header, prevIndex, in.var(), in.var(), entries(in, prevIndex));
      }
      case APPEND_ACK -> new RaftMessage.AppendAck(header, in.var());
      case APPEND_REJECT -> new RaftMessage.AppendReject(header, in.var(), in.var(), in.var());
      case HEARTBEAT -> new RaftMessage.Heartbeat(header, in.var(), in.var());
      case HEARTBEAT_ACK -> new RaftMessage.HeartbeatAck(header, in.var());
      case INSTALL_SNAPSHOT ->
          new RaftMessage.InstallSnapshot(
              header,
              in.var(),
              in.var(),
              membership(in),
              in.varInt(),
              in.i32(),
              in.varInt(),
              Payload.of(in.varBytes()));
      case SNAPSHOT_PROGRESS -> new RaftMessage.SnapshotProgress(header, in.var(), in.varInt());
      case TIMEOUT_NOW -> new RaftMessage.TimeoutNow(header);
      case READ_REQUEST -> new RaftMessage.ReadRequest(header, in.i64());
      case READ_REPLY -> new RaftMessage.ReadReply(header, in.i64(), in.var());
      default -> throw new MalformedBytes("unknown message type " + type);
    };
  }

  // ---- what is persisted

  /// The events of one [RaftEffect.Persist].
  public static byte[] encodeBatch(List<DurableEvent> events) {
    ByteWriter out = new ByteWriter(HEAD_BYTES).u8(BATCH.number()).var(events.size());
    for (DurableEvent event : events) {
      switch (event) {
        case DurableEvent.HardState e -> vote(out.u8(HARD_STATE).var(e.term()), e.votedFor());
        case DurableEvent.Appended e -> entries(out.u8(APPENDED).var(e.prevIndex()), e.entries());
        case DurableEvent.SnapshotInstalled e -> snapshot(out.u8(SNAPSHOT_INSTALLED), e.snapshot());
        case DurableEvent.Compacted e ->
            snapshot(out.u8(COMPACTED), e.snapshot()).var(e.baseIndex());
      }
    }
    return out.toBytes();
  }

  public static List<DurableEvent> decodeBatch(byte[] bytes) {
    return decode(
        BATCH,
        bytes,
        in -> {
          int count = in.varInt();
          List<DurableEvent> events = new ArrayList<>();
          for (int i = 0; i < count; i++) {
            events.add(durableEvent(in));
          }
          return events;
        });
  }

  private static DurableEvent durableEvent(ByteReader in) {
    int type = in.u8();
    return switch (type) {
      case HARD_STATE -> new DurableEvent.HardState(in.var(), in.flag() ? member(in) : null);
      case APPENDED -> {
        long prevIndex = in.var();
        yield new DurableEvent.Appended(prevIndex, entries(in, prevIndex));
      }
      case SNAPSHOT_INSTALLED -> new DurableEvent.SnapshotInstalled(snapshot(in));
      case COMPACTED -> new DurableEvent.Compacted(snapshot(in), in.var());
      default -> throw new MalformedBytes("unknown persisted event " + type);
    };
  }

  private static ByteWriter vote(ByteWriter out, @Nullable MemberId votedFor) {
    out.flag(votedFor != null);
    return votedFor == null ? out : member(out, votedFor);
  }

  /// A whole durable state, for a host whose log takes snapshots of itself.
  public static byte[] encodeState(DurableState state) {
    ByteWriter out = new ByteWriter(HEAD_BYTES).u8(STATE.number()).var(state.term());
    vote(out, state.votedFor());
    snapshot(out, state.snapshot()).var(state.baseIndex()).var(state.baseTerm());
    return entries(out, state.entries()).toBytes();
  }

  public static DurableState decodeState(byte[] bytes) {
    return decode(
        STATE,
        bytes,
        in -> {
          long term = in.var();
          MemberId votedFor = in.flag() ? member(in) : null;
          Snapshot snapshot = snapshot(in);
          long baseIndex = in.var();
          return new DurableState(
              term, votedFor, snapshot, baseIndex, in.var(), entries(in, baseIndex));
        });
  }

  /// The payload of a [Entry.Kind#CONFIG] entry.
  public static Payload encodeMembership(Membership membership) {
    return Payload.of(
        membership(new ByteWriter(HEAD_BYTES).u8(MEMBERSHIP.number()), membership).toBytes());
  }

  public static Membership decodeMembership(Payload payload) {
    return decode(MEMBERSHIP, payload.bytes(), RaftCodec::membership);
  }

  // ---- fields

  private static ByteWriter member(ByteWriter out, MemberId member) {
    return out.var(member.node().value()).i64(member.incarnation().value());
  }

  private static MemberId member(ByteReader in) {
    return new MemberId(new NodeId(in.varInt()), new StoreIncarnation(in.i64()));
  }

  private static ByteWriter membership(ByteWriter out, Membership membership) {
    for (List<MemberId> members : List.of(membership.voters(), membership.observers())) {
      out.var(members.size());
      members.forEach(member -> member(out, member));
    }
    return out;
  }

  private static Membership membership(ByteReader in) {
    return new Membership(members(in), members(in));
  }

  private static List<MemberId> members(ByteReader in) {
    List<MemberId> members = new ArrayList<>();
    for (int left = in.varCount(MEMBER_BYTES_MIN); left > 0; left--) {
      members.add(member(in));
    }
    return members;
  }

  private static ByteWriter snapshot(ByteWriter out, Snapshot snapshot) {
    out.var(snapshot.lastIndex()).var(snapshot.lastTerm());
    return membership(out, snapshot.membership()).varBytes(snapshot.data().bytes());
  }

  private static Snapshot snapshot(ByteReader in) {
    return new Snapshot(in.var(), in.var(), membership(in), Payload.of(in.varBytes()));
  }

  private static ByteWriter entries(ByteWriter out, List<Entry> entries) {
    out.var(entries.size());
    for (Entry entry : entries) {
      int kind =
          switch (entry.kind()) {
            case NOOP -> 0;
            case CONFIG -> 1;
            case COMMAND -> 2;
          };
      out.var(entry.term()).u8(kind).varBytes(entry.payload().bytes());
    }
    return out;
  }

  /// @param prevIndex the index of the entry before the first one
  private static List<Entry> entries(ByteReader in, long prevIndex) {
    int count = in.varCount(ENTRY_BYTES_MIN);
    List<Entry> entries = new ArrayList<>(count);
    for (int i = 1; i <= count; i++) {
      entries.add(
          new Entry(
              Math.addExact(prevIndex, i), in.var(), kind(in.u8()), Payload.of(in.varBytes())));
    }
    return entries;
  }

  private static Entry.Kind kind(int code) {
    return switch (code) {
      case 0 -> Entry.Kind.NOOP;
      case 1 -> Entry.Kind.CONFIG;
      case 2 -> Entry.Kind.COMMAND;
      default -> throw new MalformedBytes("unknown entry kind " + code);
    };
  }

  private static <T> T decode(FormatVersion format, byte[] bytes, Function<ByteReader, T> body) {
    try {
      ByteReader in = new ByteReader(bytes);
      int version = in.u8();
      if (version != format.number()) {
        throw new MalformedBytes(format.unsupported(version));
      }
      T decoded = body.apply(in);
      in.end();
      return decoded;
    } catch (IllegalArgumentException | ArithmeticException impossible) {
      throw new MalformedBytes("impossible value: " + impossible.getMessage(), impossible);
    }
  }
}
