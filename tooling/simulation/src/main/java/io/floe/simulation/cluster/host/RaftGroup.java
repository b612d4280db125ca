package io.floe.simulation.cluster.host;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.quorum.QuorumMessage;
import io.floe.consensus.metadata.replica.ReplicatedMetadata;
import io.floe.consensus.raft.core.Entry;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.raft.sessions.SessionCommand;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.history.ClusterHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The metadata quorum of a cluster whose nodes all run Raft, over ordered links without faults.
///
/// The nodes share one [ReplicatedMetadata], because a hundred copies of a large state do not fit
/// in one JVM. The first node that applies an entry runs it. Every other node must apply the same
/// entry at that index, and gets the same outcome and state.
public final class RaftGroup {
  /// The default of `floe.metadata.voters`.
  static final int VOTERS = 3;

  private static final long DELAY_NANOS_MAX = 2 * World.MILLISECOND;

  private final World<ClusterFault> world;
  private final List<SimulatedHost> nodes;
  private final Traffic traffic;
  private final MetadataLog log;
  private final ReplicatedMetadata metadata = new ReplicatedMetadata();
  private final List<Committed> committed = new ArrayList<>();

  /// The latest arrival on each link, by the ids of sender and receiver.
  private final long[][] arrivalNanos;

  /// An entry that a node has applied.
  ///
  /// @param logIndex of the state after it in the [MetadataLog]
  record Committed(Entry entry, ReplicatedMetadata.Applied applied, int logIndex) {}

  /// Makes the nodes run Raft with production settings. They must not have started yet.
  public RaftGroup(
      World<ClusterFault> world, List<SimulatedHost> nodes, Traffic traffic, MetadataLog log) {
    this.world = world;
    this.nodes = nodes;
    this.traffic = traffic;
    this.log = log;
    arrivalNanos = new long[nodes.size() + 1][nodes.size() + 1];
    nodes.forEach(node -> node.quorum = new QuorumShell(node, this));
  }

  /// The number of entries that were committed and applied.
  public long commits() {
    return committed.size();
  }

  /// The state machine as a node would snapshot it now.
  public ReplicatedMetadata.Frozen freeze() {
    return metadata.freeze();
  }

  /// A running node that takes itself for the leader, or null.
  public @Nullable SimulatedHost leader() {
    return nodes.stream()
        .filter(node -> node.isUp() && shell(node).isLeader())
        .findFirst()
        .orElse(null);
  }

  /// The members as a node knows them.
  public Membership membership(SimulatedHost node) {
    return shell(node).membership();
  }

  static String address(int node) {
    return "node:" + node;
  }

  void send(SimulatedHost from, String address, QuorumMessage message) {
    SimulatedHost to = nodes.get(Integer.parseInt(address.substring(address.indexOf(':') + 1)) - 1);
    traffic.count(Traffic.RAFT, 1);
    long[] links = arrivalNanos[from.id];
    links[to.id] = Math.max(links[to.id], world.nowNanos() + world.below((int) DELAY_NANOS_MAX));
    if (to.isUp()) {
      world.after(links[to.id] - world.nowNanos(), to.inThisLife(() -> shell(to).receive(message)));
    }
  }

  Committed apply(Entry entry) {
    if (entry.index() > committed.size()) {
      ReplicatedMetadata.Applied applied = metadata.apply(entry);
      if (applied.command() instanceof SessionCommand.Execute execute
          && !applied.events().isEmpty()) {
        log.commit(CommandCodec.decode(execute.command().bytes()), applied.events());
      }
      committed.add(new Committed(entry, applied, log.newestIndex()));
    }
    Committed first = committed.get((int) entry.index() - 1);
    ClusterHistory.check(
        first.entry().equals(entry),
        "I15 metadata safety",
        "one node applies %s and another %s",
        first.entry(),
        entry);
    return first;
  }

  private static QuorumShell shell(SimulatedHost node) {
    return Objects.requireNonNull(node.quorum);
  }
}
