package io.floe.http.v1.records;

import io.floe.api.limits.Limit;
import io.floe.http.filter.RecordFilter;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.transaction.Isolation;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which records a read returns, and its limits.
///
/// @param isBackward whether it returns the records before the end, not those after the start
/// @param search the text of `filter`, for leaders of 0.4.0 and earlier
/// @param scanBytes a limit for searches only
/// @param isolation null from a node of a release without transactions
/// @param decodes whether keys and values are decoded with their schemas, also for the search
record ReadOptions(
    boolean isBackward,
    int limit,
    int maxBytes,
    int truncateBytes,
    @Nullable String search,
    long scanBytes,
    @Nullable Isolation isolation,
    boolean decodes,
    @Nullable RecordFilter filter) {

  /// Records travel between nodes in base64, so a response stays below half of the transport's
  /// message limit.
  static final int BYTES_MAX = 4 << 20;

  /// More than the largest record that a topic accepts by default.
  private static final int BYTES_DEFAULT = 2 << 20;

  private static final int BYTES_MIN = 1_024;
  private static final int LIMIT_DEFAULT = 100;
  static final int LIMIT_MAX = 1_000;

  private static final long SCAN_BYTES_DEFAULT = 64 << 20;
  private static final long SCAN_BYTES_MAX = 1 << 30;

  ReadOptions {
    if (filter == null && search != null) {
      filter = new RecordFilter(search, null, List.of(), List.of(), false);
    }
  }

  /// A forward read of whole committed records.
  static ReadOptions whole(int limit, @Nullable RecordFilter filter) {
    return new ReadOptions(
        false,
        limit,
        BYTES_MAX,
        BYTES_MAX,
        null,
        filter == null ? Long.MAX_VALUE : SCAN_BYTES_DEFAULT,
        Isolation.READ_COMMITTED,
        false,
        filter);
  }

  /// The query parameters that all reads have, and these.
  static String[] parameters(String... more) {
    return Stream.concat(
            Stream.of(
                "from",
                "last",
                "timestamp",
                "limit",
                "maxBytes",
                "truncateBytes",
                "waitMillis",
                "search",
                "key",
                "header",
                "field",
                "ignoreCase",
                "before",
                "scanBytes",
                "isolation",
                "decode"),
            Stream.of(more))
        .toArray(String[]::new);
  }

  static ReadOptions of(Call call) {
    requireAtMostOne(call, "from", "last", "timestamp", "cursor");
    requireAtMostOne(call, "cursor", "partitions");
    requireAtMostOne(call, "last", "limit");
    RecordFilter filter = filter(call);
    if (filter == null && call.query("scanBytes") != null) {
      throw Problem.invalid("scanBytes", "applies only with a filter");
    }
    if (filter != null) {
      requireAtMostOne(call, "last", "waitMillis");
    }
    boolean isBackward = call.query("last") != null;
    return new ReadOptions(
        isBackward,
        (int) call.queryNumber(isBackward ? "last" : "limit", 1, LIMIT_MAX, LIMIT_DEFAULT),
        (int) call.queryNumber("maxBytes", BYTES_MIN, BYTES_MAX, BYTES_DEFAULT),
        (int) call.queryNumber("truncateBytes", 0, BYTES_MAX, BYTES_MAX),
        filter == null ? null : filter.text(),
        filter == null
            ? Long.MAX_VALUE
            : call.queryNumber("scanBytes", 1, SCAN_BYTES_MAX, SCAN_BYTES_DEFAULT),
        isolation(call),
        call.queryFlag("decode"),
        filter);
  }

  /// The filter in the query; null if it has no condition.
  static @Nullable RecordFilter filter(Call call) {
    try {
      RecordFilter filter =
          new RecordFilter(
              call.query("search"),
              call.query("key"),
              call.queries("header"),
              call.queries("field"),
              call.queryFlag("ignoreCase"));
      return filter.text() == null && !filter.namesParts() ? null : filter;
    } catch (RecordFilter.Invalid e) {
      Problem problem = Problem.invalid(e.condition(), String.valueOf(e.getMessage()));
      throw e.limit() > 0 ? problem.exceeding(Limit.HTTP_REQUEST_PARTS, e.limit()) : problem;
    }
  }

  /// Whether a leader of 0.4.0 or earlier would ignore a part of the filter.
  boolean needsFilters() {
    return filter != null
        && (search == null || isBackward || filter.namesParts() || filter.ignoresCase());
  }

  /// Whether the filter tests decoded keys and values. A plain `search` does so only with `decode`.
  boolean filtersDecoded() {
    return decodes || (filter != null && (filter.namesParts() || filter.ignoresCase()));
  }

  /// The parameter `isolation`.
  static Isolation isolation(Call call) {
    String word = Objects.requireNonNullElse(call.query("isolation"), "read_committed");
    return switch (word) {
      case "read_committed" -> Isolation.READ_COMMITTED;
      case "read_uncommitted" -> Isolation.READ_UNCOMMITTED;
      default ->
          throw Problem.invalid(
              "isolation",
              "must be read_committed or read_uncommitted, not " + Problem.quote(word));
    };
  }

  boolean isCommitted() {
    return isolation == Isolation.READ_COMMITTED;
  }

  ReadOptions forward() {
    return new ReadOptions(
        false, limit, maxBytes, truncateBytes, search, scanBytes, isolation, decodes, filter);
  }

  ReadOptions uncommitted() {
    return new ReadOptions(
        isBackward,
        limit,
        maxBytes,
        truncateBytes,
        search,
        scanBytes,
        Isolation.READ_UNCOMMITTED,
        decodes,
        filter);
  }

  ReadOptions backward() {
    return new ReadOptions(
        true, limit, maxBytes, truncateBytes, search, scanBytes, isolation, decodes, filter);
  }

  ReadOptions withScanBytes(long bytes) {
    return new ReadOptions(
        isBackward, limit, maxBytes, truncateBytes, search, bytes, isolation, decodes, filter);
  }

  private static void requireAtMostOne(Call call, String... names) {
    List<String> given = Stream.of(names).filter(name -> call.query(name) != null).toList();
    if (given.size() > 1) {
      throw Problem.invalid(given.get(1), "cannot be combined with " + given.get(0));
    }
  }
}
