package io.floe.simulation.cluster;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.replication.core.WriterState;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.World;
import io.floe.simulation.transaction.TransactionBug;
import io.floe.simulation.transaction.TransactionCase;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.LongBinaryOperator;
import org.jspecify.annotations.Nullable;

/// One run: three to five nodes with two partitions of three copies, their producers and consumers,
/// faults as the seed draws them; then the faults end, and everything that was begun must come to a
/// good end: segments sealed, batches acknowledged, copies complete and equal, all of it readable.
///
/// Errors: [BrokenInvariant] when a checker, or a core itself, finds a promise broken.
public final class ClusterSimulation {
  private static final int PARTITIONS = 2;
  private static final int PRODUCERS_OF_A_PARTITION = 2;
  private static final int RACKS = 2;
  private static final int CALM_STEPS_MAX = 120_000;
  private static final long AWAY_NANOS = 500 * World.MILLISECOND;
  private static final long UNINFORMED_NANOS = 400 * World.MILLISECOND;
  private static final long LAG_NANOS = 20 * World.MILLISECOND;
  private static final long FORCED_AFTER_NANOS = 150 * World.MILLISECOND;
  static final TopicId TOPIC = new TopicId(new UUID(1, 1));

  private final Plan plan;
  private final Reassigner reassigner;
  private final LossBudget losses;
  final World<ClusterFault> world;
  final ClusterHistory history;
  final List<SimulatedHost> nodes = new ArrayList<>();
  private final List<ClusterProducer> producers = new ArrayList<>();
  private final Map<PartitionId, ClusterConsumer> consumers = new TreeMap<>();
  private final ClusterNetwork network;
  private final @Nullable ClusterTransactions transactions;
  final @Nullable ClusterCompaction compaction;
  private final int partitionCount;
  final MetadataLog log;
  final int replicationFactor;

  /// How rare faults are in this run: some clusters get work done, others hardly.
  private final int mildness;

  /// After a recovery there are segments with one replica, so faults no longer destroy records.
  private boolean isRecovered;

