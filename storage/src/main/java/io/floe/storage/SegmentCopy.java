package io.floe.storage;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;

/// A sealed segment on its way into a store, beside whatever the store holds of it.
///
/// Bytes go to a file of their own, past the page cache where that can be, as fast as the caller
/// gives them. Nothing of the copy is visible before [#finish]; a crash before it leaves the old
/// state, and the next opening removes the file.
///
/// Thread-safety: one caller at a time, any thread; nothing blocks. Errors: a batch that is not the
/// next one, or whose bytes are not what its CRC says, fails the stage with
/// [StoreException.Category#DAMAGED], a full disk with NO_SPACE; then only [#abort()] helps.
public interface SegmentCopy {

  SegmentSpec spec();

  /// First offset not taken yet: where to go on.
  long endOffset();

  /// Takes whole consecutive batches, as the segment holds them: base offset and epoch stamped.
  /// They are verified before the call returns and copied: the buffer may be reused at once.
  ///
  /// @param batches between position and limit; not modified
  /// @return completes when the next ones may come
  CompletionStage<Void> append(ByteBuffer batches);

  /// Verifies that the copy ends at `endOffset` with that digest, makes it durable with a footer,
  /// and puts it in the place of what the store held (open, short, damaged, fenced or sealed),
  /// whose marks and fence go. Slices that were taken from the old copy stay valid. A crash at any
  /// point leaves one of the two, whole.
  ///
  /// @param producerState at `endOffset`, kept in the footer
  /// @return completes when the new copy is durable; fails with DAMAGED when end or digest differ
  CompletionStage<Void> finish(long endOffset, long digest, byte[] producerState);

  /// Gives up and removes what was copied. Idempotent; without effect after a finish that
  /// succeeded.
  CompletionStage<Void> abort();
}
