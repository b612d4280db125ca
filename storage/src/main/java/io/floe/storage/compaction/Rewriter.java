package io.floe.storage.compaction;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.CodecUnavailableException;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.model.transaction.VisibleBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies the survivors of neighbouring segments into the batches of one segment.
///
/// A batch outside any transaction that loses nothing and follows no gap is copied as it is. Other
/// survivors go through a [BatchPacker].
///
/// Thread-safety: that of its [Cleaner]. Errors: after any exception the output must be discarded.
public final class Rewriter {
  private static final int CHUNK_BYTES = 1 << 20;

  /// The segment that the sink has received.
  ///
  /// @param digest its chain digest
  public record Output(long endOffset, long digest, long sizeBytes, long records) {}

  private final List<ScannedSegment> inputs;
  private final SegmentId id;
  private final DropBitmap dropped;
  private final BatchReader reader;
  private final Consumer<ByteBuffer> sink;
  private final BatchPacker packer;
  private final RecordDigest survivors = new RecordDigest();
  private final ByteBuffer chunk;

  private int index;
  private SegmentRead read;
  private long ordinal;
  private long digest;
  private long sizeBytes;
  private @Nullable Output output;

  Rewriter(
      List<ScannedSegment> inputs,
      SegmentId id,
      CleanerSettings settings,
      DropBitmap dropped,
      BatchReader reader,
      Consumer<ByteBuffer> sink) {
    ScannedSegment first = inputs.getFirst();
    long offset = first.baseOffset;
    long expectedBytes = 0;
    for (ScannedSegment input : inputs) {
      if (input.baseOffset != offset) {
        throw new IllegalArgumentException("the inputs have a gap at offset " + offset);
      }
      offset = input.endOffset;
      expectedBytes += input.summary().survivingBytes();
    }
    this.inputs = inputs;
    this.id = id;
    this.dropped = dropped;
    this.reader = reader;
    this.sink = sink;
    this.chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, expectedBytes));
    this.read = new SegmentRead(first, 0);
    this.ordinal = first.firstOrdinal;
    this.digest = ChainDigest.start(id.value());
    this.packer = new BatchPacker(first.baseOffset, settings, this::emit);
  }

  /// Takes the inputs' next batches, which must be those of the scan.
  public void append(ByteBuffer batches, VisibleBatches visible) throws CleaningException {
    for (int at = batches.position(); at < batches.limit(); ) {
      passEndedInputs();
      int batchBytes = read.accept(batches, at, visible);
      if (visible.contains(batches, at)) {
        try {
          copySurvivors(batches, at);
        } catch (InvalidBatchException e) {
          throw CleaningException.undecodable(BatchHeader.baseOffset(batches, at), e);
        } catch (CodecUnavailableException e) {
          throw CleaningException.withoutCodec(e);
        }
      }
      at += batchBytes;
    }
  }

  private void passEndedInputs() throws CleaningException {
    while (read.isAtEnd() && index < inputs.size() - 1) {
      requireSameAsScanned();
      ScannedSegment next = inputs.get(++index);
      read = new SegmentRead(next, read.epoch());
      ordinal = next.firstOrdinal;
    }
  }

  /// The bitmap is right only for the records that the scan saw.
  private void requireSameAsScanned() throws CleaningException {
    read.requireEnd();
    if (read.visibility() != read.segment.visibility) {
      throw CleaningException.mismatch(
          "the aborted batches of segment "
              + read.segment.id
              + " changed between the two reads of the pass");
    }
  }

  private void copySurvivors(ByteBuffer batches, int at) throws CleaningException {
    int count = BatchHeader.recordCount(batches, at);
    int lost = dropped.count(ordinal, count);
    if (lost == count) {
      ordinal += count;
      return;
    }
    boolean isUntouched =
        lost == 0
            && !BatchHeader.isTransactional(batches, at)
            && BatchHeader.baseOffset(batches, at) == packer.nextOffset();
    if (isUntouched) {
      packer.copyBatch(batches, at);
    } else {
      packer.beginInput(batches, at);
    }
    RecordCursor record = reader.open(batches, at);
    survivors.beginBatch(batches, at, record);
    while (record.next()) {
      if (!dropped.contains(ordinal++)) {
        survivors.add(record);
        if (!isUntouched) {
          packer.add(record);
        }
      }
    }
  }

  private void emit(ByteBuffer batch) {
    int batchBytes = batch.remaining();
    digest =
        ChainDigest.next(
            digest,
            BatchHeader.baseOffset(batch, 0),
            BatchHeader.epoch(batch, 0),
            batchBytes,
            BatchHeader.crc(batch, 0));
    sizeBytes += batchBytes;
    if (batchBytes > chunk.remaining()) {
      flushChunk();
    }
    if (batchBytes > chunk.remaining()) {
      sink.accept(batch);
    } else {
      chunk.put(batch);
    }
  }

  private void flushChunk() {
    if (chunk.position() > 0) {
      sink.accept(chunk.flip());
      chunk.clear();
    }
  }

  /// Gives the sink the last batches. All batches of the inputs must have been appended.
  public Output finish() throws CleaningException {
    passEndedInputs();
    requireSameAsScanned();
    long expected = inputs.stream().mapToLong(input -> input.survivors).sum();
    if (survivors.records() != expected) {
      throw CleaningException.mismatch(
          "segment "
              + id
              + " got "
              + survivors.records()
              + " records, but "
              + expected
              + " should survive");
    }
    long endOffset = inputs.getLast().endOffset;
    try {
      packer.finish(endOffset, read.epoch());
    } catch (CodecUnavailableException e) {
      throw CleaningException.withoutCodec(e);
    }
    flushChunk();
    output = new Output(endOffset, digest, sizeBytes, expected);
    return output;
  }

  /// A verifier for a stored replica of the finished output.
  public Verifier verifier() {
    if (output == null) {
      throw new IllegalStateException("the rewrite has not finished");
    }
    return new Verifier(id, inputs.getFirst().baseOffset, output, survivors, reader);
  }
}
