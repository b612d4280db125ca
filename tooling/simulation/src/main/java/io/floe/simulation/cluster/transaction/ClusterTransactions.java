package io.floe.simulation.cluster.transaction;

import io.floe.consensus.isolation.StableOffset;
import io.floe.consensus.replication.core.AppendRefusal;
import io.floe.consensus.replication.core.WriterEffects;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.consensus.transaction.CoordinatorSettings;
import io.floe.consensus.transaction.TransactionAnswer;
import io.floe.consensus.transaction.TransactionEntry;
import io.floe.consensus.transaction.TransactionRecord;
import io.floe.consensus.transaction.TransactionRequest;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.MarkerBatch;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.TransactionError;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import io.floe.simulation.cluster.host.MetadataLog;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.Answer;
import io.floe.simulation.cluster.host.SimulatedHost.Request;
import io.floe.simulation.cluster.writer.AppendRole;
import io.floe.simulation.cluster.writer.WriterShell;
import io.floe.simulation.transaction.Brokers;
import io.floe.simulation.transaction.OffsetRecord;
import io.floe.simulation.transaction.PlantedRules;
import io.floe.simulation.transaction.TransactionBug;
import io.floe.simulation.transaction.TransactionCase;
import io.floe.simulation.transaction.TransactionHistory;
import io.floe.simulation.transaction.TransactionalClient;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Transactions on a simulated cluster. Two partitions hold data, one the groups' offsets and one
/// the transaction coordinator's state. All four go through the cluster's rolls, seals and repairs.
/// This class starts the coordinators on their leaders, routes calls, and feeds the checkers.
///
/// Not simulated: forced seals, deleted topics, and Kafka's group coordinator around the offsets.
public final class ClusterTransactions implements Brokers {
  public static final int PARTITIONS = 4;

  /// The cores' periods are seconds, and the simulated cluster's are tens of milliseconds. The
  /// cores' clock therefore runs this many times faster.
  private static final int CLOCK_RATE = 50;

  private static final long TICK_NANOS = 10 * World.MILLISECOND;
  private static final long TIMEOUT_NANOS = 300 * World.MILLISECOND;

  /// The time that the cluster gets to recover from its last fault.
  private static final long FAILOVER_NANOS = 1_000 * World.MILLISECOND;

  private static final List<String> IDS = List.of("a", "b-0-1", "b-0-2");
  private static final List<PartitionId> DATA = List.of(partition(0), partition(1));

  /// Above the contents and producer ids of the cluster's other producers.
  private static final long FIRST_CONTENT = 1_000_000_000;

  public final TransactionHistory history = new TransactionHistory();
  public final PlantedRules rules;
  private final World<ClusterFault> world;
  private final ClusterHistory clusterHistory;
  private final List<SimulatedHost> nodes;
  private final TransactionNetwork network;
  private final CoordinatorSettings settings;
  private final InternalLog<OffsetRecord> offsetsLog =
      new InternalLog<>(partition(2), this::nextContent);
  private final InternalLog<TransactionRecord> stateLog =
      new InternalLog<>(partition(3), this::nextContent);
  private final Map<NodeId, CoordinatorShell> coordinators = new HashMap<>();
  private final Map<NodeId, OffsetsShell> groupCoordinators = new HashMap<>();
  private final Map<String, TransactionalClient> clients = new HashMap<>();
  private final List<CommittedConsumer> readers = new ArrayList<>();
  private final Map<PartitionId, Long> committedEnds = new HashMap<>();
  private long nextContent = FIRST_CONTENT;
  private long connections;
  private long lastFaultyTickNanos;

  public ClusterTransactions(
      World<ClusterFault> world,
      ClusterHistory clusterHistory,
      List<SimulatedHost> nodes,
      MetadataLog metadata,
      TransactionBug bug) {
    this.world = world;
    this.clusterHistory = clusterHistory;
    this.nodes = nodes;
    rules = new PlantedRules(bug);
    network = new TransactionNetwork(world, nodes, metadata, history, this::actsAsLeader);
    int variant = world.below(3);
    long expirationMillis = coreMillis((variant == 0 ? 100 : 10_000) * World.MILLISECOND);
    long holdMillis = coreMillis(30 * World.MILLISECOND);
    short epochMax = (short) (3 + world.below(4));
    int idsMax = variant == 1 && epochMax > 4 ? IDS.size() - 1 : 99;
    // Only the limits of ids, checkpoints and epochs are ever reached.
    settings =
        new CoordinatorSettings(
            Integer.MAX_VALUE, expirationMillis, idsMax, 99, 99, 99, 99, holdMillis, 500, epochMax);
    nodes.forEach(node -> node.transactions = this);
    clusterHistory.entries.onSeal(this::sealed);
  }

  private static PartitionId partition(int index) {
    return new PartitionId(ClusterSimulation.TOPIC, index);
  }

