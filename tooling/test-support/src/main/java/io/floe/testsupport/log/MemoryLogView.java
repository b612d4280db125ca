package io.floe.testsupport.log;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.api.transaction.Transactions;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The cluster of a [MemoryLog] as one of its nodes sees it. All nodes share the metadata and the
/// coordinators, and only [MemoryLog#NODE] leads partitions.
public class MemoryLogView implements LogService, Log {
  private final MemoryLog log;
  private final NodeId self;
  private final Metrics metrics = new Metrics();
  private final Map<PartitionId, PartitionReplica> replicas = new ConcurrentHashMap<>();

  public MemoryLogView(MemoryLog log, NodeId self) {
    this.log = log;
    this.self = self;
  }

  /// Gives this node an empty follower replica of a partition, which the test fills.
  public MemoryPartition follow(String topic, int index) {
    MemoryPartition leader = log.memory(topic, index);
    MemoryPartition follower = new MemoryPartition(log, leader.id(), leader.epoch());
    follower.depose();
    replicas.put(leader.id(), new PartitionReplica(follower, 0));
    return follower;
  }

  @Override
  public NodeId nodeId() {
    return self;
  }

  @Override
  public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
    return self.equals(MemoryLog.NODE) ? log.partition(caller, id) : null;
  }

  @Override
  public @Nullable PartitionReplica replica(Caller caller, PartitionId id) {
    return replicas.get(id);
  }

  @Override
  public Log log() {
    return this;
  }

  @Override
  public Jobs jobs() {
    return log.jobs();
  }

  @Override
  public Metrics metrics() {
    return metrics;
  }

  @Override
  public void provideGroups(Groups groups) {
    throw new UnsupportedOperationException("the log has the group coordinator");
  }

  @Override
  public Groups groups() {
    return log.groups();
  }

  @Override
  public Transactions transactions() {
    return log.transactions();
  }

  @Override
  public Admin admin() {
    return log.admin();
  }

  @Override
  public Security security() {
    return log.security();
  }

  @Override
  public PeerRpc peers() {
    return log.peers();
  }

  @Override
  public MetadataState metadata() {
    return log.metadata();
  }

  @Override
  public boolean isServing(NodeId node) {
    return log.isServing(node);
  }

  @Override
  public boolean isSilent(NodeId node) {
    return log.isSilent(node);
  }

  @Override
  public boolean isCutOff() {
    return log.isCutOff();
  }

  @Override
  public boolean isLive(NodeId node) {
    return log.isLive(node);
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    return log.awaitMetadata(node);
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    return log.nativeAddress(node);
  }

  @Override
  public CompletionStage<Long> nextProducerId(Caller caller) {
    return log.nextProducerId(caller);
  }

  @Override
  public void onMetadataChange(Runnable wake) {
    log.onMetadataChange(wake);
  }
}
