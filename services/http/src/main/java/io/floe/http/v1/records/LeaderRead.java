package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.http.registry.ReadableSchemas;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordCursor;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.OffsetGaps;
import io.floe.model.metadata.PartitionRecord;
import io.floe.schemas.Decoded;
import io.floe.schemas.RecordDecoder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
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

  static final Duration TIMEOUT = Duration.ofSeconds(15);

  /// A search is expected to run out of time, and its client shows progress.
  private static final Duration SEARCH_TIME = Duration.ofSeconds(1);

  private static final Duration READ_TIME = Duration.ofSeconds(10);
  private static final int SKIPPED_MAX = 1_000;

  /// The offsets that a backward read tries first. It quadruples them while it needs more.
  private static final int WINDOW_MIN = 8;

  /// Windows that grew over compacted offsets must not take in a dense log before them.
  private static final int WINDOW_MAX = 1 << 15;

  private final ReadOptions options;
  private final @Nullable TextSearch search;
  private final @Nullable RecordDecoder decoder;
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
      List<Skipped> skipped)
      implements Leaders.Answer {

    static Result failed(int partition, Problem cause) {
      return new Result(partition, cause.getMessage(), 0, 0, null, 0, 0, 0, List.of(), List.of());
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
          Skipped.before(next, skipped));
    }
  }

  /// A partition with the offsets between which it is read.
  ///
  /// @param end the offset up to which the partition can be read
  record Range(PartitionLog log, OffsetGaps gaps, long from, long to, long end) {}

  private LeaderRead(ReadOptions options, @Nullable RecordDecoder decoder, Duration time) {
    this.decoder = decoder;
    this.options = options;
    this.search = options.search() == null ? null : new TextSearch(options.search());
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
    RecordDecoder decoder = request.options().decodes() ? ReadableSchemas.decoder(call) : null;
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
      return new Range(log, gaps, Math.max(logStart, gaps.shift(to, -options.limit())), to, end);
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
        new LeaderRead(options, decoder, options.search() == null ? READ_TIME : SEARCH_TIME);
    // With a fixed order, a busy partition could use up the limits of every request.
    List<Range> shuffled = new ArrayList<>(ranges);
    Collections.shuffle(shuffled);
    List<Result> results = new ArrayList<>();
    for (Range range : shuffled) {
      try {
        results.add(read.read(range, results.isEmpty()));
      } catch (Problem problem) {
        results.add(Result.failed(range.log().id().index(), problem));
      }
    }
    Map<Integer, List<RecordCopy>> kept =
        read.selection.records().stream().collect(Collectors.groupingBy(RecordCopy::partition));
    return results.stream()
        .map(each -> each.within(read.selection, kept.getOrDefault(each.partition(), List.of())))
        .toList();
  }

  private Result read(Range range, boolean isFirst) {
    PartitionScanner scanner =
        new PartitionScanner(
            range.log(),
            options.isCommitted(),
            deadlineNanos,
            options.scanBytes() - scannedBytes,
            SKIPPED_MAX - skippedCount);
    long next;
    if (options.isBackward()) {
      readBackward(scanner, range);
      next = range.to();
    } else {
      next = isFirst || isWithinLimits() ? readForward(scanner, range) : range.from();
    }
    scannedBytes += scanner.scannedBytes();
    skippedCount += scanner.skipped().size();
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
        scanner.skipped());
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
            DecodedField.Pair decoded = decode(record);
            if (search != null && !search.matches(record) && !search.matches(decoded)) {
              return hasTimeToDecode();
            }
            rank = Math.max(rank, record.timestamp());
            return selection.offer(
                    RecordCopy.of(partition, record, compression, decoded, options).withRank(rank))
                && hasTimeToDecode();
          });
    } catch (Problem problem) {
      // The records before the fault are returned, and the next request reports it.
      if (scanner.nextOffset() == range.from()) {
        throw problem;
      }
    }
    return scanner.nextOffset();
  }

  private DecodedField.Pair decode(RecordCursor record) {
    if (decoder == null) {
      return DecodedField.Pair.NONE;
    }
    SchemaHeaders headers = new SchemaHeaders();
    record.visitHeaders(headers);
    ByteBuffer key = record.key();
    Decoded decodedKey = key == null ? null : decoder.decode(key, headers.ofKey);
    ByteBuffer value = record.value();
    return new DecodedField.Pair(
        decodedKey, value == null ? null : decoder.decode(value, headers.ofValue));
  }

  /// The scanner checks its deadline between batches, but decoding one batch can take long.
  private boolean hasTimeToDecode() {
    return decoder == null || System.nanoTime() - deadlineNanos < 0;
  }

  /// A log can only be scanned forward, so this scans growing windows from the end. It passes a gap
  /// in one step.
  private void readBackward(PartitionScanner scanner, Range range) {
    rank = Long.MAX_VALUE;
    long end = range.to();
    long lowest = range.from();
    long size = WINDOW_MIN;
    while (end > lowest) {
      ForcedGap gap = range.gaps().lastBelow(end);
      if (gap != null && gap.toOffset() >= end) {
        long before = Math.max(lowest, gap.fromOffset());
        scanner.noteGap(before, end);
        end = before;
        continue;
      }
      long from = Math.max(Math.max(lowest, gap == null ? 0 : gap.toOffset()), end - size);
      size = Math.min(size * 4, WINDOW_MAX);
      if (scanner.hasMissingRecords()) {
        // One compacted batch can cover a billion offsets.
        from = Math.max(lowest, scanner.batchStart(from));
      }
      Window window = new Window(range.log().id().index());
      if (isWithinLimits()) {
        scanner.scan(from, end, window);
      }
      if (scanner.nextOffset() < end || !isWithinLimits()) {
        throw Problem.unavailable("its last records were not read in time");
      }
      for (RecordCopy record : window.records.reversed()) {
        rank = Math.min(rank, record.timestamp());
        if (!selection.offer(record.withRank(rank))) {
          return;
        }
      }
      end = from;
      if (scanner.hasMissingRecords()) {
        // The range assumed a record at each offset.
        lowest = range.log().logStartOffset();
      }
    }
  }

  /// The last records of a scan: those that fit in a response, and the one before them, at which
  /// the selection ends.
  private final class Window implements PartitionScanner.Visitor {
    private final int partition;
    private final Deque<RecordCopy> records = new ArrayDeque<>();
    private long weightBytes;

    Window(int partition) {
      this.partition = partition;
    }

    @Override
    public boolean visit(RecordCursor record, Compression compression) {
      records.add(RecordCopy.of(partition, record, compression, decode(record), options));
      weightBytes += records.getLast().weightBytes();
      while (weightBytes - records.getFirst().weightBytes() > options.maxBytes()) {
        weightBytes -= records.removeFirst().weightBytes();
      }
      return hasTimeToDecode();
    }
  }
}
