package io.floe.adminclient;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// The newest records of a topic that pass a test, oldest first. It reads growing windows backward
/// from the end of each partition, until no older record can be among them.
///
/// Thread-safety: as [ConsumedRecords].
final class LastRecords implements ConsumedRecords {
  private static final long HELD_BYTES_MAX = 256 << 20;
  private static final int RECORD_OVERHEAD_BYTES = 128;
  private static final int WINDOW_MIN = 16;

  /// A record with its time for the merge of partitions, which never falls as the offset rises.
  private record Ranked(long rank, RemoteRecord record) {}

  private static final Comparator<Ranked> OLDEST_FIRST =
      Comparator.comparingLong(Ranked::rank)
          .thenComparingInt(each -> each.record.partition())
          .thenComparingLong(each -> each.record.offset());

  private final RemoteRecords source;
  private final int count;
  private final Predicate<RemoteRecord> test;
  private final PriorityQueue<Ranked> kept = new PriorityQueue<>(OLDEST_FIRST);
  private long heldBytes;
  private boolean hasRead;

  /// One partition's way back.
  private static final class Scan {
    final long lowest;
    final Deque<RemoteRecord> window = new ArrayDeque<>();
    long end;
    long rank = Long.MAX_VALUE;
    long firstTimestamp = Long.MAX_VALUE;

    Scan(RemoteRecords.Range range) {
      lowest = range.from();
      end = range.to();
    }
  }

  LastRecords(RemoteRecords source, int count, Predicate<RemoteRecord> test) {
    this.source = source;
    this.count = count;
    this.test = test;
  }

  private void read() {
    Map<TopicPartition, Scan> scans = new HashMap<>();
    source.ranges().forEach((partition, range) -> scans.put(partition, new Scan(range)));
    long size = Math.max(WINDOW_MIN, count / Math.max(1, scans.size()));
    while (!scans.isEmpty() && count > 0) {
      Map<TopicPartition, RemoteRecords.Range> windows = new HashMap<>();
      for (var scan : scans.entrySet()) {
        long end = scan.getValue().end;
        scan.getValue().end = Math.max(scan.getValue().lowest, end - size);
        windows.put(scan.getKey(), new RemoteRecords.Range(scan.getValue().end, end));
      }
      source.read(windows);
      source.forEachRemaining(
          record ->
              take(
                  Objects.requireNonNull(
                      scans.get(new TopicPartition(record.topic(), record.partition()))),
                  record));
      if (source.isStopped()) {
        kept.clear();
        return;
      }
      scans.values().forEach(this::merge);
      scans
          .values()
          .removeIf(
              scan ->
                  scan.end == scan.lowest
                      || (kept.size() == count && scan.rank <= kept.element().rank));
      size = Math.min(size, Long.MAX_VALUE / 4) * 4;
    }
  }

  private void take(Scan scan, RemoteRecord record) {
    if (scan.firstTimestamp == Long.MAX_VALUE) {
      scan.firstTimestamp = record.timestamp();
    }
    if (!test.test(record)) {
      return;
    }
    scan.window.add(record);
    heldBytes +=
        sizeOf(record) - (scan.window.size() > count ? sizeOf(scan.window.removeFirst()) : 0);
    if (heldBytes > HELD_BYTES_MAX) {
      throw new RemoteException(
          "the last "
              + count
              + " records take more than "
              + (HELD_BYTES_MAX >> 20)
              + " MiB; ask for fewer, or give a start instead",
          RemoteException.Kind.INVALID);
    }
  }

  private void merge(Scan scan) {
    for (RemoteRecord record = scan.window.pollLast();
        record != null;
        record = scan.window.pollLast()) {
      scan.rank = Math.min(scan.rank, record.timestamp());
      kept.add(new Ranked(scan.rank, record));
      heldBytes -= kept.size() > count ? sizeOf(kept.remove().record) : 0;
    }
    scan.rank = Math.min(scan.rank, scan.firstTimestamp);
    scan.firstTimestamp = Long.MAX_VALUE;
  }

  private static long sizeOf(RemoteRecord record) {
    long size = RECORD_OVERHEAD_BYTES + lengthOf(record.key()) + lengthOf(record.value());
    for (RemoteHeader header : record.headers()) {
      size += RECORD_OVERHEAD_BYTES + lengthOf(header.value());
    }
    return size;
  }

  private static long lengthOf(byte @Nullable [] bytes) {
    return bytes == null ? 0 : bytes.length;
  }

  @Override
  public boolean hasNext() {
    if (!hasRead) {
      hasRead = true;
      RemoteFailures.translating(
          "read the last records",
          () -> {
            read();
            return this;
          });
    }
    return hasBuffered();
  }

  @Override
  public RemoteRecord next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return kept.remove().record;
  }

  @Override
  public boolean hasBuffered() {
    return !kept.isEmpty() && !source.isStopped();
  }

  @Override
  public void processed() {}

  @Override
  public void stop() {
    source.stop();
  }

  @Override
  public void close() {
    source.close();
  }
}
