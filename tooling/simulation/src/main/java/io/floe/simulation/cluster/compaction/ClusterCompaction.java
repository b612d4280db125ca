package io.floe.simulation.cluster.compaction;

import io.floe.consensus.compaction.CompactionRules;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.bug.BuggyCompactionRules;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Compaction on a simulated cluster: the topic's settings, the faults that only compaction meets,
/// and the calls between the nodes' [CompactorShell]s. The first two partitions are compacted.
///
/// Not simulated: the engine's bytes and scratch files, clocks that differ, and deleted topics. A
/// pass reads its inputs from any replica that it can reach, without messages.
public final class ClusterCompaction {
  /// The cores' periods are seconds, and the simulated cluster's are tens of milliseconds. The
  /// cores' clock therefore runs this many times faster.
  private static final int CLOCK_RATE = 50;

  private static final long DELAY_NANOS_MAX = 2 * World.MILLISECOND;
  private static final long LATE_NANOS_MAX = 200 * World.MILLISECOND;

  /// Longer than most values of `delete.retention.ms`, and the two passes that remove a key.
  private static final long ABSENCE_NANOS = 700 * World.MILLISECOND;

  private static final List<PartitionId> PARTITIONS =
      List.of(
          new PartitionId(ClusterSimulation.TOPIC, 0), new PartitionId(ClusterSimulation.TOPIC, 1));

  final List<SimulatedHost> nodes;
  final MetadataLog log;
  public final CompactionHistory history;
  final CompactionRules rules;
  final long deleteDelayNanos;

  /// Whether a partition changes its leader at every roll, which interrupts most of its passes.
  public final boolean rotatesWriters;

  /// Divides the rate of the faults that are drawn here.
  private final int mildness;

  private final World<ClusterFault> world;
  private final ClusterNetwork network;
  private final CompactionConvergence convergence;
  private final List<KeyedReader> readers = new ArrayList<>();
  private final boolean isDeleting;

  /// By partition, a command of a former leader that arrives during the next pass.
  private final Map<PartitionId, Runnable> heldBack = new TreeMap<>();

  private long requests;

  public ClusterCompaction(
      World<ClusterFault> world,
      ClusterHistory clusterHistory,
      List<SimulatedHost> nodes,
      ClusterNetwork network,
      MetadataLog log,
      ClusterSimulation.Plan plan) {
    this.world = world;
    this.nodes = nodes;
    this.network = network;
    this.log = log;
    CompactionBug bug = Objects.requireNonNull(plan.compaction());
    history = new CompactionHistory(this, world, clusterHistory);
    log.onEntry(history::entryCommitted);
    convergence = new CompactionConvergence(this, clusterHistory);
    rules = new BuggyCompactionRules(bug, this);
    rotatesWriters = world.below(4) == 0;
    mildness = 1 << world.below(4);
    deleteDelayNanos = oneOf(0, 20, 100) * World.MILLISECOND;
    isDeleting =
        switch (plan.special()) {
          case TRIMS -> true;
          // A simulated node finds no producer state after a trim up to a forced gap.
          case FORCED_SEALS -> false;
          default -> world.below(3) == 0;
        };
    for (SimulatedHost node : nodes) {
      node.compaction = this;
      node.compactionBug = bug;
    }
    if (bug == CompactionBug.NEWEST_EPOCH) {
      log.plant(BuggyCompactionRules::withNewestEpoch);
    }
  }

  private long oneOf(long... values) {
    return values[world.below(values.length)];
  }

  /// Draws the topic's settings.
  public SortedMap<String, String> topicConfigs() {
    SortedMap<String, String> configs = new TreeMap<>();
    configs.put("cleanup.policy", isDeleting ? "compact,delete" : "compact");
    configs.put("segment.bytes", Long.toString(oneOf(1_024, 3_000, 20_000)));
    configs.put("segment.ms", Long.toString(CLOCK_RATE * 200L));
    configs.put("delete.retention.ms", Long.toString(CLOCK_RATE * oneOf(0, 40, 120, 300)));
    configs.put("min.compaction.lag.ms", Long.toString(CLOCK_RATE * oneOf(0, 0, 0, 30)));
    if (world.below(3) == 0) {
      configs.put("max.compaction.lag.ms", Long.toString(CLOCK_RATE * 60L));
    }
    configs.put("min.cleanable.dirty.ratio", drawDirtyRatio());
    return configs;
  }

  private String drawDirtyRatio() {
    return Double.toString(oneOf(0, 1, 5, 5, 9) / 10.0);
  }

  /// Starts the readers, once the partitions exist.
  public void start() {
    for (PartitionId id : PARTITIONS) {
      readers.add(new KeyedReader(this, world, id));
    }
  }

  /// The metadata log continues from a recovered state.
  public void recovered() {
    heldBack.clear();
    history.recovered();
    readers.forEach(KeyedReader::restart);
  }

  public List<PartitionId> partitions() {
    return PARTITIONS;
  }

