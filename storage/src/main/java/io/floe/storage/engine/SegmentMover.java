package io.floe.storage.engine;

import io.floe.model.LogSlice;
import io.floe.model.SegmentId;
import io.floe.storage.SegmentCopy;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.format.SegmentFooter;
import io.floe.storage.format.StoreLayout;
import io.floe.storage.write.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Moves a sealed segment to another directory: installs a verified copy there, and then deletes
/// the original. A crash leaves one or both, and [MultiDirectoryOpener] keeps one.
///
/// Thread-safety: one thread; it blocks.
final class SegmentMover {
  private static final int PIECE_BYTES = 1 << 20;

  private final long bytesPerSecond;
  private final CountDownLatch closing;

  /// @param closing ends a move that is still copying
  SegmentMover(long bytesPerSecond, CountDownLatch closing) {
    this.bytesPerSecond = bytesPerSecond;
    this.closing = closing;
  }

  void move(SegmentId id, FileSegmentStore from, FileSegmentStore to)
      throws StoreException, IOException, InterruptedException {
    // This also rebuilds a footer that is unusable.
    FileTime written = FileTime.fromMillis(from.reads().summary(id).writtenMillis());
    Path file = new StoreLayout(from.directory()).footer(id);
    SegmentFooter footer = SegmentFooter.decode(ChecksummedFile.readWithRetries(file), file);
    SegmentCopy copy = to.beginCopy(footer.spec());
    try {
      while (copy.endOffset() < footer.endOffset()) {
        if (!copyPiece(from, copy, footer.endOffset())) {
          return;
        }
      }
      await(copy.finish(footer.endOffset(), footer.digest(), footer.producerState()));
    } finally {
      await(copy.abort());
    }
    try {
      // Retention uses these times for records whose own are missing or lie in the future.
      StoreLayout target = new StoreLayout(to.directory());
      Files.setLastModifiedTime(target.log(id), written);
      Files.setLastModifiedTime(target.footer(id), written);
    } finally {
      deleteOriginal(id, from, to);
    }
  }

  /// Returns false if the store is closing.
  private boolean copyPiece(FileSegmentStore from, SegmentCopy copy, long endOffset)
      throws StoreException, IOException, InterruptedException {
    long dueNanos = System.nanoTime();
    try (LogSlice slice =
        from.reads().read(copy.spec().id(), copy.endOffset(), endOffset, PIECE_BYTES)) {
      await(copy.append(slice.asBuffer()));
      dueNanos += TimeUnit.SECONDS.toNanos(slice.sizeBytes()) / bytesPerSecond;
    }
    return !closing.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
  }

  /// A store must not go on with two replicas of a segment: a later deletion or repair would reach
  /// only one.
  private static void deleteOriginal(SegmentId id, FileSegmentStore from, FileSegmentStore to)
      throws StoreException {
    try {
      await(from.delete(id));
    } catch (StoreException | RuntimeException e) {
      String message = "cannot delete segment " + id + " after it was moved";
      from.fail(message, e);
      to.fail(message, e);
      throw e;
    }
  }

  private static void await(CompletionStage<Void> stage) throws StoreException {
    Disk.awaitValue(stage.toCompletableFuture());
  }
}