  /// What to run.
  ///
  /// @param seed decides everything that is drawn
  /// @param steps how many things happen before the calm
  /// @param bug a mistake to make, or null
  /// @param special what else is done, and what is given up for it
  /// @param transactionBug a mistake in the cores of transactions
  /// @param compaction null for a run without compaction, else the mistake to make in it
  public record Plan(
      long seed,
      int steps,
      @Nullable ClusterBug bug,
      Special special,
      TransactionBug transactionBug,
      @Nullable CompactionBug compaction) {
    public Plan(
        long seed,
        int steps,
        @Nullable ClusterBug bug,
        Special special,
        TransactionBug transactionBug) {
      this(seed, steps, bug, special, transactionBug, null);
    }

    public Plan(long seed, int steps, @Nullable ClusterBug bug, Special special) {
      this(seed, steps, bug, special, TransactionBug.NONE);
    }

    public Plan(long seed, int steps, @Nullable ClusterBug bug) {
      this(seed, steps, bug, Special.NONE);
    }

    /// The same with a mistake.
    public Plan with(ClusterBug planted) {
      return new Plan(seed, steps, planted, special, transactionBug, compaction);
    }

    /// The same with a compacted topic. See [ClusterCompaction].
    public Plan withCompaction(CompactionBug planted) {
      return new Plan(seed, steps, bug, special, transactionBug, planted);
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
    /// There are only three nodes, and seals start at the worst moments: while the writer is still
    /// writing, or when it goes down for a long time and a follower's replica is damaged.
    HARD_SEALS,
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
      Map<CompactionCase, Long> compactionCases) {}

  ClusterSimulation(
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
    boolean hasRacks = world.below(2) == 0;
    for (int id = 1; id <= count; id++) {
      String rack = hasRacks ? "rack-" + id % RACKS : null;
      nodes.add(new SimulatedHost(world, history, id, rack, nodes, network, log, plan.bug()));
    }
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

  void runWithFaults(int steps) {
    long lastStep = world.steps() + steps;
    while (world.steps() < lastStep) {
      step();
      disturb();
    }
  }

  /// Continues from the metadata that a recovery has made. All nodes must be down.
  ///
  /// @param tables the producer state at the base of each partition's last segment
  void recovered(MetadataState state, Map<PartitionId, byte[]> tables) {
    isRecovered = true;
    log.restartFrom(state);
    history.recovered(state, tables);
    if (compaction != null) {
      compaction.recovered();
    }
    producers.removeIf(producer -> state.partition(producer.partition()) == null);
  }

  /// Ends the faults, waits until the cluster is whole, and checks it.
  Report finish() {
    heal();
    settle();
    partitions().forEach(history::checkLog);
    for (Map.Entry<PartitionId, PartitionRecord> each : partitions().entrySet()) {
      history.checkCopies(each.getKey(), each.getValue(), nodes);
    }
    if (transactions != null) {
      transactions.history.checkClients();
    }
    return new Report(
        world.steps(),
        history.acks(),
        history.reads(),
        log.newest().segmentCount(),
        world.faults(),
        history.outcomes(),
        transactions == null ? Map.of() : transactions.history.cases(),
        compaction == null ? Map.of() : compaction.history.cases());
  }

  void found() {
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
      producers.add(new ClusterProducer(world, nodes, new PartitionId(TOPIC, 0), 1, false));
      transactions.start();
      return;
    }
    for (int index = 0; index < PARTITIONS; index++) {
      addClients(new PartitionId(TOPIC, index));
    }
  }

  void addClients(PartitionId partition) {
    // With fewer appends, the same steps span more passes.
    int count = compaction == null ? PRODUCERS_OF_A_PARTITION : 1;
    for (int i = 0; i < count; i++) {
      producers.add(
          new ClusterProducer(
              world,
              nodes,
              partition,
              producers.size() + 1L,
              plan.special() == Special.MOVING_PRODUCERS));
    }
    consumers.put(partition, new ClusterConsumer(world, history, nodes, partition));
  }

  void must(MetadataCommand command) {
    if (!(log.run(command) instanceof Decision.Accepted)) {
      throw new IllegalStateException("refused: " + command);
    }
  }

  private void step() {
    world.step(); // What it changes in a log is checked by the history at once.
  }

  private Map<PartitionId, PartitionRecord> partitions() {
    Map<PartitionId, PartitionRecord> partitions = new TreeMap<>();
    for (TopicRecord topic : log.newest().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        partitions.put(new PartitionId(topic.id(), partition.index()), partition);
      }
    }
    return partitions;
  }

  // ---- faults

  private boolean strikes(int oneIn) {
    return world.strikes(mildness * oneIn);
  }

  /// Half of the time the writer of a partition: it has most to lose.
  private SimulatedHost anyone() {
    if (world.below(2) == 0) {
      PartitionRecord partition =
          Objects.requireNonNull(
              log.newest().partition(new PartitionId(TOPIC, world.below(partitionCount))));
      return nodes.get(partition.last().writer().node().value() - 1);
    }
    return nodes.get(world.below(nodes.size()));
  }

