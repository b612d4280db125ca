package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.http.registry.ReadableSchemas;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.PartitionRecord;
import io.floe.schemas.RecordDecoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// A leader's part of a read: it scans its partitions and returns only records that may be among
/// those of the response.
///
/// Thread-safety: one thread.
final class LeaderRead {
  static final PeerOperation<Request, Response> OPERATION =
      new PeerOperation<>("read", Request.class, Response.class, LeaderRead::answer);

  /// The same under a name that older nodes refuse, since they would ignore the filter.
  static final PeerOperation<Request, Response> FILTERED =
      new PeerOperation<>("read-filtered", Request.class, Response.class, LeaderRead::answer);

  static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// A search is expected to run out of time, and its client shows progress.
  private static final Duration SEARCH_TIME = Duration.ofSeconds(1);

  private static final Duration READ_TIME = Duration.ofSeconds(10);
  private static final int SKIPPED_MAX = 1_000;

  private final ReadOptions options;
  private final RecordPicker picker;
  private final Selection selection;
  private final long deadlineNanos;
  private long scannedBytes;
  private int skippedCount;

  /// The rank of the record that was offered last.
  private long rank;

  record Request(UUID topic, Map<Integer, Start> starts, ReadOptions options) {}

  record Response(List<Result> partitions) {}

  /// What was read from one partition.
  ///
  /// @param lastStableOffset null unless it was read committed
  /// @param older null after a forward read, and from a leader of 0.4.0 or earlier
  record Result(
      int partition,
      @Nullable String failure,
      long logStartOffset,
      long highWatermark,
      @Nullable Long lastStableOffset,
      long nextOffset,
      long scannedRecords,
      long scannedBytes,
      List<RecordCopy> records,
      List<Skipped> skipped,
      @Nullable Older older)
      implements Leaders.Answer {

    static Result failed(int partition, Problem cause) {
      return new Result(
          partition, cause.getMessage(), 0, 0, null, 0, 0, 0, List.of(), List.of(), null);
    }

    /// The offset up to which the partition can be read.
    long end() {
      return lastStableOffset == null ? highWatermark : lastStableOffset;
    }

    /// This result, reduced to what the selection has kept.
    Result within(Selection selection, List<RecordCopy> kept) {
      long next = selection.nextOffset(partition, nextOffset);
      return new Result(
          partition,
          failure,
          logStartOffset,
          highWatermark,
          lastStableOffset,
          next,
          scannedRecords,
          scannedBytes,
          kept,
          Skipped.before(next, skipped),
          older == null
              ? null
              : new Older(selection.beforeOffset(partition, older.before), older.rank));
    }

    /// Where a backward read continues.
    long before() {
      return older != null
          ? older.before
          : records.isEmpty() ? nextOffset : records.getFirst().offset();
    }
  }

  /// What a backward read has not returned.
  ///
  /// @param before the offset at which that ends
  /// @param rank the highest that a record can have which was not scanned; null if there is none,
  ///   or it is unknown
  record Older(long before, @Nullable Long rank) {}

  /// A partition with the offsets between which it is read.
  ///
  /// @param end the offset up to which the partition can be read
  record Range(PartitionLog log, OffsetGaps gaps, long from, long to, long end) {}

  private LeaderRead(ReadOptions options, @Nullable RecordDecoder decoder, Duration time) {
    this.options = options;
    this.picker = new RecordPicker(options, decoder);
    this.selection = new Selection(options);
    this.deadlineNanos = System.nanoTime() + time.toNanos();
  }

  private static Response answer(Call call, Request request) {
    List<Range> ranges = new ArrayList<>();
    List<Result> results = new ArrayList<>();
    request
        .starts()
        .forEach(
            (partition, start) -> {
              PartitionLog log = Leaders.local(call, request.topic(), partition);
              PartitionRecord record = log == null ? null : call.metadata().partition(log.id());
              if (log != null && record != null) {
                try {
                  ranges.add(range(log, OffsetGaps.of(record), start, request.options()));
                } catch (Problem problem) {
                  results.add(Result.failed(partition, problem));
                }
              }
            });
    RecordDecoder decoder =
        request.options().filtersDecoded() ? ReadableSchemas.decoder(call) : null;
    results.addAll(read(ranges, request.options(), decoder));
    return new Response(results);
  }

  static Range range(PartitionLog log, OffsetGaps gaps, Start start, ReadOptions options) {
    long logStart = log.logStartOffset();
    long end = end(log, options);
    if (options.isBackward()) {
      long to =
          start.kind() == Start.Kind.OFFSET
              ? Math.min(end, Math.max(logStart, start.value()))
              : end;
      long from = options.filter() == null ? gaps.shift(to, -options.limit()) : logStart;
      return new Range(log, gaps, Math.max(logStart, from), to, end);
    }
    long highWatermark = log.highWatermark();
    long from =
        switch (start.kind()) {
          case EARLIEST -> logStart;
          case LATEST -> end;
          case OFFSET -> start.value();
          case TIMESTAMP ->
              Await.read(log.firstAtOrAfter(start.value()))
                  .map(PartitionLog.RecordPosition::offset)
                  .orElse(highWatermark);
        };
    long endAfterSearch = end(log, options);
    return new Range(log, gaps, from, endAfterSearch, endAfterSearch);
  }

