package io.floe.multijvm.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.multijvm.check.QueueCheck.DeadLetter;
import io.floe.multijvm.check.QueueCheck.Delivery;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Each rule of [QueueCheck] fails a broken history, and passes the correct one that is most like
/// it.
final class QueueCheckTest {

  private static final String PARTITION = "jobs-0";
  private static final int DELIVERIES_MAX = 3;

  private final Doctored history = new Doctored();

  private static String id(long offset) {
    return "p." + offset;
  }

  private long beginWrite(long offset, String key, String transaction) {
    String record = new KeyedRecord(id(offset), key, "0", 0) + " " + transaction;
    return history.begin(0, CompactionCheck.WRITE, PARTITION, record.strip());
  }

  private void write(long offset, String key, String transaction) {
    history.ok(beginWrite(offset, key, transaction), Long.toString(offset));
  }

  /// Acknowledged records from offset 0 on.
  private void write(String... keys) {
    for (int offset = 0; offset < keys.length; offset++) {
      write(offset, keys[offset], "");
    }
  }

  private long now() {
    return history.events().getLast().nanos() + 1;
  }

  private void deliver(long offset) {
    deliver(offset, now());
  }

  private void deliver(long offset, long fetchNanos) {
    history.read(
        0, QueueCheck.DELIVER, PARTITION, new Delivery(offset, id(offset), 1, fetchNanos) + "");
  }

  private long begin(String acknowledgement, long offset) {
    return history.begin(0, acknowledgement, PARTITION, Long.toString(offset));
  }

  private void work(long offset, String acknowledgement) {
    deliver(offset);
    history.ok(begin(acknowledgement, offset), "");
  }

  private void accept(long... offsets) {
    for (long offset : offsets) {
      work(offset, QueueCheck.ACCEPT);
    }
  }

  private void deadLetter(long offset, String id, int deliveries) {
    history.read(
        0, QueueCheck.DEAD_LETTER, PARTITION, new DeadLetter(offset, id, deliveries).toString());
  }

  private List<String> broken() {
    return broken(false);
  }

  private List<String> broken(boolean isCompacted) {
    return QueueCheck.findings(history.events(), DELIVERIES_MAX, isCompacted).stream()
        .map(Finding::rule)
        .toList();
  }

