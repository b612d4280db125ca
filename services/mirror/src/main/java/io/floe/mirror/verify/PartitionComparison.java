package io.floe.mirror.verify;

import io.floe.mirror.verify.RecordReader.Entry;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Compares a range of one partition on both sides, and names the first difference.
///
/// The two sides of a compacted topic are compacted at different times. There it compares the
/// offsets that both have, and each key's last offset. It excuses a key that the source has written
/// again beyond the range. With more keys than fit, it reads the range once for each share of them.
///
/// Thread-safety: none.
final class PartitionComparison {
  /// About 32 MiB.
  static final int KEYS_MAX = 350_000;

  private static final long ABSENT = -1;

  private final RecordReader source;
  private final RecordReader local;
  private final int keysMax;
  private final LongConsumer onOffset;
  private final MessageDigest digest = sha256();
  private long records;

  /// The offset of a key's last value on each side.
  private static final class Last {
    long atSource = ABSENT;
    long here = ABSENT;
  }

  /// @param onOffset is told how far the comparison has come
  PartitionComparison(RecordReader source, RecordReader local, int keysMax, LongConsumer onOffset) {
    this.source = source;
    this.local = local;
    this.keysMax = keysMax;
    this.onOffset = onOffset;
  }

  /// The records that both sides have.
  long records() {
    return records;
  }

  @Nullable String plain(long from, long to) {
    return walk(
        from,
        to,
        (theirs, ours) -> {
          if (theirs == null) {
            return "offset " + Objects.requireNonNull(ours).offset() + " has a record only here";
          }
          return ours == null
              ? "offset " + theirs.offset() + " has a record only at the source"
              : null;
        });
  }

  /// @param sourceEnd is asked for when the range has been read
  @Nullable String compacted(long from, long to, LongSupplier sourceEnd) {
    Deque<Share> shares = new ArrayDeque<>(List.of(new Share(0, 0)));
    while (!shares.isEmpty()) {
      Share share = shares.pop();
      Map<Long, Last> keys = new HashMap<>();
      String difference =
          walk(
              from,
              to,
              (theirs, ours) -> keys.size() > keysMax ? "" : track(keys, share, theirs, ours));
      if (keys.size() > keysMax) {
        share.halves().forEach(shares::push);
        continue;
      }
      if (difference == null) {
        difference = lastValues(keys, to, sourceEnd);
      }
      if (difference != null) {
        return difference;
      }
    }
    return null;
  }

  /// The keys whose hashes end with these bits.
  private record Share(long mask, long bits) {
    List<Share> halves() {
      return List.of(new Share(2 * mask + 1, bits), new Share(2 * mask + 1, bits + mask + 1));
    }
  }

  private @Nullable String track(
      Map<Long, Last> keys, Share share, @Nullable Entry theirs, @Nullable Entry ours) {
    ByteBuffer key = Objects.requireNonNull(theirs == null ? ours : theirs).key();
    // Compaction drops a record without a key.
    if (key != null) {
      long hash = hash(key);
      if ((hash & share.mask()) == share.bits()) {
        Last last = keys.computeIfAbsent(hash, _ -> new Last());
        last.atSource = theirs == null ? last.atSource : offsetOfValue(theirs);
        last.here = ours == null ? last.here : offsetOfValue(ours);
      }
    }
    return null;
  }

  private static long offsetOfValue(Entry entry) {
    return entry.value() == null ? ABSENT : entry.offset();
  }

  private @Nullable String lastValues(Map<Long, Last> keys, long to, LongSupplier sourceEnd) {
    keys.values().removeIf(last -> last.atSource == last.here);
    if (!keys.isEmpty()) {
      source.seek(to, sourceEnd.getAsLong());
      for (Entry later = source.next(); later != null && !keys.isEmpty(); later = source.next()) {
        if (later.key() != null) {
          keys.remove(hash(later.key()));
        }
      }
    }
    return keys.values().stream()
        .min(Comparator.comparingLong(last -> Math.max(last.atSource, last.here)))
        .map(
            last ->
                "a key's last value is %s at the source and %s here"
                    .formatted(place(last.atSource), place(last.here)))
        .orElse(null);
  }

  private static String place(long offset) {
    return offset == ABSENT ? "deleted" : "at offset " + offset;
  }

  /// Gets each offset that has a record, and returns a text to end the walk.
  @FunctionalInterface
  private interface Visitor {
    @Nullable String visit(@Nullable Entry theirs, @Nullable Entry ours);
  }

  private @Nullable String walk(long from, long to, Visitor visitor) {
    source.seek(from, to);
    local.seek(from, to);
    records = 0;
    Entry theirs = source.next();
    Entry ours = local.next();
    while (theirs != null || ours != null) {
      long offset =
          Math.min(theirs == null ? to : theirs.offset(), ours == null ? to : ours.offset());
      Entry atSource = theirs != null && theirs.offset() == offset ? theirs : null;
      Entry here = ours != null && ours.offset() == offset ? ours : null;
      if (atSource != null && here != null) {
        if (!atSource.equals(here)) {
          return "the record at offset " + offset + " differs in its " + field(atSource, here);
        }
        records++;
      }
      String difference = visitor.visit(atSource, here);
      if (difference != null) {
        return difference;
      }
      onOffset.accept(offset);
      theirs = atSource == null ? theirs : source.next();
      ours = here == null ? ours : local.next();
    }
    return null;
  }

  private static String field(Entry one, Entry other) {
    if (!Objects.equals(one.key(), other.key())) {
      return "key";
    }
    if (!Objects.equals(one.value(), other.value())) {
      return "value";
    }
    return one.headers().equals(other.headers()) ? "timestamp" : "headers";
  }

  private long hash(ByteBuffer key) {
    digest.update(key.duplicate());
    return ByteBuffer.wrap(digest.digest()).getLong();
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-256", e);
    }
  }
}
