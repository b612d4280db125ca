package io.floe.model.group;

import static io.floe.model.group.OffsetsGate.ORPHAN;
import static io.floe.model.group.OffsetsGate.RESOLVE_INTERVAL_NANOS;
import static io.floe.model.group.OffsetsGate.RETRY_NANOS;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.group.OffsetsGate.Question;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.Resolution;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OffsetsGateTest {
  private static final long ID = 7;
  private static final short EPOCH = 3;
  private static final ProducerIdentity PRODUCER = new ProducerIdentity(ID, EPOCH);
  private static final Marker ORPHAN_ABORT = new Marker(PRODUCER, ORPHAN, false, -1);

  private final OffsetsGate gate = new OffsetsGate(List.of(), 0);
  private final OffsetsGate inheriting = new OffsetsGate(List.of(PRODUCER), 0);

  private boolean commit(int number) {
    return gate.admitCommit(gate.question(ID), EPOCH, number, 0);
  }

  @Test
  void aMarkerVoidsOnlyItsProducersEarlierVerifications() {
    Question own = gate.question(ID);
    Question other = gate.question(ID + 1);
    assertThat(gate.admitMarker(ID, 4)).isTrue();
    assertThat(gate.admitCommit(own, EPOCH, 4, 0)).isFalse();
    assertThat(gate.admitCommit(other, EPOCH, 4, 0)).isTrue();
    assertThat(commit(5)).isTrue();
  }

  @Test
  void aForgottenMarkerStillVoidsAVerification() {
    Question early = gate.question(ID);
    for (long id = ID; id <= ID + OffsetsGate.MARKED_MAX; id++) {
      assertThat(gate.admitMarker(id, 0)).isTrue();
    }
    assertThat(gate.admitCommit(early, EPOCH, 0, 0)).isFalse();
    assertThat(commit(1)).isTrue();
  }

  @Test
  void anOldMarkerDoesNotCloseTheNextTransaction() {
    assertThat(commit(5)).isTrue();
    assertThat(gate.admitMarker(ID, 4)).isFalse();
    assertThat(gate.openCount()).isOne();
    assertThat(gate.admitMarker(ID, 5)).isTrue();
    assertThat(gate.openCount()).isZero();
    assertThat(gate.admitMarker(ID, 5)).as("repeated").isTrue();
  }

  @Test
  void aCommitJoinsNoTransactionOfAnotherNumberOrEpoch() {
    assertThat(commit(5)).isTrue();
    assertThat(commit(6)).isFalse();
    assertThat(commit(5)).isTrue();
    assertThat(inheriting.admitCommit(inheriting.question(ID), (short) (EPOCH + 1), 6, 0))
        .isFalse();
  }

  @Test
  void anInheritedTransactionTakesNoMarkerUntilItsNumberIsKnown() {
    assertThat(inheriting.admitMarker(ID, 4)).isFalse();
    assertThat(inheriting.resolved(inheriting.due(0).get(0), new Resolution.Ongoing(5), 0))
        .isNull();
    assertThat(inheriting.admitMarker(ID, 4)).isFalse();
    assertThat(inheriting.admitMarker(ID, 5)).isTrue();
  }

  @Test
  void aDecidedTransactionGetsItsMarker() {
    Marker marker = new Marker(PRODUCER, 5, true, 1);
    assertThat(inheriting.resolved(inheriting.due(0).get(0), new Resolution.Decided(marker), 0))
        .isEqualTo(marker);
    assertThat(inheriting.admitMarker(ID, 5)).isTrue();
  }

  @Test
  void aTransactionThatTheCoordinatorHasLostIsAborted() {
    for (Resolution answer :
        List.of(
            new Resolution.Unknown(),
            new Resolution.Ongoing(6),
            new Resolution.Decided(new Marker(PRODUCER, 6, true, 1)))) {
      assertThat(commit(5)).isTrue();
      assertThat(gate.resolved(gate.question(ID), answer, 0)).isEqualTo(ORPHAN_ABORT);
      assertThat(gate.admitMarker(ID, ORPHAN)).isTrue();
    }
    assertThat(commit(7)).isTrue();
    assertThat(gate.admitMarker(ID, ORPHAN)).as("a late abort").isFalse();
  }

  @Test
  void anOvertakenAnswerDoesNotAbortTheNextTransaction() {
    assertThat(commit(5)).isTrue();
    Question question = gate.due(RESOLVE_INTERVAL_NANOS).get(0);
    assertThat(gate.admitMarker(ID, 5)).isTrue();
    assertThat(commit(6)).isTrue();
    assertThat(gate.resolved(question, new Resolution.Unknown(), 0)).isNull();
    assertThat(gate.admitMarker(ID, 6)).isTrue();
  }

  @Test
  void asksEveryTenSecondsAndSoonerWithoutAnAnswer() {
    assertThat(commit(5)).isTrue();
    long now = RESOLVE_INTERVAL_NANOS;
    assertThat(gate.due(now - 1)).isEmpty();
    assertThat(gate.due(now)).hasSize(1);
    assertThat(gate.due(now + RETRY_NANOS - 1)).isEmpty();
    now += RETRY_NANOS;
    assertThat(gate.resolved(gate.due(now).get(0), new Resolution.Ongoing(5), now)).isNull();
    assertThat(gate.due(now + RESOLVE_INTERVAL_NANOS - 1)).isEmpty();
    assertThat(gate.due(now + RESOLVE_INTERVAL_NANOS)).hasSize(1);
  }
}
