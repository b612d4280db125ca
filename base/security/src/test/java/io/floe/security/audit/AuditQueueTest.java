package io.floe.security.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.security.audit.AuditEvent.Kind;
import io.floe.security.audit.AuditEvent.Outcome;
import io.floe.security.audit.AuditQueue.Entry;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class AuditQueueTest {
  private final AuditQueue queue = new AuditQueue(Duration.ofNanos(100));

  private static AuditEvent event(Kind kind, Outcome outcome, String detail) {
    return new AuditEvent(kind, Caller.ANONYMOUS, "op", null, null, outcome, detail);
  }

  @Test
  void theFirstEventIsQueuedAtOnceAndItsRepeatsAfterTheInterval() {
    AuditEvent denial = event(Kind.DENIAL, Outcome.DENIED, "");
    for (int time = 0; time < 4; time++) {
      queue.offer(denial, time, time);
    }

    assertThat(queue.take(99, false)).containsExactly(new Entry(denial, 0, 1));
    assertThat(queue.take(100, false)).containsExactly(new Entry(denial, 3, 3));
    queue.offer(denial, 101, 101);
    assertThat(queue.take(300, false)).containsExactly(new Entry(denial, 101, 1));
  }

  @Test
  void aFloodOfOneOutcomeDisplacesNoOther() {
    for (int i = 0; i < AuditQueue.DISTINCT_MAX + 7; i++) {
      queue.offer(event(Kind.LOGIN, Outcome.FAILED, "reason " + i), 0, 0);
    }
    AuditEvent login = event(Kind.LOGIN, Outcome.SUCCEEDED, "");
    queue.offer(login, 0, 0);

    assertThat(queue.take(0, false))
        .hasSize(AuditQueue.DISTINCT_MAX + 1)
        .endsWith(new Entry(login, 0, 1));
    assertThat(queue.dropped()).isEqualTo(7);
  }

  @Test
  void changesAreNotAggregatedAndTheirMemoryIsBounded() {
    AuditEvent change = event(Kind.CHANGE, Outcome.SUCCEEDED, "x".repeat(4_000));
    for (int i = 0; i < 3_000; i++) {
      queue.offer(change, 0, 0);
    }

    int kept = queue.take(0, false).size();
    assertThat(kept * 4_000L)
        .isBetween(AuditQueue.CHANGE_CHARS_MAX / 2, AuditQueue.CHANGE_CHARS_MAX);
    assertThat(queue.dropped()).isEqualTo(3_000 - kept);
    queue.offer(change, 0, 0);
    assertThat(queue.take(0, false)).hasSize(1);
  }
}
