package io.floe.model.group;

import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The live records of a partition of `__consumer_offsets`, in the order in which their keys were
/// last written: what compaction would leave of the log.
///
/// A key has at most one committed value, and one pending value for each open transaction. The
/// rules are those of Kafka's `OffsetMetadataManager`: a committing transaction replaces only a
/// value that was written before its own, and a tombstone removes pending values too.
///
/// Thread-safety: none.
public final class LatestValues {
  /// The approximate cost of a record beside its key and value.
  private static final int ENTRY_BYTES = 16;

  private static final int PENDING_ENTRY_BYTES = 48;

  private final OffsetsRules rules;

  /// Each list is immutable, not empty, and in log order.
  private final Map<ByteBuffer, List<Entry>> values = new LinkedHashMap<>();

  private final Map<Long, Pending> pending = new LinkedHashMap<>();
  private long liveBytes;

  /// A live record.
  public static final class Entry {
    private final byte[] key;
    private final byte[] value;
    private final @Nullable ProducerIdentity producer;

    private Entry(byte[] key, byte[] value, @Nullable ProducerIdentity producer) {
      this.key = key;
      this.value = value;
      this.producer = producer;
    }

    public byte[] key() {
      return key;
    }

    public byte[] value() {
      return value;
    }

    /// The producer in whose open transaction the value is pending; null if it is committed.
    public @Nullable ProducerIdentity producer() {
      return producer;
    }

    private boolean isPendingFor(long producerId) {
      return producer != null && producer.id() == producerId;
    }

    private int sizeBytes() {
      return key.length + value.length + (producer == null ? ENTRY_BYTES : PENDING_ENTRY_BYTES);
    }
  }

  /// @param keys not empty
  private record Pending(ProducerIdentity producer, Set<ByteBuffer> keys) {}

  public LatestValues() {
    this(OffsetsRules.SAFE);
  }

  public LatestValues(OffsetsRules rules) {
    this.rules = rules;
  }

  /// Applies a record that is outside any transaction.
  ///
  /// @param value null for a tombstone
  public void put(byte[] key, byte @Nullable [] value) {
    ByteBuffer wrapped = ByteBuffer.wrap(key);
    if (value != null) {
      write(wrapped, new Entry(key, value, null));
      return;
    }
    for (Entry removed : remove(wrapped)) {
      if (removed.producer != null) {
        pending.computeIfPresent(
            removed.producer.id(),
            (unused, open) -> open.keys.remove(wrapped) && open.keys.isEmpty() ? null : open);
      }
    }
  }

  /// Applies a record of the producer's open transaction.
  public void putPending(byte[] key, byte[] value, ProducerIdentity producer) {
    ByteBuffer wrapped = ByteBuffer.wrap(key);
    write(wrapped, new Entry(key, value, producer));
    pending
        .computeIfAbsent(producer.id(), id -> new Pending(producer, new LinkedHashSet<>()))
        .keys
        .add(wrapped);
  }

  private void write(ByteBuffer key, Entry entry) {
    // Removed first, so that the key moves to the end: a replay needs the order of the last writes.
    List<Entry> before = remove(key);
    List<Entry> after = new ArrayList<>(before.size() + 1);
    for (Entry other : before) {
      boolean isReplaced =
          entry.producer == null ? other.producer == null : other.isPendingFor(entry.producer.id());
      if (!isReplaced) {
        after.add(other);
      }
    }
    after.add(entry);
    values.put(key, List.copyOf(after));
    liveBytes += totalBytes(after);
  }

  private List<Entry> remove(ByteBuffer key) {
    List<Entry> removed = values.remove(key);
    if (removed == null) {
      return List.of();
    }
    liveBytes -= totalBytes(removed);
    return removed;
  }

  /// Applies a transaction's marker.
  public void complete(long producerId, boolean isCommit) {
    Pending ended = pending.remove(producerId);
    if (ended == null) {
      return;
    }
    for (ByteBuffer key : ended.keys) {
      values.computeIfPresent(
          key,
          (unused, before) -> {
            List<Entry> after = completed(before, producerId, isCommit);
            liveBytes += totalBytes(after) - totalBytes(before);
            return after.isEmpty() ? null : after;
          });
    }
  }

  /// Of the values that are committed now, the one that was written last stays, in its place.
  private static List<Entry> completed(List<Entry> entries, long producerId, boolean isCommit) {
    List<Entry> kept = new ArrayList<>(entries.size());
    boolean hasCommitted = false;
    for (int i = entries.size() - 1; i >= 0; i--) {
      Entry entry = entries.get(i);
      boolean isEnded = entry.isPendingFor(producerId);
      if (entry.producer != null && !isEnded) {
        kept.add(entry);
      } else if (!hasCommitted && (isCommit || !isEnded)) {
        kept.add(new Entry(entry.key, entry.value, null));
        hasCommitted = true;
      }
    }
    Collections.reverse(kept);
    return List.copyOf(kept);
  }

  private static long totalBytes(List<Entry> entries) {
    long sum = 0;
    for (Entry entry : entries) {
      sum += entry.sizeBytes();
    }
    return sum;
  }

  /// The approximate size of a checkpoint.
  public long liveBytes() {
    return liveBytes;
  }

  /// A key's committed and pending values, in log order.
  public List<Entry> entries(byte[] key) {
    return values.getOrDefault(ByteBuffer.wrap(key), List.of());
  }

  /// The approximate size of a key's values in a checkpoint.
  public long sizeBytes(byte[] key) {
    return totalBytes(entries(key));
  }

  /// The producers that have pending values.
  public List<ProducerIdentity> pendingProducers() {
    return pending.values().stream().map(Pending::producer).toList();
  }

  /// All live records, as the batches of a checkpoint. Applying any prefix of them changes no
  /// value, and no later commit's effect. Applying all to an empty instance restores this one.
  ///
  /// @param batchBytes a batch ends with the key that takes it to this size
  public List<List<Entry>> checkpoint(int batchBytes) {
    List<List<Entry>> batches = new ArrayList<>();
    List<Entry> batch = new ArrayList<>();
    long sizeBytes = 0;
    for (List<Entry> entries : values.values()) {
      for (int i = 0; i < entries.size(); i++) {
        batch.add(entries.get(i));
        sizeBytes += entries.get(i).sizeBytes();
        if (sizeBytes >= batchBytes && rules.mayEndBatch(i == entries.size() - 1)) {
          batches.add(batch);
          batch = new ArrayList<>();
          sizeBytes = 0;
        }
      }
    }
    if (!batch.isEmpty()) {
      batches.add(batch);
    }
    return batches;
  }
}
