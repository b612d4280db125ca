package io.floe.actors.compaction.message;

import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.ReplicaId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// The wire format of [CompactionMessage]s: a version byte, a kind byte, and the message's
/// components in their order, big-endian. A list begins with its size in 2 bytes, a nullable value
/// with a flag, and an enum is its ordinal.
///
/// Errors: decoding throws `IllegalArgumentException`.
@SuppressWarnings("EnumOrdinal") // CompactionCodecTest pins the bytes.
public final class CompactionCodec {
  private static final int VERSION = 1;
  private static final int PROBLEM_LENGTH_MAX = 500;

  private static final int START = 1;
  private static final int STARTED = 2;
  private static final int DESCRIBE = 3;
  private static final int DESCRIBED = 4;
  private static final int ASK_SPACE = 5;
  private static final int SPACE = 6;
  private static final int COPY = 7;
  private static final int REPORT = 8;

  private CompactionCodec() {}

  public static ByteBuffer encode(CompactionMessage message) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(bytes)) {
      out.writeByte(VERSION);
      write(out, message);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  private static void write(DataOutputStream out, CompactionMessage message) throws IOException {
    switch (message) {
      case CompactionMessage.Start start -> {
        out.writeByte(START);
        out.writeLong(start.request());
        writeList(out, start.partitions(), CompactionCodec::writePartition);
      }
      case CompactionMessage.Started started -> {
        out.writeByte(STARTED);
        writeList(out, started.partitions(), CompactionCodec::writePartition);
      }
      case CompactionMessage.Describe describe -> {
        out.writeByte(DESCRIBE);
        writeList(out, describe.partitions(), CompactionCodec::writePartition);
      }
      case CompactionMessage.Described described -> {
        out.writeByte(DESCRIBED);
        writeList(out, described.partitions(), CompactionCodec::writeStatus);
      }
      case CompactionMessage.AskSpace _ -> out.writeByte(ASK_SPACE);
      case CompactionMessage.Space space -> {
        out.writeByte(SPACE);
        out.writeLong(space.spareBytes());
      }
      case CompactionMessage.Copy(CopyRequest request) -> {
        out.writeByte(COPY);
        writePartition(out, request.partition());
        out.writeLong(request.output().value());
        out.writeLong(request.digest());
        out.writeLong(request.sizeBytes());
      }
      case CompactionMessage.Report(CopyReport report) -> {
        out.writeByte(REPORT);
        out.writeLong(report.output().value());
        out.writeInt(report.replica().node().value());
        out.writeLong(report.replica().incarnation().value());
        out.writeByte(report.status().ordinal());
        out.writeLong(report.copiedBytes());
      }
    }
  }

  public static CompactionMessage decode(ByteBuffer message) {
    byte[] bytes = new byte[message.remaining()];
    message.duplicate().get(bytes);
    try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
      int version = in.readUnsignedByte();
      if (version != VERSION) {
        throw new IllegalArgumentException("compaction message of version " + version);
      }
      return read(in);
    } catch (IOException | IndexOutOfBoundsException e) {
      throw new IllegalArgumentException("malformed compaction message: " + e, e);
    }
  }

  private static CompactionMessage read(DataInputStream in) throws IOException {
    int kind = in.readUnsignedByte();
    return switch (kind) {
      case START ->
          new CompactionMessage.Start(in.readLong(), readList(in, CompactionCodec::readPartition));
      case STARTED -> new CompactionMessage.Started(readList(in, CompactionCodec::readPartition));
      case DESCRIBE -> new CompactionMessage.Describe(readList(in, CompactionCodec::readPartition));
      case DESCRIBED -> new CompactionMessage.Described(readList(in, CompactionCodec::readStatus));
      case ASK_SPACE -> new CompactionMessage.AskSpace();
      case SPACE -> new CompactionMessage.Space(in.readLong());
      case COPY ->
          new CompactionMessage.Copy(
              new CopyRequest(
                  readPartition(in), new SegmentId(in.readLong()), in.readLong(), in.readLong()));
      case REPORT ->
          new CompactionMessage.Report(
              new CopyReport(
                  new SegmentId(in.readLong()),
                  new ReplicaId(new NodeId(in.readInt()), new StoreIncarnation(in.readLong())),
                  CopyReport.Status.values()[in.readByte()],
                  in.readLong()));
      default -> throw new IllegalArgumentException("compaction message of kind " + kind);
    };
  }

  private static void writePartition(DataOutputStream out, PartitionId id) throws IOException {
    out.writeLong(id.topic().value().getMostSignificantBits());
    out.writeLong(id.topic().value().getLeastSignificantBits());
    out.writeInt(id.index());
  }

  private static PartitionId readPartition(DataInputStream in) throws IOException {
    return new PartitionId(new TopicId(new UUID(in.readLong(), in.readLong())), in.readInt());
  }

  private static void writeStatus(DataOutputStream out, PartitionCompaction status)
      throws IOException {
    out.writeInt(status.partition());
    out.writeInt(status.leader().value());
    out.writeByte(status.state().ordinal());
    out.writeLong(status.cleanOffset());
    out.writeLong(status.cleanBytes());
    out.writeLong(status.dirtyBytes());
    out.writeDouble(status.progress());
    CompactionState.Pass pass = status.lastPass();
    out.writeBoolean(pass != null);
    if (pass != null) {
      out.writeLong(pass.finishedMillis());
      out.writeLong(pass.durationMillis());
      out.writeLong(pass.bytesBefore());
      out.writeLong(pass.bytesAfter());
    }
    String problem = status.problem();
    out.writeBoolean(problem != null);
    if (problem != null) {
      out.writeUTF(problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX)));
    }
    writeList(
        out,
        status.requests(),
        (to, request) -> {
          to.writeLong(request.id());
          to.writeByte(request.state().ordinal());
        });
  }

  private static PartitionCompaction readStatus(DataInputStream in) throws IOException {
    return new PartitionCompaction(
        in.readInt(),
        new NodeId(in.readInt()),
        PartitionCompaction.State.values()[in.readByte()],
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readDouble(),
        in.readBoolean()
            ? new CompactionState.Pass(in.readLong(), in.readLong(), in.readLong(), in.readLong())
            : null,
        in.readBoolean() ? in.readUTF() : null,
        readList(
            in,
            from ->
                new PartitionCompaction.Request(
                    from.readLong(), PartitionCompaction.RequestState.values()[from.readByte()])));
  }

  private interface Writer<T> {
    void write(DataOutputStream out, T value) throws IOException;
  }

  private interface Reader<T> {
    T read(DataInputStream in) throws IOException;
  }

  private static <T> void writeList(DataOutputStream out, List<T> values, Writer<T> writer)
      throws IOException {
    out.writeShort(values.size());
    for (T value : values) {
      writer.write(out, value);
    }
  }

  private static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
    List<T> values = new ArrayList<>();
    for (int left = in.readUnsignedShort(); left > 0; left--) {
      values.add(reader.read(in));
    }
    return List.copyOf(values);
  }
}
