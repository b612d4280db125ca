package io.floe.simulation.cluster;

import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.cluster.bug.ClusterBug;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.bug.WriterBug;
import io.floe.simulation.cluster.client.ClusterConsumer;
import io.floe.simulation.cluster.client.ClusterProducer;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import io.floe.simulation.cluster.compaction.CompactionCase;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.history.SegmentTraceWriter;
import io.floe.simulation.cluster.host.ClusterNetwork;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.transaction.ClusterTransactions;
import io.floe.simulation.cluster.transit.SimulatedTransit;
import io.floe.simulation.cluster.transit.TransitBug;
import io.floe.simulation.cluster.transit.TransitCase;
import io.floe.simulation.transaction.TransactionBug;
import io.floe.simulation.transaction.TransactionCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One run: three to five nodes with two partitions of three copies, their producers and consumers,
/// faults as the seed draws them; then the faults end, and everything that was begun must come to a
/// good end: segments sealed, batches acknowledged, copies complete and equal, all of it readable.
///
/// Errors: [BrokenInvariant] when a checker, or a core itself, finds a promise broken.
public final class ClusterSimulation {
  static final int PARTITIONS = 2;
  private static final int PRODUCERS_OF_A_PARTITION = 2;
  private static final int RACKS = 2;

  public static final TopicId TOPIC = new TopicId(new UUID(1, 1));

  final Plan plan;
  final Reassigner reassigner;
  final LossBudget losses;
  public final World<ClusterFault> world;
  public final ClusterHistory history;
  public final List<SimulatedHost> nodes = new ArrayList<>();
  final List<ClusterProducer> producers = new ArrayList<>();
  final Map<PartitionId, ClusterConsumer> consumers = new TreeMap<>();
  final ClusterNetwork network;
  final @Nullable ClusterTransactions transactions;
  public final @Nullable ClusterCompaction compaction;
  private final @Nullable SimulatedTransit transit;
  final int partitionCount;
  public final MetadataLog log;
  public final int replicationFactor;

  /// How rare faults are in this run: some clusters get work done, others hardly.
  final int mildness;

  final ControlledStops stops;
  final FaultInjector faults;
  final ClusterConvergence convergence;

  /// After a recovery there are segments with one replica, so faults no longer destroy records.
  boolean isRecovered;

  /// What to run.
  ///
  /// @param seed decides everything that is drawn
  /// @param steps how many things happen before the calm
  /// @param bug a mistake to make, or null
  /// @param special what else is done, and what is given up for it
  /// @param transactionBug a mistake in the cores of transactions
  /// @param compaction null for a run without compaction, else the mistake to make in it
  /// @param transit null for a run without replication through the object store, else the mistake
  ///   to make in it
  public record Plan(
      long seed,
      int steps,
      @Nullable ClusterBug bug,
      Special special,
      TransactionBug transactionBug,
      @Nullable CompactionBug compaction,
      @Nullable TransitBug transit) {
    public Plan(
        long seed,
        int steps,
        @Nullable ClusterBug bug,
        Special special,
        TransactionBug transactionBug) {
      this(seed, steps, bug, special, transactionBug, null, null);
    }

    public Plan(long seed, int steps, @Nullable ClusterBug bug, Special special) {
      this(seed, steps, bug, special, TransactionBug.NONE);
    }

    public Plan(long seed, int steps, @Nullable ClusterBug bug) {
      this(seed, steps, bug, Special.NONE);
    }

    /// The same with a mistake.
    public Plan with(ClusterBug planted) {
      return new Plan(seed, steps, planted, special, transactionBug, compaction, transit);
    }

    /// The same with a compacted topic. See [ClusterCompaction].
    public Plan withCompaction(CompactionBug planted) {
      return new Plan(seed, steps, bug, special, transactionBug, planted, transit);
    }

    /// The same with racks and `floe.transit=store`. See [SimulatedTransit].
    public Plan withTransit(TransitBug planted) {
      return new Plan(seed, steps, bug, special, transactionBug, compaction, planted);
    }
  }

  /// What only some runs have.
  public enum Special {
    NONE,
    /// Records are deleted from the front of the logs.
    TRIMS,
    /// So many nodes are away for long that an operator seals segments by force. Acknowledged
    /// records may be lost then, but no others than the metadata tells of.
    FORCED_SEALS,
    /// The first partition's records are acked when they are written; fewer than Qa copies of a
    /// segment lose what is not synced.
    WRITTEN,
    /// Writers are moved to other replica sets while an ack quorum hears nothing of it: the case in
    /// which nobody that an old writer asks knows that it was replaced.
    UNINFORMED_WRITERS,
    /// Each segment has one replica, so its node seals it during startup recovery.
    SINGLE_REPLICA,

