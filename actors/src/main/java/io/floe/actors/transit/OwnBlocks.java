package io.floe.actors.transit;

import io.floe.consensus.replication.message.BlockRef;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The uploaded blocks that have relayed batches. Their writers send this node stubs of them, which
/// it rebuilds without a download.
///
/// Ownership: a holder of each block. Thread-safety: any thread.
final class OwnBlocks {
  private record Kept(Block block, long sinceNanos) {}

  private final SequencedMap<BlockRef, Kept> blocks = new LinkedHashMap<>();

  synchronized void keep(BlockRef place, Block block) {
    block.retain();
    blocks.put(place, new Kept(block, System.nanoTime()));
  }

  /// The caller must release it.
  synchronized @Nullable Block retain(BlockRef place) {
    Kept kept = blocks.get(place);
    if (kept == null) {
      return null;
    }
    kept.block().retain();
    return kept.block();
  }

  /// Returns false if there is none.
  synchronized boolean releaseOldest() {
    Map.Entry<BlockRef, Kept> oldest = blocks.pollFirstEntry();
    if (oldest != null) {
      oldest.getValue().block().release();
    }
    return oldest != null;
  }

  synchronized void expire(Duration kept) {
    long now = System.nanoTime();
    while (!blocks.isEmpty()
        && now - blocks.firstEntry().getValue().sinceNanos() >= kept.toNanos()) {
      releaseOldest();
    }
  }
}
