package io.floe.bench.compaction;

import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Random;
import java.util.function.Consumer;

/// A partition's worth of keyed records, the same on every run. Keys have 16 bytes and values are
/// JSON-like text. Every key occurs, and the records beyond `keys` repeat some of them.
public record KeyedLoad(Compression codec, int records, int keys, int valueBytes) {
  /// Before compression; the default `batch.size` of Kafka's producer.
  private static final int BATCH_BYTES = 16 << 10;

  private static final int TEXT_BYTES = 4 << 20;

  public String title() {
    return String.format(
        Locale.ROOT,
        "%s, %,d × %d B, %,d keys",
        codec.name().toLowerCase(Locale.ROOT),
        records,
        valueBytes,
        keys);
  }

  /// Generates the batches, with offsets from 0 and epoch 0. Each is valid during the call.
  public void forEachBatch(Consumer<ByteBuffer> target) {
    Random random = new Random(1);
    int[] order = shuffledKeys(random);
    ByteBuffer text = text(random);
    ByteBuffer key = ByteBuffer.allocate(16);
    BatchBuilder builder = new BatchBuilder(codec, BATCH_BYTES).epoch(0);
    for (int offset = 0; offset < records; offset++) {
      if (!builder.hasRoomFor(key.capacity() + valueBytes, 0)) {
        target.accept(builder.build());
        builder.begin(offset).epoch(0);
      }
      key.putLong(0, order[offset] * 0x9E3779B97F4A7C15L).putLong(8, order[offset]);
      ByteBuffer value = text.slice(random.nextInt(TEXT_BYTES - valueBytes), valueBytes);
      builder.append(1_700_000_000_000L + offset / 100, key, value);
    }
    target.accept(builder.build());
  }

  private int[] shuffledKeys(Random random) {
    int[] order = new int[records];
    for (int i = 0; i < records; i++) {
      int other = random.nextInt(i + 1);
      order[i] = order[other];
      order[other] = i % keys;
    }
    return order;
  }

  private static ByteBuffer text(Random random) {
    StringBuilder text = new StringBuilder();
    while (text.length() < TEXT_BYTES) {
      text.append("{\"user\":").append(random.nextInt(1_000_000));
      text.append(",\"event\":\"view\",\"page\":\"/items/")
          .append(random.nextInt(5_000))
          .append("\"}");
    }
    return ByteBuffer.wrap(text.toString().getBytes(StandardCharsets.UTF_8));
  }
}
