package io.floe.multijvm.check;

import static io.floe.multijvm.check.CompactionCheck.COMMIT;
import static io.floe.multijvm.check.CompactionCheck.FINAL;
import static io.floe.multijvm.check.CompactionCheck.READ;
import static io.floe.multijvm.check.CompactionCheck.REWIND;
import static io.floe.multijvm.check.CompactionCheck.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A record is written as its offset, its key and its value, which is `-` for a tombstone: `0ax`.
class CompactionCheckTest {

  private static final String PARTITION = "table-0";
  private static final Duration RETENTION = Duration.ofSeconds(100);

  private final Doctored history = new Doctored();

  @Test
  void acceptsReadsBeforeAndAfterCompaction() {
    write("0ax", "1bx", "2ay", "3b-", "4cx");
    readFromStart("0ax", "1bx", "2ay", "3b-", "4cx");
    readFromStart("0ax", "2ay", "3b-", "4cx");
    history.after(100);
    readFromStart("2ay", "4cx");
    assertThat(rules("2ay", "4cx")).isEmpty();
  }

  @Test
  void acceptsAFinalTombstoneThatHasNotExpired() {
    write("0ax", "1a-");
    assertThat(rules("1a-")).isEmpty();
  }

  @Test
  void acceptsAnUnknownWriteThatHappened() {
    write("0ax");
    history.unknown(send("1ay", ""));
    assertThat(rules("1ay")).isEmpty();
  }

  @Test
  void acceptsAnUnknownWriteThatDidNotHappen() {
    write("0ax");
    history.unknown(send("1ay", ""));
    assertThat(rules("0ax")).isEmpty();
  }

  @Test
  void acceptsAKeyThatAnUnknownCommitMayHaveDeleted() {
    write("0ax");
    commitWithUnknownOutcome("1a-");
    history.after(100);
    assertThat(rules()).isEmpty();
  }

  @Test
  void acceptsAnUnknownCommitThatDidNotHappen() {
    write("0ax");
    commitWithUnknownOutcome("1ay", "2by");
    assertThat(rules("0ax")).isEmpty();
  }

  @Test
  void findsALatestValueThatIsGone() {
    write("0ax", "1bx");
    assertThat(rules("0ax")).containsExactly("lost");
  }

  @Test
  void findsAnOlderValueInPlaceOfTheLatest() {
    write("0ax", "1ay");
    assertThat(rules("0ax")).containsExactly("lost");
  }

  @Test
  void findsAValueThatWasRemovedBeforeItsSuccessorWasSent() {
    write("0ax", "1bx");
    readFromStart("1bx");
    write("2ay");
    assertThat(rules("1bx", "2ay")).containsExactly("lost");
  }

  @Test
  void findsAValueThatAnAbortedRecordSuperseded() {
    write("0ax");
    writeInTransaction("1ay");
    assertThat(rules()).containsExactly("lost");
  }

  @Test
  void findsAValueThatAnUnknownCommitSupersededWithoutHappening() {
    write("0ax");
    commitWithUnknownOutcome("1ay");
    assertThat(rules()).containsExactly("lost");
  }

  @Test
  void findsACommittedTransactionThatIsGone() {
    writeInTransaction("0ax");
    history.done(0, COMMIT, "t", "");
    assertThat(rules()).containsExactly("lost");
  }

  @Test
  void findsHalfOfAnUnknownCommit() {
    commitWithUnknownOutcome("0ax", "1bx");
    assertThat(rules("0ax")).containsExactly("lost");
  }

  @Test
  void findsATombstoneThatIsGoneTooEarly() {
    write("0ax", "1a-", "2bx");
    readFromStart("2bx");
    assertThat(rules("2bx")).containsExactly("lost", "lost");
  }

  @Test
  void findsADeletedKeyInTheFinalRead() {
    write("0ax", "1a-");
    history.after(100);
    assertThat(rules("0ax")).containsExactly("resurrected");
  }

  @Test
  void findsAValueThatOutlivedItsTombstoneForAWhile() {
    write("0ax", "1a-", "2bx");
    history.after(100);
    readFromStart("0ax", "2bx");
    assertThat(rules("2bx")).containsExactly("resurrected");
  }

