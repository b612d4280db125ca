package io.floe.simulation.raft;

import io.floe.consensus.raft.core.Payload;
import io.floe.simulation.World;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A client that reads and writes registers through one member at a time. After a timeout or a
/// refusal it continues with its next operation at another member. It never repeats a command.
final class SimulatedClient {
  private static final int KEYS = 3;
  private static final long TIMEOUT_NANOS = 200 * World.MILLISECOND;
  private static final long REST_NANOS_MAX = 10 * World.MILLISECOND;

  private final World<RaftFault> world;
  private final List<SimulatedMember> members;
  private final RaftHistory history;
  private final int id;
  private int site;
  private boolean isStopped;
  private @Nullable Operation current;
  private int completed;

  SimulatedClient(
      World<RaftFault> world, List<SimulatedMember> members, RaftHistory history, int id) {
    this.world = world;
    this.members = members;
    this.history = history;
    this.id = id;
    site = world.below(members.size());
    world.soon(REST_NANOS_MAX, this::next);
  }

  boolean isIdle() {
    return isStopped && current == null;
  }

  int completed() {
    return completed;
  }

  /// Starts no further operation.
  void stop() {
    isStopped = true;
  }

  void writeOnce(SimulatedMember member) {
    begin(member, Operation.Action.ADD);
  }

  private void next() {
    if (isStopped) {
      return;
    }
    for (int i = 0; i < members.size() && !members.get(site).isServing(); i++) {
      site = (site + 1) % members.size();
    }
    if (!members.get(site).isServing()) {
      world.soon(TIMEOUT_NANOS, this::next);
      return;
    }
    begin(
        members.get(site),
        switch (world.below(10)) {
          case 0, 1, 2, 3 -> Operation.Action.READ;
          case 4, 5 -> Operation.Action.PUT;
          case 6, 7, 8 -> Operation.Action.ADD;
          default -> Operation.Action.COMPARE_AND_SET;
        });
  }

  private void begin(SimulatedMember member, Operation.Action action) {
    int key = world.below(KEYS);
    long argument = action == Operation.Action.READ ? 0 : history.nextArgument();
    long expected = action == Operation.Action.COMPARE_AND_SET ? history.someValue() : 0;
    Operation asked =
        new Operation(key, action, argument, expected, null, history.now(), Operation.NEVER);
    current = asked;
    world.after(TIMEOUT_NANOS, () -> end(asked, false));
    if (action == Operation.Action.READ) {
      member.read(key, value -> answered(asked, value));
      return;
    }
    Payload command = KeyValueMachine.command(action, key, argument, expected);
    history.submitted(command, asked);
    member.submit(
        command,
        result -> {
          history.answered(command, result == null);
          answered(asked, result);
        });
  }

  /// An answer that arrives after the timeout is recorded too.
  private void answered(Operation asked, @Nullable Long result) {
    if (result != null) {
      Operation done =
          new Operation(
              asked.key(),
              asked.action(),
              asked.argument(),
              asked.expected(),
              result,
              asked.invoked(),
              history.now());
      history.add(done);
      world.tell(() -> this + ": " + done);
    }
    end(asked, result != null);
  }

  private void end(Operation asked, boolean isDone) {
    if (!asked.equals(current)) {
      return;
    }
    current = null;
    completed += isDone ? 1 : 0;
    if (!isDone || world.strikes(20)) {
      site = world.below(members.size());
    }
    world.soon(isDone ? REST_NANOS_MAX : 4 * REST_NANOS_MAX, this::next);
  }

  @Override
  public String toString() {
    return "client " + id;
  }
}
