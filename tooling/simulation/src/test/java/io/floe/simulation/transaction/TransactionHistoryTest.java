package io.floe.simulation.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.transaction.TransactionEntry;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.BatchKind;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/// Wrong histories for the checks that no planted bug reaches.
final class TransactionHistoryTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final long PRODUCER = 7;

  private final TransactionHistory history = new TransactionHistory();
  private long nextOffset;

  private void coordinatorHas(TransactionState state, int number) {
    ProducerIdentity producer = new ProducerIdentity(PRODUCER, (short) 0);
    ProducerIdentity marked = state == TransactionState.ONGOING ? null : producer;
    TreePSet<PartitionId> partitions = TreePSet.singleton(PARTITION);
    history.committed(
        new TransactionEntry(
            "id", producer, null, -1, state, number, 1, 0, 0, false, marked, 0, partitions));
  }

  /// The batch's content is its offset.
  private long append(BatchKind kind, int epoch) {
    BatchInfo batch = new BatchInfo(100, 1, 0, PRODUCER, (short) epoch, 0, kind);
    history.committed(PARTITION, nextOffset, nextOffset, batch);
    return nextOffset++;
  }

  /// Writes one batch in a transaction of the coordinator, and ends that.
  private long transact(int number, boolean isCommit) {
    coordinatorHas(TransactionState.ONGOING, number);
    long content = append(BatchKind.TRANSACTIONAL, 0);
    coordinatorHas(
        isCommit ? TransactionState.PREPARE_COMMIT : TransactionState.PREPARE_ABORT, number);
    append(isCommit ? BatchKind.COMMIT : BatchKind.ABORT, 0);
    return content;
  }

  @Test
  void findsADecisionThatChanges() {
    coordinatorHas(TransactionState.PREPARE_COMMIT, 1);
    assertThatThrownBy(() -> coordinatorHas(TransactionState.PREPARE_ABORT, 1))
        .hasMessageStartingWith("I21");
  }

  @Test
  void findsATornTransaction() {
    ClientTransaction client = history.begin("client");
    client.isCommitRequested = true;
    client.writes.add(transact(1, true));
    history.checkClients();
    client.writes.add(transact(2, false));
    assertThatThrownBy(history::checkClients).hasMessageStartingWith("I21");
  }

  @Test
  void findsALostCommit() {
    ClientTransaction client = history.begin("client");
    client.isCommitRequested = true;
    client.writes.add(transact(1, false));
    history.checkClients();
    client.isCommitAcknowledged = true;
    assertThatThrownBy(history::checkClients).hasMessageStartingWith("I21");
  }

  @Test
  void excusesACommitThatNobodyAskedForOnlyAfterALateRequest() {
    ClientTransaction client = history.begin("client");
    client.writes.add(transact(1, true));
    assertThatThrownBy(history::checkClients).hasMessageStartingWith("I21");
    client.mayMeetALateRequest = true;
    history.checkClients();
    assertThat(history.cases()).containsKey(TransactionCase.ANOMALY_OF_THE_OLDER_PROTOCOL);
  }

  @Test
  void findsAReaderThatSkipsACommittedBatch() {
    long offset = transact(1, true);
    history.read(PARTITION, offset, true);
    assertThatThrownBy(() -> history.read(PARTITION, offset, false)).hasMessageStartingWith("I22");
  }

  @Test
  void findsALastStableOffsetThatFallsUnlessItsWriterIsDeposed() {
    history.published(PARTITION, 2, 10);
    history.published(PARTITION, 1, 9);
    assertThatThrownBy(() -> history.published(PARTITION, 3, 9)).hasMessageStartingWith("I23");
  }

  @Test
  void findsABatchAfterAMarkerWithAHigherEpoch() {
    coordinatorHas(TransactionState.ONGOING, 1);
    append(BatchKind.ABORT, 1);
    assertThatThrownBy(() -> append(BatchKind.TRANSACTIONAL, 0)).hasMessageStartingWith("I25");
  }

  @Test
  void findsAnIdentityThatTwoProcessesHold() {
    ProducerIdentity identity = new ProducerIdentity(PRODUCER, (short) 1);
    history.issued(identity, "first");
    assertThatThrownBy(() -> history.issued(identity, "second")).hasMessageStartingWith("I25");
  }
}
