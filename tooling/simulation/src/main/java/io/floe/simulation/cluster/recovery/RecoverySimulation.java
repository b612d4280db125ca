package io.floe.simulation.cluster.recovery;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.HeldReplica;
import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.Margins;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryCodec;
import io.floe.consensus.recovery.RecoveryInput;
import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.consensus.recovery.RecoveryPlanner;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.ClusterSimulation.Special;
import io.floe.simulation.cluster.bug.CompactionBug;
import io.floe.simulation.cluster.bug.RecoveryBug;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One loss of the metadata majority. A [ClusterSimulation] runs under faults and loses most of its
/// disks. The real [RecoveryPlanner] recovers it from survivors that may be stale and from a backup
/// that may be old. Then empty nodes join, the same clients go on under faults, and [RecoveryCheck]
/// judges the result.
///
/// Errors: [io.floe.consensus.BrokenInvariant] when a checker finds a promise broken.
public final class RecoverySimulation {
  private static final int PHASE_STEPS = 1_500;
  private static final long FOREVER_NANOS = 1_000_000 * World.MILLISECOND;

  private static final long ALONE_NANOS = 40 * World.MILLISECOND;

  /// Time without crashes, in which a seal and some appends complete.
  private static final long PROGRESS_NANOS = 250 * World.MILLISECOND;

  /// Outlasts every message and metadata command that is under way.
  private static final long OUTAGE_NANOS = 1_000 * World.MILLISECOND;

  private static final List<Special> VARIANTS =
      List.of(Special.NONE, Special.TRIMS, Special.FORCED_SEALS, Special.SINGLE_REPLICA);

  /// What a run can go through. A set of runs that lacks one proves nothing about it.
  public enum Case {
    STALE_SURVIVOR,
    SEVERAL_SURVIVORS,
    UNCOMMITTED_ENTRIES,
    OLD_BACKUP_WITH_NEWER_STORES,
    BACKUP_ALONE,
    UNLISTED_SEGMENT_ADOPTED,
    UNLISTED_PARTITION_ADOPTED,
    UNKNOWN_TOPIC_QUARANTINED,
    TAIL_CUT,
    HOLE_IN_A_CHAIN,
    DAMAGE_REPORTED,
    ACKED_RECORD_LOST,
    /// An unconfirmed record is kept at an offset at which another one was acknowledged.
    ACKED_RECORD_SHADOWED,

    // Of runs with compaction.
    OUTPUT_KEPT,
    /// The surviving metadata does not list an output that is kept.
    UNLISTED_OUTPUT_ADOPTED,
    OVERLAPPING_SEGMENT_QUARANTINED,
    STALE_RANGE_REPORTED,
    DELETED_KEY_BACK;

    public boolean needsCompaction() {
      return compareTo(OUTPUT_KEPT) >= 0;
    }
  }

  private final ClusterSimulation cluster;
  private final World<ClusterFault> world;
  private final MetadataLog log;
  private final @Nullable RecoveryBug bug;
  private final int phaseSteps;
  private final Set<Case> cases = EnumSet.noneOf(Case.class);

  private RecoverySimulation(
      long seed, boolean isCompacted, @Nullable RecoveryBug bug, @Nullable Consumer<String> story) {
    Special variant = VARIANTS.get(Math.floorMod(seed, VARIANTS.size()));
    ClusterSimulation.Plan plan = new ClusterSimulation.Plan(seed, 0, null, variant);
    cluster =
        new ClusterSimulation(
            isCompacted ? plan.withCompaction(CompactionBug.NONE) : plan, story, null);
    phaseSteps = isCompacted ? 3 * PHASE_STEPS : PHASE_STEPS;
    world = cluster.world;
    log = cluster.log;
    this.bug = bug;
  }

  /// Runs a seed to its end, and returns what it went through.
  ///
  /// @param story hears each line of what happens, or null
  public static Set<Case> run(
      long seed, @Nullable RecoveryBug bug, @Nullable Consumer<String> story) {
    return new RecoverySimulation(seed, false, bug, story).run();
  }

