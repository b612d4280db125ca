package io.floe.adminclient;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A produce request that is encoded once and sent many times. Only its partitions, timestamps and
/// sequences change, in place. The request ends with its batches, each after its partition's index
/// and its own size.
///
/// Thread-safety: none.
final class ProduceTemplate {
  /// The last version without tagged fields.
  static final short VERSION = 8;

  private static final int TIMEOUT_MILLIS = 30_000;
  private static final int PREFIX_BYTES = 2 * Integer.BYTES;
  private static final int WORDS = 512;
  private static final int WORD_BYTES = 12;

  /// A new timestamp costs a new checksum.
  private static final long TIMESTAMP_MILLIS = 1_000;

  private final ByteBuffer request;
  private final int batchBytes;
  private final int firstBatch;

  ProduceTemplate(LoadChannel channel, String topic, ByteBuffer batch, int batches) {
    TopicProduceData parts = new TopicProduceData().setName(topic);
    for (int i = 0; i < batches; i++) {
      parts
          .partitionData()
          .add(new PartitionProduceData().setRecords(MemoryRecords.readableRecords(batch.slice())));
    }
    ProduceRequestData data =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MILLIS);
    data.topicData().add(parts);
    ByteBuffer encoded = channel.encode(data, VERSION);
    request = ByteBuffer.allocateDirect(encoded.remaining()).put(encoded);
    batchBytes = batch.remaining();
    firstBatch = request.capacity() - batches * (PREFIX_BYTES + batchBytes) + PREFIX_BYTES;
  }

  /// A batch of text from a small vocabulary, which the codecs shrink to between a half and a
  /// fifth.
  static ByteBuffer batchOf(ProduceLoad load) {
    SplittableRandom random = new SplittableRandom(0);
    byte[] vocabulary = new byte[WORDS * WORD_BYTES];
    for (int i = 0; i < vocabulary.length; i++) {
      vocabulary[i] =
          (byte) (i % WORD_BYTES == WORD_BYTES - 1 ? ' ' : random.nextInt('a', 'z' + 1));
    }
    BatchBuilder builder =
        new BatchBuilder(Compression.valueOf(load.compression().name()), 1 << 20).begin(0);
    byte[] value = new byte[load.recordBytes()];
    for (int record = 0; record < load.batchRecords(); record++) {
      for (int at = 0; at < value.length; at += WORD_BYTES) {
        int word = random.nextInt(WORDS) * WORD_BYTES;
        System.arraycopy(vocabulary, word, value, at, Math.min(WORD_BYTES, value.length - at));
      }
      builder.append(0, null, ByteBuffer.wrap(value));
    }
    return builder.build();
  }

  /// Addresses one batch of the request.
  ///
  /// @param producerId [BatchHeader#NO_PRODUCER_ID] for a batch without a sequence
  void address(
      int batch, int partition, long nowMillis, long producerId, short epoch, int sequence) {
    int at = firstBatch + batch * (PREFIX_BYTES + batchBytes);
    request.clear().putInt(at - PREFIX_BYTES, partition);
    if (producerId != BatchHeader.NO_PRODUCER_ID) {
      request.putLong(at + BatchHeader.PRODUCER_ID, producerId);
      request.putShort(at + BatchHeader.PRODUCER_EPOCH, epoch);
      request.putInt(at + BatchHeader.BASE_SEQUENCE, sequence);
    } else if (nowMillis - BatchHeader.baseTimestamp(request, at) < TIMESTAMP_MILLIS) {
      return;
    }
    request.putLong(at + BatchHeader.BASE_TIMESTAMP, nowMillis);
    BatchHeader.setMaxTimestamp(request, at, nowMillis);
  }

  ByteBuffer bytes() {
    return request.clear();
  }
}
