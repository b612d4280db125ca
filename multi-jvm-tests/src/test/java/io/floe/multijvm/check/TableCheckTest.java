package io.floe.multijvm.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.history.History;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableCheckTest {
  private static final String PARTITION = "0";
  private static final String APPENDED = "0=a 1=b 5=c";
  private static final String UPSERTED = "2=a2 8=c1";

  private final History history = History.inMemory();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      empty               | 0 | ''          | ''
      any order           | 5 | 1=b 0=a     | ''
      lost                | 2 | 0=a         | row missing
      repeated round      | 2 | 0=a 1=b 1=b | row twice
      aborted             | 5 | 0=a 1=b 3=x | wrong row
      ahead of its offset | 1 | 0=a 1=b     | wrong row
      altered             | 1 | 0=error     | wrong row, row missing
      offset fell later   | 8 | 0=a 1=b 5=c | table went back
      """)
  void judgesAnEarlierSnapshotOfAnAppendTable(String name, long offset, String rows, String rules) {
    record(TransactionCheck.FINAL, "", APPENDED);
    snapshot(offset, rows);
    snapshot(7, APPENDED);

    assertThat(rules(TableCheck.ofAppendTable(history.events()))).as(name).isEqualTo(rules);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      stuck               | 2 | 0=a 1=b     | row missing
      ahead of its offset | 5 | 0=a 1=b 5=c | wrong row
      """)
  void theLastSnapshotMustCoverTheWholeTopic(String name, long offset, String rows, String rules) {
    record(TransactionCheck.FINAL, "", APPENDED);
    snapshot(offset, rows);

    assertThat(rules(TableCheck.ofAppendTable(history.events()))).as(name).isEqualTo(rules);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      first values             | 2  | 0=a1 1=b1      | ''
      updated and deleted      | 8  | 2=a2           | ''
      unknown commit counts    | 9  | 2=a2 8=c1      | ''
      unknown commit does not  | 9  | 2=a2           | ''
      unknown write counts     | 11 | 2=a2 10=d1     | ''
      lost                     | 2  | 0=a1           | row missing
      superseded               | 3  | 0=a1 1=b1      | wrong row
      old row kept             | 3  | 0=a1 2=a2 1=b1 | row twice
      tombstone missed         | 5  | 2=a2 1=b1      | wrong row
      tombstone as a row       | 5  | 2=a2 4=b-      | wrong row
      aborted value            | 8  | 5=a3           | wrong row
      aborted tombstone        | 8  | ''             | row missing
      at another offset        | 8  | 3=a2           | wrong row
      altered                  | 8  | 2=a9           | wrong row
      ahead of its offset      | 1  | 0=a1 1=b1      | wrong row
      key of another partition | 8  | 2=a2 7=z1      | wrong row
      """)
  void judgesAnEarlierSnapshotOfAnUpsertTable(String name, long offset, String rows, String rules) {
    writeKeys();
    snapshot(offset, keyed(rows));
    snapshot(11, keyed(UPSERTED));

    assertThat(rules(TableCheck.ofUpsertTable(history.events()))).as(name).isEqualTo(rules);
  }

  @Test
  void theFinalReadDecidesUnknownOutcomesForTheLastSnapshot() {
    writeKeys();
    snapshot(11, keyed("2=a2 10=d1"));

    assertThat(rules(TableCheck.ofUpsertTable(history.events())))
        .isEqualTo("wrong row, row missing");
  }

  @Test
  void aTableThatNobodyReadIsAFinding() {
    record(TransactionCheck.FINAL, "", APPENDED);
    writeKeys();

    assertThat(rules(TableCheck.ofAppendTable(history.events()))).isEqualTo("table unread");
    assertThat(rules(TableCheck.ofUpsertTable(history.events()))).isEqualTo("table unread");
  }

  /// `a2` is sent before `a1`, and stored after it.
  private void writeKeys() {
    record(CompactionCheck.WRITE, keyed("a2 COMMITTED"), "2");
    record(CompactionCheck.WRITE, keyed("a1"), "0");
    record(CompactionCheck.WRITE, keyed("b1"), "1");
    history.ok(history.invoke("client", 0, CompactionCheck.COMMIT, "COMMITTED", ""), "");
    record(CompactionCheck.WRITE, keyed("b-"), "4");
    record(CompactionCheck.WRITE, keyed("a3 ABORTED"), "5");
    record(CompactionCheck.WRITE, keyed("a- ABORTED"), "6");
    record(CompactionCheck.WRITE, keyed("c1 UNKNOWN"), "8");
    history.info(history.invoke("client", 0, CompactionCheck.COMMIT, "UNKNOWN", ""), "timeout");
    history.info(
        history.invoke("client", 0, CompactionCheck.WRITE, PARTITION, keyed("d1")), "timeout");
    history.ok(history.invoke("client", 0, CompactionCheck.WRITE, "1", keyed("z1")), "7");
    record(CompactionCheck.FINAL, "", keyed("2=a2 4=b- 8=c1"));
  }

  /// Expands `a1` to the [KeyedRecord] that sets the key `a` to 1, and `a-` to its tombstone.
  private static String keyed(String text) {
    return text.replaceAll("([a-z])([0-9-])", "$0:$1:$2:0");
  }

  private void snapshot(long offset, String rows) {
    record(TableCheck.SNAPSHOT, Long.toString(offset), rows);
  }

  private void record(String function, String argument, String result) {
    history.ok(history.invoke("client", 0, function, PARTITION, argument), result);
  }

  private static String rules(List<Finding> findings) {
    return findings.stream().map(Finding::rule).collect(Collectors.joining(", "));
  }
}
