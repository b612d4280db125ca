package io.floe.consensus.transaction;

import static io.floe.consensus.transaction.CoordinatorRig.A;
import static io.floe.consensus.transaction.CoordinatorRig.end;
import static io.floe.consensus.transaction.CoordinatorRig.identityOf;
import static io.floe.consensus.transaction.CoordinatorRig.init;
import static io.floe.consensus.transaction.CoordinatorRig.initOf;
import static io.floe.consensus.transaction.CoordinatorRig.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionState;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Group commit and checkpoints.
class StateLogTest {
  @Test
  void requestsBetweenTwoFlushesShareAnAppend() {
    CoordinatorRig rig = new CoordinatorRig();
    IntStream.range(0, 100).forEach(i -> rig.send(initOf("id-" + i)));
    rig.flush();
    assertThat(rig.uncommitted).singleElement().satisfies(batch -> assertThat(batch).hasSize(100));
  }

  @Test
  void appendsArePipelinedUpToALimit() {
    CoordinatorRig rig = new CoordinatorRig();
    for (int i = 0; i < 20; i++) {
      rig.send(initOf("id-" + i));
      rig.flush();
    }
    assertThat(rig.uncommitted).hasSize(8);
    rig.commitOne();
    rig.flush();
    assertThat(rig.uncommitted.getLast()).hasSize(12);
  }

  @Test
  void completionWaitsForTheNextBatchOrTick() {
    CoordinatorRig rig = new CoordinatorRig();
    rig.identity(end(rig.begin(A), true));
    rig.answerMarker(rig.markers.getFirst(), true);
    rig.flush();
    assertThat(rig.uncommitted).isEmpty();
    rig.pass(0);
    rig.failOver();
    assertThat(rig.state()).isEqualTo(TransactionState.COMPLETE_COMMIT);
  }

  @Test
  void idleCoordinatorWritesNothing() {
    CoordinatorRig rig = new CoordinatorRig(100, 1, 10);
    rig.begin(A);
    rig.failOver();
    long end = rig.logStart + rig.log.size();
    rig.pass(1_000);
    assertThat(rig.logStart + rig.log.size()).isEqualTo(end);
  }

  @Test
  void logStaysShortThroughManyTransactionsAndFailovers() {
    CoordinatorRig rig = new CoordinatorRig(50, 4_000, 10);
    ProducerIdentity idle = rig.identity(initOf("idle"));
    ProducerIdentity producer = rig.identity(init(null));
    for (int i = 1; i <= 500; i++) {
      assertThat(rig.ask(write(producer, A))).isEqualTo(new TransactionAnswer.Included(i));
      producer = rig.identity(end(producer, true));
      if (i % 3 == 0) {
        rig.failOver();
      }
      rig.commitMarkers();
      assertThat(rig.log.size()).isLessThan(50);
    }
    assertThat(rig.core.describe("idle").orElseThrow().producer()).isEqualTo(idle);
  }

  @Test
  void checkpointThatIsInterruptedAnywhereLosesNothing() {
    int ids = 1_500;
    String last = "z".repeat(100);
    boolean isTrimmed = false;
    int commits = 0;
    while (!isTrimmed) {
      commits++;
      CoordinatorRig rig = new CoordinatorRig();
      IntStream.range(1, ids).forEach(i -> rig.send(initOf(last.substring(4) + (1_000 + i))));
      rig.identity(initOf(last));
      rig.replay();
      rig.step(new TransactionEvent.RecordsLost());
      rig.step(new TransactionEvent.Loaded(rig.log.size()));
      ProducerIdentity answered = null;
      for (int i = 0; i < commits; i++) {
        long call = rig.send(initOf(last));
        rig.flush();
        rig.commitOne();
        answered = rig.answerTo(call) == null ? answered : identityOf(rig.answerTo(call));
      }
      isTrimmed = rig.logStart > 0;
      rig.failOver();
      assertThat(rig.core.counts(rig.now()).ids()).isEqualTo(ids);
      if (answered != null) {
        assertThat(rig.core.describe(last).orElseThrow().producer().epoch())
            .isGreaterThanOrEqualTo(answered.epoch());
      }
    }
    assertThat(commits).as("batches of the checkpoint").isGreaterThan(2);
  }
}
