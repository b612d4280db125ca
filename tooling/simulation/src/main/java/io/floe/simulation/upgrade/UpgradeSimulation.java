package io.floe.simulation.upgrade;

import io.floe.consensus.metadata.quorum.LevelChanges;
import io.floe.consensus.metadata.quorum.QuorumMessage;
import io.floe.consensus.metadata.quorum.QuorumRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// A cluster of three seeds and a node that joins later, with a careless operator: nodes are
/// upgraded, rolled back, killed, paused and cut off while the level is being finalized. Messages
/// are lost, late and duplicated. The old release supports level 1, 2 or 3, by the seed. In some
/// seeds a user creates and deletes a topic whose name the new level reserves. [UpgradeInvariants]
/// lists what must hold.
///
/// Thread-safety: none. Errors: `BrokenInvariant`.
public final class UpgradeSimulation {
  static final List<String> SEEDS = IntStream.of(1, 2, 3).mapToObj(UpgradeNode::address).toList();

  private static final int NODES = 4;
  private static final long SECOND = 1_000 * World.MILLISECOND;
  private static final long FAULTY_NANOS = 30 * SECOND;
  private static final long CALM_NANOS_MAX = 120 * SECOND;

  final World<UpgradeEvent> world;
  final UpgradeInvariants invariants;
  final QuorumRules rules;
  final @Nullable UpgradeBug bug;

  /// Apart from the world's draws, so that a change of the workload keeps a seed's faults.
  final SplittableRandom workload;

  final FeatureLevel oldLevel;
  final FeatureLevel foundingLevel;
  final long syncNanosMax;
  private final List<UpgradeNode> nodes = new ArrayList<>();
  private final long[] cutOffUntilNanos = new long[NODES + 1];
  private final int dropOneIn;
  private final boolean usesReservedName;

  private UpgradeSimulation(long seed, @Nullable UpgradeBug bug, @Nullable Consumer<String> story) {
    // The first draws of neighbouring seeds are alike.
    world = new World<>(new SplittableRandom(seed).nextLong(), UpgradeEvent.class, story);
    this.bug = bug;
    workload = new SplittableRandom(~seed);
    oldLevel =
        switch (Math.floorMod(seed, 10)) {
          case 0 -> FeatureLevel.TOPIC_SETTINGS;
          case 5 -> FeatureLevel.SECURITY;
          default -> FeatureLevel.INITIAL;
        };
    usesReservedName = seed % 4 == 3;
    invariants = new UpgradeInvariants(world, nodes, oldLevel);
    rules = UpgradeBug.rules(bug);
    foundingLevel = world.below(3) == 0 ? oldLevel : FeatureLevel.HIGHEST;
    syncNanosMax = (world.below(3) == 0 ? 5 : 200) * World.MILLISECOND;
    dropOneIn = world.below(2) == 0 ? 15 : 200;
    for (int number = 1; number <= NODES; number++) {
      nodes.add(new UpgradeNode(this, number));
    }
  }

  /// Runs one seed and returns what happened how often.
  ///
  /// @param story hears each line of what happens, or null
  public static Map<UpgradeEvent, Long> run(
      long seed, @Nullable UpgradeBug bug, @Nullable Consumer<String> story) {
    UpgradeSimulation simulation = new UpgradeSimulation(seed, bug, story);
    simulation.runWithFaults();
    simulation.finishUpgrade();
    return simulation.world.faults();
  }

  private void runWithFaults() {
    nodes.subList(0, SEEDS.size()).forEach(seed -> seed.restart(world.below(3) > 0));
    world.after(3 * SECOND, this::operate);
    while (world.nowNanos() < FAULTY_NANOS) {
      world.step();
    }
  }

