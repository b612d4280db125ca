package io.floe.bench.engine;

import io.floe.bench.BenchContext;
import io.floe.bench.BenchException;
import io.floe.bench.report.Ratio;
import io.floe.bench.report.Ratio.Direction;
import io.floe.bench.report.Report;
import io.floe.bench.report.RoundLog;
import io.floe.model.batch.BatchValidation;
import io.floe.model.batch.Recompression;
import io.floe.model.batch.RecordRules;
import io.floe.model.batch.RecordValidation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.PrimitiveRef;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.LogValidator;

/// The time that one thread needs to validate a produced batch, CRC and records, and to recompress
/// it: Floe's code against Kafka's `LogValidator`, on the same batches from Kafka's own builder.
public final class ValidationBenchmark {
  private static final String FLOE = "Floe";
  private static final String KAFKA = "Kafka";
  private static final String QUANTITY = "µs/batch";
  private static final TopicPartition PARTITION = new TopicPartition("t", 0);

  /// From this size on, Floe's listener receives a request into direct memory.
  private static final int DIRECT_BYTES_MIN = 16 << 10;

  private static final List<Shape> SHAPES =
      List.of(
          new Shape(CompressionType.NONE, 128, 1_024),
          new Shape(CompressionType.NONE, 160, 100),
          new Shape(CompressionType.ZSTD, 1, 1_024),
          new Shape(CompressionType.ZSTD, 160, 100),
          new Shape(CompressionType.ZSTD, 128, 1_024),
          new Shape(CompressionType.ZSTD, 1_000, 1_024),
          new Shape(CompressionType.LZ4, 128, 1_024),
          new Shape(CompressionType.SNAPPY, 128, 1_024),
          new Shape(CompressionType.GZIP, 128, 1_024),
          new Shape(CompressionType.NONE, CompressionType.LZ4, 128, 1_024),
          new Shape(CompressionType.NONE, CompressionType.ZSTD, 128, 1_024),
          new Shape(CompressionType.NONE, CompressionType.GZIP, 128, 1_024),
          new Shape(CompressionType.LZ4, CompressionType.ZSTD, 160, 100),
          new Shape(CompressionType.ZSTD, CompressionType.NONE, 128, 1_024));

  /// @param stored the topic's `compression.type`
  private record Shape(CompressionType codec, CompressionType stored, int records, int valueBytes) {
    Shape(CompressionType codec, int records, int valueBytes) {
      this(codec, codec, records, valueBytes);
    }

    String title() {
      return "%s, %d × %d B"
          .formatted(codec == stored ? codec : codec + " to " + stored, records, valueBytes);
    }
  }

  private record Case(String title, Runnable floe, Runnable kafka) {}

  private ValidationBenchmark() {}

  public static Report run(BenchContext context) {
    // The steps are short because there are many, and none of them waits for a device.
    long stepNanos = context.options().seconds(1) * 200_000_000L;
    List<Case> cases = SHAPES.stream().map(ValidationBenchmark::prepare).toList();
    RoundLog log = new RoundLog();
    int warmUpRounds = context.options().isQuick() ? 0 : 3;
    for (int round = -warmUpRounds; round < context.options().rounds(); round++) {
      context.progress().step(round < 0 ? "warm-up" : "round " + (round + 1));
      for (Case each : cases) {
        for (String name : round % 2 == 0 ? List.of(FLOE, KAFKA) : List.of(KAFKA, FLOE)) {
          double micros = micros(name.equals(FLOE) ? each.floe() : each.kafka(), stepNanos);
          if (round >= 0) {
            log.add(each.title(), name, QUANTITY, micros);
          }
        }
      }
    }
    List<Ratio> ratios = new ArrayList<>();
    for (Case each : cases) {
      ratios.add(
          Ratio.of(
              log.get(each.title(), FLOE, QUANTITY),
              log.get(each.title(), KAFKA, QUANTITY),
              Direction.AT_MOST,
              1));
    }
    return new Report(
        "validation",
        context.command(),
        !context.options().isQuick(),
        context.machine(),
        Map.of("values", "JSON-like text", "stepMillis", Long.toString(stepNanos / 1_000_000)),
        log.series(),
        ratios,
        List.of());
  }

