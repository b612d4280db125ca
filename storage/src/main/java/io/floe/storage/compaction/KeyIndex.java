package io.floe.storage.compaction;

import java.util.Arrays;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/// Finds the superseded records among any number of keys in bounded memory, by external hash
/// aggregation.
///
/// An entry is a key's hash and a positive version; a later record has a higher version. Entries
/// are partitioned by hash into buckets, which spill. Each bucket is then reduced in a hash table
/// that holds only the highest version of each key, so a hot key needs one slot. A bucket with too
/// many keys for the table is partitioned again by the next bits of the hash.
///
/// Thread-safety: none.
final class KeyIndex {
  private static final int ENTRY_WORDS = 3;

  /// Entries between two reports of progress: about a millisecond.
  private static final int REPORT_ENTRIES = 1 << 15;

  /// Judges the entries of a reduction.
  interface Versions {
    /// False for an entry that is to be ignored.
    boolean isValid(long version);

    /// Called once for each valid entry that is not the latest of its key.
    void superseded(long version) throws CleaningException;
  }

  private final ScratchSpace space;
  private final Buckets buckets;
  private long entries;

  KeyIndex(ScratchFile file) {
    this.space = file.space;
    this.buckets = new Buckets(file, 0);
  }

  void add(long high, long low, long version) throws CleaningException {
    buckets.add(high, low, version);
    entries++;
  }

  /// Consumes the entries.
  void reduce(Versions versions, DoubleConsumer progress) throws CleaningException {
    new Reduction(versions, progress).reduce(buckets);
  }

  private static final class Buckets {
    final ScratchFile file;
    final int level;
    final @Nullable SpillingStack[] stacks;
    private final int bits;

    Buckets(ScratchFile file, int level) {
      this.file = file;
      this.level = level;
      this.bits = file.space.limits.bucketBits();
      this.stacks = new SpillingStack[1 << bits];
    }

    void add(long high, long low, long version) throws CleaningException {
      int number = (int) (high >>> (level * bits)) & (stacks.length - 1);
      SpillingStack stack = stacks[number];
      if (stack == null) {
        stack = new SpillingStack(file);
        stacks[number] = stack;
      }
      stack.push(high, low, version);
    }
  }

  private final class Reduction {
    private final Versions versions;
    private final DoubleConsumer progress;

    /// Slots of high hash, low hash and version, with linear probing. Version 0 is a free slot.
    private long[] table = new long[0];

    private int slots;
    private long reducedEntries;
    private int unreportedEntries;
    private double reported;

    Reduction(Versions versions, DoubleConsumer progress) {
      this.versions = versions;
      this.progress = progress;
    }

    void reduce(Buckets all) throws CleaningException {
      for (int number = 0; number < all.stacks.length; number++) {
        SpillingStack bucket = all.stacks[number];
        all.stacks[number] = null;
        if (bucket != null && !aggregate(bucket)) {
          split(bucket, all.level + 1);
        }
      }
    }

    /// Returns false if the table filled up before the bucket was empty.
    private boolean aggregate(SpillingStack bucket) throws CleaningException {
      clearTable(bucket.size() / ENTRY_WORDS);
      int room = slots - slots / 4;
      while (room > 0 && !bucket.isEmpty()) {
        long version = bucket.pop();
        long low = bucket.pop();
        long high = bucket.pop();
        if (versions.isValid(version) && insert(high, low, version)) {
          room--;
        }
        reducedEntries++;
        tick();
      }
      return bucket.isEmpty();
    }

    private void clearTable(long bucketEntries) {
      slots =
          (int)
              Math.min(
                  space.limits.tableSlots(),
                  Long.highestOneBit(bucketEntries + bucketEntries / 2 + 1) * 2);
      if (table.length < slots * ENTRY_WORDS) {
        table = new long[slots * ENTRY_WORDS];
      } else {
        Arrays.fill(table, 0, slots * ENTRY_WORDS, 0);
      }
    }

    /// Returns true if the key is new.
    private boolean insert(long high, long low, long version) throws CleaningException {
      int mask = slots - 1;
      for (int slot = (int) low & mask; ; slot = (slot + 1) & mask) {
        int at = slot * ENTRY_WORDS;
        long known = table[at + 2];
        if (known == 0) {
          table[at] = high;
          table[at + 1] = low;
          table[at + 2] = version;
          return true;
        }
        if (table[at] == high && table[at + 1] == low) {
          table[at + 2] = Math.max(known, version);
          versions.superseded(Math.min(known, version));
          return false;
        }
      }
    }

    /// Partitions the table's entries and the rest of the bucket, in a file of their own whose
    /// space is free again for the next split.
    private void split(SpillingStack bucket, int level) throws CleaningException {
      try (ScratchFile file = new ScratchFile(space)) {
        Buckets parts = new Buckets(file, level);
        for (int at = 0; at < slots * ENTRY_WORDS; at += ENTRY_WORDS) {
          if (table[at + 2] != 0) {
            parts.add(table[at], table[at + 1], table[at + 2]);
            reducedEntries--;
          }
        }
        while (!bucket.isEmpty()) {
          long version = bucket.pop();
          long low = bucket.pop();
          parts.add(bucket.pop(), low, version);
          tick();
        }
        reduce(parts);
      }
    }

    private void tick() {
      if (++unreportedEntries == REPORT_ENTRIES) {
        unreportedEntries = 0;
        // A split takes entries back, but progress must not fall.
        reported = Math.max(reported, (double) reducedEntries / entries);
        progress.accept(reported);
      }
    }
  }
}
