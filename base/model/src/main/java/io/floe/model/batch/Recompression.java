package io.floe.model.batch;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Validates the records of a batch and copies the batch with another codec, decompressing it once.
///
/// The records' bytes are not decoded and encoded again, so their keys, values, headers and
/// timestamps cannot change. Neither does the header, but for the codec, the length and the CRC.
///
/// Thread-safety: any thread. A call may wait for other calls. It uses [SharedReaders#SLOW], so
/// that slow compression never delays the validation of batches that are stored as sent.
///
/// Errors: [CodecUnavailableException]; a fault of the batch is a result.
public final class Recompression {

  private Recompression() {}

  /// A codec and its level, which `NONE` and `SNAPPY` ignore.
  public record Target(Compression compression, int level) {}

  /// The outcome.
  public sealed interface Result {}

  /// The new batch, in heap memory of its own and with the records' largest timestamp in its
  /// header.
  public record Recompressed(ByteBuffer batch) implements Result {}

  /// The records are invalid, or the new batch would be too large.
  public record Refused(RecordValidation.Invalid cause) implements Result {}

  /// Recompresses the batch at `position`, which has passed [BatchValidation]. Checks the values
  /// unless `values` is null.
  ///
  /// @param batchBytesMax the most bytes that the new batch may have
  public static Result apply(
      ByteBuffer buffer,
      int position,
      RecordRules rules,
      @Nullable ValueCheck values,
      Target target,
      int batchBytesMax) {
    try {
      return SharedReaders.SLOW.read(
          buffer,
          position,
          cursor -> {
            ByteBuffer records = cursor.unread();
            RecordValidation.Result checked = RecordValidation.check(cursor, rules, values);
            if (!(checked instanceof RecordValidation.Valid valid)) {
              return new Refused((RecordValidation.Invalid) checked);
            }
            ByteBuffer header = buffer.slice(position, BatchHeader.SIZE_BYTES);
            return rewrite(header, records, valid.maxTimestamp(), target, batchBytesMax);
          });
    } catch (InvalidBatchException e) {
      return new Refused(new RecordValidation.Invalid(String.valueOf(e.getMessage())));
    }
  }

  private static Result rewrite(
      ByteBuffer header, ByteBuffer records, long maxTimestamp, Target target, int batchBytesMax) {
    ByteBuffer body =
        target.compression() == Compression.NONE ? records : compress(records, target);
    int sizeBytes = BatchHeader.SIZE_BYTES + body.remaining();
    if (sizeBytes > batchBytesMax) {
      return new Refused(
          new RecordValidation.Invalid(
              BatchValidation.Reason.TOO_LARGE,
              "batch size is "
                  + sizeBytes
                  + " with the topic's compression.type, the limit is "
                  + batchBytesMax
                  + " bytes",
              List.of()));
    }
    // An exact copy: the compressor's buffer has room for the worst case.
    ByteBuffer batch = ByteBuffer.allocate(sizeBytes).put(header).put(body).flip();
    int otherAttributes = BatchHeader.attributes(batch, 0) & ~Compression.ATTRIBUTE_MASK;
    batch.putShort(BatchHeader.ATTRIBUTES, (short) (otherAttributes | target.compression().id()));
    batch.putInt(BatchHeader.LENGTH, sizeBytes - BatchHeader.LENGTH_PREFIX_BYTES);
    BatchHeader.setMaxTimestamp(batch, 0, maxTimestamp);
    return new Recompressed(batch);
  }

  private static ByteBuffer compress(ByteBuffer records, Target target) {
    int length = records.remaining();
    ByteBuffer source =
        records.hasArray() ? records : ByteBuffer.allocate(length).put(records).flip();
    GrowingBytes compressed = new GrowingBytes(0);
    Compressor.compress(
        target.compression(),
        target.level(),
        source.array(),
        source.arrayOffset(),
        length,
        compressed);
    return ByteBuffer.wrap(compressed.array(), 0, compressed.size());
  }
}
