package io.floe.http.v1.records;

import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A read of one or more partitions. It merges what their leaders return, and waits while there is
/// nothing.
///
/// Thread-safety: the thread of the request.
final class MergedRead {
  private final Call call;
  private final TopicRecord topic;
  private final Duration retryTime;
  private final SortedMap<Integer, Start> positions;
  private final SortedMap<Integer, Start> olderPositions = new TreeMap<>();
  private final List<Skipped> skipped = new ArrayList<>();
  private Leaders.Result<LeaderRead.Result> latest =
      new Leaders.Result<>(new TreeMap<>(), new TreeMap<>());
  private List<RecordCopy> records = List.of();
  private long scannedRecords;
  private long scannedBytes;

  /// @param retryTime how long to wait for a partition's leader
  MergedRead(Call call, TopicRecord topic, Map<Integer, Start> starts, Duration retryTime) {
    this.call = call;
    this.topic = topic;
    this.retryTime = retryTime;
    this.positions = new TreeMap<>(starts);
  }

  /// Reads until there is something to report, or `waitMillis` have passed.
  void run(ReadOptions options, long waitMillis) {
    call.requireWithin(QuotaKind.FETCH_BYTES);
    long startMillis = System.currentTimeMillis();
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    read(options);
    // Where the end is unknown, a later read must still find what is appended from now on.
    positions.replaceAll(
        (_, start) -> start.equals(Start.LATEST) ? Start.timestamp(startMillis) : start);
    while (isWaiting(options)) {
      long leftMillis = Math.ceilDiv(deadlineNanos - System.nanoTime(), 1_000_000);
      if (leftMillis <= 0 || call.metadata().topic(topic.id()) == null) {
        break;
      }
      Map<Integer, Long> offsets = new HashMap<>();
      latest.answers().forEach((partition, result) -> offsets.put(partition, result.nextOffset()));
      RecordWait.await(call, topic, offsets, options.isCommitted(), leftMillis);
      call.authorize();
      read(options.forward());
    }
    if (call.metadata().topic(topic.id()) == null) {
      throw Problem.unknown("topic", topic.name());
    }
    // A search costs what it scans, however little it finds.
    call.charge(
        QuotaKind.FETCH_BYTES,
        options.filter() == null
            ? records.stream().mapToLong(RecordCopy::weightBytes).sum()
            : scannedBytes);
  }

  private boolean isWaiting(ReadOptions options) {
    return records.isEmpty()
        && skipped.isEmpty()
        && (options.filter() == null
            || (remainingRecords() == 0 && scannedBytes < options.scanBytes()));
  }

  private void read(ReadOptions options) {
    long scanBytesEach = (options.scanBytes() - scannedBytes) / positions.size();
    latest =
        Leaders.ask(
            call,
            topic,
            positions.keySet(),
            retryTime,
            (leader, led) -> {
              Map<Integer, Start> starts = new HashMap<>(positions);
              starts.keySet().retainAll(Set.copyOf(led));
              ReadOptions share = options.withScanBytes(Math.max(1, scanBytesEach * led.size()));
              LeaderRead.Request request =
                  new LeaderRead.Request(topic.id().value(), starts, share);
              var operation = options.needsFilters() ? LeaderRead.FILTERED : LeaderRead.OPERATION;
              return ReadSlots.SHARED
                  .start(() -> operation.send(call, leader, request, LeaderRead.TIMEOUT))
                  .thenApply(LeaderRead.Response::partitions);
            });
    Selection selection = new Selection(options);
    long horizon = horizon();
    for (LeaderRead.Result result : latest.answers().values()) {
      for (RecordCopy record : result.records()) {
        if (record.rank() < horizon) {
          selection.drop(record);
        } else {
          selection.offer(record);
        }
      }
    }
    records = selection.records();
    if (options.isBackward()) {
      olderPositions.putAll(positions);
      latest
          .answers()
          .forEach(
              (partition, result) ->
                  olderPositions.put(
                      partition, Start.offset(selection.beforeOffset(partition, result.before()))));
    }
    latest.answers().replaceAll((_, result) -> result.within(selection, List.of()));
    for (LeaderRead.Result result : latest.answers().values()) {
      positions.put(result.partition(), Start.offset(result.nextOffset()));
      skipped.addAll(result.skipped());
      scannedRecords += result.scannedRecords();
      scannedBytes += result.scannedBytes();
    }
  }

  /// The rank down to which a backward search has scanned every partition. A record below it must
  /// wait, because a newer one may still be found.
  private long horizon() {
    long horizon = Long.MIN_VALUE;
    for (LeaderRead.Result result : latest.answers().values()) {
      LeaderRead.Older older = result.older();
      if (older != null && older.rank() != null) {
        horizon = Math.max(horizon, older.rank());
      }
    }
    return horizon;
  }

  List<RecordCopy> records() {
    return records;
  }

  /// Where each partition continues backward. One that has not answered yet continues at its end.
  SortedMap<Integer, Start> olderPositions() {
    olderPositions.replaceAll(
        (_, start) -> start.equals(Start.LATEST) ? Start.timestamp(0) : start);
    return olderPositions;
  }

  /// The offsets that a backward read has yet to pass.
  long olderRecords() {
    return latest.answers().values().stream()
        .mapToLong(
            result -> {
              Start before = olderPositions.get(result.partition());
              return before == null
                      || before.kind() != Start.Kind.OFFSET
                      || before.value() <= result.logStartOffset()
                  ? 0
                  : OffsetGaps.of(topic.partition(result.partition()))
                      .count(result.logStartOffset(), before.value());
            })
        .sum();
  }

  List<Map<String, @Nullable Object>> items() {
    return records.stream().map(RecordView::of).toList();
  }

  /// Where each partition continues.
  SortedMap<Integer, Start> positions() {
    return positions;
  }

  /// The latest state of each partition, without its records.
  Leaders.Result<LeaderRead.Result> partitions() {
    return latest;
  }

  long remainingRecords() {
    return latest.answers().values().stream()
        .mapToLong(
            result ->
                OffsetGaps.of(topic.partition(result.partition()))
                    .count(result.nextOffset(), result.end()))
        .sum();
  }

  List<Skipped> skipped() {
    return skipped;
  }

  long scannedRecords() {
    return scannedRecords;
  }

  long scannedBytes() {
    return scannedBytes;
  }
}
