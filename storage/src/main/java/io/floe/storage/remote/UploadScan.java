package io.floe.storage.remote;

import io.floe.model.LogSlice;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.TimestampSearch;
import io.floe.storage.BatchRun;
import io.floe.storage.OffsetRange;
import io.floe.storage.SegmentSpec;
import io.floe.storage.StoreException;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.SparseIndex;
import io.floe.storage.objects.ObjectBody;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;

/// The first pass of an upload. It verifies every batch, cuts the blocks, and computes the
/// checksum, which a request must state before its body.
///
/// Thread-safety: none.
final class UploadScan {
  private final UploadSource source;
  private final SparseIndex index = new SparseIndex();
  private final List<OffsetRange> readable = new ArrayList<>();
  private final MessageDigest md5 = ObjectBody.newMd5();
  private final TimestampSearch largest;
  private long offset;
  private long position;
  private long digest;

  /// Negative if the next batch must begin a block.
  private long blockPosition = -1;

  /// @param readable the ranges whose batches the object has
  /// @param md5 of the whole object
  record Result(SegmentFooter footer, List<OffsetRange> readable, String md5) {}

  private UploadScan(UploadSource source) {
    this.source = source;
    offset = source.spec().baseOffset();
    digest = ChainDigest.start(source.spec().id().value());
    largest = TimestampSearch.largest(offset, source.endOffset());
  }

  static Result of(UploadSource source) throws StoreException {
    try {
      return new UploadScan(source).run();
    } catch (IOException | CodecUnavailableException e) {
      throw new StoreException(
          StoreException.Category.IO,
          "cannot read segment " + source.spec().id() + ": " + e.getMessage(),
          e);
    }
  }

  private Result run() throws StoreException, IOException {
    long rangeStart = offset;
    while (offset < source.endOffset()) {
      try (LogSlice slice = source.read(offset, source.endOffset())) {
        add(slice.asBuffer());
      } catch (StoreException e) {
        if (!source.isDamaged() || e.readableFrom().orElse(offset) <= offset) {
          throw e;
        }
        readable.add(new OffsetRange(rangeStart, offset));
        offset = e.readableFrom().orElseThrow();
        rangeStart = offset;
        blockPosition = -1;
      }
    }
    readable.add(new OffsetRange(rangeStart, offset));
    if (readable.size() == 1 && digest != source.digest()) {
      throw damaged("differs from the digest of its seal");
    }
    SegmentFooter footer =
        new SegmentFooter(
            source.spec(), offset, position, digest, maxTimestamp(), index, source.producerState());
    md5.update(footer.encode());
    readable.removeIf(OffsetRange::isEmpty);
    return new Result(footer, readable, ObjectBody.finish(md5));
  }

  private void add(ByteBuffer batches) throws StoreException {
    SegmentSpec spec = source.spec();
    for (int at = batches.position(); at < batches.limit(); ) {
      BatchRun.Finding finding =
          BatchRun.check(batches, at, offset, spec.epoch(), spec.isRewritten());
      if (finding != BatchRun.Finding.VALID) {
        throw damaged("has an invalid batch at offset " + offset + " (" + finding + ")");
      }
      int sizeBytes = BatchHeader.sizeBytes(batches, at);
      if (blockPosition < 0 || position + sizeBytes - blockPosition > SegmentObject.BLOCK_BYTES) {
        index.add(offset, position, digest, maxTimestamp());
        blockPosition = position;
      }
      // Release 0.1.0 stored headers whose timestamp is not that of their records.
      largest.search(batches, at);
      digest =
          ChainDigest.next(
              digest,
              offset,
              BatchHeader.epoch(batches, at),
              sizeBytes,
              BatchHeader.crc(batches, at));
      offset = BatchHeader.nextOffset(batches, at);
      position += sizeBytes;
      at += sizeBytes;
    }
    md5.update(batches.duplicate());
  }

  private long maxTimestamp() {
    return largest.isFound() ? largest.timestamp() : SparseIndex.NO_TIMESTAMP;
  }

  private StoreException damaged(String what) {
    return new StoreException(
        StoreException.Category.DAMAGED, "segment " + source.spec().id() + " " + what);
  }
}
