package io.floe.storage.format;

import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// What lies beside the data of a segment without a footer (`.open`): its spec and the producer
/// table at its base.
///
/// ```
///   0    8                24          28            36      40    41
///   +----+----------------+-----------+-------------+-------+-----+----------------
///   | id | topic (2 longs)| partition | base offset | epoch |flags| producer table…
///   +----+----------------+-----------+-------------+-------+-----+----------------
/// ```
///
/// `flags`: 1 = hot, 2 = synced later, 4 = rewritten.
public record SegmentDescriptor(
    SegmentSpec spec, @SuppressWarnings("ArrayRecordComponent") byte[] producerState) {
  static final int SPEC_BYTES = 41;

  private static final int FLAG_HOT = 1;
  private static final int FLAG_SYNCED_LATER = 2;
  private static final int FLAG_REWRITTEN = 4;

  public byte[] encode() {
    ByteBuffer payload = ByteBuffer.allocate(SPEC_BYTES + producerState.length);
    putSpec(payload, spec);
    payload.put(producerState);
    return ChecksummedFile.encode(ChecksummedFile.Kind.DESCRIPTOR, payload.array());
  }

  public static SegmentDescriptor decode(byte[] file, Object name) throws StoreException {
    ByteBuffer payload = ChecksummedFile.decode(ChecksummedFile.Kind.DESCRIPTOR, file, name);
    SegmentSpec spec = spec(payload);
    byte[] table = new byte[payload.remaining()];
    payload.get(table);
    return new SegmentDescriptor(spec, table);
  }

  static void putSpec(ByteBuffer target, SegmentSpec spec) {
    UUID topic = spec.partition().topic().value();
    target.putLong(spec.id().value());
    target.putLong(topic.getMostSignificantBits()).putLong(topic.getLeastSignificantBits());
    target.putInt(spec.partition().index()).putLong(spec.baseOffset()).putInt(spec.epoch());
    target.put(
        (byte)
            ((spec.isHot() ? FLAG_HOT : 0)
                | (spec.isSyncedLater() ? FLAG_SYNCED_LATER : 0)
                | (spec.isRewritten() ? FLAG_REWRITTEN : 0)));
  }

  static SegmentSpec spec(ByteBuffer source) {
    SegmentId id = new SegmentId(source.getLong());
    TopicId topic = new TopicId(new UUID(source.getLong(), source.getLong()));
    PartitionId partition = new PartitionId(topic, source.getInt());
    long baseOffset = source.getLong();
    int epoch = source.getInt();
    int flags = source.get();
    return new SegmentSpec(
        id,
        partition,
        baseOffset,
        epoch,
        (flags & FLAG_HOT) != 0,
        (flags & FLAG_SYNCED_LATER) != 0,
        (flags & FLAG_REWRITTEN) != 0);
  }
}
