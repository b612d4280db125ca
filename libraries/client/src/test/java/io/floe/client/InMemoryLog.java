package io.floe.client;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.api.transaction.Transactions;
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
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A node's log in memory that keeps the contracts of [LogService] and [PartitionLog], counts what
/// it has given out, and can be told to misbehave within them. Its metadata is the real state
/// machine.
public final class InMemoryLog implements LogService, Log, AutoCloseable {
  private static final NodeId NODE = new NodeId(1);

  private final Metrics metrics = new Metrics();
  final AtomicInteger openSlices = new AtomicInteger();
  final AtomicInteger slicesClosedTwice = new AtomicInteger();
  final AtomicInteger openWaits = new AtomicInteger();
  final AtomicInteger producerIdsGiven = new AtomicInteger();
  final ExecutorService thread =
      Executors.newSingleThreadExecutor(
          runnable -> {
            Thread logThread = new Thread(runnable, "in-memory-log");
            logThread.setDaemon(true);
            return logThread;
          });

  private final AtomicLong nextProducerId = new AtomicLong(1000);
  private final Map<PartitionId, InMemoryPartition> partitions = new ConcurrentHashMap<>();
  private final List<Runnable> metadataWakes = new CopyOnWriteArrayList<>();
  private volatile MetadataState metadata = MetadataState.EMPTY;
  public final InMemoryGroups groups = new InMemoryGroups();
  final InMemoryTransactions transactions = groups.transactions;
  public volatile @Nullable HostPort nativeAddress;
  private final Map<NodeId, HostPort> neighbours = new ConcurrentHashMap<>();
  volatile boolean hasProducerIds = true;

  public InMemoryLog() {
    apply(new MetadataCommand.FoundCluster("test", FeatureLevel.HIGHEST));
    register(NODE);
  }

  private void register(NodeId node) {
    apply(
        new MetadataCommand.RegisterNode(
            new NodeRecord(
                node,
                new StoreIncarnation(6 + node.value()),
                new ProcessIncarnation(1),
                "127.0.0.1",
                9092,
                null)));
  }

  /// Another node that clients hear of.
  public void addNeighbour(NodeId node, HostPort address) {
    neighbours.put(node, address);
    register(node);
  }

  synchronized void apply(MetadataCommand command) {
    switch (MetadataMachine.decide(metadata, command)) {
      case Decision.Refused refused -> throw new IllegalStateException(refused.toString());
      case Decision.Accepted accepted -> {
        MetadataState next = metadata;
        for (MetadataEvent event : accepted.events()) {
          next = MetadataMachine.apply(next, event);
        }
        metadata = next;
      }
    }
    metadataWakes.forEach(Runnable::run);
  }

  public TopicId createTopic(String name, int count) {
    return createTopic(name, count, Map.of());
  }

  public TopicId createTopic(String name, int count, Map<String, String> configs) {
    return createTopic(new TopicId(UUID.randomUUID()), name, count, configs);
  }

  TopicId createTopic(TopicId id, String name, int count, Map<String, String> configs) {
    apply(new MetadataCommand.CreateTopic(id, name, count, 1, new TreeMap<>(configs)));
    serve(id, count);
    return id;
  }

  void addPartitions(String name, int count) {
    TopicRecord topic = topic(name);
    apply(new MetadataCommand.CreatePartitions(topic.id(), topic.partitions().size(), count));
    serve(topic.id(), count);
  }

  private void serve(TopicId topic, int count) {
    for (int i = 0; i < count; i++) {
      partitions.computeIfAbsent(new PartitionId(topic, i), id -> new InMemoryPartition(this, id));
    }
  }

  void deleteTopic(String name) {
    TopicId id = topic(name).id();
    apply(new MetadataCommand.DeleteTopic(id));
    for (InMemoryPartition partition : List.copyOf(partitions.values())) {
      if (partition.id().topic().equals(id)) {
        // Removed first, or a woken reader could find it and wait again.
        partitions.remove(partition.id());
        partition.wakeAll();
      }
    }
  }

  InMemoryPartition partition(String topic, int index) {
    return Objects.requireNonNull(partitions.get(new PartitionId(topic(topic).id(), index)));
  }

  /// Takes the partition away from this node, as a change of its writer would.
  InMemoryPartition unserve(String topic, int index) {
    InMemoryPartition gone = partition(topic, index);
    partitions.remove(gone.id());
    return gone;
  }

  void serveAgain(InMemoryPartition partition) {
    partitions.put(partition.id(), partition);
  }

  private TopicRecord topic(String name) {
    return Objects.requireNonNull(metadata.topic(name), name);
  }

  @Override
  public Log log() {
    return this;
  }

  @Override
  public boolean isLive(NodeId node) {
    return true;
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    return CompletableFuture.completedStage(true);
  }

  @Override
  public @Nullable PartitionReplica replica(Caller caller, PartitionId id) {
    return null;
  }

  @Override
  public void provideGroups(Groups provided) {
    throw new AssertionError("not used here");
  }

  @Override
  public Metrics metrics() {
    return metrics;
  }

  @Override
  public Security security() {
    return Security.TRUSTED;
  }

  @Override
  public PeerRpc peers() {
    throw new AssertionError("not used here");
  }

  @Override
  public NodeId nodeId() {
    return NODE;
  }

  @Override
  public MetadataState metadata() {
    return metadata;
  }

  @Override
  public void onMetadataChange(Runnable wake) {
    // Cannot be given back: only the server side of a node may use it.
    metadataWakes.add(wake);
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    HostPort address = neighbours.getOrDefault(node, nativeAddress);
    return address == null ? null : address.toString();
  }

  @Override
  public Groups groups() {
    return groups;
  }

  @Override
  public Transactions transactions() {
    return transactions;
  }

  @Override
  public Admin admin() {
    throw new AssertionError("the client uses no admin operation");
  }

  @Override
  public CompletionStage<Long> nextProducerId(Caller caller) {
    producerIdsGiven.incrementAndGet();
    return hasProducerIds
        ? CompletableFuture.supplyAsync(nextProducerId::getAndIncrement, thread)
        : CompletableFuture.failedFuture(new IllegalStateException("metadata is away"));
  }

  @Override
  public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
    return partitions.get(id);
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
