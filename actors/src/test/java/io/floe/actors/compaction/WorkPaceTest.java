package io.floe.actors.compaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.consensus.replication.core.repair.RateMeter;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WorkPaceTest {
  private final AtomicLong spareBytes = new AtomicLong();
  private final WorkPace pace =
      new WorkPace(new RateMeter(Long.MAX_VALUE, System.nanoTime()), spareBytes::get);

  @Test
  void workStopsWhenOthersHaveFilledTheDiskToItsReserve() {
    pace.stored(8 << 20);
    spareBytes.set(-1);

    assertThatThrownBy(() -> pace.stored(8 << 20)).hasMessageContaining("disk-reserve");
  }

  @Test
  void aPassWaitsForTheLastBytesOfThePreviousOne() {
    long beganNanos = System.nanoTime();
    RateMeter rate = new RateMeter(1_000, beganNanos);
    new WorkPace(rate, spareBytes::get).transferred(100);
    new WorkPace(rate, spareBytes::get).transferred(1);

    assertThat(System.nanoTime() - beganNanos).isGreaterThan(90_000_000L);
  }

  @Test
  void aCancellationEndsAWait() {
    pace.cancel();

    assertThatThrownBy(() -> pace.await(new CompletableFuture<String>()))
        .isInstanceOf(WorkPace.Stopped.class);
  }
}
