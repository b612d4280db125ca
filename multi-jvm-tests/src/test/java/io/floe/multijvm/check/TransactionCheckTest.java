package io.floe.multijvm.check;

import static io.floe.multijvm.check.TransactionCheck.COMMIT;
import static io.floe.multijvm.check.TransactionCheck.FINAL;
import static io.floe.multijvm.check.TransactionCheck.OPEN;
import static io.floe.multijvm.check.TransactionCheck.READ;
import static io.floe.multijvm.check.TransactionCheck.RESUME;
import static io.floe.multijvm.check.TransactionCheck.TRANSFER;
import static io.floe.multijvm.check.TransactionCheck.ZOMBIE_COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Transfer `a` of order 0 moves 5 from account 0 to account 1.
class TransactionCheckTest {

  private static final String DEBIT = "0=a:0:-5";
  private static final String CREDIT = "0=a:1:5";

  private final Doctored history = new Doctored();

  @Test
  void acceptsAnAbortThatIsRepeatedAndCommitted() {
    begin("aborted", 0);
    commit("a", 0);
    history.read(1, READ, "0", "2=a:0:-5").read(1, READ, "1", "2=a:1:5");
    history.read(0, RESUME, "teller", "1");
    assertThat(rules("2=a:0:-5", "2=a:1:5")).isEmpty();
  }

  @Test
  void acceptsAnUnknownCommitThatHappened() {
    commitWithUnknownOutcome();
    history.read(0, RESUME, "teller", "1");
    assertThat(rules(DEBIT, CREDIT)).isEmpty();
  }

  @Test
  void acceptsAnUnknownCommitThatDidNotHappen() {
    commitWithUnknownOutcome();
    history.read(0, RESUME, "teller", "0");
    assertThat(rules("", "")).isEmpty();
  }

  @Test
  void findsAnAbortedTransferInTheFinalRead() {
    begin("a", 0);
    assertThat(rules(DEBIT, CREDIT)).containsOnly("aborted read");
  }

  @Test
  void findsAReadBeforeTheCommit() {
    begin("a", 0);
    history.read(1, READ, "0", DEBIT).done(0, COMMIT, "a", "").read(1, READ, "1", CREDIT);
    assertThat(rules(DEBIT, CREDIT)).containsExactly("aborted read");
  }

  @Test
  void findsAReadOfAnUnknownCommitThatDidNotHappen() {
    commitWithUnknownOutcome();
    history.read(1, READ, "0", DEBIT);
    assertThat(rules("", "")).containsExactly("diverged");
  }

  @Test
  void findsAReaderThatMissedARecord() {
    commit("a", 0);
    history.read(1, READ, "0", DEBIT);
    assertThat(rules(DEBIT, CREDIT)).containsExactly("diverged");
  }

  @Test
  void findsATornTransfer() {
    commitWithUnknownOutcome();
    assertThat(rules(DEBIT, "")).containsExactly("torn");
  }

  @Test
  void findsALostTransfer() {
    commit("a", 0);
    assertThat(rules("", "")).containsExactly("lost");
  }

  @Test
  void findsAnEntryThatIsStoredTwice() {
    commit("a", 0);
    assertThat(rules(DEBIT + " 1=a:0:-5", CREDIT)).containsExactly("duplicate");
  }

  @Test
  void findsAnOrderThatWasCarriedOutTwice() {
    commitWithUnknownOutcome();
    commit("b", 0);
    assertThat(rules(DEBIT + " 2=b:0:-5", CREDIT + " 2=b:1:5")).containsExactly("duplicate");
  }

  @Test
  void findsAnOffsetThatWasCommittedWithoutItsRecords() {
    commitWithUnknownOutcome();
    history.read(0, RESUME, "teller", "1");
    assertThat(rules("", "")).containsExactly("offset");
  }

  @Test
  void findsRecordsThatWereCommittedWithoutTheirOffset() {
    commit("a", 0);
    history.read(0, RESUME, "teller", "0");
    assertThat(rules(DEBIT, CREDIT)).containsExactly("offset");
  }

  @Test
  void findsAZombieThatCommitted() {
    begin("a", 0);
    history.done(0, ZOMBIE_COMMIT, "a", "");
    assertThat(rules("", "")).containsExactly("zombie");
  }

  @Test
  void findsRecordsThatNobodySentToTheirPartition() {
    commit("a", 0);
    assertThat(rules(CREDIT + " 1=null", DEBIT)).containsExactly("foreign", "foreign", "foreign");
  }

  @Test
  void findsAHangingTransaction() {
    begin("a", 0);
    history.read(0, OPEN, "cluster", "ledger-0 is stable to 0 of 1");
    assertThat(rules("", "")).containsExactly("hanging");
  }

  @Test
  void doesNotPassAHistoryWithoutItsEnd() {
    commit("a", 0);
    assertThat(TransactionCheck.findings(history.events()))
        .extracting(Finding::rule)
        .containsExactly("incomplete", "incomplete");
  }

  private void begin(String id, long order) {
    var entries = List.of(new Transfer.Entry(id, 0, -5), new Transfer.Entry(id, 1, 5));
    history.begin(0, TRANSFER, "teller", new Transfer(id, order, entries).toString());
  }

  private void commit(String id, long order) {
    begin(id, order);
    history.done(0, COMMIT, id, "");
  }

  private void commitWithUnknownOutcome() {
    begin("a", 0);
    history.unknown(history.begin(0, COMMIT, "a", ""));
  }

  /// Ends the history with the final contents of both accounts.
  private List<String> rules(String first, String second) {
    history.read(0, OPEN, "cluster", "").read(0, FINAL, "0", first).read(0, FINAL, "1", second);
    return TransactionCheck.findings(history.events()).stream().map(Finding::rule).toList();
  }
}