  SimulatedHost host(NodeId id) {
    return nodes.get(id.value() - 1);
  }

  public PartitionRecord newest(PartitionId id) {
    return Objects.requireNonNull(log.newest().partition(id));
  }

  TopicRecord topic() {
    return Objects.requireNonNull(log.newest().topic(ClusterSimulation.TOPIC));
  }

  /// Whether retention may delete records.
  public boolean isDeleting() {
    return isDeleting;
  }

  // ---- the cores' clock

  long clockNanos() {
    return world.nowNanos() * CLOCK_RATE;
  }

  public long nowMillis() {
    return clockNanos() / World.MILLISECOND;
  }

  /// The largest timestamp of some batches; negative if none has one.
  public static long newestMillis(Collection<StoredBatch> batches) {
    return CLOCK_RATE
        * batches.stream().mapToLong(batch -> batch.info().maxTimestamp()).max().orElse(-1);
  }

  // ---- calls

  boolean reaches(SimulatedHost from, NodeId to) {
    int one = from.nodeId().value();
    return host(to).isServing()
        && !host(to).isPaused()
        && !network.isCut(one, to.value())
        && !network.isCut(to.value(), one);
  }

  /// A message may be lost, late or repeated, and reaches whichever process runs by then.
  void send(SimulatedHost from, NodeId to, Consumer<CompactorShell> message) {
    int copies = world.strikes(20) ? 2 * world.below(2) : 1;
    for (int i = 0; i < copies; i++) {
      world.soon(
          world.strikes(30) ? LATE_NANOS_MAX : DELAY_NANOS_MAX,
          () -> {
            if (!network.isCut(from.nodeId().value(), to.value())) {
              on(host(to), message);
            }
          });
    }
  }

  private static void on(SimulatedHost node, Consumer<CompactorShell> action) {
    CompactorShell compactor = node.compactor();
    if (compactor != null) {
      node.inThisLife(() -> action.accept(compactor)).run();
    }
  }

  /// An operator asks the leader for a pass.
  void request(PartitionId id) {
    long request = ++requests;
    on(leader(id), compactor -> compactor.request(id, request));
  }

  private SimulatedHost leader(PartitionId id) {
    return host(newest(id).last().writer().node());
  }

  // ---- faults

  private boolean strikes(int oneIn) {
    return world.strikes(mildness * oneIn);
  }

  long spareBytes() {
    return world.strikes(150) ? 0 : Integer.MAX_VALUE;
  }

  /// A rewrite is short, so faults at random times would seldom meet each of its states.
  void mayDisturb(SimulatedHost node, int oneIn) {
    if (!strikes(oneIn)) {
      return;
    }
    Runnable fault =
        switch (world.below(4)) {
          case 0 -> () -> node.crash(true);
          case 1 -> () -> node.crash(false);
          case 2 -> () -> node.pause((1L + world.below(200)) * World.MILLISECOND);
          default -> () -> network.cut(node.nodeId().value());
        };
    world.after(
        1,
        () -> {
          if (!world.isCalm()) {
            fault.run();
          }
        });
  }

  /// Sometimes a leader stops while its command is on the way, for long enough to be replaced.
  ///
  /// @return whether the command is held back until the partition's next pass has begun
  boolean mayHoldBack(SimulatedHost node, PartitionId id, Runnable command) {
    if (!world.strikes(25)) {
      return false;
    }
    heldBack.put(id, command);
    node.pause(World.MILLISECOND * (50L + world.below(150)));
    return true;
  }

  /// A pass has taken its snapshot of the chain.
  void surveyed(PartitionId id) {
    Runnable command = heldBack.remove(id);
    if (command != null) {
      world.soon(DELAY_NANOS_MAX, command);
    }
  }

  /// Called after each step while faults happen.
  public void disturb() {
    if (strikes(1_000)) {
      request(anyPartition());
    }
    if (strikes(8_000)) {
      on(leader(anyPartition()), CompactorShell::doubtClock);
    }
    if (strikes(6_000)) {
      TopicRecord topic = topic();
      MetadataCommand.ConfigChange change =
          new MetadataCommand.ConfigChange("min.cleanable.dirty.ratio", drawDirtyRatio());
      log.run(
          new MetadataCommand.AlterTopicConfigs(
              topic.id(), topic.version(), List.of(change), null));
    }
    if (world.strikes(15_000)) {
      nodes.get(world.below(nodes.size())).keepDown(ABSENCE_NANOS);
    }
    if (strikes(
        10_000)) { // The leader hears neither its peers nor the metadata, so its pass goes on.
      SimulatedHost node = leader(anyPartition());
      node.metadataClient.keepUninformed(ABSENCE_NANOS / 2);
      network.isolate(node.nodeId().value(), ABSENCE_NANOS / 2);
    }
  }

  private PartitionId anyPartition() {
    return PARTITIONS.get(world.below(PARTITIONS.size()));
  }

  /// What has not converged after the faults have ended; empty when all has.
  public String unsettled() {
    return convergence.unsettled();
  }
}
