package io.floe.actors.partition;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.Cancellable;
import org.junit.jupiter.api.Test;

final class WriterTimerTest {
  /// The clock wraps around during each test.
  private final long start = Math.subtractExact(Long.MAX_VALUE, 15);

  private final List<Scheduled> scheduled = new ArrayList<>();
  private final List<String> rang = new ArrayList<>();
  private long elapsed;
  private int schedules;
  private final WriterTimer timer = new WriterTimer(() -> start + elapsed, 10, this::schedule);

  private final class Scheduled implements Cancellable {
    final long at;
    final Runnable task;

    Scheduled(long at, Runnable task) {
      this.at = at;
      this.task = task;
    }

    @Override
    public boolean cancel() {
      return scheduled.remove(this);
    }

    @Override
    public boolean isCancelled() {
      return !scheduled.contains(this);
    }
  }

  private Cancellable schedule(Duration delay, Runnable task) {
    schedules++;
    scheduled.add(new Scheduled(elapsed + delay.toNanos(), task));
    assertThat(scheduled).as("one timer for all alarms").hasSize(1);
    return scheduled.getFirst();
  }

  private WriterTimer.Alarm alarm(String name, long at) {
    WriterTimer.Alarm alarm = timer.alarm(() -> rang.add(name + " at " + elapsed));
    alarm.set(start + at);
    return alarm;
  }

  private void runUntil(long end) {
    while (!scheduled.isEmpty() && scheduled.getFirst().at <= end) {
      elapsed = scheduled.getFirst().at;
      scheduled.removeFirst().task.run();
    }
    elapsed = end;
  }

  @Test
  void ringsEachAlarmOnceAtItsDeadlineAndThenRests() {
    alarm("late", 30);
    alarm("early", 10);
    alarm("also early", 10);
    runUntil(100);

    assertThat(rang).containsExactly("early at 10", "also early at 10", "late at 30");
    assertThat(scheduled).isEmpty();
  }

  @Test
  void aWriterThatKeepsMovingItsDeadlineIsNotVisited() {
    WriterTimer.Alarm busy = alarm("busy", 20);
    for (int now = 1; now <= 100; now++) {
      runUntil(now);
      busy.set(start + now + 20);
    }
    assertThat(rang).isEmpty();
    assertThat(schedules).isLessThan(10);

    runUntil(200);
    assertThat(rang).containsExactly("busy at 120");
  }

  @Test
  void aDeadlineCanMoveForwardAndBeSetAgain() {
    WriterTimer.Alarm alarm = alarm("a", 1_000);
    alarm.set(start + 20);
    runUntil(30);
    alarm.set(start + 2_000);
    runUntil(3_000);

    assertThat(rang).containsExactly("a at 20", "a at 2000");
  }

  @Test
  void aCancelledAlarmDoesNotRing() {
    alarm("cancelled", 10).cancel();
    alarm("other", 20);
    runUntil(100);

    assertThat(rang).containsExactly("other at 20");
  }

  @Test
  void alarmsOfOneSlotRingTogetherAndNeverEarly() {
    alarm("first", 11);
    alarm("second", 19);
    runUntil(100);

    assertThat(rang).containsExactly("first at 20", "second at 20");
    assertThat(schedules).isOne();
  }

  @Test
  void anAlarmThatReturnsToItsSlotRingsOnce() {
    WriterTimer.Alarm alarm = alarm("a", 100);
    alarm.set(start + 10);
    runUntil(10);
    alarm.set(start + 100);
    runUntil(200);

    assertThat(rang).containsExactly("a at 10", "a at 100");
  }
}
