package io.floe.model.batch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xerial.snappy.Snappy;

class RecordValidationTest {
  /// Position of the offset delta in a record without key and value.
  private static final int OFFSET_DELTA = 3;

  private static ByteBuffer threeRecords() {
    return new BatchBuilder(Compression.NONE, 1 << 10)
        .append(20, null, null)
        .append(30, null, null)
        .append(10, null, null)
        .build();
  }

  /// Changes a batch of three records, then compresses its records and gives it a matching CRC.
  private static ByteBuffer batch(Compression compression, Consumer<ByteBuffer> change) {
    ByteBuffer plain = threeRecords();
    change.accept(plain);
    return compressed(compression, plain);
  }

  private static ByteBuffer compressed(Compression compression, ByteBuffer plain) {
    byte[] records = new byte[plain.limit() - BatchHeader.SIZE_BYTES];
    plain.get(BatchHeader.SIZE_BYTES, records);
    GrowingBytes body = new GrowingBytes(0);
    Compressor.compress(
        compression, Compressor.defaultLevel(compression), records, 0, records.length, body);
    ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE_BYTES + body.size());
    batch.put(0, plain, 0, BatchHeader.SIZE_BYTES);
    batch.put(BatchHeader.SIZE_BYTES, body.array(), 0, body.size());
    batch.putInt(BatchHeader.LENGTH, batch.limit() - BatchHeader.LENGTH_PREFIX_BYTES);
    batch.putShort(BatchHeader.ATTRIBUTES, (short) compression.id());
    return batch.putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, batch.limit()));
  }

  private static void assertInvalid(ByteBuffer batch, String reason) {
    assertThat(RecordValidation.check(batch, 0, RecordRules.NONE))
        .isInstanceOfSatisfying(
            RecordValidation.Invalid.class, it -> assertThat(it.message()).contains(reason));
  }

  private static void count(ByteBuffer batch, int count) {
    batch.putInt(BatchHeader.RECORD_COUNT, count).putInt(BatchHeader.LAST_OFFSET_DELTA, count - 1);
  }

  @ParameterizedTest
  @EnumSource
  void takesTheLargestTimestampFromTheRecords(Compression compression) {
    ByteBuffer batch = batch(compression, plain -> plain.putLong(BatchHeader.MAX_TIMESTAMP, 99));
    assertThat(RecordValidation.check(batch, 0, RecordRules.NONE))
        .isEqualTo(new RecordValidation.Valid(30));
  }

  @ParameterizedTest
  @EnumSource
  void refusesOffsetDeltasOtherThanZeroOneTwo(Compression compression) {
    int[][] wrong = {{0, 0, 0}, {1, 2, 3}, {0, 2, 1}, {0, 1, 50}, {0, 2, 2}, {-1, 0, 1}};
    for (int[] deltas : wrong) {
      ByteBuffer batch =
          batch(
              compression,
              plain -> {
                for (int i = 0; i < deltas.length; i++) {
                  int record = BatchHeader.SIZE_BYTES + i * BatchReader.RECORD_BYTES_MIN;
                  plain.put(record + OFFSET_DELTA, (byte) ((deltas[i] << 1) ^ (deltas[i] >> 31)));
                }
              });
      assertInvalid(batch, "offset delta");
    }
  }

  @ParameterizedTest
  @EnumSource
  void refusesAWrongRecordCount(Compression compression) {
    assertInvalid(batch(compression, plain -> count(plain, 2)), "left after the 2 counted");
    ByteBuffer one =
        new BatchBuilder(Compression.NONE, 1).append(0, null, ByteBuffer.allocate(50)).build();
    count(one, 2);
    assertInvalid(compressed(compression, one), "record count is 2, but the batch holds 1");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void refusesRecordsThatAreCompressedTwiceOrNotAtAll(Compression compression) {
    assertInvalid(compressed(compression, compressed(compression, threeRecords())), "record");
    assertInvalid(threeRecords().putShort(BatchHeader.ATTRIBUTES, (short) compression.id()), "");
  }

  /// The cursor has a fast path for short record prefixes. Kafka's decoder is the reference for it.
  @Test
  void acceptsOnlyWhatKafkaDecodesToTheSameRecords() {
    int accepted = 0;
    for (int seed = 0; seed < 20_000; seed++) {
      Random random = new Random(seed);
      BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 8);
      for (int i = 0; i < 3; i++) {
        builder.append(
            random.nextLong(1L << random.nextInt(30)),
            random.nextBoolean() ? null : ByteBuffer.allocate(random.nextInt(3)),
            ByteBuffer.allocate(random.nextInt(1 << random.nextInt(8))));
      }
      ByteBuffer batch = builder.build();
      int at = BatchHeader.SIZE_BYTES + random.nextInt(21);
      batch.put(at, (byte) (random.nextBoolean() ? random.nextInt(8) : random.nextInt(256)));
      if (RecordValidation.check(batch, 0, RecordRules.NONE) instanceof RecordValidation.Valid) {
        accepted++;
        RecordCursor cursor = new BatchReader(1).open(batch, 0);
        for (var expected : MemoryRecords.readableRecords(batch).records()) {
          assertThat(cursor.next()).isTrue();
          assertThat(
                  Arrays.asList(cursor.offset(), cursor.timestamp(), cursor.key(), cursor.value()))
              .as("seed %s", seed)
              .isEqualTo(
                  Arrays.asList(
                      expected.offset(), expected.timestamp(), expected.key(), expected.value()));
        }
      }
    }
    assertThat(accepted).isBetween(2_000, 18_000);
  }

  @Test
  void acceptsRecordsUpToTheDecompressionLimit() {
    assertThat(RecordValidation.check(zeros(SharedReaders.POOLED_BYTES_MAX), 0, RecordRules.NONE))
        .isEqualTo(new RecordValidation.Valid(5));
    assertInvalid(zeros(BatchReader.DECOMPRESSED_BYTES_MAX), "above the limit of 67108864 bytes");
  }

  private static ByteBuffer zeros(int valueBytes) {
    return new BatchBuilder(Compression.ZSTD, 1)
        .append(5, null, ByteBuffer.allocate(valueBytes))
        .build();
  }

  @Test
  void listsABoundedNumberOfRecordsWithoutKey() {
    BatchBuilder builder = new BatchBuilder(Compression.LZ4, 1 << 20);
    builder.append(0, ByteBuffer.allocate(0), null);
    for (int i = 0; i < 2 * RecordValidation.ERRORS_LISTED_MAX; i++) {
      builder.append(0, null, null);
    }
    RecordRules keyed = new RecordRules(true, Long.MIN_VALUE, Long.MAX_VALUE, Integer.MAX_VALUE);
    assertThat(RecordValidation.check(builder.build(), 0, keyed))
        .isInstanceOfSatisfying(
            RecordValidation.Invalid.class,
            it ->
                assertThat(it.errors())
                    .extracting(RecordValidation.RecordError::index)
                    .hasSize(RecordValidation.ERRORS_LISTED_MAX)
                    .startsWith(1, 2));
  }

  @Test
  void boundsTheBatchesThatAreDecompressedAtOnce() throws Exception {
    assertAtOnce(SharedReaders.CONCURRENCY, batch(Compression.GZIP, _ -> {}));
    assertAtOnce(1, zeros(SharedReaders.POOLED_BYTES_MAX));
  }

  /// Starts one reader more than the bound, and requires that it waits for the others.
  private static void assertAtOnce(int bound, ByteBuffer batch) throws InterruptedException {
    Semaphore entered = new Semaphore(0);
    CompletableFuture<Boolean> release = new CompletableFuture<>();
    List<Thread> threads = new ArrayList<>();
    try {
      for (int i = 0; i <= bound; i++) {
        Runnable read =
            () ->
                SharedReaders.read(
                    batch,
                    0,
                    _ -> {
                      entered.release();
                      return release.join();
                    });
        threads.add(Thread.ofPlatform().daemon().start(read));
        if (i < bound) {
          entered.acquire();
        }
      }
      while (threads.getLast().getState() != Thread.State.WAITING) {
        Thread.sleep(1);
      }
      assertThat(entered.availablePermits()).isZero();
      assertThat(RecordValidation.check(threeRecords(), 0, RecordRules.NONE))
          .as("an uncompressed batch does not wait")
          .isEqualTo(new RecordValidation.Valid(30));
    } finally {
      release.complete(true);
    }
    entered.acquire();
  }

  @Test
  void reportsANativeLibraryThatCannotBeLoaded() throws Exception {
    try (URLClassLoader loader = withoutNativeLibraries()) {
      // The first use fails in a class initializer, later ones with NoClassDefFoundError.
      for (int use = 0; use < 2; use++) {
        assertThatThrownBy(() -> checkIn(loader, Compression.ZSTD))
            .cause()
            .hasMessageContaining("the ZSTD library cannot be loaded")
            .satisfies(
                e ->
                    assertThat(e.getClass().getName())
                        .isEqualTo(CodecUnavailableException.class.getName()));
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"SNAPPY", "LZ4"})
  void fallsBackToJavaCodeWithoutANativeLibrary(Compression compression) throws Exception {
    try (URLClassLoader loader = withoutNativeLibraries()) {
      assertThat(checkIn(loader, compression).getClass().getName())
          .isEqualTo(RecordValidation.Valid.class.getName());
    }
  }

  /// Loads the codec classes again, and cannot find their native libraries.
  private static URLClassLoader withoutNativeLibraries() {
    URL[] path =
        Stream.of(BatchReader.class, Zstd.class, Snappy.class, net.jpountz.lz4.LZ4Factory.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    return new URLClassLoader(path, ClassLoader.getPlatformClassLoader()) {
      @Override
      public @Nullable URL findResource(String name) {
        return Arrays.asList("so", "dylib").contains(name.substring(name.lastIndexOf('.') + 1))
            ? null
            : super.findResource(name);
      }
    };
  }

  private static Object checkIn(ClassLoader loader, Compression compression) throws Exception {
    Class<?> rules = loader.loadClass(RecordRules.class.getName());
    return loader
        .loadClass(RecordValidation.class.getName())
        .getMethod("check", ByteBuffer.class, int.class, rules)
        .invoke(null, batch(compression, _ -> {}), 0, rules.getField("NONE").get(null));
  }
}