  private void operate() {
    if (world.isCalm()) {
      return;
    }
    world.soon(SECOND, this::operate);
    anyNode().work();
    UpgradeNode node = anyNode();
    switch (world.below(8)) {
      case 0, 1, 2 -> {
        // The last node stays away for longer, so that it also joins during a finalize.
        if (!node.runsNewRelease() && (node != nodes.getLast() || node.isRunning())) {
          world.count(UpgradeEvent.UPGRADED);
          node.restart(true);
        }
      }
      case 3 -> {
        if (world.below(3) == 0) {
          disturb(node);
        }
      }
      case 4, 5 -> {
        node.finalizeUpgrade(this::count);
        if (usesReservedName) {
          world.soon(syncNanosMax, () -> anyNode().createReservedTopic());
          world.after(2 * SECOND, () -> anyNode().deleteReservedTopic());
        }
        if (world.below(8) == 0) {
          world.soon(syncNanosMax, this::pauseLeaderAndRollBack);
        }
        for (int races = world.below(4); races > 0; races--) {
          world.soon(SECOND / 2, () -> disturb(anyNode()));
        }
      }
      default -> node.work();
    }
  }

  /// The leader wakes up with answers that no longer hold.
  private void pauseLeaderAndRollBack() {
    if (!world.isCalm()) {
      nodes.stream().filter(UpgradeNode::isLeader).forEach(leader -> leader.pause(5 * SECOND));
      anyNode().restart(false);
    }
  }

  private void disturb(UpgradeNode node) {
    if (world.isCalm()) {
      return;
    }
    switch (world.below(7)) {
      case 0, 1 -> {
        world.count(UpgradeEvent.ROLLED_BACK);
        node.restart(false);
      }
      case 2, 3 -> node.restart(true);
      case 4 -> node.kill();
      case 5 -> node.pause(world.below(7) * SECOND);
      default -> {
        world.count(UpgradeEvent.CUT_OFF);
        cutOffUntilNanos[nodes.indexOf(node) + 1] =
            world.nowNanos() + world.below(20) * SECOND / 10;
      }
    }
  }

  private void count(LevelChanges.Result result) {
    world.tell(() -> "finalize: " + result);
    switch (result) {
      case LevelChanges.Result.Raised _ -> {}
      case LevelChanges.Result.Refused _ -> world.count(UpgradeEvent.FINALIZE_REFUSED);
      case LevelChanges.Result.Unknown _ -> world.count(UpgradeEvent.FINALIZE_UNKNOWN);
    }
  }

  private UpgradeNode anyNode() {
    return nodes.get(world.below(NODES));
  }

  void send(int from, String address, QuorumMessage message) {
    int to = Integer.parseInt(address.substring(address.indexOf(':') + 1));
    if (world.nowNanos() < Math.max(cutOffUntilNanos[from], cutOffUntilNanos[to])
        || world.strikes(dropOneIn)) {
      return;
    }
    for (int copies = world.strikes(dropOneIn) ? 2 : 1; copies > 0; copies--) {
      world.soon(
          world.strikes(dropOneIn) ? SECOND : 5 * World.MILLISECOND,
          () -> nodes.get(to - 1).receive(message));
    }
  }

  private void finishUpgrade() {
    world.calmDown();
    nodes.stream().filter(node -> !node.runsNewRelease()).forEach(node -> node.restart(true));
    long nextTryNanos = 0;
    while (!isFinalized()) {
      UpgradeInvariants.check(
          world.nowNanos() < FAULTY_NANOS + CALM_NANOS_MAX, "U5", () -> "the upgrade does not end");
      if (world.nowNanos() > nextTryNanos) {
        nextTryNanos = world.nowNanos() + SECOND;
        nodes.getFirst().deleteReservedTopic();
        anyNode().finalizeUpgrade(_ -> {});
      }
      world.step();
    }
  }

  private boolean isFinalized() {
    MetadataState other = null;
    for (UpgradeNode node : nodes) {
      MetadataState state = node.servedMetadata();
      if (state == null
          || state.featureLevel() != FeatureLevel.HIGHEST
          || (other != null && state.version() != other.version())) {
        return false;
      }
      UpgradeInvariants.check(
          other == null || state.security().equals(other.security()),
          "U5",
          () -> node + " has other users, ACLs or quotas");
      other = state;
    }
    return true;
  }
}