  @Test
  void acceptsASlowReaderThatMissesATombstone() {
    write("0ax", "1a-", "2bx");
    readFromStart("0ax");
    history.after(100).read(1, READ, PARTITION, text("2bx"));
    assertThat(rules("2bx")).isEmpty();
  }

  @Test
  void acceptsAMissedTombstoneWhileANodeMayBeStale() {
    write("0ax", "1a-", "2bx");
    history.nemesis(Freshness.DISTURBED, 2).after(100).nemesis(Freshness.LEFT_ALONE, 2);
    readFromStart("0ax", "2bx");
    assertThat(rules("2bx")).isEmpty();
  }

  @Test
  void findsAnAbortedRecordThatWasKept() {
    writeInTransaction("0ax");
    assertThat(rules("0ax")).containsExactly("aborted read");
  }

  @Test
  void findsAReadBeforeTheCommit() {
    writeInTransaction("0ax");
    readFromStart("0ax");
    history.done(0, COMMIT, "t", "");
    assertThat(rules("0ax")).containsExactly("aborted read");
  }

  @Test
  void findsARecordWhoseValueChanged() {
    write("0ax");
    readFromStart("0ay");
    assertThat(rules("0ax")).containsExactly("foreign");
  }

  @Test
  void findsARecordWhoseOffsetChanged() {
    write("0ax", "1ay");
    history.read(0, FINAL, PARTITION, "0=" + record("1ay"));
    assertThat(rules()).contains("misplaced");
  }

  @Test
  void findsARetryThatWasStoredTwice() {
    write("0ax");
    history.read(1, REWIND, PARTITION, "").read(1, READ, PARTITION, "5=" + record("0ax"));
    assertThat(rules("0ax")).containsExactly("misplaced");
  }

  @Test
  void findsAReaderThatGoesBack() {
    write("0ax", "1bx");
    readFromStart("0ax", "1bx", "0ax");
    assertThat(rules("0ax", "1bx")).containsExactly("reordered");
  }

  @Test
  void findsASupersededRecordInTheFinalRead() {
    write("0ax", "1ay");
    assertThat(rules("0ax", "1ay")).containsExactly("not compacted");
  }

  @Test
  void findsAnExpiredTombstoneInTheFinalRead() {
    write("0a-", "1bx");
    history.after(100);
    assertThat(rules("0a-", "1bx")).containsExactly("not compacted");
  }

  @Test
  void acceptsAnExpiredTombstoneThatIsTheLastRecord() {
    write("0a-");
    history.after(100);
    assertThat(rules("0a-")).isEmpty();
  }

  @Test
  void findsFinalReadsThatDiffer() {
    write("0ax", "1bx");
    history.read(2, FINAL, PARTITION, text("1bx"));
    assertThat(rules("0ax", "1bx")).containsExactly("lost", "diverged");
  }

  @Test
  void findsAPartitionWithoutAFinalRead() {
    write("0ax");
    assertThat(CompactionCheck.findings(history.events(), RETENTION))
        .extracting(Finding::rule)
        .containsExactly("diverged");
  }

  private static KeyedRecord record(String record) {
    return new KeyedRecord(record.substring(0, 1), record.substring(1, 2), record.substring(2), 7);
  }

  private static String text(String... records) {
    return Stream.of(records)
        .map(record -> record.charAt(0) + "=" + record(record))
        .collect(Collectors.joining(" "));
  }

  private long send(String record, String suffix) {
    return history.begin(0, WRITE, PARTITION, record(record) + suffix);
  }

  private void write(String... records) {
    for (String record : records) {
      history.ok(send(record, ""), record.substring(0, 1));
    }
  }

  private void writeInTransaction(String... records) {
    for (String record : records) {
      history.ok(send(record, " t"), record.substring(0, 1));
    }
  }

  private void commitWithUnknownOutcome(String... records) {
    writeInTransaction(records);
    history.unknown(history.begin(0, COMMIT, "t", ""));
  }

  private void readFromStart(String... records) {
    history.read(1, REWIND, PARTITION, "").read(1, READ, PARTITION, text(records));
  }

  /// Adds the final read, and returns the broken rules.
  private List<String> rules(String... finalRecords) {
    history.read(0, FINAL, PARTITION, text(finalRecords));
    return CompactionCheck.findings(history.events(), RETENTION).stream()
        .map(Finding::rule)
        .toList();
  }
}
