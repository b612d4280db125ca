package io.floe.tables.node;

import static io.floe.model.bytes.Formats.FLAG;
import static io.floe.model.bytes.Formats.I64;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.VAR;
import static io.floe.model.bytes.Formats.VAR_BYTES;
import static io.floe.model.bytes.Formats.VAR_INT;
import static io.floe.model.bytes.Formats.list;
import static io.floe.model.bytes.Formats.nullable;
import static io.floe.model.bytes.Formats.record;
import static io.floe.model.bytes.Formats.union;
import static io.floe.model.bytes.MessageFormats.REST_BUFFER;
import static io.floe.model.bytes.MessageFormats.omitted;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static io.floe.model.metadata.IdFormats.TOPIC_ID;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.floe.api.peer.PeerCall;
import io.floe.api.peer.PeerService;
import io.floe.api.table.TableStatus;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.ByteReader;
import io.floe.model.bytes.ByteWriter;
import io.floe.model.bytes.Format;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.tables.host.TableHost;
import io.floe.tables.work.TableWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The calls of [PeerService#TABLES], since feature level 11.
final class TableCalls {
  static final Duration SHORT = Duration.ofSeconds(10);
  private static final Duration LONG = Duration.ofMinutes(2);
  private static final Format<String> LONG_TEXT =
      VAR_BYTES.as(String.class, bytes -> new String(bytes, UTF_8), text -> text.getBytes(UTF_8));

  record Position(PartitionId partition, long offset) {}

  record ReportRequest(List<String> tables, boolean isFlush) {}

  /// What only a table's worker knows.
  record Report(
      String table,
      @Nullable String problem,
      boolean isStopped,
      long lagMillis,
      TableWorker.@Nullable Committed committed) {

    private long inexactRows() {
      return committed == null ? 0 : committed.contents().inexactRows();
    }

    private List<String> warnings() {
      return committed == null ? List.of() : committed.contents().warnings();
    }

    private Report with(UnaryOperator<TableStatus.Contents> change) {
      return committed == null
          ? this
          : new Report(
              table,
              problem,
              isStopped,
              lagMillis,
              new TableWorker.Committed(
                  committed.location(), committed.offsets(), change.apply(committed.contents())));
    }
  }

  /// @param probe the location of a file that the calling node has written
  record Check(String table, String catalog, String probe) {}

  /// The last stable offsets of the partitions that the node leads.
  static final PeerCall<List<TopicId>, List<Position>> ENDS =
      PeerCall.of(
          PeerService.TABLES,
          1,
          list(VAR_INT, TOPIC_ID),
          list(VAR_INT, record(Position.class, PARTITION, I64)),
          SHORT);

  static final PeerCall<Position, TableHost.Read> READ =
      PeerCall.of(
          PeerService.TABLES,
          2,
          record(Position.class, PARTITION, I64),
          union(TableHost.Read.class)
              .add(
                  1,
                  TableHost.Batches.class,
                  I64,
                  list(VAR_INT, record(AbortedTransaction.class, I64, I64, I64)),
                  REST_BUFFER)
              .add(2, TableHost.Lost.class, I64, TEXT)
              .add(3, TableHost.Unavailable.class, TEXT)
              .build(),
          LONG);

  private static final Format<TableStatus.Contents> CONTENTS =
      record(
          TableStatus.Contents.class,
          I64,
          I64,
          I64,
          omitted(Long.class, 0L),
          I64,
          I64,
          I64,
          list(VAR_INT, record(TableStatus.Column.class, LONG_TEXT, LONG_TEXT)),
          Format.<List<String>>of(List.class, 0, (_, _) -> {}, _ -> List.of()));

  private static final Format<List<String>> WARNINGS = list(VAR_INT, LONG_TEXT);

  private static final Format<List<Report>> REPORT_LIST =
      list(
          VAR_INT,
          record(
              Report.class,
              TEXT,
              nullable(TEXT),
              FLAG,
              I64,
              nullable(record(TableWorker.Committed.class, TEXT, list(VAR_INT, VAR), CONTENTS))));

  /// The reports are followed by the count of inexact rows of each, and then by the warnings of
  /// each. An empty part at the end is left out. Release 0.4.0 sends neither part, and ignores
  /// bytes after the reports.
  static final PeerCall<ReportRequest, List<Report>> REPORTS =
      PeerCall.of(
          PeerService.TABLES,
          3,
          record(ReportRequest.class, list(VAR_INT, TEXT), FLAG),
          Format.of(List.class, 1, TableCalls::writeReports, TableCalls::readReports),
          SHORT);

  /// Its response is the problem, or empty.
  static final PeerCall<Check, String> CHECK =
      PeerCall.of(PeerService.TABLES, 4, record(Check.class, TEXT, TEXT, TEXT), TEXT, LONG);

  private TableCalls() {}

  private static void writeReports(ByteWriter out, List<Report> reports) {
    REPORT_LIST.write(out, reports);
    boolean hasWarnings = reports.stream().anyMatch(report -> !report.warnings().isEmpty());
    if (hasWarnings || reports.stream().anyMatch(report -> report.inexactRows() != 0)) {
      reports.forEach(report -> I64.write(out, report.inexactRows()));
    }
    if (hasWarnings) {
      reports.forEach(report -> WARNINGS.write(out, report.warnings()));
    }
  }

  private static List<Report> readReports(ByteReader in) {
    List<Report> reports = new ArrayList<>(REPORT_LIST.read(in));
    readPart(in, reports, I64, TableStatus.Contents::withInexactRows);
    readPart(in, reports, WARNINGS, TableStatus.Contents::withWarnings);
    return reports;
  }

  /// Reads a value for each report, if the sender has sent this part.
  private static <T> void readPart(
      ByteReader in,
      List<Report> reports,
      Format<T> format,
      BiFunction<TableStatus.Contents, T, TableStatus.Contents> setter) {
    if (in.hasMore()) {
      reports.replaceAll(
          report -> {
            T value = format.read(in);
            return report.with(contents -> setter.apply(contents, value));
          });
    }
  }
}