  private static long end(PartitionLog log, ReadOptions options) {
    return options.isCommitted() ? Await.read(log.exactLastStableOffset()) : log.highWatermark();
  }

  static List<Result> read(
      List<Range> ranges, ReadOptions options, @Nullable RecordDecoder decoder) {
    LeaderRead read =
        new LeaderRead(options, decoder, options.filter() == null ? READ_TIME : SEARCH_TIME);
    // With a fixed order, a busy partition could use up the limits of every request.
    List<Range> shuffled = new ArrayList<>(ranges);
    Collections.shuffle(shuffled);
    List<Result> results =
        options.isBackward() ? read.readBackward(shuffled) : read.readForward(shuffled);
    Map<Integer, List<RecordCopy>> kept =
        read.selection.records().stream().collect(Collectors.groupingBy(RecordCopy::partition));
    return results.stream()
        .map(each -> each.within(read.selection, kept.getOrDefault(each.partition(), List.of())))
        .toList();
  }

  private List<Result> readForward(List<Range> ranges) {
    List<Result> results = new ArrayList<>();
    for (Range range : ranges) {
      PartitionScanner scanner =
          new PartitionScanner(
              range.log(),
              options.isCommitted(),
              deadlineNanos,
              options.scanBytes() - scannedBytes,
              SKIPPED_MAX - skippedCount);
      try {
        long next =
            results.isEmpty() || isWithinLimits() ? readForward(scanner, range) : range.from();
        scannedBytes += scanner.scannedBytes();
        skippedCount += scanner.skipped().size();
        results.add(result(range, scanner, next, null));
      } catch (Problem problem) {
        results.add(Result.failed(range.log().id().index(), problem));
      }
    }
    return results;
  }

  /// Always continues the partition that may have the newest record, so that a search which stops
  /// at its limits has reached about the same time in all of them.
  private List<Result> readBackward(List<Range> ranges) {
    long lastNanos = System.nanoTime() + READ_TIME.toNanos();
    Queue<BackwardScan> scans =
        new PriorityQueue<>(Comparator.comparingLong(BackwardScan::rank).reversed());
    for (Range range : ranges) {
      PartitionScanner scanner =
          new PartitionScanner(
              range.log(), options.isCommitted(), lastNanos, Long.MAX_VALUE, SKIPPED_MAX);
      scans.add(new BackwardScan(range, scanner, options, picker, lastNanos));
    }
    List<Result> results = new ArrayList<>();
    boolean hasStepped = false;
    for (BackwardScan scan = scans.poll(); scan != null; scan = scans.poll()) {
      try {
        if (!scan.isDone() && (!hasStepped || isWithinLimits())) {
          hasStepped = true;
          step(scan);
          scans.add(scan);
        } else if (!scan.isDone() && options.filter() == null) {
          throw Problem.unavailable("its last records were not read in time");
        } else {
          boolean hasRank = !scan.isDone() && scan.rank() < Long.MAX_VALUE;
          results.add(
              result(
                  scan.range(),
                  scan.scanner(),
                  scan.range().to(),
                  new Older(scan.end(), hasRank ? Long.valueOf(scan.rank()) : null)));
        }
      } catch (Problem problem) {
        results.add(Result.failed(scan.range().log().id().index(), problem));
      }
    }
    return results;
  }

  private void step(BackwardScan scan) {
    long bytesBefore = scan.scanner().scannedBytes();
    int skippedBefore = scan.scanner().skipped().size();
    scan.step(selection);
    scannedBytes += scan.scanner().scannedBytes() - bytesBefore;
    skippedCount += scan.scanner().skipped().size() - skippedBefore;
  }

  private Result result(Range range, PartitionScanner scanner, long next, @Nullable Older older) {
    return new Result(
        range.log().id().index(),
        null,
        range.log().logStartOffset(),
        options.isCommitted() ? Math.max(range.end(), range.log().highWatermark()) : range.end(),
        options.isCommitted() ? Long.valueOf(range.end()) : null,
        next,
        scanner.scannedRecords(),
        scanner.scannedBytes(),
        List.of(),
        scanner.skipped(),
        older);
  }

  private boolean isWithinLimits() {
    return scannedBytes < options.scanBytes()
        && skippedCount < SKIPPED_MAX
        && System.nanoTime() - deadlineNanos < 0;
  }

  private long readForward(PartitionScanner scanner, Range range) {
    int partition = range.log().id().index();
    rank = Long.MIN_VALUE;
    try {
      scanner.scan(
          range.from(),
          range.to(),
          (record, compression) -> {
            RecordCopy copy = picker.pick(partition, record, compression);
            if (copy == null) {
              return picker.hasTime(deadlineNanos);
            }
            rank = Math.max(rank, record.timestamp());
            return selection.offer(copy.withRank(rank)) && picker.hasTime(deadlineNanos);
          });
    } catch (Problem problem) {
      // The records before the fault are returned, and the next request reports it.
      if (scanner.nextOffset() == range.from()) {
        throw problem;
      }
    }
    return scanner.nextOffset();
  }
}