  @Test
  void passesRetriesDeadLettersAndKeysThatOvertakeEachOther() {
    write("a", "b", "a", "a", "a");
    work(0, QueueCheck.RELEASE);
    accept(1, 0);
    work(2, QueueCheck.REJECT);
    work(3, QueueCheck.RELEASE);
    accept(4);
    deadLetter(2, id(2), 1);
    deadLetter(2, id(2), 1);
    deadLetter(3, id(3), DELIVERIES_MAX);
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsRecordsThatWereNeverDeliveredOrOnlyReleased() {
    write("a", "b");
    work(1, QueueCheck.RELEASE);
    assertThat(broken()).containsExactly("lost", "lost");
  }

  @Test
  void findsARejectedRecordWithoutADeadLetter() {
    write("a");
    work(0, QueueCheck.REJECT);
    assertThat(broken()).containsExactly("lost");
  }

  @Test
  void aRefusedAcceptDoesNotFinishARecordButAnUnknownOneMay() {
    write("a");
    deliver(0);
    history.fail(begin(QueueCheck.ACCEPT, 0), "lock lost");
    assertThat(broken()).containsExactly("lost");
    deliver(0);
    history.unknown(begin(QueueCheck.ACCEPT, 0));
    assertThat(broken()).isEmpty();
    deliver(0);
    assertThat(broken()).isEmpty();
  }

  @Test
  void aWriteWithAnUnknownOutcomeMustBeFinishedOnlyOnceItWasDelivered() {
    history.unknown(beginWrite(0, "a", ""));
    assertThat(broken()).isEmpty();
    deliver(0);
    assertThat(broken()).containsExactly("lost");
  }

  @Test
  void aRecordMayReturnOnlyFromAFetchThatBeganBeforeItsAcceptWasConfirmed() {
    write("a");
    deliver(0);
    long accept = begin(QueueCheck.ACCEPT, 0);
    long prefetchNanos = now();
    history.ok(accept, "");
    deliver(0, prefetchNanos);
    assertThat(broken()).isEmpty();
    accept(0);
    assertThat(broken()).containsExactly("redelivered");
  }

  @Test
  void findsARecordThatIsDeliveredWhileItsPredecessorIsInProgress() {
    write("a", "a", "a");
    deliver(0);
    deliver(2);
    history.ok(begin(QueueCheck.ACCEPT, 0), "");
    history.ok(begin(QueueCheck.ACCEPT, 2), "");
    accept(1);
    assertThat(broken()).containsExactly("reordered", "overtaken");
  }

  @Test
  void aRecordMayBeDeliveredBeforeItsPredecessorsWorkerHearsTheConfirmation() {
    write("a", "a");
    deliver(0);
    long accept = begin(QueueCheck.ACCEPT, 0);
    accept(1);
    history.ok(accept, "");
    assertThat(broken()).isEmpty();
  }

  @Test
  void findsAKeyThatWasFreedByAnUncommittedAccept() {
    write("a", "a");
    deliver(0);
    long prefetchNanos = now();
    history.unknown(begin(QueueCheck.ACCEPT, 0));
    accept(1);
    deliver(0, prefetchNanos);
    assertThat(broken()).isEmpty();
    accept(0);
    assertThat(broken()).containsExactly("reordered");
  }

  @Test
  void findsAKeyThatWasFreedByTheReleaseOfARecordThatAlwaysFails() {
    write("a", "a");
    work(0, QueueCheck.RELEASE);
    accept(1);
    work(0, QueueCheck.RELEASE);
    deadLetter(0, id(0), DELIVERIES_MAX);
    assertThat(broken()).containsExactly("reordered");
  }

  @Test
  void findsADeadLetterOfARecordWithDeliveriesLeft() {
    write("a");
    work(0, QueueCheck.RELEASE);
    deadLetter(0, id(0), DELIVERIES_MAX - 1);
    assertThat(broken()).containsExactly("wrong dead letter");
  }

  @Test
  void findsRecordsThatAreNotWhatWasWrittenAtTheirOffset() {
    write("a", "b");
    accept(0, 1);
    deliver(2);
    deadLetter(0, id(1), DELIVERIES_MAX);
    deadLetter(0, "", DELIVERIES_MAX);
    assertThat(broken()).containsExactly("foreign", "foreign", "foreign");
    assertThat(broken(true)).containsExactly("foreign", "foreign");
  }

  @Test
  void anAbortedRecordBlocksNoKeyAndIsNeverDelivered() {
    write(0, "a", "aborted");
    write(1, "a", "committed");
    history.done(0, CompactionCheck.COMMIT, "committed", "");
    assertThat(broken()).containsExactly("lost");
    accept(1);
    assertThat(broken()).isEmpty();
    accept(0);
    assertThat(broken()).contains("aborted read");
  }

  @Test
  void findsADeliveryBeforeTheCommit() {
    write(0, "a", "t");
    accept(0);
    history.done(0, CompactionCheck.COMMIT, "t", "");
    assertThat(broken()).containsExactly("aborted read");
  }

  @Test
  void aTransactionWithAnUnknownOutcomeIsDeliveredWholeOrNotAtAll() {
    write(0, "a", "t");
    write(1, "b", "t");
    history.unknown(history.begin(0, CompactionCheck.COMMIT, "t", ""));
    assertThat(broken()).isEmpty();
    accept(0);
    assertThat(broken()).containsExactly("lost");
  }

  @Test
  void compactionExcusesAllButTheLastRecordOfAKey() {
    write("a", "a", "b");
    accept(1);
    assertThat(broken(true)).containsExactly("lost");
    accept(2);
    assertThat(broken(true)).isEmpty();
    assertThat(broken(false)).containsExactly("lost", "overtaken");
    accept(0);
    assertThat(broken(true)).containsExactly("reordered");
  }
}
