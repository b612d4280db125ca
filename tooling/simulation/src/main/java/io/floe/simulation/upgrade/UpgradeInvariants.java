package io.floe.simulation.upgrade;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.simulation.World;
import java.util.List;
import java.util.function.Supplier;

/// The checks of an [UpgradeSimulation]. U1 to U3 together say that no node is given what it cannot
/// read, unless it was rolled back after it had reported its support.
///
/// - U1: the first new entry is appended only if every node ran the new release within the last
///   four seconds; when the cluster is founded, only if every seed has run it.
/// - U2: a new entry that is applied leaves the cluster at the new level, so a cluster at a lower
///   level can be rolled back.
/// - U3: behind a new entry, no member is added that has never run the new release.
/// - U4: a node stops only if it runs the old release.
/// - U5: once all nodes are upgraded and nothing fails, the level rises and all nodes agree.
final class UpgradeInvariants {
  private static final long FRESH_NANOS = 4_000 * World.MILLISECOND;

  private final World<UpgradeEvent> world;
  private final List<UpgradeNode> nodes;
  private final FeatureLevel oldLevel;

  /// @param oldLevel the highest that the old release supports
  UpgradeInvariants(World<UpgradeEvent> world, List<UpgradeNode> nodes, FeatureLevel oldLevel) {
    this.oldLevel = oldLevel;
    this.world = world;
    this.nodes = nodes;
  }

  /// Whether the old release cannot read the entry.
  boolean isNew(Entry entry) {
    return entry.kind() == Entry.Kind.COMMAND
        && SessionCommand.decode(entry.payload()) instanceof SessionCommand.Execute execute
        && !oldLevel.isAtLeast(levelOf(CommandCodec.decode(execute.command().bytes())));
  }

  /// A release cannot read the number of a level that it lacks either.
  private static FeatureLevel levelOf(MetadataCommand command) {
    return switch (command) {
      case MetadataCommand.FoundCluster found -> found.level();
      case MetadataCommand.RaiseFeatureLevel raise -> raise.level();
      default -> CommandCodec.levelOf(command);
    };
  }

  /// Whether the old release cannot read the state.
  boolean isNew(MetadataState state) {
    return !oldLevel.isAtLeast(state.featureLevel());
  }

  void foundedAtNewLevel(int seedCount) {
    for (UpgradeNode seed : nodes.subList(0, seedCount)) {
      check(seed.ranNewReleaseSince(0), "U1", () -> "founded above " + seed);
    }
  }

  /// A leader has appended an entry.
  ///
  /// @param applied the leader's metadata
  /// @param before its membership before this step
  void appended(RaftCore leader, Entry entry, MetadataState applied, Membership before) {
    boolean isBehindNew = isNew(applied);
    for (long index = leader.baseIndex() + 1; index < entry.index(); index++) {
      isBehindNew |= isNew(leader.entry(index));
    }
    if (!isBehindNew && isNew(entry)) {
      world.count(UpgradeEvent.RAISE_APPENDED);
      long sinceNanos = Math.max(0, world.nowNanos() - FRESH_NANOS);
      for (MemberId member : leader.membership().members()) {
        UpgradeNode node = node(member.node());
        check(node.ranNewReleaseSince(sinceNanos), "U1", () -> entry + " is given to " + node);
      }
    } else if (isBehindNew && entry.kind() == Entry.Kind.CONFIG) {
      for (MemberId member : leader.membership().members()) {
        UpgradeNode node = node(member.node());
        check(
            before.isMember(member) || node.ranNewReleaseSince(0),
            "U3",
            () -> entry + " admits " + node);
      }
    }
  }

  private UpgradeNode node(NodeId id) {
    return nodes.get(id.value() - 1);
  }

  void applied(Entry entry, MetadataState after) {
    check(
        isNew(after) || !isNew(entry),
        "U2",
        () -> entry + " ends the right to roll back without raising the level");
  }

  static void check(boolean holds, String invariant, Supplier<String> detail) {
    if (!holds) {
      throw new BrokenInvariant(invariant, detail.get());
    }
  }
}