  /// The same with a compacted topic.
  public static Set<Case> runWithCompaction(long seed, @Nullable Consumer<String> story) {
    return new RecoverySimulation(seed, true, null, story).run();
  }

  private Set<Case> run() {
    cluster.found();
    cluster.runWithFaults(phaseSteps);
    MetadataCopy backup = new MetadataCopy(log.newestIndex(), 1, Membership.NONE, log.newest());
    grow();
    // The voters are all nodes, so four nodes lose their majority with two disks.
    int count = world.below(8) == 0 ? 0 : 1 + world.below(cluster.nodes.size() / 2);
    List<SimulatedHost> survivors = choose(count);
    fallBehind(survivors);
    cluster.nodes.forEach(node -> node.keepDown(FOREVER_NANOS));
    pass(OUTAGE_NANOS);
    cluster.nodes.stream().filter(node -> !survivors.contains(node)).forEach(SimulatedHost::wipe);

    boolean hasLogs = count > 0 && world.below(4) > 0;
    if (count == 0) {
      cases.add(Case.BACKUP_ALONE);
      survivors.add(cluster.nodes.getFirst());
    } else if (!hasLogs) {
      cases.add(Case.OLD_BACKUP_WITH_NEWER_STORES);
    }
    if (count > 1) {
      cases.add(Case.SEVERAL_SURVIVORS);
    }
    List<Inventory> inventories = survivors.stream().map(node -> inventory(node, hasLogs)).toList();
    RecoveryPlan plan = plan(new RecoveryInput(inventories, backup, "simulated", 1));
    world.tell(() -> "recovery: " + plan.report());
    RecoveryCheck check = new RecoveryCheck(cluster, plan, bug, cases);
    check.beforeApplying();
    apply(plan, survivors, check);

    survivors.forEach(RecoverySimulation::release);
    cluster.runWithFaults(PHASE_STEPS / 2);
    cluster.nodes.forEach(RecoverySimulation::release);
    cluster.runWithFaults(phaseSteps);
    var _ = cluster.finish();
    check.atTheEnd();
    return cases;
  }

  private void pass(long nanos) {
    long endNanos = world.nowNanos() + nanos;
    while (world.nowNanos() < endNanos) {
      world.step();
    }
  }

  private static void release(SimulatedHost node) {
    node.keepDown(0);
    node.start();
  }

  /// The cluster gains a topic and a partition that the backup lacks.
  private void grow() {
    TopicId late = new TopicId(new UUID(2, 2));
    cluster.must(
        new MetadataCommand.CreateTopic(
            late, "late", 1, cluster.replicationFactor, new TreeMap<>()));
    cluster.addClients(new PartitionId(late, 0));
    cluster.must(new MetadataCommand.CreatePartitions(ClusterSimulation.TOPIC, 2, 3));
    cluster.addClients(new PartitionId(ClusterSimulation.TOPIC, 2));
    cluster.runWithFaults(phaseSteps);
    pass(PROGRESS_NANOS);
  }

  /// Prefers a writer, which alone can hold records that no other disk has.
  private List<SimulatedHost> choose(int count) {
    PartitionRecord partition =
        Objects.requireNonNull(log.newest().partition(new PartitionId(ClusterSimulation.TOPIC, 0)));
    List<SimulatedHost> survivors = new ArrayList<>(cluster.nodes);
    while (survivors.size() > count) {
      int index = world.below(survivors.size());
      if (!survivors.get(index).nodeId().equals(partition.last().writer().node())
          || world.below(4) == 0) {
        survivors.remove(index);
      }
    }
    return survivors;
  }

