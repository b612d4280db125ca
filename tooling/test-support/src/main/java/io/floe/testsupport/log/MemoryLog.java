package io.floe.testsupport.log;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.api.security.Security;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.transaction.ProducerIdentity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A node in memory: the real metadata state machine, and a [MemoryPartition] for each partition
/// that [#NODE] leads. What a real node does on its own threads happens on one thread here.
///
/// It has no [Admin] and no coordinators; subclasses add those that their tests need.
public class MemoryLog implements LogService, Log, AutoCloseable {
  public static final NodeId NODE = new NodeId(7);

  /// The address of the native listener of each node that is no neighbour.
  public volatile @Nullable HostPort nativeAddress;

  /// Whether [#nextProducerId] succeeds.
  public volatile boolean hasProducerIds = true;

  public final AtomicInteger producerIdsGiven = new AtomicInteger();

  final AtomicInteger openSlices = new AtomicInteger();
  final AtomicInteger slicesClosedTwice = new AtomicInteger();
  final AtomicInteger unclosedWaits = new AtomicInteger();
  final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("memory-log").factory());

  private final Jobs jobs = new Jobs(Thread.ofVirtual().factory());
  private final Metrics metrics = new Metrics();
  private final LimitRefusals refusals = new LimitRefusals();
  private final Map<PartitionId, MemoryPartition> partitions = new ConcurrentHashMap<>();
  private final CopyOnWriteArrayList<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final AtomicLong producerIds = new AtomicLong(1000);
  private volatile MetadataState state = MetadataState.EMPTY;
  private volatile boolean isServing = true;
  private volatile Set<NodeId> silent = Set.of();
  private volatile Set<NodeId> down = Set.of();
  private volatile Set<NodeId> cutOffFrom = Set.of();
  private volatile CompletionStage<Boolean> shown = CompletableFuture.completedStage(true);
  private final Map<PartitionId, PartitionReplica> copies = new ConcurrentHashMap<>();
  private volatile Groups groups = Groups.NONE;
  private final Map<PeerService, PeerRpc.Handler> handlers = new ConcurrentHashMap<>();
  private final Map<NodeId, HostPort> neighbours = new ConcurrentHashMap<>();
  private final Set<PartitionId> unserved = ConcurrentHashMap.newKeySet();

  public MemoryLog() {
    this(FeatureLevel.HIGHEST);
  }

  public MemoryLog(FeatureLevel level) {
    MetadataCommand found = new MetadataCommand.FoundCluster("test-cluster", level);
    state = next(state, (Decision.Accepted) MetadataMachine.decide(state, found));
  }

  private static MetadataState next(MetadataState state, Decision.Accepted accepted) {
    MetadataState next = state;
    for (MetadataEvent event : accepted.events()) {
      next = MetadataMachine.apply(next, event);
    }
    return next;
  }

  /// The node's one thread.
  protected final Executor executor() {
    return thread;
  }

  @Override
  public LimitRefusals refusals() {
    return refusals;
  }

  /// The limits that have refused a request.
  public List<Limit> limitsReached() {
    List<String> findings = refusals.findings().stream().map(each -> each.what()).toList();
    return Stream.of(Limit.values())
        .filter(limit -> findings.stream().anyMatch(what -> what.startsWith(limit.title() + " ")))
        .toList();
  }

  public void register(NodeId node, String host, int port) {
    register(node, host, port, null);
  }

  public void register(NodeId node, String host, int port, @Nullable String rack) {
    apply(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                node,
                new StoreIncarnation(100 + node.value()),
                new ProcessIncarnation(1),
                host,
                port,
                rack)));
  }

  /// Registers another node, with the address of its native listener.
  public void addNeighbour(NodeId node, HostPort address) {
    neighbours.put(node, address);
    register(node, "127.0.0.1", 9092);
  }

  public TopicRecord create(String name, int count) {
    return create(name, count, Map.of());
  }

  public TopicRecord create(String name, int count, Map<String, String> configs) {
    return create(new TopicId(UUID.randomUUID()), name, count, configs);
  }

  public TopicRecord create(TopicId id, String name, int count, Map<String, String> configs) {
    require(new MetadataCommand.CreateTopic(id, name, count, 1, new TreeMap<>(configs)));
    return topic(name);
  }

  /// Raises the number of a topic's partitions to `count`.
  public void addPartitions(String name, int count) {
    TopicRecord topic = topic(name);
    require(new MetadataCommand.CreatePartitions(topic.id(), topic.partitions().size(), count));
  }

  public void deleteTopic(String name) {
    require(new MetadataCommand.DeleteTopic(topic(name).id()));
  }

  /// Seals the open segment of a partition with damage in it, as a restart does that finds some.
  public void sealDamaged(String topic, int index, long endOffset) {
    TopicRecord record = topic(topic);
    SegmentRecord open = record.partitions().get(index).last();
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    new PartitionId(record.id(), index),
                    open.id(),
                    0,
                    endOffset,
                    0,
                    true,
                    open.replicas(),
                    false,
                    open.writer(),
                    open.replicas(),
                    open.ackQuorum()))));
  }

  public TopicRecord topic(String name) {
    TopicRecord topic = state.topic(name);
    if (topic == null) {
      throw new IllegalArgumentException("no topic " + name);
    }
    return topic;
  }

  /// The partition, served or not.
  public MemoryPartition memory(String topic, int index) {
    MemoryPartition partition = partitions.get(new PartitionId(topic(topic).id(), index));
    if (partition == null) {
      throw new IllegalArgumentException("no partition " + topic + "-" + index);
    }
    return partition;
  }

  /// The partition, served or not; null if this node does not lead it.
  public final @Nullable MemoryPartition memory(PartitionId id) {
    return partitions.get(id);
  }

  /// Whether [#partition] gives out partitions, or none: like a node that is starting.
  public void serve(boolean serving) {
    isServing = serving;
  }

  /// Takes one partition away from this node, as a change of its leader would.
  public MemoryPartition unserve(String topic, int index) {
    MemoryPartition partition = memory(topic, index);
    unserved.add(partition.id());
    return partition;
  }

  public void serveAgain(MemoryPartition partition) {
    unserved.remove(partition.id());
  }

  /// Slices that were read and are not closed.
  public int openSlices() {
    return openSlices.get();
  }

  public int slicesClosedTwice() {
    return slicesClosedTwice.get();
  }

  /// Waits that are neither woken nor closed.
  public int openWaits() {
    return partitions.values().stream().mapToInt(MemoryPartition::openWaits).sum();
  }

  /// Waits that are not closed, whether they were woken or not.
  public int unclosedWaits() {
    return unclosedWaits.get();
  }

  /// Applies a command that must be accepted.
  public void require(MetadataCommand command) {
    if (apply(command) instanceof CommandResult.Refused(var refusal)) {
      throw new IllegalArgumentException(refusal.message());
    }
  }

  public synchronized CommandResult apply(MetadataCommand command) {
    return switch (MetadataMachine.decide(state, command)) {
      case Decision.Refused refused -> new CommandResult.Refused(refused.refusal());
      case Decision.Accepted accepted -> {
        MetadataState next = next(state, accepted);
        open(next);
        state = next;
        dropDeleted();
        listeners.forEach(Runnable::run);
        yield new CommandResult.Applied(next.version());
      }
    };
  }

  private void open(MetadataState next) {
    for (TopicRecord topic : next.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        if (partition.last().writer().node().equals(NODE)) {
          partitions.computeIfAbsent(
              new PartitionId(topic.id(), partition.index()),
              id -> new MemoryPartition(this, id, partition.last().epoch()));
        }
      }
    }
  }

  private void dropDeleted() {
    for (MemoryPartition partition : List.copyOf(partitions.values())) {
      if (state.topic(partition.id().topic()) == null) {
        // Removed first, or a woken reader could find it again.
        partitions.remove(partition.id());
        partition.delete();
      }
    }
  }

  /// Runs a transactional append if the coordinator confirms it, or throws `TransactionException`.
  void inTransaction(
      TransactionalWrite write,
      ProducerIdentity producer,
      MemoryPartition partition,
      Runnable append) {
    append.run();
  }

  @Override
  public Admin admin() {
    throw new AssertionError("this log has no admin operations");
  }

  @Override
  public Log log() {
    return this;
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    HostPort address = neighbours.getOrDefault(node, nativeAddress);
    return address == null ? null : address.toString();
  }

  @Override
  public NodeId nodeId() {
    return NODE;
  }

  @Override
  public MetadataState metadata() {
    return state;
  }

  @Override
  public void onMetadataChange(Runnable wake) {
    listeners.add(wake);
  }

  @Override
  public CompletionStage<Long> nextProducerId(Caller caller) {
    producerIdsGiven.incrementAndGet();
    return hasProducerIds
        ? CompletableFuture.supplyAsync(producerIds::getAndIncrement, thread)
        : CompletableFuture.failedFuture(new IllegalStateException("metadata is away"));
  }

  /// Nodes that do not seem to be up.
  public void down(NodeId... nodes) {
    down = Set.of(nodes);
  }

  @Override
  public boolean isLive(NodeId node) {
    return !down.contains(node) && !cutOffFrom.contains(node);
  }

  /// Nodes that serve their clients, and that this node cannot reach.
  public void cutOffFrom(NodeId... nodes) {
    cutOffFrom = Set.of(nodes);
  }

  @Override
  public boolean isServing(NodeId node) {
    return isLive(node) || cutOffFrom.contains(node);
  }

  /// Nodes that are down, and have not closed their connections.
  public void silence(NodeId... nodes) {
    silent = Set.of(nodes);
    down(nodes);
  }

  @Override
  public boolean isSilent(NodeId node) {
    return silent.contains(node);
  }

  @Override
  public boolean isCutOff() {
    return !cutOffFrom.isEmpty();
  }

  /// From now on another node has a replica of the partition, which this node goes on writing.
  public void replicate(String topic, int index, NodeId other) {
    TopicRecord record = topic(topic);
    SegmentRecord open = record.partitions().get(index).last();
    MemoryPartition partition = memory(topic, index);
    NodeRecord node = state.node(other);
    if (node == null) {
      throw new IllegalArgumentException("no node " + other);
    }
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    new PartitionId(record.id(), index),
                    open.id(),
                    0,
                    partition.logEndOffset(),
                    0,
                    false,
                    open.replicas(),
                    true,
                    open.writer(),
                    List.of(open.replicas().get(0), node.replica()),
                    2))));
  }

  /// Another node writes the partition from now on, and this node's copy of it can be read.
  ///
  /// @param quiet how long ago the copy heard of its writer
  public void handOver(String topic, int index, NodeId writer, Duration quiet) {
    TopicRecord record = topic(topic);
    PartitionId id = new PartitionId(record.id(), index);
    SegmentRecord open = record.partitions().get(index).last();
    MemoryPartition partition = memory(topic, index);
    NodeRecord node = state.node(writer);
    if (node == null) {
      throw new IllegalArgumentException("no node " + writer);
    }
    List<ReplicaId> replicas = List.of(node.replica(), open.replicas().get(0));
    require(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    id,
                    open.id(),
                    0,
                    partition.logEndOffset(),
                    0,
                    false,
                    open.replicas(),
                    false,
                    node.writer(),
                    replicas,
                    replicas.size()))));
    partitions.remove(id);
    partition.depose();
    partition.newEpoch(topic(topic).partitions().get(index).last().epoch());
    copies.put(id, new PartitionReplica(partition, quiet.toNanos()));
  }

  /// The node that writes the partition goes on alone, without the copy here.
  public void dropCopy(String topic, int index) {
    PartitionId id = new PartitionId(topic(topic).id(), index);
    SegmentRecord open = topic(topic).partitions().get(index).last();
    apply(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    id,
                    open.id(),
                    0,
                    open.baseOffset() + 1,
                    0,
                    false,
                    open.replicas(),
                    true,
                    open.writer(),
                    List.of(open.replicas().get(0)),
                    1))));
    copies.remove(id);
  }

  @Override
  public @Nullable PartitionReplica replica(Caller caller, PartitionId id) {
    return copies.get(id);
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    return shown;
  }

  /// What [#awaitMetadata] answers from now on.
  public void shown(CompletionStage<Boolean> answer) {
    shown = answer;
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public Transactions transactions() {
    throw new AssertionError("this log has no transaction coordinator");
  }

  @Override
  public void provideGroups(Groups provided) {
    groups = provided;
  }

  @Override
  public Jobs jobs() {
    return jobs;
  }

  @Override
  public Metrics metrics() {
    return metrics;
  }

  @Override
  public Security security() {
    return Security.TRUSTED;
  }

  /// This node's handlers answer for every node.
  @Override
  public PeerRpc peers() {
    return new PeerRpc() {
      @Override
      public CompletionStage<ByteBuffer> call(
          NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
        CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
        PeerRpc.Handler handler = handlers.get(service);
        if (handler == null) {
          answer.completeExceptionally(new PeerRpcException("nobody answers", true));
        } else {
          handler.onCall(NODE, request, answer::complete);
        }
        return answer;
      }

      @Override
      public void serve(PeerService service, Handler handler) {
        handlers.put(service, handler);
      }
    };
  }

  @Override
  public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
    return isServing && !unserved.contains(id) ? partitions.get(id) : null;
  }

  @Override
  public void close() {
    thread.shutdownNow();
    var _ = jobs.close(Duration.ofMillis(500));
  }

  /// Changes the metadata, and leaves its listeners behind until the next change.
  public void withoutListeners(Runnable change) {
    List<Runnable> all = List.copyOf(listeners);
    listeners.clear();
    try {
      change.run();
    } finally {
      listeners.addAll(all);
    }
  }
}
