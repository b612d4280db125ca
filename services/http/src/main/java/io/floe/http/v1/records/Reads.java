package io.floe.http.v1.records;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads, tails and searches a partition or a whole topic.
final class Reads {
  private static final long WAIT_MILLIS_MAX = 30_000;

  private Reads() {}

  record PartitionRecords(
      List<Map<String, @Nullable Object>> items,
      long nextOffset,
      boolean atEnd,
      long remainingRecords,
      long logStartOffset,
      long highWatermark,
      @Nullable Long lastStableOffset,
      long scannedRecords,
      long scannedBytes,
      List<Skipped> skipped,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Older older) {}

  /// What precedes the records of a backward read.
  ///
  /// @param before the parameter that continues the read
  record Older(String before, long remainingRecords) {}

  record TopicRecords(
      List<Map<String, @Nullable Object>> items,
      String cursor,
      boolean atEnd,
      long remainingRecords,
      long scannedRecords,
      long scannedBytes,
      List<Skipped> skipped,
      List<Unavailable> unavailable,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Older older) {}

  record Unavailable(int partition, String detail) {}

  static ApiResponse partition(Call call) {
    TopicRecord topic = call.topic();
    int partition = Partitions.named(call, topic).index();
    ReadOptions options = ReadOptions.of(call);
    Start start =
        hasBefore(call, options)
            ? Start.offset(call.queryNumber("before", 0, Long.MAX_VALUE, 0))
            : start(call, true);
    MergedRead read = new MergedRead(call, topic, Map.of(partition, start), Leaders.UNTIL_FAILOVER);
    read.run(options, waitMillis(call));
    LeaderRead.Result result = read.partitions().require(partition);
    if (start.kind() == Start.Kind.OFFSET
        && read.skipped().stream().anyMatch(range -> isOutOfRange(start.value(), range))) {
      throw Partitions.outOfRange(
          "from", start.value(), result.logStartOffset(), result.highWatermark());
    }
    return ApiResponse.ok(
        new PartitionRecords(
            read.items(),
            result.nextOffset(),
            read.remainingRecords() == 0,
            read.remainingRecords(),
            result.logStartOffset(),
            result.highWatermark(),
            result.lastStableOffset(),
            read.scannedRecords(),
            read.scannedBytes(),
            read.skipped(),
            read.olderRecords() == 0
                ? null
                : new Older(
                    Long.toString(
                        Objects.requireNonNull(read.olderPositions().get(partition)).value()),
                    read.olderRecords())));
  }

  static ApiResponse topic(Call call) {
    TopicRecord topic = call.topic();
    ReadOptions options = ReadOptions.of(call);
    String text = call.query(hasBefore(call, options) ? "before" : "cursor");
    TopicCursor cursor =
        text == null
            ? TopicCursor.start(topic, call.query("partitions"), start(call, false))
            : TopicCursor.decode(topic, text);
    MergedRead read = new MergedRead(call, topic, cursor.positions(), Leaders.BRIEFLY);
    read.run(options, waitMillis(call));
    boolean hasOlder =
        read.olderRecords() > 0
            || (!read.olderPositions().isEmpty() && !read.partitions().failures().isEmpty());
    return ApiResponse.ok(
        new TopicRecords(
            read.items(),
            new TopicCursor(cursor.isWholeTopic(), read.positions()).encode(topic),
            read.remainingRecords() == 0,
            read.remainingRecords(),
            read.scannedRecords(),
            read.scannedBytes(),
            read.skipped(),
            read.partitions().failures().entrySet().stream()
                .map(failure -> new Unavailable(failure.getKey(), failure.getValue()))
                .toList(),
            hasOlder
                ? new Older(
                    new TopicCursor(false, read.olderPositions()).encode(topic),
                    read.olderRecords())
                : null));
  }

  private static boolean isOutOfRange(long offset, Skipped range) {
    return range.reason().equals(Skipped.LOST)
        || (range.reason().equals(Skipped.DELETED) && range.fromOffset() == offset);
  }

  private static long waitMillis(Call call) {
    return call.queryNumber("waitMillis", 0, WAIT_MILLIS_MAX, 0);
  }

  private static boolean hasBefore(Call call, ReadOptions options) {
    if (call.query("before") == null) {
      return false;
    }
    if (!options.isBackward()) {
      throw Problem.invalid("before", "applies only with last");
    }
    for (String other : List.of("waitMillis", "partitions")) {
      if (call.query(other) != null) {
        throw Problem.invalid(other, "cannot be combined with before");
      }
    }
    return true;
  }

  private static Start start(Call call, boolean isOffsetAllowed) {
    if (call.query("timestamp") != null) {
      return Start.timestamp(call.queryNumber("timestamp", 0, Long.MAX_VALUE, 0));
    }
    String from = call.query("from");
    if (call.query("last") != null || "latest".equals(from)) {
      return Start.LATEST;
    }
    if (from == null || from.equals("earliest")) {
      return Start.EARLIEST;
    }
    if (isOffsetAllowed && from.matches("\\d+")) {
      return Start.offset(call.queryNumber("from", 0, Long.MAX_VALUE, 0));
    }
    throw Problem.invalid(
        "from",
        "must be %searliest or latest, not %s"
            .formatted(isOffsetAllowed ? "an offset, " : "", Problem.quote(from)));
  }
}