  private static int coreMillis(long nanos) {
    return (int) (nanos * CLOCK_RATE / World.MILLISECOND);
  }

  /// The time that the cores of transactions see.
  long clockNanos() {
    return world.nowNanos() * CLOCK_RATE;
  }

  /// Starts the clients, once the partitions exist.
  public void start() {
    DATA.forEach(each -> readers.add(new CommittedConsumer(world, this, nodes, each)));
    IDS.forEach(this::startClient);
    tick();
  }

  private void startClient(String id) {
    clients.put(id, new TransactionalClient(world, this, history, id, coreMillis(TIMEOUT_NANOS)));
  }

  private void tick() {
    world.after(TICK_NANOS, this::tick);
    for (SimulatedHost node : nodes) {
      if (node.isServing() && !node.isPaused()) {
        node.run(() -> tick(node));
      }
    }
    for (String id : IDS) {
      TransactionalClient client = Objects.requireNonNull(clients.get(id));
      if (world.strikes(client.isStopped() ? 6 : 100)) {
        startClient(id); // The former process goes on as a zombie.
      } else if (world.strikes(150)) {
        client.kill();
      }
    }
    if (!world.isCalm()) {
      lastFaultyTickNanos = world.nowNanos();
    }
  }

  private void tick(SimulatedHost node) {
    for (PartitionId partition : DATA) {
      WriterShell writer = node.writer(partition);
      if (writer != null && writer.isLive()) {
        writer.transactions().tick();
      }
    }
    CoordinatorShell coordinator = coordinator(node);
    InternalLog<TransactionRecord>.Leadership ofState;
    if (coordinator != null) {
      coordinator.tick();
    } else if ((ofState = stateLog.lead(node)) != null) {
      coordinator = new CoordinatorShell(this, ofState, settings);
      coordinators.put(node.nodeId(), coordinator);
      coordinator.load();
    }
    OffsetsShell groups = groupCoordinator(node);
    InternalLog<OffsetRecord>.Leadership ofOffsets;
    if (groups != null) {
      groups.tick();
    } else if ((ofOffsets = offsetsLog.lead(node)) != null) {
      groupCoordinators.put(node.nodeId(), new OffsetsShell(this, ofOffsets));
    }
  }

  private @Nullable CoordinatorShell coordinator(SimulatedHost node) {
    CoordinatorShell shell = coordinators.get(node.nodeId());
    return shell != null && shell.isActive() ? shell : null;
  }

  private @Nullable OffsetsShell groupCoordinator(SimulatedHost node) {
    OffsetsShell shell = groupCoordinators.get(node.nodeId());
    return shell != null && shell.isActive() ? shell : null;
  }

  private boolean actsAsLeader(SimulatedHost node, PartitionId partition) {
    if (partition.equals(stateLog.partition)) {
      return coordinator(node) != null;
    }
    if (partition.equals(offsetsLog.partition)) {
      return groupCoordinator(node) != null;
    }
    WriterShell writer = node.writer(partition);
    return writer != null && writer.isLive();
  }

  /// The last stable offset at the base of a replica that has its producer state.
  StableOffset stableOffset(ReplicaFile file) {
    long base = file.segment.baseOffset();
    return new StableOffset(file.tableAt(base).outcomes().next(base, rules.isolation()));
  }

  // ---- calls

  @Override
  public List<PartitionId> dataPartitions() {
    return DATA;
  }

  @Override
  public PartitionId offsetsPartition() {
    return offsetsLog.partition;
  }

  @Override
  public long nextContent() {
    return nextContent++;
  }

  @Override
  public void askCoordinator(
      TransactionRequest request, Consumer<@Nullable TransactionAnswer> onAnswer) {
    askCoordinator(null, request, onAnswer);
  }

  void askCoordinator(
      @Nullable SimulatedHost from,
      TransactionRequest request,
      Consumer<@Nullable TransactionAnswer> onAnswer) {
    network.<TransactionAnswer>call(
        from,
        stateLog.partition,
        (node, reply) -> {
          CoordinatorShell coordinator = coordinator(node);
          if (coordinator == null) {
            reply.accept(new TransactionAnswer.Refused(TransactionError.NOT_COORDINATOR, ""));
          } else {
            coordinator.request(request, reply);
          }
        },
        onAnswer);
  }

  @Override
  public void produce(
      Writer writer,
      PartitionId partition,
      List<Batch> batches,
      Consumer<@Nullable Written> onAnswer) {
    AppendRole role =
        new AppendRole.InTransaction(writer.transactionalId(), writer.addsPartition());
    long connection = ++connections;
    network.<Written>call(
        null,
        partition,
        (node, reply) -> {
          Map<Long, Answer> answers = new TreeMap<>();
          for (Batch batch : batches) {
            Consumer<Answer> collect =
                answer -> {
                  answers.put(batch.content(), answer);
                  if (answers.size() == batches.size()) {
                    reply.accept(written(answers.values()));
                  }
                };
            node.writing.append(
                partition, new Request(batch.content(), batch.info(), connection, role, collect));
          }
        },
        onAnswer);
  }

