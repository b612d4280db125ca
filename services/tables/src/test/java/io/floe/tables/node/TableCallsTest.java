package io.floe.tables.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.table.TableStatus;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import io.floe.model.transaction.AbortedTransaction;
import io.floe.tables.host.TableHost;
import io.floe.tables.work.TableWorker;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// Pins the bytes that nodes of different releases exchange.
final class TableCallsTest {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 2));
  private static final String TOPIC_HEX = "0000000000000001 0000000000000002";
  private static final TableCalls.Position POSITION =
      new TableCalls.Position(new PartitionId(TOPIC, 3), 4);
  private static final String POSITION_HEX = TOPIC_HEX + "00000003 0000000000000004";

  private static <T> void assertBytes(Format<T> format, T value, String hex) {
    byte[] bytes = format.encode(value);
    assertThat(HexFormat.of().formatHex(bytes)).isEqualTo(hex.replace(" ", ""));
    assertThat(format.decode(bytes)).isEqualTo(value);
  }

  @Test
  void endsAndReads() {
    assertBytes(TableCalls.ENDS.request(), List.of(TOPIC), "01 01" + TOPIC_HEX);
    assertBytes(TableCalls.ENDS.response(), List.of(POSITION), "01" + POSITION_HEX);
    assertBytes(TableCalls.READ.request(), POSITION, "02" + POSITION_HEX);
    assertBytes(
        TableCalls.READ.response(),
        new TableHost.Batches(
            5, List.of(new AbortedTransaction(6, 7, 8)), ByteBuffer.wrap(new byte[] {9})),
        "01 0000000000000005 01 0000000000000006 0000000000000007 0000000000000008 09");
    assertBytes(
        TableCalls.READ.response(), new TableHost.Lost(5, "a"), "02 0000000000000005 000161");
    assertBytes(TableCalls.READ.response(), new TableHost.Unavailable("a"), "03 000161");
  }

  private static List<TableCalls.Report> reports(long inexactRows, String... warnings) {
    var contents =
        new TableStatus.Contents(4, 5, 6, inexactRows, 7, 8, 9, List.of(), List.of(warnings));
    return List.of(
        new TableCalls.Report("a", null, false, 2, null),
        new TableCalls.Report(
            "b", null, false, 2, new TableWorker.Committed("c", List.of(3L), contents)));
  }

  @Test
  void inexactRowsFollowTheBytesThatEarlierReleasesRead() {
    Format<List<TableCalls.Report>> format = TableCalls.REPORTS.response();
    String earlier = HexFormat.of().formatHex(format.encode(reports(0)));

    assertBytes(format, reports(10), earlier + "0000000000000000 000000000000000a");
  }

  @Test
  void warningsFollowTheInexactRows() {
    Format<List<TableCalls.Report>> format = TableCalls.REPORTS.response();
    String earlier = HexFormat.of().formatHex(format.encode(reports(0)));

    assertBytes(
        format,
        reports(0, "d", "e"),
        earlier + "0000000000000000 0000000000000000 00 02 0164 0165");
  }

  @Test
  void boundsTheNumberAndLengthOfWarnings() {
    Format<List<TableCalls.Report>> format = TableCalls.REPORTS.response();
    String warning = "column " + "🧊".repeat(50_000) + " differs; snapshot it";
    List<TableCalls.Report> sent =
        reports(0, Collections.nCopies(99, warning).toArray(String[]::new));

    List<TableCalls.Report> received = format.decode(format.encode(sent));

    assertThat(received).isEqualTo(sent);
    List<String> warnings = received.getLast().committed().contents().warnings();
    assertThat(warnings).hasSize(20).endsWith("80 more warnings are not shown");
    assertThat(warnings.getFirst())
        .startsWith("column 🧊")
        .contains("🧊…🧊")
        .endsWith("snapshot it");
    assertThat(warnings.getFirst().codePoints()).hasSize(1_000);
  }

  @Test
  void reportsAndChecks() {
    var contents =
        new TableStatus.Contents(4, 5, 6, 7, 8, 9, List.of(new TableStatus.Column("d", "e")));
    assertBytes(
        TableCalls.REPORTS.request(),
        new TableCalls.ReportRequest(List.of("a"), true),
        "03 01 000161 01");
    assertBytes(
        TableCalls.REPORTS.response(),
        List.of(
            new TableCalls.Report(
                "a", "b", false, 2, new TableWorker.Committed("c", List.of(3L), contents))),
        "01 000161 01 000162 00 0000000000000002 01 000163 01 03 0000000000000004 0000000000000005"
            + "0000000000000006 0000000000000007 0000000000000008 0000000000000009 01 0164 0165");
    assertBytes(
        TableCalls.CHECK.request(), new TableCalls.Check("a", "b", "c"), "04 000161 000162 000163");
    assertBytes(TableCalls.CHECK.response(), "a", "000161");
  }
}
