package io.floe.storage.compaction;

import io.floe.model.SegmentId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.ChainDigest;
import io.floe.model.batch.InvalidBatchException;
import io.floe.model.batch.RecordCursor;
import io.floe.storage.BatchRun;
import java.nio.ByteBuffer;

/// Decodes a stored output and compares its records with the input records that were to survive.
///
/// Thread-safety: that of its [Cleaner]. Errors: every difference is a
/// [CleaningException.Category#MISMATCH].
public final class Verifier {
  private final SegmentId id;
  private final Rewriter.Output output;
  private final RecordDigest expected;
  private final BatchReader reader;
  private final RecordDigest found = new RecordDigest();
  private long offset;
  private int epoch;
  private long digest;

  Verifier(
      SegmentId id,
      long baseOffset,
      Rewriter.Output output,
      RecordDigest expected,
      BatchReader reader) {
    this.id = id;
    this.output = output;
    this.expected = expected;
    this.reader = reader;
    this.offset = baseOffset;
    this.digest = ChainDigest.start(id.value());
  }

  /// Takes the output's next batches.
  public void append(ByteBuffer stored) throws CleaningException {
    BatchRun run = BatchRun.verify(stored, offset, epoch, true, digest);
    if (!run.isValid()) {
      throw mismatch("has an invalid batch at offset " + run.endOffset() + ": " + run.finding());
    }
    for (int at = stored.position(); at < stored.limit(); at += BatchHeader.sizeBytes(stored, at)) {
      try {
        RecordCursor record = reader.open(stored, at);
        found.beginBatch(stored, at, record);
        while (record.next()) {
          found.add(record);
        }
      } catch (InvalidBatchException e) {
        throw mismatch(
            "cannot be decoded at offset "
                + BatchHeader.baseOffset(stored, at)
                + ": "
                + e.getMessage());
      }
    }
    offset = run.endOffset();
    epoch = run.lastEpoch();
    digest = run.digest();
  }

  /// Returns normally only if the whole output was appended and is right.
  public void finish() throws CleaningException {
    if (!found.matches(expected)) {
      throw mismatch(
          "has "
              + found.records()
              + " records that differ from the "
              + expected.records()
              + " that should survive");
    }
    if (offset != output.endOffset() || digest != output.digest()) {
      throw mismatch("does not have the batches that were written");
    }
  }

  private CleaningException mismatch(String problem) {
    return CleaningException.mismatch("the rewritten segment " + id + " " + problem);
  }
}
