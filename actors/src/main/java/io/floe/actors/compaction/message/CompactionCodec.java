package io.floe.actors.compaction.message;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.U16;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.bytes.MessageFormats.versioned;
import static io.floe.model.metadata.IdFormats.NODE;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.REPLICA;
import static io.floe.model.metadata.IdFormats.SEGMENT;

import io.floe.api.admin.PartitionCompaction;
import io.floe.consensus.compaction.CopyReport;
import io.floe.consensus.compaction.CopyRequest;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.CompactionState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/// The wire format of [CompactionMessage]s.
final class CompactionCodec {
  private static final int PROBLEM_LENGTH_MAX = 500;

  /// Java's modified UTF-8, which differs from `TEXT` in NUL and supplementary characters.
  private static final Format<String> PROBLEM =
      Format.of(String.class, 2, CompactionCodec::writeProblem, CompactionCodec::readProblem);

  private static final Format<PartitionCompaction> STATUS =
      record(
          PartitionCompaction.class,
          I32,
          NODE,
          ordinal(PartitionCompaction.State.class),
          I64,
          I64,
          I64,
          I64.as(Double.class, Double::longBitsToDouble, Double::doubleToLongBits),
          nullable(record(CompactionState.Pass.class, I64, I64, I64, I64)),
          nullable(PROBLEM),
          list(
              U16,
              record(
                  PartitionCompaction.Request.class,
                  I64,
                  ordinal(PartitionCompaction.RequestState.class))));

  private static final Format<CopyRequest> COPY =
      record(CopyRequest.class, PARTITION, SEGMENT, I64, I64);
  private static final Format<CopyReport> REPORT =
      record(CopyReport.class, SEGMENT, REPLICA, ordinal(CopyReport.Status.class), I64);

  static final Format<CompactionMessage> MESSAGE =
      versioned(
          new FormatVersion("compaction message", 1),
          union(CompactionMessage.class)
              .add(1, CompactionMessage.Start.class, I64, list(U16, PARTITION))
              .add(2, CompactionMessage.Started.class, list(U16, PARTITION))
              .add(3, CompactionMessage.Describe.class, list(U16, PARTITION))
              .add(4, CompactionMessage.Described.class, list(U16, STATUS))
              .add(5, CompactionMessage.AskSpace.class)
              .add(6, CompactionMessage.Space.class, I64)
              .add(7, CompactionMessage.Copy.class, COPY)
              .add(8, CompactionMessage.Report.class, REPORT)
              .build());

  private CompactionCodec() {}

  @SuppressWarnings("EnumOrdinal") // CompactionCodecTest pins the bytes.
  private static <E extends Enum<E>> Format<E> ordinal(Class<E> type) {
    E[] values = type.getEnumConstants();
    return U8.as(
        type,
        code -> {
          if (code >= values.length) {
            throw new MalformedBytes("unknown " + type.getSimpleName() + " " + code);
          }
          return values[code];
        },
        Enum::ordinal);
  }

  private static void writeProblem(ByteWriter out, String problem) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DataOutputStream data = new DataOutputStream(bytes)) {
      data.writeUTF(problem.substring(0, Math.min(problem.length(), PROBLEM_LENGTH_MAX)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    out.raw(bytes.toByteArray());
  }

  private static String readProblem(ByteReader in) {
    int length = in.u16();
    byte[] bytes = new ByteWriter().u16(length).raw(in.raw(length)).toBytes();
    try (DataInputStream data = new DataInputStream(new ByteArrayInputStream(bytes))) {
      return data.readUTF();
    } catch (IOException e) {
      throw new MalformedBytes("a problem is not modified UTF-8", e);
    }
  }
}
