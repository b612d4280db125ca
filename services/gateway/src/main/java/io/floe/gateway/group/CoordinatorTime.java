package io.floe.gateway.group;

import io.floe.model.ClockSteps;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The time that Kafka's coordinator goes by. After a jump of the machine's clock the time of day
/// goes on with the steady clock until the other is believed again ([ClockSteps]): the coordinator
/// deletes committed offsets by their age, and a clock that is a week ahead makes all of them old.
///
/// Thread-safety: any thread.
final class CoordinatorTime implements Time {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorTime.class);

  private final LongSupplier clockMillis;
  private final ClockSteps steps;

  /// The last time of day that was believed, and when that was.
  private long believedMillis;

  private long believedNanos;

  CoordinatorTime(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
    believedMillis = clockMillis.getAsLong();
    believedNanos = System.nanoTime();
    steps = new ClockSteps(believedMillis, believedNanos);
  }

  @Override
  public synchronized long milliseconds() {
    long nowMillis = clockMillis.getAsLong();
    long nowNanos = System.nanoTime();
    long jumpMillis = steps.check(nowMillis, nowNanos);
    if (jumpMillis != 0) {
      LOG.atWarn()
          .addKeyValue("jump", Duration.ofMillis(jumpMillis))
          .log(
              "the wall clock jumped; offset expiration ignores the jump until the clock is steady");
    }
    if (steps.isDoubted()) {
      return believedMillis + (nowNanos - believedNanos) / 1_000_000;
    }
    believedMillis = nowMillis;
    believedNanos = nowNanos;
    return nowMillis;
  }

  @Override
  public long nanoseconds() {
    return SYSTEM.nanoseconds();
  }

  @Override
  public void sleep(long millis) {
    SYSTEM.sleep(millis);
  }

  @Override
  public void waitObject(Object lock, Supplier<Boolean> condition, long deadlineMillis)
      throws InterruptedException {
    SYSTEM.waitObject(lock, condition, deadlineMillis - milliseconds() + SYSTEM.milliseconds());
  }
}
