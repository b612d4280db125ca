package io.floe.simulation.share;

import io.floe.model.group.LatestValues;
import io.floe.model.share.ShareState;
import io.floe.simulation.World;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A model of Kafka's share coordinator. It applies a request at once, and responds when everything
/// up to it is committed. Its log is checkpointed through the real [LatestValues].
final class StateCoordinator {
  static final int COMMIT_MILLIS_MAX = 100;
  static final StoredState INITIAL = new StoredState(0, 0, new ShareState(0, List.of()));

  /// The keys of the two kinds of record. Only a planted bug writes deltas.
  private static final byte SNAPSHOT = 0;

  private static final byte DELTA = 1;

  private record StateRecord(byte key, StoredState value) {}

  /// A request that waits for its commit.
  ///
  /// @param record null for a request that changed nothing
  private record Uncommitted(@Nullable StateRecord record, StoredState after, Runnable respond) {}

  private final World<ShareCase> world;
  private final Network network;
  private final ShareChecks checks;
  private final ShareBug bug;
  private final List<StateRecord> log = new ArrayList<>();
  private final ArrayDeque<Uncommitted> uncommitted = new ArrayDeque<>();
  private StoredState current = INITIAL;

  /// The highest leader epoch in the records that this coordinator has seen.
  private int fenceEpoch;

  private long loadedMillis;

  StateCoordinator(World<ShareCase> world, Network network, ShareChecks checks, ShareBug bug) {
    this.world = world;
    this.network = network;
    this.checks = checks;
    this.bug = bug;
    log.add(new StateRecord(SNAPSHOT, INITIAL));
  }

  /// Responds with the state, or with none if the leader is fenced.
  void read(int leaderEpoch, Consumer<Optional<StoredState>> respond) {
    if (isLoading()) {
      return;
    }
    if (isFenced(leaderEpoch)) {
      respond.accept(Optional.empty());
      return;
    }
    StoredState state = current;
    Runnable response = () -> respond.accept(Optional.of(state));
    if (leaderEpoch == fenceEpoch || bug == ShareBug.LOADS_WITHOUT_FENCING) {
      append(null, response);
    } else {
      merge(leaderEpoch, new ShareState(state.state().startOffset(), List.of()), response);
    }
  }

  /// Responds with false if the write is fenced.
  void write(int leaderEpoch, int stateEpoch, ShareState state, Consumer<Boolean> respond) {
    if (isLoading()) {
      return;
    }
    if (isFenced(leaderEpoch)) {
      respond.accept(false);
    } else if (stateEpoch < current.stateEpoch()) {
      world.count(ShareCase.FENCED_STATE_EPOCH);
      respond.accept(false);
    } else {
      merge(current.leaderEpoch(), state, () -> respond.accept(true));
    }
  }

  /// As in Kafka, the new state has no leader epoch.
  void reset(long startOffset) {
    if (!isLoading()) {
      current =
          new StoredState(0, current.stateEpoch() + 1, new ShareState(startOffset, List.of()));
      append(new StateRecord(SNAPSHOT, current), () -> world.count(ShareCase.RESET));
    }
  }

  private boolean isLoading() {
    return network.nowMillis() < loadedMillis;
  }

  private boolean isFenced(int leaderEpoch) {
    if (leaderEpoch < fenceEpoch) {
      world.count(ShareCase.FENCED_LEADER_EPOCH);
    }
    return leaderEpoch < fenceEpoch;
  }

  private void merge(int leaderEpoch, ShareState written, Runnable respond) {
    current = current.merge(leaderEpoch, written);
    fenceEpoch = Math.max(fenceEpoch, leaderEpoch);
    append(
        bug == ShareBug.DELTAS_UNDER_CHECKPOINTS
            ? new StateRecord(DELTA, new StoredState(leaderEpoch, current.stateEpoch(), written))
            : new StateRecord(SNAPSHOT, current),
        respond);
  }

  private void append(@Nullable StateRecord record, Runnable respond) {
    Uncommitted appended = new Uncommitted(record, current, respond);
    uncommitted.add(appended);
    network.soon(
        world.strikes(30) ? COMMIT_MILLIS_MAX : 8,
        () -> {
          while (uncommitted.contains(appended)) {
            commitNext().run();
          }
        });
  }

  /// Returns the response.
  private Runnable commitNext() {
    Uncommitted next = uncommitted.remove();
    if (next.record() != null) {
      log.add(next.record());
      world.tell(() -> "committed " + next.after());
      checks.committed(next.after());
    }
    return next.respond();
  }

  /// Replaces the committed log by the latest value of each key.
  void checkpoint() {
    world.count(ShareCase.CHECKPOINT);
    LatestValues latest = new LatestValues();
    log.forEach(record -> latest.put(new byte[] {record.key()}, record.value().encode()));
    log.clear();
    for (List<LatestValues.Entry> batch : latest.checkpoint(1 << 20)) {
      batch.forEach(
          each -> log.add(new StateRecord(each.key()[0], StoredState.decode(each.value()))));
    }
  }

  /// The next coordinator has some of the uncommitted records, and responds to none.
  void failOver() {
    world.count(ShareCase.COORDINATOR_FAILOVER);
    for (int kept = world.below(uncommitted.size() + 1); kept > 0; kept--) {
      var _ = commitNext();
    }
    if (!uncommitted.isEmpty()) {
      world.count(ShareCase.UNCOMMITTED_STATE_LOST);
      uncommitted.clear();
    }
    fenceEpoch = 0;
    for (StateRecord record : log) {
      StoredState value = record.value();
      current =
          record.key() == SNAPSHOT ? value : current.merge(value.leaderEpoch(), value.state());
      fenceEpoch = Math.max(fenceEpoch, value.leaderEpoch());
    }
    loadedMillis = network.nowMillis() + world.below(150);
    checks.recovered(current);
  }
}