    /// Nodes are emptied one after the other, and take copies again before they are, or after.
    DRAINS,
    /// An operator assigns one to three replicas by hand, changes the assignments and drains nodes.
    /// After the faults end, every segment and the writer must be where they were assigned.
    ASSIGNMENTS,
    /// Producers send their next batches to a new writer while earlier ones wait at the old one.
    MOVING_PRODUCERS,
    /// Each partition has a producer whose batches outlive its restarts, and one without a producer
    /// id, whose retries may be appended again.
    MIXED_PRODUCERS,
    /// There are only three nodes, and seals start at the worst moments: while the writer is still
    /// writing, or when it goes down for a long time and a follower's replica is damaged.
    HARD_SEALS,
    /// Nodes get crash signals for peers that have ended, and false ones for peers that are alive.
    CRASH_SIGNALS,
    /// Nodes hand their partitions over and stop. See [ControlledStops].
    HANDOVERS,
    /// Transactional clients and committed readers run, and records are deleted as with [#TRIMS].
    /// See [ClusterTransactions].
    TRANSACTIONS
  }

  /// What a run went through.
  ///
  /// @param acked batches that were acknowledged
  /// @param read batches that were read
  public record Report(
      long steps,
      int acked,
      int read,
      int segments,
      Map<ClusterFault, Long> faults,
      Map<ClusterOutcome, Long> outcomes,
      Map<TransactionCase, Long> transactionCases,
      Map<CompactionCase, Long> compactionCases,
      Map<TransitCase, Long> transitCases) {}

  public ClusterSimulation(
      Plan plan, @Nullable Consumer<String> story, @Nullable Consumer<String> traceLines) {
    this.plan = plan;
    replicationFactor =
        switch (plan.special()) {
          case SINGLE_REPLICA -> 1;
          case ASSIGNMENTS -> 1 + Math.floorMod(plan.seed(), 3);
          default -> 3;
        };
    world = new World<>(plan.seed(), ClusterFault.class, story);
    history = new ClusterHistory(world, new SegmentTraceWriter(traceLines));
    int count = plan.special() == Special.HARD_SEALS ? 3 : 3 + world.below(3);
    network = new ClusterNetwork(world, nodes, count);
    log = new MetadataLog(world, history, nodes, plan.bug());
    reassigner = new Reassigner(world, log, TOPIC);
    losses = new LossBudget(log, history, nodes, replicationFactor);
    boolean hasRacks = world.below(2) == 0 || plan.transit() != null;
    for (int id = 1; id <= count; id++) {
      String rack = hasRacks ? "rack-" + id % RACKS : null;
      nodes.add(new SimulatedHost(world, history, id, rack, nodes, network, log, plan.bug()));
    }
    transit = plan.transit() == null ? null : new SimulatedTransit(world, plan.transit());
    nodes.forEach(node -> node.transit = transit);
    if (plan.special() == Special.WRITTEN) {
      nodes.forEach(node -> node.store().syncLater(() -> losses.mayLose(node)));
    }
    boolean hasTransactions = plan.special() == Special.TRANSACTIONS;
    transactions =
        hasTransactions
            ? new ClusterTransactions(world, history, nodes, log, plan.transactionBug())
            : null;
    partitionCount = hasTransactions ? ClusterTransactions.PARTITIONS : PARTITIONS;
    compaction =
        plan.compaction() == null
            ? null
            : new ClusterCompaction(world, history, nodes, network, log, plan);
    // A transaction takes many appends in a row, and a pass many metadata entries. A long outage
    // starts only while all nodes are up.
    boolean isMild = hasTransactions || compaction != null || plan.special() == Special.HARD_SEALS;
    int harshest = compaction == null ? 4 : 8;
    mildness = isMild ? harshest << world.below(4) : 1 + world.below(4);
    if (isMild) {
      nodes.forEach(node -> node.store().mildness = mildness / 2);
    }
    stops = new ControlledStops(this);
    faults = new FaultInjector(this);
    convergence = new ClusterConvergence(this);
  }

  /// Runs a plan to its end.
  ///
  /// @param story hears each line of what happens, or null
  public static Report run(Plan plan, @Nullable Consumer<String> story) {
    return run(plan, story, null);
  }

  /// The same, with a trace of one partition that can be checked against the TLA+ specification.
  ///
  /// @param traceLines hears each line of the trace (`spec/README.md`), or null
  public static Report run(
      Plan plan, @Nullable Consumer<String> story, @Nullable Consumer<String> traceLines) {
    return new ClusterSimulation(plan, story, traceLines).run();
  }

