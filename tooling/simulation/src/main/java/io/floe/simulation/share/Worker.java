package io.floe.simulation.share;

import io.floe.model.share.Acknowledgement;
import io.floe.model.share.LockOwner;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A member of the group. It accepts, releases, rejects, returns and renews, sends wrong
/// acknowledgements now and then, and crashes and stalls. It keeps working on its records when it
/// loses a session.
final class Worker {
  private static final int HELD_MAX = 8;
  private static final int POLL_MILLIS = 40;

  /// Records at the multiples of this offset always fail.
  private static final int POISON = 23;

  private record Session(ShareLeader leader, LockOwner owner, int stateEpoch) {}

  private final World<ShareCase> world;
  private final Network network;
  private final ShareChecks checks;
  private final Supplier<ShareLeader> metadata;
  private final String name;
  private final long lockMillis;
  private @Nullable Session session;
  private int incarnation;
  private int held;
  private long stalledUntilMillis;
  private long requestNumber;

  /// The leader that `metadata` names may be a deposed one.
  Worker(
      ShareLeader.Cluster cluster, Supplier<ShareLeader> metadata, String name, long lockMillis) {
    world = cluster.world();
    network = cluster.network();
    checks = cluster.checks();
    this.metadata = metadata;
    this.name = name;
    this.lockMillis = lockMillis;
  }

  /// Starts a new process.
  void start() {
    stop(1);
    later(world.below(POLL_MILLIS), this::poll);
  }

  /// Ends the process. Its leader notices within so many milliseconds.
  void stop(long noticeMillis) {
    incarnation++;
    held = 0;
    stalledUntilMillis = 0;
    disconnect(noticeMillis);
  }

  void crash() {
    world.count(ShareCase.WORKER_CRASH);
    stop(2 * lockMillis);
    later(world.below(200), this::poll);
  }

  void stall() {
    world.count(ShareCase.WORKER_STALL);
    stalledUntilMillis = network.nowMillis() + world.below(4 * (int) lockMillis);
  }

  private void disconnect(long noticeMillis) {
    Session ended = session;
    session = null;
    if (ended != null) {
      network.soon(noticeMillis, () -> ended.leader().leave(ended.owner()));
    }
  }

  /// Runs an action in this process, when it is not stalled.
  private void later(long millis, Runnable action) {
    later(incarnation, millis, action);
  }

  private void later(int process, long millis, Runnable action) {
    network.after(
        millis,
        () -> {
          if (process != incarnation) {
            return;
          }
          long stalledMillis = stalledUntilMillis - network.nowMillis();
          if (stalledMillis > 0) {
            later(stalledMillis, action);
          } else {
            action.run();
          }
        });
  }

  private Session connect() {
    Session current = session;
    // Otherwise it would stay with a deposed leader that has nothing to write.
    if (current == null || current.leader().isClosed() || (held == 0 && world.below(12) == 0)) {
      ShareLeader leader = metadata.get();
      if (current == null || !leader.equals(current.leader())) {
        disconnect(5);
        current =
            new Session(
                leader, new LockOwner(world.steps(), name), checks.committed().stateEpoch());
        session = current;
        leader.join(current.owner());
      }
    }
    return current;
  }

  /// Sends a fetch. The next follows its response, or a timeout.
  private void poll() {
    if (held >= HELD_MAX) {
      later(POLL_MILLIS, this::poll);
      return;
    }
    Session current = connect();
    int process = incarnation;
    long request = ++requestNumber;
    Runnable pollAgain =
        () -> {
          if (request == requestNumber) {
            poll();
          }
        };
    var fetch =
        new ShareLeader.Fetch(
            current.owner(),
            1 + world.below(HELD_MAX),
            world.below(3) == 0,
            world.below(4) == 0 ? 1 + world.below(300) : 1 << 20,
            world.steps(),
            current.stateEpoch());
    Consumer<List<Long>> onResponse =
        offsets -> {
          process(offsets);
          later(offsets.isEmpty() ? 1 + world.below(POLL_MILLIS) : 0, pollAgain);
        };
    network.soon(
        3,
        () ->
            current
                .leader()
                .fetch(
                    fetch,
                    offsets -> later(process, world.below(3), () -> onResponse.accept(offsets))));
    later(lockMillis, pollAgain);
  }

  /// Works on the records one by one, or on all together.
  private void process(List<Long> offsets) {
    held += offsets.size();
    int groupSize = world.below(2) == 0 ? 1 : offsets.size();
    for (int i = 0; i < offsets.size(); i += groupSize) {
      boolean isSlow = world.below(12) == 0;
      work(offsets.subList(i, i + groupSize), world.below(isSlow ? 3 * (int) lockMillis : 30));
    }
  }

  private void work(List<Long> offsets, long remainingMillis) {
    long renewalMillis = lockMillis / 3;
    if (remainingMillis > renewalMillis) {
      later(
          renewalMillis,
          () -> {
            world.count(ShareCase.RENEWAL);
            send(ranges(offsets, _ -> Acknowledgement.Type.RENEW));
            work(offsets, remainingMillis - renewalMillis);
          });
    } else {
      later(
          remainingMillis,
          () -> {
            held -= offsets.size();
            List<Acknowledgement> outcomes = ranges(offsets, this::outcome);
            send(world.strikes(40) ? garbled(outcomes) : outcomes);
          });
    }
  }

  private Acknowledgement.Type outcome(long offset) {
    int draw = world.below(20);
    if (offset % POISON == 0 || draw < 3) {
      return Acknowledgement.Type.RELEASE;
    }
    if (draw == 4) {
      world.count(ShareCase.RETURN);
      return Acknowledgement.Type.RETURN;
    }
    return draw == 3 ? Acknowledgement.Type.REJECT : Acknowledgement.Type.ACCEPT;
  }

  private static List<Acknowledgement> ranges(
      List<Long> offsets, LongFunction<Acknowledgement.Type> outcome) {
    List<Acknowledgement> ranges = new ArrayList<>();
    for (long offset : offsets) {
      Acknowledgement.Type type = outcome.apply(offset);
      boolean continues =
          !ranges.isEmpty()
              && ranges.getLast().lastOffset() + 1 == offset
              && ranges.getLast().type() == type;
      ranges.add(
          new Acknowledgement(
              continues ? ranges.removeLast().firstOffset() : offset, offset, type));
    }
    return ranges;
  }

  /// Adds a range that overlaps, is reversed, or may be another member's.
  private List<Acknowledgement> garbled(List<Acknowledgement> outcomes) {
    long first = outcomes.getLast().lastOffset() + world.below(3);
    long last = world.below(4) == 0 ? Long.MAX_VALUE : first - 1 + world.below(4);
    List<Acknowledgement> all = new ArrayList<>(outcomes);
    all.add(new Acknowledgement(first, last, Acknowledgement.Type.ACCEPT));
    return all;
  }

  private void send(List<Acknowledgement> acknowledgements) {
    Session current = connect();
    IntConsumer onConfirmed =
        stateEpoch ->
            acknowledgements.forEach(each -> checks.confirmed(stateEpoch, each, world.steps()));
    network.soon(
        3,
        () ->
            current
                .leader()
                .acknowledge(
                    current.owner(),
                    acknowledgements,
                    stateEpoch -> network.soon(3, () -> onConfirmed.accept(stateEpoch))));
  }
}