  /// The cluster goes on without some of the later survivors.
  private void fallBehind(List<SimulatedHost> survivors) {
    for (SimulatedHost survivor : survivors) {
      if (world.below(3) > 0) {
        cases.add(Case.STALE_SURVIVOR);
        if (world.below(2) == 0) {
          // Whatever it writes now reaches no other disk, and a seal without it drops that.
          cluster.nodes.stream()
              .filter(node -> !survivors.contains(node))
              .forEach(node -> node.keepDown(ALONE_NANOS));
          pass(ALONE_NANOS / 2);
        }
        survivor.keepDown(FOREVER_NANOS);
      }
      pass(PROGRESS_NANOS);
      cluster.runWithFaults(phaseSteps);
    }
    cluster.must(new MetadataCommand.AllocateProducerIds(cluster.nodes.getFirst().nodeId(), 1_000));
  }

  private Inventory inventory(SimulatedHost node, boolean hasLog) {
    MetadataCopy copy = hasLog && node.metadata().isFounded() ? survivingLog(node) : null;
    List<HeldReplica> replicas = new ArrayList<>();
    for (ReplicaFile file : node.store().files.values()) {
      replicas.add(replica(node.store(), file));
    }
    return new Inventory(node.replica(), log.newest().clusterId(), copy, true, replicas, List.of());
  }

  private static HeldReplica replica(ClusterStore store, ReplicaFile file) {
    long end = file.isSealed() ? file.sealedEnd : store.recover(file).durableEnd();
    List<OffsetRange> damaged = new ArrayList<>();
    List<End> earlierEnds = new ArrayList<>();
    int count = file.countTo(end);
    for (int i = 0; i < count; i++) {
      StoredBatch batch = file.batches.get(i);
      if (file.bad.contains(batch.baseOffset())) {
        damaged.add(new OffsetRange(batch.baseOffset(), batch.endOffset()));
      }
      if (!file.isSealed() && i < count - 1) {
        earlierEnds.add(new End(batch.endOffset(), file.digestOf(i + 1)));
      }
    }
    SegmentDescription segment = file.segment;
    return new HeldReplica(
        segment.id(),
        segment.partition(),
        segment.epoch(),
        segment.baseOffset(),
        new End(end, file.digestOf(count)),
        file.isSealed(),
        damaged,
        earlierEnds,
        file.isRewritten ? ages(file) : null);
  }

  private static RecordAges ages(ReplicaFile file) {
    long newest = Math.max(0, ClusterCompaction.newestMillis(file.batches));
    return new RecordAges(newest, newest);
  }

  /// What the node had applied, sometimes followed by entries that were never committed.
  private MetadataCopy survivingLog(SimulatedHost node) {
    int index = node.appliedIndex();
    MetadataState state = log.at(index);
    if (state.topic(ClusterSimulation.TOPIC) != null && world.below(3) == 0) {
      cases.add(Case.UNCOMMITTED_ENTRIES);
      // The topic takes a segment id and an epoch that the real log gave to something else.
      TopicId id = new TopicId(new UUID(3, 3));
      state =
          after(
              state,
              new MetadataCommand.CreateTopic(
                  id, "never", 1, cluster.replicationFactor, new TreeMap<>()));
      state = withSealAtAnyBatch(state, node);
      index += 2;
    }
    List<MemberId> voters =
        cluster.nodes.stream()
            .map(each -> new MemberId(each.nodeId(), each.store().incarnation()))
            .toList();
    return new MetadataCopy(index, 1, Membership.ofVoters(voters), state);
  }