  private void disturb() {
    if (strikes(400)) {
      anyone().crash(false);
    }
    if (strikes(500)) {
      anyone().crash(true);
    }
    if (strikes(4_000)) {
      world.count(ClusterFault.POWER_LOST_EVERYWHERE);
      nodes.forEach(node -> node.crash(true));
    }
    if (strikes(500)) {
      anyone().pause((1L + world.below(400)) * World.MILLISECOND);
    }
    if (strikes(500)) {
      network.cut(1 + nodes.indexOf(anyone()));
    }
    if (strikes(900)) {
      log.goAway((1L + world.below(300)) * World.MILLISECOND);
    }
    if (strikes(500)) {
      breakSession();
    }
    if (strikes(500)) {
      world.count(ClusterFault.SLOW_DISK);
      anyone().store().slowDown((1L + world.below(300)) * World.MILLISECOND);
    }
    if (strikes(90)) {
      roll();
    }
    if (isRecovered) {
      return;
    }
    if (plan.special() == Special.FORCED_SEALS && world.strikes(300)) {
      loseQuorum();
    }
    if (plan.special() == Special.UNINFORMED_WRITERS && world.strikes(40)) {
      moveUnheard();
    }
    if (plan.special() == Special.HARD_SEALS && world.strikes(200)) {
      loseWriterAndDamageFollower();
    }
    if (plan.special() == Special.HARD_SEALS && world.strikes(600)) {
      sealBehindTheWriter();
    }
    if (plan.special() == Special.DRAINS && world.strikes(150)) {
      drainAnother();
    }
    if (plan.special() == Special.ASSIGNMENTS && world.strikes(250)) {
      reassigner.act();
    }
    if (plan.special() == Special.ASSIGNMENTS && world.strikes(1_000)) {
      drainAnother();
    }
    if (plan.special() == Special.TRIMS && world.strikes(30)) {
      trim();
    }
    if (transactions != null) {
      disturbTransactions();
    }
    if (compaction != null) {
      disturbCompaction(compaction);
    }
    if (strikes(700)) {
      wipe(anyone());
    }
    if (strikes(150)) {
      flip(anyone());
    }
  }

