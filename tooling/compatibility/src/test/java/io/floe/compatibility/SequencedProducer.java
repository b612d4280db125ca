package io.floe.compatibility;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// An idempotent producer whose caller chooses the producer id and the sequence numbers, which
/// Kafka's producer does not allow. Each batch has one record and depends on nothing else.
final class SequencedProducer {
  static final long TIMESTAMP = 1_700_000_000_000L;
  static final int OUT_OF_ORDER_SEQUENCE_NUMBER = 45;

  private static final int PRODUCE = 0;
  private static final int INIT_PRODUCER_ID = 22;
  private static final int CRC_POSITION = 17;
  private static final int ATTRIBUTES_POSITION = 21;

  /// @param offset -1 with an error
  record Reply(int errorCode, long offset) {}

  private SequencedProducer() {}

  static long newProducerId(String broker) throws IOException {
    ByteBuffer request = ByteBuffer.allocate(6).putShort((short) -1).putInt(60_000);
    ByteBuffer reply = DirectRequests.call(broker, INIT_PRODUCER_ID, 1, request);
    short errorCode = reply.getShort(4);
    if (errorCode != 0) {
      throw new AssertionError("InitProducerId failed with error " + errorCode);
    }
    return reply.getLong(6);
  }

  static byte[] value(int sequence) {
    return Fixture.utf8("sequence " + sequence);
  }

  /// Appends to partition 0 with `acks=all`.
  static Reply send(String leader, String topic, long producerId, int sequence) throws IOException {
    byte[] name = Fixture.utf8(topic);
    byte[] batch = batch(producerId, sequence, 0);
    ByteBuffer request = ByteBuffer.allocate(512);
    request.putShort((short) -1).putShort((short) -1).putInt(60_000); // transaction, acks, timeout
    request.putInt(1).putShort((short) name.length).put(name);
    request.putInt(1).putInt(0).putInt(batch.length).put(batch);
    ByteBuffer reply = DirectRequests.call(leader, PRODUCE, 7, request);
    reply.position(4 + 2 + name.length + 4 + 4); // topic count, name, partition count, index
    return new Reply(reply.getShort(), reply.getLong());
  }

  /// A record batch of magic 2. The record is never compressed, whatever `attributes` says.
  static byte[] batch(long producerId, int sequence, int attributes) {
    byte[] value = value(sequence);
    int recordBytes = 6 + value.length;
    ByteBuffer batch = ByteBuffer.allocate(61 + 1 + recordBytes);
    batch.putLong(0).putInt(batch.capacity() - 12).putInt(0).put((byte) 2).putInt(0);
    batch.putShort((short) attributes).putInt(0).putLong(TIMESTAMP).putLong(TIMESTAMP);
    batch.putLong(producerId).putShort((short) 0).putInt(sequence).putInt(1);
    // Zigzag varints of one byte: length, attributes, two deltas, no key, value, no headers.
    batch.put(new byte[] {(byte) (2 * recordBytes), 0, 0, 0, 1, (byte) (2 * value.length)});
    batch.put(value).put((byte) 0);
    CRC32C crc = new CRC32C();
    crc.update(batch.array(), ATTRIBUTES_POSITION, batch.capacity() - ATTRIBUTES_POSITION);
    return batch.putInt(CRC_POSITION, (int) crc.getValue()).array();
  }
}
