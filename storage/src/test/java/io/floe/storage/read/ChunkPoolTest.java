package io.floe.storage.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.storage.write.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// How the memory for recent bytes is shared among segments.
class ChunkPoolTest {
  private static final int BUDGET_BYTES = 16 << 20;
  private static final int LARGEST_BYTES = 1 << 20;

  /// Far into its file, where chunks are the largest.
  private static final long POSITION = 64L << 20;

  private final ChunkPool pool = new ChunkPool(BUDGET_BYTES, 0, () -> 0);

  @Test
  void manySegmentsThatAreAppendedToTakeHalfOfTheBudget() {
    List<TailCache> caches = new ArrayList<>();
    int segments = 500;
    for (int i = 0; i < segments; i++) {
      TailCache cache = new TailCache(pool);
      caches.add(cache);
      assertThat(cache.chunkToWrite(POSITION, 3_000).sizeBytes()).isGreaterThan(3_000);
    }
    // No segment can do with less than a block.
    assertThat(pool.usedBytes())
        .as("half is left for chunks that followers have yet to read")
        .isBetween(BUDGET_BYTES / 4L, BUDGET_BYTES / 2 + (long) segments * Disk.BLOCK_BYTES);
    caches.forEach(TailCache::clear);
    assertThat(pool.usedBytes()).isZero();
    assertThat(new TailCache(pool).chunkToWrite(POSITION, 3_000).sizeBytes())
        .isEqualTo(LARGEST_BYTES);
  }

  @Test
  void whatCanBeEvictedDoesNotMakeNewChunksSmall() {
    TailCache cache = new TailCache(pool);
    for (long position = POSITION; position < 2 * POSITION; position += LARGEST_BYTES) {
      assertThat(cache.chunkToWrite(position, 3_000).sizeBytes()).isEqualTo(LARGEST_BYTES);
      cache.becameWritten(position, position + LARGEST_BYTES);
    }
    assertThat(pool.usedBytes()).isEqualTo(BUDGET_BYTES);
  }

  @Test
  void theNextTopicGetsTheMemoryOfADeletedOne() {
    for (int topic = 0; topic < 5; topic++) {
      TailCache cache = new TailCache(pool);
      for (long position = POSITION; position < 2 * POSITION; position += LARGEST_BYTES) {
        cache.chunkToWrite(position, 3_000);
        cache.becameWritten(position, position + LARGEST_BYTES);
      }
      cache.clear();
    }
    assertThat(pool.allocatedBytes()).isBetween((long) BUDGET_BYTES, BUDGET_BYTES * 5L / 4);
  }

  @Test
  void freeChunksOfOneSizeMakeRoomForAnother() {
    TailCache large = new TailCache(pool);
    for (long position = POSITION; position < 2 * POSITION; position += LARGEST_BYTES) {
      large.chunkToWrite(position, 3_000);
      large.becameWritten(position, position + LARGEST_BYTES);
    }
    large.clear();
    List<TailCache> small = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      TailCache cache = new TailCache(pool);
      cache.chunkToWrite(0, 3_000);
      small.add(cache);
    }
    assertThat(pool.heldBytes()).isLessThanOrEqualTo(BUDGET_BYTES * 5L / 4);
    small.forEach(TailCache::clear);
    assertThat(large.chunkToWrite(POSITION, 3_000).sizeBytes()).isEqualTo(LARGEST_BYTES);
    assertThat(pool.allocatedBytes()).isLessThanOrEqualTo(BUDGET_BYTES * 5L / 4);
  }

  @Test
  void journaledBytesThatComeAndGoAllocateOnce() {
    AtomicLong journaled = new AtomicLong();
    ChunkPool shared = new ChunkPool(LARGEST_BYTES, BUDGET_BYTES, journaled::get);
    for (int neededBytes : new int[] {3_000, 60_000, 1_000_000, 3_000}) {
      TailCache cache = new TailCache(shared);
      while (journaled.get() < BUDGET_BYTES) {
        journaled.addAndGet(cache.chunkToWrite(journaled.get(), neededBytes).sizeBytes());
      }
      journaled.set(0);
      cache.clear();
    }
    assertThat(shared.allocatedBytes()).isLessThanOrEqualTo(BUDGET_BYTES + LARGEST_BYTES);
  }

  @Test
  void aFragmentedPoolGivesSmallerChunksInsteadOfGrowing() {
    List<TailCache> caches = new ArrayList<>();
    while (pool.usedBytes() < BUDGET_BYTES * 5L / 4) {
      caches.add(new TailCache(pool));
      caches.getLast().chunkToWrite(0, 1);
    }
    for (int i = 0; i < caches.size(); i++) {
      if (i % 64 > 0) {
        caches.get(i).clear();
      }
    }

    assertThat(new TailCache(pool).chunkToWrite(POSITION, 3_000).sizeBytes()).isEqualTo(64 << 10);
    assertThat(pool.allocatedBytes()).isEqualTo(BUDGET_BYTES * 5L / 4);
  }

  @Test
  void chunksNeverShareMemory() {
    Random random = new Random(1);
    List<TailCache> caches = new ArrayList<>();
    for (int i = 0; i < 3_000; i++) {
      while (pool.usedBytes() > BUDGET_BYTES) {
        TailCache dropped = caches.remove(random.nextInt(caches.size()));
        ByteBuffer bytes = dropped.chunkAt(0).bytes;
        for (int at = 0; at < bytes.capacity(); at += Disk.BLOCK_BYTES) {
          assertThat(bytes.getInt(at)).isEqualTo(dropped.hashCode());
        }
        dropped.clear();
      }
      TailCache cache = new TailCache(pool);
      ByteBuffer bytes = cache.chunkToWrite(0, 1 << random.nextInt(10, 21)).bytes;
      for (int at = 0; at < bytes.capacity(); at += Disk.BLOCK_BYTES) {
        bytes.putInt(at, cache.hashCode());
      }
      caches.add(cache);
    }
    assertThat(pool.allocatedBytes()).isLessThanOrEqualTo(BUDGET_BYTES * 5L / 4);
  }
}
