package io.floe.model.batch;

import java.nio.ByteBuffer;

/// The control batch that ends a transaction in a partition, in Kafka's format.
///
/// ```
///   0        61       62           63          64       65         66    68     70           71    73                  77        78
///   +--------+--------+------------+-----------+--------+----------+-----+------+------------+-----+-------------------+---------+
///   | header | length | attributes | timestamp | offset | key size |  0  | type | value size |  0  | coordinator epoch | headers |
///   +--------+--------+------------+-----------+--------+----------+-----+------+------------+-----+-------------------+---------+
/// ```
///
/// The type is 0 for an abort and 1 for a commit.
public final class MarkerBatch {
  public static final int SIZE_BYTES = 78;

  private static final short TRANSACTIONAL_CONTROL = 0x30;
  private static final int TYPE = 68;
  private static final int COORDINATOR_EPOCH = 73;

  private MarkerBatch() {}

  /// A whole batch whose base offset and leader epoch are not assigned yet.
  public static ByteBuffer build(
      long producerId,
      short producerEpoch,
      boolean isCommit,
      int coordinatorEpoch,
      long timestamp) {
    ByteBuffer batch = ByteBuffer.allocate(SIZE_BYTES);
    batch.putLong(0).putInt(SIZE_BYTES - BatchHeader.LENGTH_PREFIX_BYTES).putInt(-1);
    batch.put(BatchHeader.MAGIC_V2).putInt(0).putShort(TRANSACTIONAL_CONTROL).putInt(0);
    batch.putLong(timestamp).putLong(timestamp);
    batch.putLong(producerId).putShort(producerEpoch).putInt(-1).putInt(1);
    batch.put(varint(SIZE_BYTES - BatchHeader.SIZE_BYTES - 1)).put(new byte[3]);
    batch.put(varint(4)).putShort((short) 0).putShort((short) (isCommit ? 1 : 0));
    batch.put(varint(6)).putShort((short) 0).putInt(coordinatorEpoch).put(varint(0));
    return batch.putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, SIZE_BYTES)).flip();
  }

  /// The kind of the batch at `position`. Of a control batch the buffer must hold all
  /// [#SIZE_BYTES], of any other only the header.
  public static BatchKind kind(ByteBuffer buffer, int position) {
    if (!BatchHeader.isTransactional(buffer, position)) {
      return BatchKind.PLAIN;
    }
    if (!BatchHeader.isControl(buffer, position)) {
      return BatchKind.TRANSACTIONAL;
    }
    return buffer.getShort(position + TYPE) == 1 ? BatchKind.COMMIT : BatchKind.ABORT;
  }

  /// Whether the control batch at `position` has a marker's size and matches its checksum.
  public static boolean isIntact(ByteBuffer buffer, int position) {
    return BatchHeader.sizeBytes(buffer, position) == SIZE_BYTES
        && BatchHeader.computeCrc(buffer, position, SIZE_BYTES)
            == BatchHeader.crc(buffer, position);
  }

  public static int coordinatorEpoch(ByteBuffer buffer, int position) {
    return buffer.getInt(position + COORDINATOR_EPOCH);
  }

  private static byte varint(int small) {
    return (byte) (small << 1);
  }
}