  /// So many copies of an open segment are away that nobody can tell its end; after a while an
  /// operator gives them up. They come back later, with what they had.
  private void loseQuorum() {
    PartitionId id = new PartitionId(TOPIC, world.below(PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    int stay = last.replicas().size() - last.ackQuorum(); // One less than Qr.
    int first = world.below(last.replicas().size());
    for (int i = 0; i < last.replicas().size() - stay; i++) {
      ReplicaId away = last.replicas().get((first + i) % last.replicas().size());
      nodes.get(away.node().value() - 1).keepDown(AWAY_NANOS);
    }
    world.after(
        FORCED_AFTER_NANOS,
        () -> {
          List<SimulatedHost> up = nodes.stream().filter(SimulatedHost::isServing).toList();
          if (!up.isEmpty()) {
            SimulatedHost node = up.get(world.below(up.size()));
            node.inThisLife(() -> node.seals().force(id)).run();
          }
        });
  }

  /// A node wrongly takes a writer for dead. Its fence reaches the writer before the metadata does.
  private void sealBehindTheWriter() {
    PartitionId id = new PartitionId(TOPIC, world.below(PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    SimulatedHost writer = nodes.get(last.writer().node().value() - 1);
    SimulatedHost sealer = nodes.get(world.below(nodes.size()));
    if (sealer != writer && sealer.isServing()) {
      writer.keepUninformed(LAG_NANOS);
      SegmentDescription segment = SegmentDescription.of(id, last);
      sealer.inThisLife(() -> sealer.seals().writerEnded(segment, "a false suspicion")).run();
    }
  }

  /// Leaves the last acknowledged records readable only on a node that is down. Half of the time
  /// the third replica has them too.
  private void loseWriterAndDamageFollower() {
    PartitionId id = new PartitionId(TOPIC, world.below(PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    List<SimulatedHost> followers = new ArrayList<>(nodes);
    SimulatedHost writer = followers.remove(last.writer().node().value() - 1);
    SimulatedHost victim = followers.remove(world.below(followers.size()));
    if (world.below(2) == 0) {
      network.isolate(followers.getFirst().nodeId().value(), LAG_NANOS);
    }
    world.after(
        LAG_NANOS,
        () -> {
          ReplicaFile file = victim.store().file(last.id());
          boolean isUndisturbed = !world.isCalm() && nodes.stream().allMatch(SimulatedHost::isUp);
          if (isUndisturbed && file != null && !file.isSealed() && losses.mayLose(victim)) {
            flip(victim, file);
            writer.keepDown(AWAY_NANOS);
          }
        });
  }

  /// These faults stay frequent in mild runs, where transactions follow each other closely.
  private void disturbTransactions() {
    if (world.strikes(400)) {
      trim();
    }
    if (world.strikes(600)) {
      roll();
    }
    if (world.strikes(6_000)) {
      // The node hears neither its peers nor the metadata, so it goes on as a deposed leader.
      SimulatedHost node = anyone();
      node.keepUninformed(UNINFORMED_NANOS);
      network.isolate(node.nodeId().value(), UNINFORMED_NANOS);
    }
  }

  /// These faults stay frequent in mild runs, where passes follow each other closely.
  private void disturbCompaction(ClusterCompaction running) {
    running.disturb();
    if (world.strikes(800)) {
      trim();
    }
    if (world.strikes(1_500)) {
      roll();
    }
  }

  private void moveUnheard() {
    PartitionId id = new PartitionId(TOPIC, world.below(PARTITIONS));
    SegmentRecord last = Objects.requireNonNull(log.newest().partition(id)).last();
    int first = world.below(last.replicas().size());
    for (int i = 0; i < last.ackQuorum(); i++) {
      ReplicaId replica = last.replicas().get((first + i) % last.replicas().size());
      nodes.get(replica.node().value() - 1).keepUninformed(UNINFORMED_NANOS);
    }
    roll(id, true);
  }

  /// One node at a time.
  private void drainAnother() {
    int next = world.below(nodes.size() + 1);
    endDrains();
    if (next < nodes.size()) {
      world.count(ClusterFault.NODE_DRAINED);
      log.run(new MetadataCommand.SetDraining(nodes.get(next).nodeId(), true));
    }
  }

  private void endDrains() {
    for (NodeRecord node : List.copyOf(log.newest().nodes())) {
      if (node.isDraining()) {
        log.run(new MetadataCommand.SetDraining(node.id(), false));
      }
    }
  }

  private void breakSession() {
    SimulatedHost one = nodes.get(world.below(nodes.size()));
    SimulatedHost other = nodes.get(world.below(nodes.size()));
    if (one != other && one.isUp() && other.isUp()) {
      world.count(ClusterFault.SESSION_BROKEN);
      one.inThisLife(() -> one.session(1 + nodes.indexOf(other), false)).run();
      other.inThisLife(() -> other.session(1 + nodes.indexOf(one), false)).run();
      one.connect(other);
    }
  }

  private void roll() {
    PartitionId partition = new PartitionId(TOPIC, world.below(partitionCount));
    roll(partition, world.below(3) == 0);
  }

  private void roll(PartitionId partition, boolean toAnother) {
    PartitionRecord record = Objects.requireNonNull(log.newest().partition(partition));
    SimulatedHost node = nodes.get(record.last().writer().node().value() - 1);
    node.inThisLife(
            () -> {
              WriterShell writer = node.writer(partition);
              if (writer != null) {
                writer.roll("drawn", toAnother ? anotherLive(node) : null);
              }
            })
        .run();
  }

  /// Any other node that seems to be up, with a copy or without.
  private @Nullable NodeId anotherLive(SimulatedHost node) {
    List<NodeId> live = new ArrayList<>(node.livenessView().now().live());
    live.remove(node.nodeId());
    return live.isEmpty() ? null : live.get(world.below(live.size()));
  }

  /// Deletes records as a user does, and lets old ones go as retention does: up to any committed
  /// offset, by the word of whoever believes to be the writer.
  private void trim() {
    if (compaction != null && !compaction.isDeleting()) {
      return;
    }
    PartitionId id = new PartitionId(TOPIC, world.below(PARTITIONS));
    SimulatedHost node = anyone();
    LongBinaryOperator target =
        (begin, end) -> world.below(3) == 0 ? end : begin + world.below((int) (end - begin) + 1);
    node.inThisLife(() -> Trims.request(node, id, target)).run();
  }

  private void wipe(SimulatedHost victim) {
    if (losses.mayWipe(victim)) {
      victim.wipe();
    }
  }

  private void flip(SimulatedHost victim) {
    List<ReplicaFile> files = List.copyOf(victim.store().files.values());
    if (files.isEmpty() || !losses.mayLose(victim)) {
      return;
    }
    flip(victim, files.get(world.below(files.size())));
  }

  private void flip(SimulatedHost victim, ReplicaFile file) {
    if (victim.store().flip(file, world.below(2) == 0)) {
      world.count(
          file.isSealed() ? ClusterFault.BIT_FLIP_IN_SEALED : ClusterFault.BIT_FLIP_IN_OPEN);
      world.tell(() -> victim + ": a bit of " + file + " flips");
      if (!file.isSealed()) {
        victim.crash(world.below(2) == 0); // Nobody reads it before.
        if (world.below(2) == 0) {
          world.after(90 * World.MILLISECOND, () -> crashAgain(victim));
        }
      }
    }
  }

  /// What was found at the first start must be known at the second.
  private void crashAgain(SimulatedHost victim) {
    if (!world.isCalm()) {
      victim.crash(false);
    }
  }

  private void heal() {
    world.tell(() -> "the faults end");
    world.calmDown();
    network.heal();
    log.comeBack();
    endDrains();
    for (SimulatedHost node : nodes) {
      node.resume();
      node.start();
    }
  }

  private void settle() {
    for (int i = 0; true; i++) {
      String unsettled = unsettled();
      if (unsettled.isEmpty()) {
        return;
      }
      if (i > CALM_STEPS_MAX) {
        throw new BrokenInvariant(
            "liveness",
            "not settled after the faults ended: "
                + unsettled
                + String.join("", nodes.stream().map(node -> "\n" + node.state()).toList()));
      }
      for (int steps = 0; steps < 50; steps++, i++) {
        step();
      }
    }
  }

  /// What is not as it should be in the end; empty when all is well.
  private String unsettled() {
    String unfinished = transactions == null ? "" : transactions.unsettled();
    if (!unfinished.isEmpty()) {
      return unfinished;
    }
    for (ClusterProducer producer : producers) {
      if (!producer.isIdle()) {
        return producer.toString();
      }
    }
    for (SimulatedHost node : nodes) {
      if (!node.isQuiet()) {
        return node + " still seals, repairs or applies";
      }
    }
    for (Map.Entry<PartitionId, PartitionRecord> each : partitions().entrySet()) {
      String problem = unsettled(each.getKey(), each.getValue());
      if (!problem.isEmpty()) {
        return "partition " + each.getKey() + ": " + problem;
      }
    }
    return compaction == null ? "" : compaction.unsettled();
  }

  private String unsettled(PartitionId id, PartitionRecord partition) {
    SegmentRecord last = partition.last();
    SimulatedHost node = nodes.get(last.writer().node().value() - 1);
    WriterShell writer = node.writer(id);
    if (writer == null
        || !writer.record.id().equals(last.id())
        || writer.core.state() != WriterState.OPEN) {
      return "nobody writes " + last;
    }
    ClusterConsumer consumer = consumers.get(id);
    if (consumer != null && consumer.position() < writer.core.highWatermark()) {
      return "consumer at " + consumer.position() + " of " + writer.core.highWatermark();
    }
    long present =
        last.replicas().stream()
            .filter(replica -> nodes.get(replica.node().value() - 1).replica().equals(replica))
            .count();
    if (present < replicationFactor) {
      return "too few copies of " + last;
    }
    for (SegmentRecord segment : partition.chain()) {
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        int whole = 0;
        List<String> files = new ArrayList<>();
        for (ReplicaId replica : sealed.replicas()) {
          ClusterStore store = nodes.get(replica.node().value() - 1).store();
          ReplicaFile file = store.file(segment.id());
          files.add(replica + ", store " + store.incarnation() + ": " + file);
          whole +=
              store.incarnation().equals(replica.incarnation())
                      && file != null
                      && file.isSealed()
                      && file.bad.isEmpty()
                  ? 1
                  : 0;
        }
        if (whole < replicationFactor || whole < sealed.replicas().size()) {
          return whole + " whole copies of " + segment + ": " + files;
        }
      }
    }
    return Reassigner.misplacement(partition);
  }
}
