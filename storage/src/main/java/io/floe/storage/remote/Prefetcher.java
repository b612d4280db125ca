package io.floe.storage.remote;

import io.floe.storage.remote.BlockCache.Address;
import io.floe.storage.remote.BlockCache.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads blocks ahead of sequential readers, also into the next object.
///
/// Readers have no identity. A reader that finishes a block leaves its *streak*, the number of
/// blocks that it has finished in a row, with the next one. Its window doubles with the streak, up
/// to 16 blocks or its fair share. One request refills the window once half of it is read.
///
/// Thread-safety: any thread; nothing blocks.
final class Prefetcher {
  private static final int STREAK_MAX = 4;

  private final BlockCache cache;
  private final ObjectLoader loader;

  Prefetcher(BlockCache cache, ObjectLoader loader) {
    this.cache = cache;
    this.loader = loader;
  }

  /// A read has reached the end of a block.
  ///
  /// @param next the object of the following segment, if the reader will need it
  void finished(ObjectFooter footer, Entry block, @Nullable SegmentObject next) {
    int streak = Math.min(STREAK_MAX, cache.takeStreak(block) + 1);
    long share = cache.fairShareBytes() / SegmentObject.BLOCK_BYTES;
    int window = (int) Math.min(1 << streak, share);
    int from = block.key.block() + 1;
    int left = footer.blocks() - from;
    fill(footer, from, window, window / 2);
    if (left > 0) {
      cache.expectReader(new Address(footer.object.key(), from), streak);
    }
    if (next != null && left < window) {
      prefetchNext(next, left, window, streak);
    }
  }

  /// @param left the blocks that the reader has before this object
  private void prefetchNext(SegmentObject object, int left, int window, int streak) {
    Address key = new Address(object.key(), BlockCache.FOOTER);
    Entry fresh = cache.tryAdd(key, object.footerBytes());
    if (fresh != null) {
      loader.loadFooter(object, fresh);
    }
    if (left <= window / 2 && cache.contains(key)) {
      // The reader meets a failure itself, when it gets there.
      var _ =
          loader
              .footer(object)
              .thenAccept(
                  footer -> {
                    fill(footer, 0, window - left, window / 2 - left);
                    if (left == 0) {
                      cache.expectReader(new Address(object.key(), 0), streak);
                    }
                  });
    }
  }

  /// Loads the missing ones of `count` blocks, unless more than `enough` of the first are here.
  private void fill(ObjectFooter footer, int from, int count, int enough) {
    int end = Math.min(footer.blocks(), from + count);
    int number = from;
    while (number < end && cache.contains(new Address(footer.object.key(), number))) {
      number++;
    }
    if (number - from > enough) {
      return;
    }
    List<Entry> run = new ArrayList<>();
    for (; number < end; number++) {
      Entry entry =
          cache.tryAdd(new Address(footer.object.key(), number), footer.block(number).sizeBytes());
      if (entry == null) {
        break;
      }
      run.add(entry);
    }
    if (!run.isEmpty()) {
      loader.loadBlocks(footer, run);
    }
  }
}
