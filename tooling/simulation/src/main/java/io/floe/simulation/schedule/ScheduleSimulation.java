package io.floe.simulation.schedule;

import io.floe.consensus.schedule.ScheduleHost;
import io.floe.model.batch.RecordHeader;
import io.floe.model.schedule.ScheduleHeaders;
import io.floe.simulation.schedule.ScheduledLog.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/// One seeded run of a schedule partition. Between any two calls of a leader, producers write and
/// end transactions, clocks jump, retention runs, the call fails, or the leader is replaced and
/// pauses while others deliver. Windows hold as few as two records.
///
/// Errors: `AssertionError` for a broken invariant of `docs/internals/schedules.md`.
public final class ScheduleSimulation {
  private static final int EVENTS = 700;
  private static final int QUIET_ROUNDS_MAX = 5_000;
  private static final long[] DELAYS = {-30, -3, 0, 1, 2, 5, 10, 40};
  private static final long[] SKEWS = {0, 0, -20, 5, 30};

  final Random random;
  final ScheduledLog log = new ScheduledLog();
  int capacity;
  long nowMillis = 1_800_000_000_000L;
  int epoch;

  /// The latest transaction of the leaders.
  Transaction own = Transaction.none();

  /// A transaction whose requests are still under way after its leader has given up.
  Runnable delayedCommit = () -> {};

  private final int recordsMax;
  private final int keyCount;
  private final double faultRate;
  private final List<Transaction> producers = new ArrayList<>();
  private final List<ScheduleLeader> leaders = new ArrayList<>();
  private int eventsLeft = EVENTS;

  private ScheduleSimulation(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    capacity = List.of(2, 4, 8, 100).get(random.nextInt(4));
    recordsMax = List.of(1, 2, 8).get(random.nextInt(3));
    keyCount = List.of(0, 3, 12).get(random.nextInt(3));
    faultRate = List.of(0.002, 0.01, 0.04).get(random.nextInt(3));
  }

  /// Runs a seed, and returns the number of records that it has delivered.
  public static int run(long seed) {
    ScheduleSimulation world = new ScheduleSimulation(seed);
    world.elect();
    while (world.eventsLeft > 0) {
      world.leaders.getLast().step();
    }
    world.finish();
    return world.log.delivered.size();
  }

  private void elect() {
    if (!leaders.isEmpty()) {
      leaders.getLast().frozenEnd = log.entries.size();
    }
    leaders.add(new ScheduleLeader(this, recordsMax));
  }

  /// Lets the world go on, and may fail the caller's call.
  void interleave() {
    for (int count = random.nextInt(3); count > 0 && eventsLeft > 0; count--) {
      eventsLeft--;
      if (random.nextDouble() < faultRate) {
        elect();
      }
      happen(random.nextInt(100));
    }
    mayFail(1);
  }

  boolean isFaulty() {
    return eventsLeft > 0 && random.nextDouble() < 3 * faultRate;
  }

  void mayFail(int rarity) {
    if (eventsLeft > 0 && random.nextDouble() * rarity < faultRate) {
      throw new ScheduleHost.Failure("lost", false);
    }
  }

  private void happen(int draw) {
    ScheduleLeader any = leaders.get(Math.max(0, leaders.size() - 1 - random.nextInt(3)));
    if (draw < 25) {
      produce();
    } else if (draw < 28 && producers.size() < 2) {
      producers.add(new Transaction());
    } else if (draw < 38) {
      settleOneTransaction();
    } else if (draw < 52) {
      nowMillis++;
    } else if (draw < 54) {
      any.skewMillis = SKEWS[random.nextInt(SKEWS.length)];
    } else if (draw < 57) {
      log.start = Math.max(log.start, any.rounds.heldFrom());
      List<Long> lost = log.pending(log.start, Long.MAX_VALUE);
      ScheduledLog.require(lost.isEmpty(), "D4: retention removes a pending record", lost);
    } else if (draw < 70 && !any.isBusy) {
      any.step();
    } else if (draw >= 85) {
      delayedCommit.run();
      delayedCommit = () -> {};
    }
  }

  private void produce() {
    long appendMillis = nowMillis + leaders.getLast().skewMillis;
    Transaction transaction =
        producers.isEmpty() || random.nextBoolean()
            ? Transaction.none()
            : producers.get(random.nextInt(producers.size()));
    String key = random.nextInt(keyCount + 1) == 0 ? null : "k" + random.nextInt(keyCount);
    List<RecordHeader> headers = new ArrayList<>(List.of(header("own", "h")));
    long delay = DELAYS[random.nextInt(DELAYS.length)];
    long dueMillis = appendMillis + ScheduledLog.DEFAULT_DELAY_MILLIS;
    boolean hasValue = random.nextInt(10) > 0;
    int kind = random.nextInt(4);
    if (kind == 0 && key != null) {
      hasValue = false;
      dueMillis = -1;
    } else if (kind == 1) {
      headers.add(header(ScheduleHeaders.AFTER, Math.abs(delay) + "ms"));
      dueMillis = appendMillis + Math.abs(delay);
    } else if (kind == 2 || !hasValue) {
      headers.add(header(ScheduleHeaders.AT, Long.toString(nowMillis + delay)));
      dueMillis = Math.max(appendMillis, nowMillis + delay);
    }
    log.append(
        appendMillis,
        key,
        hasValue,
        headers,
        dueMillis,
        transaction.isOpen ? transaction : Transaction.none());
  }

  private static RecordHeader header(String name, String value) {
    return new RecordHeader(name, StandardCharsets.UTF_8.encode(value));
  }

  /// Decides or marks one transaction. One of a leader that has failed times out, which fences it.
  void settleOneTransaction() {
    int index = random.nextInt(producers.size() + 1);
    Transaction transaction = index < producers.size() ? producers.get(index) : own;
    if (!transaction.isOpen) {
      transaction.isMarked = true;
      producers.remove(transaction);
    } else if (index < producers.size()) {
      transaction.end(random.nextBoolean());
    } else if (random.nextInt(10) == 0) {
      transaction.end(false);
      epoch++;
    }
  }

  /// Without faults, and with rounds only when the core asks for them, all that is due must be
  /// delivered: first with the clock standing, and then with everything due.
  private void finish() {
    ScheduleLeader leader = leaders.getLast();
    leader.skewMillis = 0;
    for (int jumpMillis : List.of(0, 200)) {
      nowMillis += jumpMillis;
      for (int round = 0;
          leader.rounds.nextMillis() <= nowMillis || leader.rounds.cut() < log.entries.size();
          round++) {
        ScheduledLog.require(round < QUIET_ROUNDS_MAX, "the leader never rests", nowMillis);
        leader.step();
      }
      List<Long> late = log.pending(log.entries.size(), nowMillis);
      ScheduledLog.require(late.isEmpty(), "D1: not delivered", late);
    }
  }
}