  /// Runs a plan with a bug planted in every writer.
  static Report runWith(Plan plan, WriterBug bug) {
    ClusterSimulation simulation = new ClusterSimulation(plan, null, null);
    simulation.nodes.forEach(node -> node.writerBug = bug);
    return simulation.run();
  }

  private Report run() {
    found();
    runWithFaults(plan.steps());
    return finish();
  }

  public void runWithFaults(int steps) {
    long lastStep = world.steps() + steps;
    while (world.steps() < lastStep) {
      step();
      faults.disturb();
    }
  }

  /// Continues from the metadata that a recovery has made. All nodes must be down.
  ///
  /// @param tables the producer state at the base of each partition's last segment
  public void recovered(MetadataState state, Map<PartitionId, byte[]> tables) {
    isRecovered = true;
    log.restartFrom(state);
    history.recovered(state, tables);
    if (compaction != null) {
      compaction.recovered();
    }
    producers.removeIf(producer -> state.partition(producer.partition()) == null);
  }

  /// Ends the faults, waits until the cluster is whole, and checks it.
  public Report finish() {
    faults.heal();
    convergence.settle();
    if (plan.special() == Special.HANDOVERS) {
      stops.stopWithoutFaults();
      convergence.settle();
    }
    partitions().forEach(history::checkLog);
    for (Map.Entry<PartitionId, PartitionRecord> each : partitions().entrySet()) {
      history.checkCopies(each.getKey(), each.getValue(), nodes);
    }
    if (transactions != null) {
      transactions.history.checkClients();
    }
    return new Report(
        world.steps(),
        history.clients.acks(),
        history.clients.reads(),
        log.newest().segmentCount(),
        world.faults(),
        history.outcomes(),
        transactions == null ? Map.of() : transactions.history.cases(),
        compaction == null ? Map.of() : compaction.history.cases(),
        transit == null ? Map.of() : transit.cases());
  }

  public void found() {
    nodes.forEach(SimulatedHost::start);
    while (!nodes.stream().allMatch(SimulatedHost::isServing)) {
      step();
    }
    List<List<NodeId>> assigned = new ArrayList<>();
    if (plan.special() == Special.ASSIGNMENTS
        || plan.special() == Special.HARD_SEALS
        || compaction != null) {
      must(MetadataCommand.RaiseFeatureLevel.supportedByAll(log.newest(), FeatureLevel.HIGHEST));
    }
    if (plan.special() == Special.ASSIGNMENTS) {
      while (assigned.size() < PARTITIONS) {
        assigned.add(reassigner.draw(replicationFactor));
      }
    }
    must(
        new MetadataCommand.CreateTopic(
            TOPIC,
            "simulated",
            partitionCount,
            replicationFactor,
            compaction == null ? new TreeMap<>() : compaction.topicConfigs(),
            MetadataCommand.Placing.SPREAD.preferring(assigned)));
    if (compaction != null) {
      compaction.start();
    }
    if (transactions != null) {
      // Plain batches lie between the transactional ones.
      producers.add(
          new ClusterProducer(
              world, nodes, new PartitionId(TOPIC, 0), 1, ClusterProducer.Kind.IDEMPOTENT));
      transactions.start();
      return;
    }
    for (int index = 0; index < PARTITIONS; index++) {
      addClients(new PartitionId(TOPIC, index));
    }
  }

  public void addClients(PartitionId partition) {
    // With fewer appends, the same steps span more passes.
    int count = compaction == null ? PRODUCERS_OF_A_PARTITION : 1;
    for (int i = 0; i < count; i++) {
      ClusterProducer.Kind kind =
          switch (plan.special()) {
            case MOVING_PRODUCERS -> ClusterProducer.Kind.MOVING;
            case MIXED_PRODUCERS ->
                i == 0 ? ClusterProducer.Kind.ZOMBIE : ClusterProducer.Kind.NON_IDEMPOTENT;
            default -> ClusterProducer.Kind.IDEMPOTENT;
          };
      producers.add(new ClusterProducer(world, nodes, partition, producers.size() + 1L, kind));
    }
    consumers.put(partition, new ClusterConsumer(world, history, nodes, partition));
  }

  public void must(MetadataCommand command) {
    if (!(log.run(command) instanceof Decision.Accepted)) {
      throw new IllegalStateException("refused: " + command);
    }
  }

  void step() {
    world.step(); // What it changes in a log is checked by the history at once.
  }

  Map<PartitionId, PartitionRecord> partitions() {
    Map<PartitionId, PartitionRecord> partitions = new TreeMap<>();
    for (TopicRecord topic : log.newest().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        partitions.put(new PartitionId(topic.id(), partition.index()), partition);
      }
    }
    return partitions;
  }
}