  private static Written written(Collection<Answer> answers) {
    int acknowledged = 0;
    for (Answer answer : answers) {
      if (!(answer instanceof Answer.Acked)) {
        boolean isFinal =
            answer.equals(new Answer.Refused(AppendRefusal.PRODUCER_FENCED))
                || (answer instanceof Answer.NotVerified(var error) && !error.isRetriable());
        return new Written(acknowledged, isFinal);
      }
      acknowledged++;
    }
    return new Written(acknowledged, false);
  }

  @Override
  public void commitOffset(Writer writer, long content, Consumer<@Nullable Written> onAnswer) {
    network.<Written>call(
        null,
        offsetsLog.partition,
        (node, reply) -> {
          OffsetsShell groups = groupCoordinator(node);
          if (groups == null) {
            reply.accept(new Written(0, false));
          } else {
            groups.commit(writer, content, reply);
          }
        },
        onAnswer);
  }

  /// @param onAnswer hears whether the marker is committed, or null after the timeout
  void sendMarker(
      SimulatedHost from,
      PartitionId partition,
      Marker marker,
      Consumer<@Nullable Boolean> onAnswer) {
    network.<Boolean>call(
        from,
        partition,
        (node, reply) -> {
          world.tell(() -> node + ": gets " + marker + " for " + partition);
          OffsetsShell groups = groupCoordinator(node);
          if (DATA.contains(partition)) {
            node.writing.append(partition, markerRequest(marker, reply));
          } else if (groups == null) {
            reply.accept(false);
          } else {
            groups.mark(marker, reply);
          }
        },
        onAnswer);
  }

  Request markerRequest(Marker marker, Consumer<Boolean> onAnswer) {
    ByteBuffer bytes =
        MarkerBatch.build(
            marker.producer().id(),
            marker.producer().epoch(),
            marker.isCommit(),
            marker.coordinatorEpoch(),
            world.nowNanos() / World.MILLISECOND);
    return new Request(
        nextContent(),
        BatchInfo.of(bytes, 0),
        0,
        new AppendRole.AsMarker(marker.number()),
        answer -> {
          if (answer.equals(new Answer.Acked(WriterEffects.FORGOTTEN_OFFSET))) {
            history.count(TransactionCase.MARKER_SKIPPED);
          }
          onAnswer.accept(answer instanceof Answer.Acked);
        });
  }

  // ---- checks

  private void sealed(SegmentDescription segment, long endOffset) {
    committed(segment, endOffset);
    for (StoredBatch lost : clusterHistory.assigned(segment).tailMap(endOffset).values()) {
      if (lost.info().kind().isMarker()) {
        history.count(TransactionCase.MARKER_LOST_WITH_A_TAIL);
      }
    }
  }

  /// A high watermark or a seal has committed a segment up to an offset.
  void committed(SegmentDescription segment, long endOffset) {
    PartitionId partition = segment.partition();
    long from = committedEnds.getOrDefault(partition, 0L);
    if (from < endOffset) {
      committedEnds.put(partition, endOffset);
      clusterHistory
          .assigned(segment)
          .subMap(from, endOffset)
          .values()
          .forEach(batch -> committed(partition, batch));
    }
  }

  private void committed(PartitionId partition, StoredBatch batch) {
    long offset = batch.baseOffset();
    if (partition.equals(stateLog.partition)) {
      for (TransactionRecord record : stateLog.commit(batch)) {
        world.tell(() -> "committed: " + record);
        history.committed(record);
      }
    } else if (partition.equals(offsetsLog.partition)) {
      for (OffsetRecord record : offsetsLog.commit(batch)) {
        world.tell(() -> "committed: " + record);
        history.committed(partition, offset++, record);
      }
    } else {
      world.tell(() -> "committed in " + partition + ": " + batch);
      history.committed(partition, offset, batch.content(), batch.info());
    }
  }

  /// What is not finished after the faults have ended; empty when all is.
  ///
  /// Errors: [BrokenInvariant] when a transaction has outlived its timeout and a failover.
  public String unsettled() {
    TransactionEntry open = history.unfinished();
    if (open != null) {
      ClusterHistory.check(
          world.nowNanos() - lastFaultyTickNanos <= TIMEOUT_NANOS + FAILOVER_NANOS,
          "liveness",
          "a transaction hangs: %s",
          open);
      return "a transaction is open: " + open;
    }
    for (CommittedConsumer reader : readers) {
      // The reader gets there only if a last stable offset has.
      if (reader.position() < committedEnds.getOrDefault(reader.partition, 0L)) {
        return "the committed reader of " + reader.partition + " is at " + reader.position();
      }
    }
    return groupCoordinators.values().stream().anyMatch(OffsetsShell::isSettled)
        ? ""
        : "offsets are pending, or have no coordinator";
  }
}
