package io.floe.actors.metadata;

import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel.Supporter;
import io.floe.consensus.metadata.quorum.Bootstrap;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.MembershipChanges;
import io.floe.consensus.metadata.quorum.QuorumMessage;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.ReplicaId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.jspecify.annotations.Nullable;

/// The bytes of what the Raft actor stores and sends. The manifest names the type; each form begins
/// with a version.
///
/// ```
///   batch     RaftCodec's batch                         in the journal
///   log       RaftCodec's state                         in the snapshot store
///   peer      u8 1, address, message of RaftCodec       between nodes, as the following
///   command   u8 1, session command
///   open      u8 1, address, i64 nonce
///   opened    u8 1, i64 nonce, i64 session
///   change    u8 1, address, i64 nonce, text change, i32 node
///   changed   u8 1, i64 nonce, u8 isDone, text
///   view?     u8 1, address, i64 nonce
///   view      u8 1, i64 nonce, i32 leader (-1: none), i64 term, i64 commit index, u16 n,
///             n × {member, u8 isVoter, i64 last index}
///   probe     u8 1, address, text data host, member, u8 hasCluster [text], i64 memberAt,
///             [levels]
///   answer    u8 1, text address, member, u8 hasCluster [text], u8 wouldFound, text problem,
///             u8 isFatal, [levels, u16 missing level, [member that asked]]
///   ask       u8 1, address, i64 nonce, i64 version
///   reached   u8 1, i64 nonce, i32 node
///   support   u8 1, i64 nonce, i32 node, levels, u8 isRegistered [i64 store, i64 process]
///   raise     u8 1, address, i64 nonce, u16 level
///   unraised  u8 1, i64 nonce, text reason
///
///   address  text host, u16 port     member  i32 node, i64 incarnation     text  modified UTF-8
///   levels   u16 lowest, u16 highest
/// ```
///
/// Release f4bb073f logs a warning for every unknown manifest, but ignores bytes after the fields
/// that it knows. So the levels follow a `probe` and an `answer`, and their absence means that
/// release. A question about levels is an `ask` for version -1 with a negative nonce, which that
/// release answers with `reached` and later ones with `support`.
public final class RaftSerializer extends SerializerWithStringManifest {
  private static final int IDENTIFIER = 1_717_002;
  private static final int VERSION = 1;
  private static final long ASKS_FOR_LEVELS = -1;

  @Override
  public int identifier() {
    return IDENTIFIER;
  }

  @Override
  public String manifest(Object message) {
    return switch (message) {
      case RaftBatch batch -> "batch";
      case RaftLogState state -> "log";
      case MetadataProtocol.Remote(QuorumMessage remote) ->
          switch (remote) {
            case QuorumMessage.Raft raft -> "peer";
            case QuorumMessage.Forwarded forwarded -> "command";
            case QuorumMessage.OpenSession open -> "open";
            case QuorumMessage.SessionOpened opened -> "opened";
            case QuorumMessage.ForwardedChange change -> "change";
            case QuorumMessage.ChangeAnswered answered -> "changed";
            case QuorumMessage.Probe probe -> "probe";
            case QuorumMessage.ProbeAnswered answered -> "answer";
            case QuorumMessage.SupportAsked asked -> "ask";
            case QuorumMessage.SupportTold told -> "support";
            case QuorumMessage.RaiseAsked asked -> "raise";
            case QuorumMessage.RaiseRefused refused -> "unraised";
          };
      case MetadataProtocol.ViewAsked asked -> "view?";
      case MetadataProtocol.ViewTold told -> "view";
      case MetadataProtocol.AskApplied ask -> "ask";
      case MetadataProtocol.AppliedReached reached -> "reached";
      default ->
          throw new IllegalArgumentException(message.getClass() + " is neither stored nor sent");
    };
  }

  @Override
  public byte[] toBinary(Object message) {
    return switch (message) {
      case RaftBatch batch -> RaftCodec.encodeBatch(batch.events());
      case RaftLogState state -> RaftCodec.encodeState(state.durable());
      case MetadataProtocol.Remote(QuorumMessage remote) -> write(remote);
      default -> write(message);
    };
  }

