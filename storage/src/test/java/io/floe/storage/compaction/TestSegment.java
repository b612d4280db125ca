package io.floe.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.Compression;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.model.transaction.VisibleBatches;
import io.floe.storage.BatchRun;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// The batches of a segment in memory, each in a buffer of its own.
record TestSegment(SegmentId id, List<ByteBuffer> batches, List<AbortedTransaction> aborts) {
  static final VisibleBatches ALL = VisibleBatches.of(List.of());

  /// A record as Kafka's classes read it. Bytes are Latin-1 text.
  record Entry(
      long offset,
      long timestamp,
      String timestampType,
      int epoch,
      String codec,
      @Nullable String key,
      @Nullable String value,
      List<String> headers) {}

  static TestSegment of(long id, ByteBuffer... batches) {
    return new TestSegment(new SegmentId(id), List.of(batches), List.of());
  }

  /// Records with the timestamp 1000 + offset, written as `key=value`; `key` is a tombstone, and
  /// `=value` has no key.
  static ByteBuffer batch(long baseOffset, int epoch, String... records) {
    return build(new BatchBuilder(Compression.NONE, 0).begin(baseOffset).epoch(epoch), records);
  }

  static ByteBuffer build(BatchBuilder builder, String... records) {
    for (String record : records) {
      String[] parts = record.split("=", 2);
      builder.append(
          1_000 + builder.nextOffset(),
          parts[0].isEmpty() ? null : bytes(parts[0]),
          parts.length == 1 ? null : bytes(parts[1]));
    }
    return copy(builder.build());
  }

  static ByteBuffer empty(long baseOffset, int epoch, int offsets) {
    return copy(
        new BatchBuilder(Compression.NONE, 0).begin(baseOffset).epoch(epoch).buildEmpty(offsets));
  }

  static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  static ByteBuffer join(List<ByteBuffer> batches) {
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(batch -> all.put(batch.duplicate()));
    return all.flip();
  }

  ByteBuffer whole() {
    return join(batches);
  }

  long baseOffset() {
    return BatchHeader.baseOffset(batches.getFirst(), 0);
  }

  long endOffset() {
    return BatchHeader.nextOffset(batches.getLast(), 0);
  }

  long digest() {
    return BatchRun.verify(whole(), baseOffset(), 0, true, ChainDigest.start(id.value())).digest();
  }

  VisibleBatches visible() {
    return VisibleBatches.of(aborts);
  }

  void begin(Cleaner cleaner) {
    cleaner.beginSegment(id, baseOffset(), endOffset(), digest());
  }

  void scan(Cleaner cleaner) throws CleaningException {
    begin(cleaner);
    // Read-only, as the store's are.
    cleaner.scan(whole().asReadOnlyBuffer(), visible());
    cleaner.endSegment();
  }

  /// Rewrites and verifies a group, whose first segment has that index in the pass.
  static TestSegment rewrite(Cleaner cleaner, int first, List<TestSegment> group, long id)
      throws CleaningException {
    TestSegment output = new TestSegment(new SegmentId(id), new ArrayList<>(), List.of());
    Rewriter rewriter = cleaner.rewrite(first, first + group.size() - 1, output.id, output::addAll);
    for (TestSegment input : group) {
      for (ByteBuffer batch : input.batches) {
        rewriter.append(batch.asReadOnlyBuffer(), input.visible());
      }
    }
    Rewriter.Output result = rewriter.finish();
    Verifier verifier = rewriter.verifier();
    verifier.append(output.whole());
    verifier.finish();
    assertThat(result)
        .isEqualTo(
            new Rewriter.Output(
                group.getLast().endOffset(),
                output.digest(),
                output.whole().remaining(),
                result.records()));
    return output;
  }

  void addAll(ByteBuffer chunk) {
    for (int at = chunk.position(); at < chunk.limit(); at += BatchHeader.sizeBytes(chunk, at)) {
      batches.add(copy(chunk.slice(at, BatchHeader.sizeBytes(chunk, at))));
    }
  }

  /// The records that a committed reader gets.
  List<Entry> entries() {
    List<Entry> entries = new ArrayList<>();
    for (RecordBatch batch : MemoryRecords.readableRecords(whole()).batches()) {
      batch.ensureValid();
      if (batch.isControlBatch() || isAborted(batch)) {
        continue;
      }
      for (var record : batch) {
        List<String> headers = new ArrayList<>();
        for (Header header : record.headers()) {
          headers.add(header.key() + "=" + Arrays.toString(header.value()));
        }
        entries.add(
            new Entry(
                record.offset(),
                record.timestamp(),
                batch.timestampType().name,
                batch.partitionLeaderEpoch(),
                batch.compressionType().name,
                text(record.key()),
                text(record.value()),
                headers));
      }
    }
    return entries;
  }

  List<Long> offsets() {
    return entries().stream().map(Entry::offset).toList();
  }

  private boolean isAborted(RecordBatch batch) {
    return batch.isTransactional()
        && aborts.stream()
            .anyMatch(
                abort ->
                    abort.producerId() == batch.producerId()
                        && abort.firstOffset() <= batch.baseOffset()
                        && batch.baseOffset() < abort.lastOffset());
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.ISO_8859_1.decode(bytes).toString();
  }
}
