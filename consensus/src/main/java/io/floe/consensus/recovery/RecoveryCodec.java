package io.floe.consensus.recovery;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.REPLICA;
import static io.floe.model.metadata.IdFormats.SEGMENT;

import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RecordAges;
import java.util.List;
import java.util.zip.CRC32C;

/// The files that carry a recovery between machines. Each is a [FileEnvelope].
///
/// A plan file holds the input of the planner, not its output. The checksum proves that the release
/// that applies a plan derives the same metadata as the one that saved it.
///
/// Thread-safety: stateless. Errors: [MalformedBytes].
public final class RecoveryCodec {
  private static final FileEnvelope INVENTORY_FILE = new FileEnvelope("inventory", "FLOEINVT", 1);
  private static final FileEnvelope PLAN_FILE = new FileEnvelope("recovery plan", "FLOEPLAN", 1);
  private static final int REWRITTEN = 2;

  private static final Format<End> END = record(End.class, I64, I64);
  private static final Format<List<End>> ENDS = list(I32, END);
  private static final Format<RecordAges> AGES = record(RecordAges.class, I64, I64);
  private static final Format<List<OffsetRange>> RANGES =
      list(I32, record(OffsetRange.class, I64, I64));

  /// One byte after the end says what the replica is: 0 without a footer, 1 sealed, 2 rewritten.
  private static final Format<HeldReplica> HELD_REPLICA =
      Format.of(HeldReplica.class, 65, RecoveryCodec::writeReplica, RecoveryCodec::readReplica);

  private static final Format<MetadataCopy> COPY =
      Format.of(MetadataCopy.class, 24, RecoveryCodec::writeCopy, RecoveryCodec::readCopy);

  private static final Format<Inventory> INVENTORY =
      record(
          Inventory.class,
          REPLICA,
          nullable(TEXT),
          nullable(COPY),
          FLAG,
          list(I32, HELD_REPLICA),
          list(I32, SEGMENT));

  private static final Format<RecoveryInput> INPUT =
      record(
          RecoveryInput.class,
          TEXT.named("reason"),
          I64.named("nonce"),
          nullable(COPY).named("backup"),
          list(I32, INVENTORY).named("survivors"));

  private static final Format<SavedPlan> PLAN = record(SavedPlan.class, INPUT, I32);

  /// @param checksum of the recovered metadata
  private record SavedPlan(RecoveryInput input, int checksum) {}

  private RecoveryCodec() {}

  public static byte[] encode(Inventory inventory) {
    return INVENTORY_FILE.wrap(INVENTORY.encode(inventory));
  }

  public static Inventory decodeInventory(byte[] file) {
    return INVENTORY.readToEnd(INVENTORY_FILE.unwrap(file));
  }

  public static byte[] encode(RecoveryPlan plan) {
    return PLAN_FILE.wrap(PLAN.encode(new SavedPlan(plan.input(), checksum(plan))));
  }

  public static RecoveryPlan decodePlan(byte[] file) throws RecoveryRefused {
    SavedPlan saved = PLAN.readToEnd(PLAN_FILE.unwrap(file));
    RecoveryPlan plan = RecoveryPlanner.plan(saved.input());
    if (checksum(plan) != saved.checksum()) {
      throw new MalformedBytes(
          "this release would recover differently than the one that saved the plan; use that one");
    }
    return plan;
  }

  /// Of the uncompressed form, because compressors differ between machines.
  private static int checksum(RecoveryPlan plan) {
    CRC32C crc = new CRC32C();
    MetadataSnapshot.write(plan.metadata().state(), crc::update);
    crc.update(RaftCodec.encodeMembership(plan.metadata().membership()).bytes());
    return (int) crc.getValue();
  }

  private static void writeReplica(ByteWriter out, HeldReplica replica) {
    SEGMENT.write(out, replica.id());
    PARTITION.write(out, replica.partition()).i32(replica.epoch()).i64(replica.baseOffset());
    END.write(out, replica.end());
    RecordAges ages = replica.rewritten();
    if (ages == null) {
      out.flag(replica.isSealed());
    } else {
      AGES.write(out.u8(REWRITTEN), ages);
    }
    RANGES.write(out, replica.damaged());
    ENDS.write(out, replica.earlierEnds());
  }

  private static HeldReplica readReplica(ByteReader in) {
    SegmentId id = SEGMENT.read(in);
    PartitionId partition = PARTITION.read(in);
    int epoch = in.i32();
    long baseOffset = in.i64();
    End end = END.read(in);
    int state = in.u8();
    if (state > REWRITTEN) {
      throw new MalformedBytes("unknown state " + state + " of a replica");
    }
    RecordAges ages = state == REWRITTEN ? AGES.read(in) : null;
    return new HeldReplica(
        id, partition, epoch, baseOffset, end, state != 0, RANGES.read(in), ENDS.read(in), ages);
  }

  private static void writeCopy(ByteWriter out, MetadataCopy copy) {
    out.i64(copy.index()).i64(copy.term());
    out.bytes(RaftCodec.encodeMembership(copy.membership()).bytes()).bytes(copy.encodeState());
  }

  private static MetadataCopy readCopy(ByteReader in) {
    long index = in.i64();
    long term = in.i64();
    Membership membership = RaftCodec.decodeMembership(Payload.of(in.bytes()));
    return MetadataCopy.decode(index, term, membership, in.bytes());
  }
}
