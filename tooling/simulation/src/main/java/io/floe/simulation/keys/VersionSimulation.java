package io.floe.simulation.keys;

import io.floe.consensus.replication.core.VersionClaim;
import io.floe.model.batch.BatchInfo;
import io.floe.model.keys.AppendAttempts;
import io.floe.model.keys.VersionConflict;
import io.floe.simulation.keys.VersionedLeader.Answer;
import io.floe.simulation.keys.VersionedLeader.Batch;
import io.floe.simulation.keys.VersionedLeader.Stored;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs the writer's version check and a client's [AppendAttempts] under delayed and lost messages,
/// replaced leaders that go on, rolls, a mirror's batches and a lagging index.
///
/// It checks that each key's versions form one chain (K1), and that every answer is true (K3). It
/// models the confirmation of leadership and the read-back, and has no index files.
public final class VersionSimulation {
  private static final int KEYS = 3;
  private static final int STEPS = 2_000;

  private record Told(Batch batch, boolean isStored) {}

  private final Random random;
  private final List<VersionedLeader> leaders = new ArrayList<>();
  private final List<Runnable> tasks = new ArrayList<>();
  private final List<Told> told = new ArrayList<>();
  private long ids;

  private VersionSimulation(long seed) {
    random = new Random(seed);
  }

  /// Returns the number of records that were stored. Errors: `AssertionError`.
  public static int run(long seed) {
    return new VersionSimulation(seed).run();
  }

  private int run() {
    leaders.add(new VersionedLeader(List.of(), random));
    for (int client = 0; client < 4; client++) {
      begin(client == 0);
    }
    for (int step = 0; step < STEPS; step++) {
      int draw = random.nextInt(1_000);
      if (draw < 6) {
        leaders.add(new VersionedLeader(leader().someBatches(random), random));
      } else if (draw < 12) {
        leader().roll();
      } else if (draw < 16) {
        mirror();
      } else if (draw < 120) {
        leader().commitSome(random);
      } else if (draw < 180) {
        leader().indexSome(random);
      } else {
        tasks.remove(random.nextInt(tasks.size())).run();
      }
    }
    check();
    return leader().log.size();
  }

  private VersionedLeader leader() {
    return leaders.getLast();
  }

  private long committed(int key) {
    return leader().last(key, leader().highWatermark());
  }

  /// Runs an action after this many turns among the other tasks.
  private void after(int turns, Runnable action) {
    tasks.add(turns <= 1 ? action : () -> after(turns - 1, action));
  }

  private void mirror() {
    int key = random.nextInt(KEYS);
    long last = leader().last(key, leader().log.size());
    leader().append(batch(List.of(new Stored(key, last, last + 1, ++ids)), false), null, _ -> {});
  }

  private Batch batch(List<Stored> records, boolean isIdempotent) {
    return new Batch(
        records,
        new BatchInfo(
            100,
            records.size(),
            0,
            isIdempotent ? records.getFirst().id() : -1,
            (short) (isIdempotent ? 0 : -1),
            isIdempotent ? 0 : -1));
  }

  /// A client reads its keys and appends to them. One without a producer id sometimes guesses
  /// ahead.
  private void begin(boolean isIdempotent) {
    long id = ++ids;
    int first = random.nextInt(KEYS);
    List<Stored> records =
        IntStream.range(first, first + 1 + random.nextInt(2))
            .map(key -> key % KEYS)
            .mapToObj(
                key -> {
                  long previous =
                      committed(key) + (!isIdempotent && random.nextInt(4) == 0 ? 1 : 0);
                  return new Stored(key, previous, previous + (random.nextInt(8) == 0 ? 2 : 1), id);
                })
            .toList();
    attempt(batch(records, isIdempotent), new AppendAttempts());
  }

  private void attempt(Batch batch, AppendAttempts attempts) {
    Answer[] answer = {new Answer.Unknown()};
    after(random.nextInt(4) == 0 ? 40 : 1, () -> arrive(batch, given -> answer[0] = given));
    after(
        random.nextInt(3) == 0 ? 3 : 15,
        () -> ended(batch, attempts, random.nextInt(7) == 0 ? new Answer.Unknown() : answer[0]));
  }

  private void arrive(Batch batch, Consumer<Answer> onAnswer) {
    VersionedLeader asked =
        leaders.get(Math.max(0, leaders.size() - (random.nextInt(6) == 0 ? 2 : 1)));
    VersionClaim claim = asked.lookUp(batch);
    after(
        random.nextInt(3) == 0 ? 10 : 1,
        () ->
            asked.append(
                batch,
                claim,
                answer -> {
                  if (!(answer instanceof Answer.Conflict(VersionConflict conflict))) {
                    onAnswer.accept(answer);
                  } else if (asked.equals(leader())) {
                    require(
                        conflict.last()
                            == committed(batch.records().get(conflict.recordIndex()).key()),
                        "K3: a conflict names a version that is not the committed one");
                    onAnswer.accept(answer);
                  } else {
                    onAnswer.accept(new Answer.Refused());
                  }
                }));
  }

  private void ended(Batch batch, AppendAttempts attempts, Answer answer) {
    boolean isIdempotent = batch.info().isIdempotent();
    switch (answer) {
      case Answer.Acked _ -> told.add(new Told(batch, true));
      case Answer.Conflict(VersionConflict conflict) -> {
        AppendAttempts.Verdict verdict =
            isIdempotent ? AppendAttempts.Verdict.CONFLICT : resolve(batch, attempts, conflict);
        if (verdict != AppendAttempts.Verdict.UNKNOWN) {
          told.add(new Told(batch, verdict == AppendAttempts.Verdict.STORED));
        }
      }
      case Answer.Unknown _, Answer.Refused _ -> {
        if (answer instanceof Answer.Unknown) {
          attempts.outcomeUnknown();
        }
        attempt(batch, attempts);
        return;
      }
    }
    begin(isIdempotent);
  }

  /// Half of the reads find only the key's last record, as after compaction.
  private AppendAttempts.Verdict resolve(
      Batch batch, AppendAttempts attempts, VersionConflict conflict) {
    AppendAttempts.Verdict verdict = attempts.conflict(conflict);
    if (verdict != AppendAttempts.Verdict.READ_BACK) {
      return verdict;
    }
    Stored own = batch.records().get(conflict.recordIndex());
    List<Stored> later =
        leader().log.subList(0, leader().highWatermark()).stream()
            .filter(record -> record.key() == own.key() && record.version() > conflict.expected())
            .toList();
    if (later.isEmpty()) {
      return AppendAttempts.Verdict.UNKNOWN;
    }
    Stored found = random.nextBoolean() ? later.getFirst() : later.getLast();
    return AppendAttempts.readBack(conflict, found.id() == own.id(), found.previous());
  }

  private void check() {
    long[] versions = new long[KEYS];
    for (Stored record : leader().log) {
      require(
          record.previous() == versions[record.key()],
          "K1: " + record + " does not follow its key's last version");
      versions[record.key()] = record.version();
    }
    for (Told each : told) {
      require(
          leader().log.contains(each.batch.records().getFirst()) == each.isStored,
          "K3: the client was told wrongly: " + each);
    }
  }

  private static void require(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
