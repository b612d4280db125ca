package io.floe.simulation.raft;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.raft.core.Payload;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// What all clients did and saw.
final class RaftHistory {
  private final World<RaftFault> world;
  private final List<Operation> operations = new ArrayList<>();

  /// Commands without an answer. Each may be executed at any later time, or never.
  private final Map<Payload, Operation> unanswered = new LinkedHashMap<>();

  private final Map<Payload, Long> executedAt = new HashMap<>();
  private final List<Payload> refused = new ArrayList<>();
  private long now;

  RaftHistory(World<RaftFault> world) {
    this.world = world;
  }

  /// The next moment. No two are the same, so real time is a total order.
  long now() {
    return ++now;
  }

  void add(Operation operation) {
    operations.add(operation);
  }

  /// An argument that no other command has.
  long nextArgument() {
    return (long) world.below(1_000_000) << 24 | now();
  }

  void submitted(Payload command, Operation operation) {
    unanswered.put(command, operation);
  }

  void answered(Payload command, boolean isRefused) {
    RaftInvariants.check(
        unanswered.remove(command) != null, "R11 one answer", () -> "a command is answered twice");
    if (isRefused) {
      refused.add(command);
    }
  }

  void executed(Payload command, long index) {
    Long before = executedAt.putIfAbsent(command, index);
    RaftInvariants.check(
        before == null || before == index,
        "R11 executed once",
        () -> "a command is executed at " + before + " and at " + index);
  }

  int size() {
    return operations.size();
  }

  /// A value that somebody saw, so that a compare-and-set may succeed.
  long someValue() {
    if (operations.isEmpty()) {
      return 0;
    }
    int back = Math.min(operations.size(), 6);
    Operation recent = operations.get(operations.size() - 1 - world.below(back));
    return recent.action() == Operation.Action.PUT || recent.result() == null
        ? recent.argument()
        : recent.result();
  }

  void check() {
    RaftInvariants.check(
        refused.stream().noneMatch(executedAt::containsKey),
        "R11 one answer",
        () -> "a refused command was executed");
    List<Operation> all = new ArrayList<>(operations);
    unanswered.forEach(
        (command, operation) -> {
          if (executedAt.containsKey(command)) {
            all.add(operation);
          }
        });
    List<Integer> bad = Linearizability.violations(all);
    if (!bad.isEmpty()) {
      throw new BrokenInvariant(
          "R14 linearizable", "no order explains what clients saw of registers " + bad);
    }
  }
}
