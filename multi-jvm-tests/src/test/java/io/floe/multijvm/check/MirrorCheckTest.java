package io.floe.multijvm.check;

import static io.floe.multijvm.check.CompactionCheck.COMMIT;
import static io.floe.multijvm.check.CompactionCheck.FINAL;
import static io.floe.multijvm.check.CompactionCheck.READ;
import static io.floe.multijvm.check.CompactionCheck.REWIND;
import static io.floe.multijvm.check.CompactionCheck.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MirrorCheckTest {
  private static final String PARTITION = "orders-0";

  /// Offset 2 has an aborted record, and 3 and 4 have markers.
  private static final String COMMITTED = "0=plain 1=committed 5=last";

  private final Doctored history = new Doctored();

  @BeforeEach
  void writeToTheSource() {
    write("plain", 0);
    write("committed t1", 1);
    write("aborted t2", 2);
    history.done(0, COMMIT, "t1", "");
    write("last", 5);
  }

  private void write(String record, long offset) {
    history.ok(history.begin(0, WRITE, PARTITION, record), Long.toString(offset));
  }

  private void read(String process, String function, String records) {
    history.ok(history.begin(process, 0, function, PARTITION, ""), records);
  }

  private List<String> rules() {
    return MirrorCheck.findings(history.events()).stream().map(Finding::rule).distinct().toList();
  }

  private List<String> rules(String source, String copy) {
    read(MirrorCheck.SOURCE, FINAL, source);
    read("final-1", FINAL, copy);
    return rules();
  }

  @Test
  void acceptsACopyThatLagsAndIsReadAgain() {
    read("reader", READ, "0=plain");
    read("reader", READ, "1=committed");
    read("reader", REWIND, "");
    read("reader", READ, "0=plain");

    assertThat(rules(COMMITTED, COMMITTED)).isEmpty();
  }

  @Test
  void theSourceDecidesWhatHasAnUnknownOutcome() {
    history.unknown(history.begin(0, WRITE, PARTITION, "stored"));
    history.unknown(history.begin(0, WRITE, PARTITION, "vanished"));
    write("undecided t3", 7);
    history.unknown(history.begin(0, COMMIT, "t3", ""));
    String all = COMMITTED + " 6=stored 7=undecided";

    assertThat(rules(all, all)).isEmpty();
  }

  @Test
  void findsAnAbortedRecordThatWasShownOnlyForAWhile() {
    read("reader", READ, "0=plain 1=committed 2=aborted");

    assertThat(rules(COMMITTED, COMMITTED)).containsExactly("aborted read");
  }

  @Test
  void findsARecordThatWasCopiedBeforeItsCommit() {
    write("early t3", 6);
    read("reader", READ, COMMITTED + " 6=early");
    history.done(0, COMMIT, "t3", "");

    assertThat(rules(COMMITTED + " 6=early", COMMITTED + " 6=early"))
        .containsExactly("aborted read");
  }

  @Test
  void findsACopiedRecordWhoseCommitFailed() {
    write("doomed t3", 6);
    history.unknown(history.begin(0, COMMIT, "t3", ""));

    assertThat(rules(COMMITTED, COMMITTED + " 6=doomed")).containsExactly("aborted read");
  }

  @Test
  void findsAnAbortedRecordThatBothSidesShow() {
    String all = "0=plain 1=committed 2=aborted 5=last";

    assertThat(rules(all, all)).containsExactly("aborted read");
  }

  @Test
  void findsACopyThatClosesTheGaps() {
    assertThat(rules(COMMITTED, "0=plain 1=committed 2=last")).contains("misplaced");
  }

  @Test
  void findsARecordThatWasCopiedTwice() {
    assertThat(rules(COMMITTED, COMMITTED + " 6=last")).containsExactly("misplaced");
  }

  @Test
  void findsARecordThatAReaderSkips() {
    read("reader", READ, "0=plain");
    read("reader", READ, "5=last");

    assertThat(rules(COMMITTED, COMMITTED)).containsExactly("lost");
  }

  @Test
  void findsACopyThatEndsEarlyOnOneNode() {
    read("final-2", FINAL, "0=plain 1=committed");

    assertThat(rules(COMMITTED, COMMITTED)).containsExactly("lost");
  }

  @Test
  void findsAReaderThatGoesBack() {
    read("reader", READ, "0=plain 1=committed");
    read("reader", READ, "1=committed");

    assertThat(rules(COMMITTED, COMMITTED)).containsExactly("reordered");
  }

  @Test
  void findsAChangedRecord() {
    assertThat(rules(COMMITTED, "0=plain 1=committed 5=changed")).containsExactly("foreign");
  }

  @Test
  void findsARecordThatOnlyTheCopyHas() {
    history.unknown(history.begin(0, WRITE, PARTITION, "vanished"));

    assertThat(rules(COMMITTED, COMMITTED + " 6=vanished")).containsExactly("foreign");
  }

  @Test
  void findsASourceThatLostACommittedRecord() {
    assertThat(rules("0=plain 5=last", "0=plain 5=last")).containsExactly("lost at the source");
  }

  @Test
  void requiresAFinalReadOfTheSource() {
    read("final-1", FINAL, COMMITTED);

    assertThat(rules()).containsExactly("unread");
  }

  @Test
  void requiresAFinalReadOfTheCopy() {
    read(MirrorCheck.SOURCE, FINAL, COMMITTED);

    assertThat(rules()).containsExactly("unread");
  }
}
