package io.floe.storage.compaction;

import java.nio.file.Path;
import java.util.function.IntConsumer;

/// The disk space and the spare memory that the data structures of one pass share.
///
/// Thread-safety: none.
final class ScratchSpace {
  final CleanerLimits limits;
  final Path directory;

  private final long bytesMax;
  private final IntConsumer transfers;
  private long usedBytes;
  private int spareWords;

  ScratchSpace(CleanerSettings settings, CleanerLimits limits, IntConsumer transfers) {
    this.limits = limits;
    this.directory = settings.scratchDirectory();
    this.bytesMax = settings.scratchBytesMax();
    this.transfers = transfers;
    this.spareWords = limits.sharedWords();
  }

  void reserveDisk(long bytes) throws CleaningException {
    if (bytes > bytesMax - usedBytes) {
      throw new CleaningException(
          CleaningException.Category.NO_SPACE,
          "compaction needs more than the "
              + bytesMax
              + " bytes of scratch space that it may take in "
              + directory,
          null);
    }
    usedBytes += bytes;
  }

  void releaseDisk(long bytes) {
    usedBytes -= bytes;
  }

  /// Takes spare memory for the rest of the pass, if that much is left.
  boolean takeMemory(int words) {
    boolean isLeft = words <= spareWords;
    if (isLeft) {
      spareWords -= words;
    }
    return isLeft;
  }

  /// Reports a read or write to the pass's owner, who may block or throw.
  void transferring(int bytes) {
    transfers.accept(bytes);
  }
}
