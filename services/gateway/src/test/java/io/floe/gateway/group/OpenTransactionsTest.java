package io.floe.gateway.group;

import static io.floe.model.group.OffsetsGate.RESOLVE_INTERVAL_NANOS;
import static io.floe.model.group.OffsetsGate.RETRY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.transaction.TransactionException;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import io.floe.model.transaction.TransactionError;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.junit.jupiter.api.Test;

final class OpenTransactionsTest {
  private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
  private static final ProducerIdentity PRODUCER = new ProducerIdentity(7, (short) 3);
  private static final Marker COMMIT = new Marker(PRODUCER, 5, true, 0);

  private final ScriptedTransactions node = new ScriptedTransactions();
  private final OpenTransactions open = new OpenTransactions(PARTITION, List.of(), node);

  private CompletableFuture<VerificationGuard> verify(boolean addsPartition) {
    return open.verify(new TransactionalWrite("tx", addsPartition), PRODUCER);
  }

  private VerificationGuard verified() {
    CompletableFuture<VerificationGuard> guard = verify(true);
    node.verifications.getLast().complete(5);
    return guard.resultNow();
  }

  private static TransactionException refusal(TransactionError error) {
    return new TransactionException(error, "refused by the test");
  }

  @Test
  void onlyKip890AsksAgainAfterAMarker() {
    CompletableFuture<VerificationGuard> older = verify(false);
    CompletableFuture<VerificationGuard> newer = verify(true);
    assertThat(open.admitMarker(PRODUCER.id(), 4)).isTrue();
    List.copyOf(node.verifications).forEach(answer -> answer.complete(4));
    assertThat(older).isCompletedExceptionally();

    node.pass(1);
    assertThat(node.verifications).hasSize(3);
    node.verifications.getLast().complete(5);
    assertThat(open.admitCommit(newer.resultNow())).isTrue();
    assertThat(open.admitMarker(PRODUCER.id(), 5)).isTrue();
  }

  @Test
  void waitsForThePreviousTransactionOnlyForAWhile() {
    CompletableFuture<VerificationGuard> guard = verify(true);
    for (int attempt = 1; attempt <= 2; attempt++) {
      assertThat(guard).isNotDone();
      node.verifications
          .getLast()
          .completeExceptionally(refusal(TransactionError.CONCURRENT_TRANSACTIONS));
      node.pass(RESOLVE_INTERVAL_NANOS);
    }
    assertThat(guard).isCompletedExceptionally();
  }

  @Test
  void closingFailsTheVerificationsThatWouldAskAgain() {
    List<CompletableFuture<VerificationGuard>> guards = List.of(verify(true), verify(true));
    TransactionException concurrent = refusal(TransactionError.CONCURRENT_TRANSACTIONS);
    node.verifications.getFirst().completeExceptionally(concurrent);
    open.close();
    node.verifications.getLast().completeExceptionally(concurrent);

    assertThat(guards).allSatisfy(guard -> assertThat(guard.exceptionNow()).isSameAs(concurrent));
  }

  @Test
  void aGuardIsVoidAfterAMarkerAndInAnotherLeadership() {
    VerificationGuard guard = verified();
    assertThat(new OpenTransactions(PARTITION, List.of(), node).admitCommit(guard)).isFalse();
    assertThat(open.admitMarker(PRODUCER.id(), 5)).isTrue();
    assertThat(open.admitCommit(guard)).isFalse();
    assertThat(open.admitCommit(VerificationGuard.SENTINEL)).isFalse();
  }

  @Test
  void endsATransactionWhoseMarkerNeverCameAndThenKeepsNoTimer() {
    open.start();
    assertThat(node.timers).isEmpty();
    assertThat(open.admitCommit(verified())).isTrue();
    node.pass(RESOLVE_INTERVAL_NANOS - 1);
    assertThat(node.resolutions).isEmpty();
    node.pass(1);
    node.resolutions.getFirst().completeExceptionally(refusal(TransactionError.NOT_COORDINATOR));
    node.pass(RETRY_NANOS);
    node.resolutions.get(1).complete(new Resolution.Decided(COMMIT));
    assertThat(node.markers).containsExactly(COMMIT);

    assertThat(open.admitMarker(PRODUCER.id(), 5)).isTrue();
    node.pass(1);
    assertThat(node.timers).isEmpty();
  }

  @Test
  void holdsTheMarkerOfAnInheritedTransactionWhileItAsks() {
    OpenTransactions inheriting = new OpenTransactions(PARTITION, List.of(PRODUCER), node);
    CompletableFuture<Void> old = inheriting.writeMarker(new Marker(PRODUCER, 4, false, 0));
    CompletableFuture<Void> current = inheriting.writeMarker(COMMIT);
    assertThat(node.markers).isEmpty();
    node.resolutions.forEach(answer -> answer.complete(new Resolution.Ongoing(5)));
    assertThat(old).isCompletedExceptionally();
    assertThat(current).isCompleted();
    assertThat(node.markers).containsExactly(COMMIT);
  }

  @Test
  void anEndedLeadershipAsksAndAbortsNothing() {
    OpenTransactions inheriting = new OpenTransactions(PARTITION, List.of(PRODUCER), node);
    inheriting.start();
    node.pass(0);
    inheriting.close();
    node.resolutions.getFirst().complete(new Resolution.Unknown());
    node.pass(RESOLVE_INTERVAL_NANOS);
    assertThat(node.markers).isEmpty();
    assertThat(node.resolutions).hasSize(1);
    assertThat(node.timers).isEmpty();
  }
}