  private static byte[] write(Object message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      writeFields(out, message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  private static void writeFields(DataOutputStream out, Object message) throws IOException {
    switch (message) {
      case QuorumMessage.Raft m -> {
        writeAddress(out, m.from());
        out.write(m.message().bytes());
      }
      case QuorumMessage.Forwarded m -> out.write(m.command().bytes());
      case QuorumMessage.OpenSession m -> {
        writeAddress(out, m.from());
        out.writeLong(m.nonce());
      }
      case QuorumMessage.SessionOpened m -> {
        out.writeLong(m.nonce());
        out.writeLong(m.session());
      }
      case QuorumMessage.ForwardedChange m -> {
        writeAddress(out, m.from());
        out.writeLong(m.nonce());
        out.writeUTF(m.kind().name());
        out.writeInt(m.node().value());
      }
      case QuorumMessage.ChangeAnswered m -> {
        out.writeLong(m.nonce());
        out.writeBoolean(m.isDone());
        out.writeUTF(m.message());
      }
      case QuorumMessage.Probe m -> {
        writeAddress(out, m.from());
        out.writeUTF(m.dataHost());
        writeMember(out, m.self());
        writeOptional(out, m.clusterId());
        out.writeLong(m.memberAt());
        writeLevels(out, m.levels());
      }
      case QuorumMessage.ProbeAnswered m -> {
        Bootstrap.Answer answer = m.answer();
        out.writeUTF(answer.from());
        writeMember(out, answer.self());
        writeOptional(out, answer.clusterId());
        out.writeBoolean(answer.wouldFound());
        out.writeUTF(answer.problem());
        out.writeBoolean(answer.isFatal());
        writeLevels(out, answer.levels());
        out.writeShort(answer.missingLevel());
        MemberId to = m.to();
        if (to != null) {
          writeMember(out, to);
        }
      }
      case QuorumMessage.SupportAsked m ->
          writeFields(out, new MetadataProtocol.AskApplied(m.from(), m.nonce(), ASKS_FOR_LEVELS));
      case QuorumMessage.SupportTold m -> writeSupport(out, m);
      case QuorumMessage.RaiseAsked m -> {
        writeAddress(out, m.from());
        out.writeLong(m.nonce());
        out.writeShort(m.level());
      }
      case QuorumMessage.RaiseRefused m -> {
        out.writeLong(m.nonce());
        out.writeUTF(m.reason());
      }
      case MetadataProtocol.ViewAsked m -> {
        writeAddress(out, m.from());
        out.writeLong(m.nonce());
      }
      case MetadataProtocol.ViewTold m -> {
        out.writeLong(m.nonce());
        writeView(out, m.view());
      }
      case MetadataProtocol.AskApplied m -> {
        writeAddress(out, m.from());
        out.writeLong(m.nonce());
        out.writeLong(m.version());
      }
      case MetadataProtocol.AppliedReached m -> {
        out.writeLong(m.nonce());
        out.writeInt(m.node().value());
      }
      default -> throw new IllegalArgumentException(message.getClass() + " is not sent");
    }
  }

  private static void writeAddress(DataOutputStream out, String address) throws IOException {
    int colon = address.lastIndexOf(':');
    int bracket = address.startsWith("[") ? 1 : 0;
    out.writeUTF(address.substring(bracket, colon - bracket));
    out.writeShort(Integer.parseInt(address.substring(colon + 1)));
  }

  private static void writeMember(DataOutputStream out, MemberId member) throws IOException {
    out.writeInt(member.node().value());
    out.writeLong(member.incarnation().value());
  }

  private static void writeView(DataOutputStream out, ClusterView view) throws IOException {
    NodeId leader = view.leader();
    out.writeInt(leader == null ? -1 : leader.value());
    out.writeLong(view.term());
    out.writeLong(view.commitIndex());
    out.writeShort(view.members().size());
    for (ClusterView.Member member : view.members()) {
      writeMember(out, new MemberId(member.node(), member.store()));
      out.writeBoolean(member.isVoter());
      out.writeLong(member.lastIndex());
    }
  }

  private static ClusterView readView(DataInputStream in) throws IOException {
    int leader = in.readInt();
    long term = in.readLong();
    long commitIndex = in.readLong();
    int count = in.readUnsignedShort();
    List<ClusterView.Member> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      MemberId id = readMember(in);
      members.add(
          new ClusterView.Member(id.node(), id.incarnation(), in.readBoolean(), in.readLong()));
    }
    return new ClusterView(leader < 0 ? null : new NodeId(leader), term, commitIndex, members);
  }

  private static void writeOptional(DataOutputStream out, @Nullable String text)
      throws IOException {
    out.writeBoolean(text != null);
    if (text != null) {
      out.writeUTF(text);
    }
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    return switch (manifest) {
      // What is stored and cannot be read must stop the recovery, not be skipped.
      case "batch" -> new RaftBatch(RaftCodec.decodeBatch(bytes));
      case "log" -> new RaftLogState(RaftCodec.decodeState(bytes));
      default -> read(bytes, manifest);
    };
  }

  /// A message that cannot be read is dropped, as if it was lost: the manifest says who is to
  /// blame.
  private static Object read(byte[] bytes, String manifest) throws NotSerializableException {
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new NotSerializableException(manifest + " of version " + version);
      }
      Object message = readFields(in, manifest);
      return message instanceof QuorumMessage remote
          ? new MetadataProtocol.Remote(remote)
          : message;
    } catch (NotSerializableException e) {
      throw e;
    } catch (IOException | IllegalArgumentException | MalformedBytes e) {
      var malformed = new NotSerializableException("malformed " + manifest + ": " + e);
      malformed.initCause(e);
      throw malformed;
    }
  }

  private static Object readFields(DataInputStream in, String manifest) throws IOException {
    return switch (manifest) {
      case "peer" -> new QuorumMessage.Raft(readAddress(in), Payload.of(in.readAllBytes()));
      case "command" -> new QuorumMessage.Forwarded(Payload.of(in.readAllBytes()));
      case "open" -> new QuorumMessage.OpenSession(readAddress(in), in.readLong());
      case "opened" -> new QuorumMessage.SessionOpened(in.readLong(), in.readLong());
      case "change" ->
          new QuorumMessage.ForwardedChange(
              readAddress(in),
              in.readLong(),
              MembershipChanges.Kind.valueOf(in.readUTF()),
              new NodeId(in.readInt()));
      case "changed" ->
          new QuorumMessage.ChangeAnswered(in.readLong(), in.readBoolean(), in.readUTF());
      case "view?" -> new MetadataProtocol.ViewAsked(readAddress(in), in.readLong());
      case "view" -> new MetadataProtocol.ViewTold(in.readLong(), readView(in));
      case "probe" ->
          new QuorumMessage.Probe(
              readAddress(in),
              in.readUTF(),
              readMember(in),
              readOptional(in),
              in.readLong(),
              readOptionalLevels(in));
      case "answer" ->
          new QuorumMessage.ProbeAnswered(
              new Bootstrap.Answer(
                  in.readUTF(),
                  readMember(in),
                  readOptional(in),
                  in.readBoolean(),
                  in.readUTF(),
                  in.readBoolean(),
                  readOptionalLevels(in),
                  in.available() == 0 ? 0 : in.readUnsignedShort()),
              in.available() == 0 ? null : readMember(in));
      case "ask" -> ask(readAddress(in), in.readLong(), in.readLong());
      case "reached" -> reached(in.readLong(), new NodeId(in.readInt()));
      case "support" -> readSupport(in);
      case "raise" ->
          new QuorumMessage.RaiseAsked(readAddress(in), in.readLong(), in.readUnsignedShort());
      case "unraised" -> new QuorumMessage.RaiseRefused(in.readLong(), in.readUTF());
      default -> throw new NotSerializableException("unknown manifest " + manifest);
    };
  }

  private static Object ask(String from, long nonce, long version) {
    return version == ASKS_FOR_LEVELS
        ? new QuorumMessage.SupportAsked(from, nonce)
        : new MetadataProtocol.AskApplied(from, nonce, version);
  }

  private static Object reached(long nonce, NodeId node) {
    return nonce < 0
        ? new QuorumMessage.SupportTold(nonce, node, LevelRange.FIRST_RELEASE, null)
        : new MetadataProtocol.AppliedReached(nonce, node);
  }

  private static void writeSupport(DataOutputStream out, QuorumMessage.SupportTold told)
      throws IOException {
    out.writeLong(told.nonce());
    out.writeInt(told.node().value());
    writeLevels(out, told.levels());
    Supporter registration = told.registration();
    out.writeBoolean(registration != null);
    if (registration != null) {
      out.writeLong(registration.replica().incarnation().value());
      out.writeLong(registration.process().value());
    }
  }

  private static QuorumMessage.SupportTold readSupport(DataInputStream in) throws IOException {
    long nonce = in.readLong();
    NodeId node = new NodeId(in.readInt());
    return new QuorumMessage.SupportTold(
        nonce,
        node,
        readLevels(in),
        in.readBoolean()
            ? new Supporter(
                new ReplicaId(node, new StoreIncarnation(in.readLong())),
                new ProcessIncarnation(in.readLong()))
            : null);
  }

  private static void writeLevels(DataOutputStream out, LevelRange levels) throws IOException {
    out.writeShort(levels.lowest());
    out.writeShort(levels.highest());
  }

  private static LevelRange readLevels(DataInputStream in) throws IOException {
    return new LevelRange(in.readUnsignedShort(), in.readUnsignedShort());
  }

  private static LevelRange readOptionalLevels(DataInputStream in) throws IOException {
    return in.available() == 0 ? LevelRange.FIRST_RELEASE : readLevels(in);
  }

  private static String readAddress(DataInputStream in) throws IOException {
    String host = in.readUTF();
    if (host.isEmpty()) {
      throw new IllegalArgumentException("host is empty");
    }
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + in.readUnsignedShort();
  }

  private static MemberId readMember(DataInputStream in) throws IOException {
    return new MemberId(new NodeId(in.readInt()), new StoreIncarnation(in.readLong()));
  }

  private static @Nullable String readOptional(DataInputStream in) throws IOException {
    return in.readBoolean() ? in.readUTF() : null;
  }
}