  private static double micros(Runnable validation, long stepNanos) {
    long beganNanos = System.nanoTime();
    long elapsedNanos;
    int batches = 0;
    do {
      validation.run();
      batches++;
      elapsedNanos = System.nanoTime() - beganNanos;
    } while (elapsedNanos < stepNanos);
    return elapsedNanos / 1e3 / batches;
  }

  private static Case prepare(Shape shape) {
    Random random = new Random(1);
    SimpleRecord[] records = new SimpleRecord[shape.records()];
    for (int i = 0; i < records.length; i++) {
      records[i] = new SimpleRecord(1_000 + i, null, text(random, shape.valueBytes()));
    }
    Compression compression = Compression.of(shape.codec()).build();
    MemoryRecords batch = MemoryRecords.withRecords(compression, records);
    int sizeBytes = batch.sizeInBytes();
    ByteBuffer received =
        sizeBytes < DIRECT_BYTES_MIN
            ? ByteBuffer.allocate(sizeBytes)
            : ByteBuffer.allocateDirect(sizeBytes);
    received.put(batch.buffer()).flip();
    // As each request handler thread of a Kafka broker has.
    BufferSupplier buffers = BufferSupplier.create();
    Compression stored = Compression.of(shape.stored()).build();
    return new Case(
        shape.title(),
        shape.codec() == shape.stored()
            ? () -> floe(received)
            : recompression(received, shape.stored()),
        () -> kafka(batch, shape.codec(), stored, buffers));
  }

  private static byte[] text(Random random, int sizeBytes) {
    StringBuilder text = new StringBuilder();
    while (text.length() < sizeBytes) {
      text.append(
          "{\"user\":%d,\"event\":\"view\",\"page\":\"/items/%d\",\"millis\":%d}"
              .formatted(random.nextInt(1_000_000), random.nextInt(5_000), random.nextInt(900)));
    }
    return text.substring(0, sizeBytes).getBytes(StandardCharsets.UTF_8);
  }

  private static void floe(ByteBuffer batch) {
    if (!(BatchValidation.check(batch, 0, Integer.MAX_VALUE, BatchValidation.Origin.CLIENT)
            instanceof BatchValidation.Valid
        && RecordValidation.check(batch, 0, RecordRules.NONE) instanceof RecordValidation.Valid)) {
      throw new BenchException("Floe refused a valid batch");
    }
  }

  private static Runnable recompression(ByteBuffer batch, CompressionType stored) {
    int level = stored == CompressionType.NONE ? 0 : stored.defaultLevel();
    var target = new Recompression.Target(io.floe.model.batch.Compression.of(stored.id), level);
    return () -> {
      if (!(BatchValidation.check(batch, 0, Integer.MAX_VALUE, BatchValidation.Origin.CLIENT)
              instanceof BatchValidation.Valid
          && Recompression.apply(batch, 0, RecordRules.NONE, target, Integer.MAX_VALUE)
              instanceof Recompression.Recompressed)) {
        throw new BenchException("Floe refused a valid batch");
      }
    };
  }

  private static void kafka(
      MemoryRecords batch, CompressionType sent, Compression stored, BufferSupplier buffers) {
    batch.firstBatch().ensureValid();
    new LogValidator(
            batch,
            PARTITION,
            Time.SYSTEM,
            sent,
            stored,
            false,
            RecordBatch.MAGIC_VALUE_V2,
            TimestampType.CREATE_TIME,
            Long.MAX_VALUE,
            Long.MAX_VALUE,
            0,
            AppendOrigin.CLIENT)
        .validateMessagesAndAssignOffsets(PrimitiveRef.ofLong(0), NoMetrics.INSTANCE, buffers);
  }

  /// Kafka counts only refused batches, and the benchmark has none.
  private enum NoMetrics implements LogValidator.MetricsRecorder {
    INSTANCE;

    @Override
    public void recordInvalidMagic() {}

    @Override
    public void recordInvalidOffset() {}

    @Override
    public void recordInvalidSequence() {}

    @Override
    public void recordInvalidChecksums() {}

    @Override
    public void recordNoKeyCompactedTopic() {}
  }
}
