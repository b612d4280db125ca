package io.floe.consensus.recovery;

import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.Payload;
import io.floe.consensus.raft.core.RaftCodec;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The files that carry a recovery between machines. Each is a [FileEnvelope].
///
/// ```
/// inventory  i32 node, i64 store, optional text cluster id, optional copy,
///            u8 isVerified, list of replicas, list of i64 unreadable segment
/// replica    i64 segment, uuid topic, i32 partition, i32 epoch, i64 base offset, end, state,
///            list of damaged {i64 from, i64 to}, list of ends
/// state      u8 0 without a footer | u8 1 sealed | u8 2 rewritten, i64 oldest, i64 newest
/// end        i64 offset, i64 digest
/// copy       i64 index, i64 term, bytes membership, bytes state
/// plan       text reason, i64 nonce, optional copy of the backup, list of inventories,
///            i32 checksum of the recovered metadata
///
/// optional: u8 0, or u8 1 and the value     list, bytes: i32 count and the elements
/// ```
///
/// A plan file holds the input of the planner, not its output. The checksum proves that the release
/// that applies a plan derives the same metadata as the one that saved it.
///
/// Thread-safety: stateless. Errors: [MalformedBytes].
public final class RecoveryCodec {
  private static final FileEnvelope INVENTORY = new FileEnvelope("inventory", "FLOEINVT", 1);
  private static final FileEnvelope PLAN = new FileEnvelope("recovery plan", "FLOEPLAN", 1);
  private static final int REWRITTEN = 2;

  private RecoveryCodec() {}

  public static byte[] encode(Inventory inventory) {
    ByteWriter out = new ByteWriter();
    writeInventory(out, inventory);
    return INVENTORY.wrap(out.toBytes());
  }

  public static Inventory decodeInventory(byte[] file) {
    ByteReader in = INVENTORY.unwrap(file);
    Inventory inventory = readInventory(in);
    in.end();
    return inventory;
  }

  public static byte[] encode(RecoveryPlan plan) {
    RecoveryInput input = plan.input();
    ByteWriter out = new ByteWriter().text(input.reason()).i64(input.nonce());
    writeCopy(out, input.backup());
    writeList(out, input.survivors(), RecoveryCodec::writeInventory);
    return PLAN.wrap(out.i32(checksum(plan)).toBytes());
  }

  public static RecoveryPlan decodePlan(byte[] file) throws RecoveryRefused {
    ByteReader in = PLAN.unwrap(file);
    String reason = in.text();
    long nonce = in.i64();
    MetadataCopy backup = readCopy(in);
    List<Inventory> survivors = readList(in, RecoveryCodec::readInventory);
    int checksum = in.i32();
    in.end();
    RecoveryPlan plan = RecoveryPlanner.plan(new RecoveryInput(survivors, backup, reason, nonce));
    if (checksum(plan) != checksum) {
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

  private static void writeInventory(ByteWriter out, Inventory inventory) {
    out.i32(inventory.node().value()).i64(inventory.store().incarnation().value());
    out.flag(inventory.clusterId() != null);
    if (inventory.clusterId() != null) {
      out.text(inventory.clusterId());
    }
    writeCopy(out, inventory.log());
    out.flag(inventory.isVerified());
    writeList(out, inventory.replicas(), RecoveryCodec::writeReplica);
    writeList(out, inventory.unreadable(), (to, id) -> to.i64(id.value()));
  }

  private static Inventory readInventory(ByteReader in) {
    return new Inventory(
        new ReplicaId(new NodeId(in.i32()), new StoreIncarnation(in.i64())),
        in.flag() ? in.text() : null,
        readCopy(in),
        in.flag(),
        readList(in, RecoveryCodec::readReplica),
        readList(in, from -> new SegmentId(from.i64())));
  }

  private static void writeReplica(ByteWriter out, HeldReplica replica) {
    UUID topic = replica.partition().topic().value();
    out.i64(replica.id().value());
    out.i64(topic.getMostSignificantBits()).i64(topic.getLeastSignificantBits());
    out.i32(replica.partition().index()).i32(replica.epoch()).i64(replica.baseOffset());
    writeEnd(out, replica.end());
    RecordAges ages = replica.rewritten();
    if (ages == null) {
      out.flag(replica.isSealed());
    } else {
      out.u8(REWRITTEN).i64(ages.oldestMillis()).i64(ages.newestMillis());
    }
    writeList(out, replica.damaged(), (to, range) -> to.i64(range.from()).i64(range.to()));
    writeList(out, replica.earlierEnds(), RecoveryCodec::writeEnd);
  }

  private static HeldReplica readReplica(ByteReader in) {
    SegmentId id = new SegmentId(in.i64());
    PartitionId partition = new PartitionId(new TopicId(new UUID(in.i64(), in.i64())), in.i32());
    int epoch = in.i32();
    long baseOffset = in.i64();
    End end = readEnd(in);
    int state = in.u8();
    if (state > REWRITTEN) {
      throw new MalformedBytes("unknown state " + state + " of a replica");
    }
    RecordAges ages = state == REWRITTEN ? new RecordAges(in.i64(), in.i64()) : null;
    return new HeldReplica(
        id,
        partition,
        epoch,
        baseOffset,
        end,
        state != 0,
        readList(in, from -> new OffsetRange(from.i64(), from.i64())),
        readList(in, RecoveryCodec::readEnd),
        ages);
  }

  private static void writeEnd(ByteWriter out, End end) {
    out.i64(end.offset()).i64(end.digest());
  }

  private static End readEnd(ByteReader in) {
    return new End(in.i64(), in.i64());
  }

  private static void writeCopy(ByteWriter out, @Nullable MetadataCopy copy) {
    out.flag(copy != null);
    if (copy != null) {
      out.i64(copy.index()).i64(copy.term());
      out.bytes(RaftCodec.encodeMembership(copy.membership()).bytes()).bytes(copy.encodeState());
    }
  }

  private static @Nullable MetadataCopy readCopy(ByteReader in) {
    if (!in.flag()) {
      return null;
    }
    long index = in.i64();
    long term = in.i64();
    Membership membership = RaftCodec.decodeMembership(Payload.of(in.bytes()));
    return MetadataCopy.decode(index, term, membership, in.bytes());
  }

  private static <T> void writeList(ByteWriter out, List<T> list, BiConsumer<ByteWriter, T> write) {
    out.i32(list.size());
    list.forEach(element -> write.accept(out, element));
  }

  private static <T> List<T> readList(ByteReader in, Function<ByteReader, T> read) {
    List<T> list = new ArrayList<>();
    for (int left = in.count(1); left > 0; left--) {
      list.add(read.apply(in));
    }
    return list;
  }
}
