package io.floe.simulation.cluster.compaction;

import io.floe.simulation.cluster.disk.StoredBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The committed records of a partition as they were written, and how their transactions ended. It
/// is what a compacted log is compared with, and shares no code with the cores.
public final class OriginalLog {
  enum Status {
    /// Written outside a transaction, or in one that committed.
    VISIBLE,
    ABORTED,
    UNDECIDED
  }

  record Entry(KeyedRecord record, int epoch, Status status) {}

  private final NavigableMap<Long, Entry> entries = new TreeMap<>();
  private final Map<Integer, Long> epochEnds = new TreeMap<>();

  OriginalLog(List<StoredBatch> batches) {
    Map<Long, Status> nextMarkers = new HashMap<>();
    for (StoredBatch batch : batches.reversed()) {
      epochEnds.putIfAbsent(batch.epoch(), batch.endOffset());
      long producer = batch.info().producerId();
      switch (batch.info().kind()) {
        case COMMIT -> nextMarkers.put(producer, Status.VISIBLE);
        case ABORT -> nextMarkers.put(producer, Status.ABORTED);
        case PLAIN -> add(batch, Status.VISIBLE);
        case TRANSACTIONAL -> add(batch, nextMarkers.getOrDefault(producer, Status.UNDECIDED));
      }
    }
  }

  private void add(StoredBatch batch, Status status) {
    for (KeyedRecord record : batch.records()) {
      entries.put(record.offset(), new Entry(record, batch.epoch(), status));
    }
  }

  @Nullable Entry at(long offset) {
    return entries.get(offset);
  }

  /// The offset after each epoch's last batch.
  Map<Integer, Long> epochEnds() {
    return epochEnds;
  }

  /// What a `read_committed` consumer would get of the offsets [from, to) without compaction.
  public List<KeyedRecord> visible(long from, long to) {
    return entries.subMap(from, Math.max(from, to)).values().stream()
        .filter(entry -> entry.status == Status.VISIBLE)
        .map(Entry::record)
        .toList();
  }

  /// Of records in offset order, each key's latest unless that is a tombstone, and those without a
  /// key.
  public static List<KeyedRecord> latestValues(List<KeyedRecord> records) {
    Set<Integer> seen = new HashSet<>();
    List<KeyedRecord> latest = new ArrayList<>();
    for (KeyedRecord record : records.reversed()) {
      if ((!record.hasKey() || seen.add(record.key())) && !record.isTombstone()) {
        latest.add(record);
      }
    }
    return latest.reversed();
  }
}
