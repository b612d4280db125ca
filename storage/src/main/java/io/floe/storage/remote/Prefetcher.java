package io.floe.storage.remote;

import io.floe.storage.remote.BlockCache.Address;
import io.floe.storage.remote.BlockCache.Entry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Loads blocks ahead of sequential readers, also into the next object.
///
/// Readers have no identity. A reader that finishes a block leaves its *streak*, the number of
/// blocks that it has finished in a row, with the next one. Its window doubles with the streak up
/// to 16 blocks, and then equals the streak, up to 48 blocks or its fair share. One request refills
/// the window once half of it or 8 blocks are read, so a long reader has several requests running.
///
/// Thread-safety: any thread; nothing blocks.
final class Prefetcher {
  private static final int DOUBLINGS = 4;
  private static final int STREAK_MAX = 48;
  private static final int REFILL_BLOCKS = 8;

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
    int window = (int) Math.min(Math.max(1 << Math.min(streak, DOUBLINGS), streak), share);
    int from = block.key.block() + 1;
    int left = footer.blocks() - from;
    fill(footer, from, window, refillAt(window));
    if (left > 0) {
      cache.expectReader(new Address(footer.object.key(), from), streak);
    }
    if (next != null && left < window) {
      prefetchNext(next, left, window, streak);
    }
  }

  /// How many blocks of a window are left when it is refilled.
  private static int refillAt(int window) {
    return Math.max(window / 2, window - REFILL_BLOCKS);
  }

  /// @param left the blocks that the reader has before this object
  private void prefetchNext(SegmentObject object, int left, int window, int streak) {
    Address key = new Address(object.key(), BlockCache.FOOTER);
    Entry fresh = cache.tryAdd(key, object.footerBytes());
    if (fresh != null) {
      loader.loadFooter(object, fresh);
    }
    if (left <= refillAt(window) && cache.contains(key)) {
      // The reader meets a failure itself, when it gets there.
      var _ =
          loader
              .footer(object)
              .thenAccept(
                  footer -> {
                    fill(footer, 0, window - left, refillAt(window) - left);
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
