package io.floe.simulation.schedule;

import io.floe.consensus.schedule.Progress;
import io.floe.consensus.schedule.Rounds;
import io.floe.consensus.schedule.ScheduleHost;
import io.floe.model.batch.BatchReader;
import io.floe.model.batch.KeyHash;
import io.floe.model.batch.RecordCursor;
import io.floe.model.batch.RecordHeader;
import io.floe.model.schedule.ScheduleHeaders;
import io.floe.simulation.schedule.ScheduledLog.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One leader of the simulated partition, with the real [Rounds]. Anything can happen between its
/// calls.
final class ScheduleLeader implements ScheduleHost {
  private final ScheduleSimulation world;
  private final ScheduledLog log;
  private final BatchReader reader = new BatchReader(1 << 20);
  final Rounds rounds;

  long skewMillis;

  /// What it still takes for the high watermark once it is deposed; -1 while it leads.
  long frozenEnd = -1;

  /// Whether one of its calls is under way. It is paused while other leaders run.
  boolean isBusy;

  private int epoch;
  private long clockMillis;
  private Set<Long> replaced = Set.of();

  ScheduleLeader(ScheduleSimulation world, int recordsMax) {
    this.world = world;
    log = world.log;
    rounds =
        new Rounds(
            this,
            new KeyHash(1, 2),
            ScheduledLog.DEFAULT_DELAY_MILLIS,
            new Rounds.Limits(recordsMax, 1 << 20, 4));
  }

  /// Runs a round and some of the second scan.
  void step() {
    isBusy = true;
    try {
      rounds.run();
      for (int reads = world.random.nextInt(4); reads > 0; reads--) {
        rounds.scanAhead();
      }
    } catch (Failure e) {
      ScheduledLog.require(!e.needsOperator(), "blocked", e);
    }
    ScheduledLog.require(
        rounds.pending() <= world.capacity, "the window exceeds its capacity", rounds.pending());
    isBusy = false;
  }

  @Override
  public long nowMillis() {
    clockMillis = world.nowMillis + skewMillis;
    replaced = log.replaced();
    return clockMillis;
  }

  @Override
  public int capacity() {
    return world.capacity;
  }

  @Override
  public long logStartOffset() {
    return log.start;
  }

  @Override
  public void fence() {
    world.interleave();
    world.own.end(false);
    world.own.isMarked = true;
    epoch = ++world.epoch;
    world.interleave();
  }

  @Override
  public void confirmLeadership() {
    world.interleave();
    if (frozenEnd >= 0) {
      throw new Failure("deposed", false);
    }
  }

  @Override
  public long highWatermark() {
    world.interleave();
    return frozenEnd >= 0 ? frozenEnd : log.entries.size();
  }

  @Override
  public long awaitStable(long offset) {
    world.interleave();
    if (log.stableOffset() < offset) {
      world.settleOneTransaction();
    }
    return log.stableOffset();
  }

  @Override
  public long read(long from, long end, int bytesMax, Consumer<RecordCursor> visitor) {
    world.interleave();
    if (from < log.start) {
      return Math.min(end, log.start);
    }
    long next = Math.min(end, from + 1 + world.random.nextInt(20));
    for (long offset = from; offset < next; offset++) {
      ScheduledLog.Entry entry = log.entries.get((int) offset);
      ScheduledLog.require(
          entry.transaction().isMarked, "a read passes the last stable offset", offset);
      if (entry.transaction().isCommitted) {
        RecordCursor record = reader.open(entry.batch(), 0);
        record.next();
        visitor.accept(record);
        world.mayFail(10);
      }
    }
    return next;
  }

  @Override
  public void commit(Progress progress, long sizeBytes, Supplier<List<Copy>> source) {
    List<Copy> copies = source.get();
    requireNotFenced();
    if (world.isFaulty()) {
      int sentEpoch = epoch;
      long sentMillis = clockMillis;
      Set<Long> sentReplaced = replaced;
      world.delayedCommit =
          () -> {
            if (sentEpoch == world.epoch) {
              begin(progress, sentMillis).end(true);
              copies.forEach(copy -> log.deliver(copy, sentMillis, sentReplaced));
            }
          };
      throw new Failure("timed out", false);
    }
    Transaction transaction = begin(progress, clockMillis);
    requireNotFenced();
    transaction.end(true);
    copies.forEach(copy -> log.deliver(copy, clockMillis, replaced));
    world.interleave();
  }

  private Transaction begin(Progress progress, long timeMillis) {
    Transaction transaction = new Transaction();
    world.own.isMarked = true;
    world.own = transaction;
    log.append(
        timeMillis,
        null,
        false,
        List.of(new RecordHeader(ScheduleHeaders.PROGRESS, ByteBuffer.wrap(progress.encode()))),
        -1,
        transaction);
    return transaction;
  }

  private void requireNotFenced() {
    world.interleave();
    if (epoch != world.epoch) {
      throw new Failure("fenced", false);
    }
  }
}