  private MetadataState withSealAtAnyBatch(MetadataState state, SimulatedHost node) {
    PartitionId id = new PartitionId(ClusterSimulation.TOPIC, 0);
    SegmentRecord last = Objects.requireNonNull(state.partition(id)).last();
    ReplicaFile file = node.store().file(last.id());
    if (file == null) {
      return state;
    }
    int count = world.below(file.batches.size() + 1);
    return after(
        state,
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    id,
                    last.id(),
                    last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0,
                    file.endOf(count),
                    file.digestOf(count),
                    false,
                    last.replicas(),
                    false,
                    Objects.requireNonNull(state.node(last.writer().node())).writer(),
                    last.replicas(),
                    last.ackQuorum()))));
  }

  private static MetadataState after(MetadataState before, MetadataCommand command) {
    MetadataState state = before;
    if (MetadataMachine.decide(state, command) instanceof Decision.Accepted accepted) {
      for (MetadataEvent event : accepted.events()) {
        state = MetadataMachine.apply(state, event);
      }
    }
    return state;
  }

  /// Plans, and passes the plan through its file, as between machines.
  private RecoveryPlan plan(RecoveryInput input) {
    Margins all = Margins.STANDARD;
    Margins margins =
        new Margins(
            bug == RecoveryBug.OFFSETS_SKIP_ONE_SEGMENT
                ? MetadataLimits.FORCED_JUMP_MIN
                : all.offsets(),
            bug == RecoveryBug.SEGMENT_IDS_NOT_SKIPPED ? 0 : all.segmentIds(),
            bug == RecoveryBug.EPOCHS_NOT_SKIPPED ? 0 : all.epochs(),
            bug == RecoveryBug.PRODUCER_IDS_NOT_SKIPPED ? 0 : all.producerIds(),
            all.schemaIds());
    try {
      RecoveryPlan plan =
          RecoveryPlanner.plan(
              bug == RecoveryBug.UNLISTED_SEGMENTS_IGNORED ? withoutUnlisted(input) : input,
              margins);
      return margins.equals(all) ? RecoveryCodec.decodePlan(RecoveryCodec.encode(plan)) : plan;
    } catch (RecoveryRefused refused) {
      throw new BrokenInvariant("liveness", "the recovery is refused: " + refused.getMessage());
    }
  }

  private static RecoveryInput withoutUnlisted(RecoveryInput input) {
    List<Inventory> survivors = new ArrayList<>();
    for (Inventory each : input.survivors()) {
      MetadataCopy known = Objects.requireNonNullElse(each.log(), input.backup());
      List<HeldReplica> listed =
          each.replicas().stream()
              .filter(replica -> replica.id().value() < known.state().nextSegmentId())
              .toList();
      survivors.add(
          new Inventory(each.store(), each.clusterId(), each.log(), true, listed, List.of()));
    }
    return new RecoveryInput(survivors, input.backup(), input.reason(), input.nonce());
  }

  private void apply(RecoveryPlan plan, List<SimulatedHost> survivors, RecoveryCheck check) {
    for (SimulatedHost node : survivors) {
      for (RecoveryReport.Quarantined replica : plan.quarantinedOn(node.nodeId())) {
        if (bug != RecoveryBug.QUARANTINE_SKIPPED) {
          check.quarantined(Objects.requireNonNull(node.store().file(replica.segment())));
          if (replica.cause() != RecoveryReport.Cause.TAIL_SUPERSEDED) {
            node.store().delete(replica.segment());
          }
        }
      }
      // The check has seen the damage reported. A cluster with damage would never become whole.
      node.store().files.values().stream()
          .filter(ReplicaFile::isSealed)
          .forEach(file -> file.bad.clear());
    }
    MetadataState state = plan.metadata().state();
    Map<PartitionId, byte[]> tables = new TreeMap<>();
    for (RecoveryReport.Partition partition : plan.report().partitions()) {
      tables.put(
          partition.id(), tableAtEnd(Objects.requireNonNull(state.partition(partition.id()))));
    }
    cluster.recovered(state, tables);
  }

  /// The producer state with which a recovered partition must continue.
  private byte[] tableAtEnd(PartitionRecord partition) {
    ProducerState table = new ProducerState();
    int last = partition.chain().size() - 2;
    if (last >= 0 && partition.chain().get(last).state() instanceof SegmentState.Sealed sealed) {
      SimulatedHost holder = cluster.nodes.get(sealed.replicas().getFirst().node().value() - 1);
      table =
          Objects.requireNonNull(holder.store().file(partition.chain().get(last).id()))
              .tableAt(sealed.endOffset());
    }
    table.passOver(partition.last().baseOffset());
    return table.encode();
  }
}
