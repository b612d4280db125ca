package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.AppendTarget;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.KeyReadException;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.log.RackBytes;
import io.floe.api.log.ScheduleStatus;
import io.floe.api.log.SchemaValidation;
import io.floe.api.security.Access;
import io.floe.model.ClusterClock;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A [Log] whose partitions check their caller's rights. Trusted callers get the partitions
/// themselves.
public final class GuardedLog implements Log {
  private final Log log;
  private final Access access;

  public GuardedLog(Log log, Access access) {
    this.log = log;
    this.access = access;
  }

  @Override
  public @Nullable PartitionLog partition(Caller caller, PartitionId id) {
    PartitionLog partition = log.partition(caller, id);
    return partition == null ? null : guarded(caller, id, partition);
  }

  @Override
  public @Nullable PartitionReplica replica(Caller caller, PartitionId id) {
    PartitionReplica replica = log.replica(caller, id);
    if (replica == null) {
      return null;
    }
    PartitionLog guarded = guarded(caller, id, replica.log());
    return guarded == null ? null : new PartitionReplica(guarded, replica.quietNanos());
  }

  @Override
  public @Nullable AppendTarget relay(Caller caller, PartitionId id) {
    AppendTarget relay = log.relay(caller, id);
    TopicRecord topic = log.metadata().topic(id.topic());
    return relay == null || topic == null
        ? null
        : new GuardedAppends.Relay(
            relay, access, caller, Resource.topic(topic.name()), target(topic));
  }

  private static @Nullable Resource target(TopicRecord topic) {
    String name = ScheduleConfigs.target(topic);
    return name == null ? null : Resource.topic(name);
  }

  @Override
  public @Nullable ScheduleStatus schedule(Caller caller, PartitionId id) {
    return may(caller, AclOperation.DESCRIBE, id) ? log.schedule(caller, id) : null;
  }

  @Override
  public @Nullable KeyIndexStatus keyIndex(Caller caller, PartitionId id) {
    return may(caller, AclOperation.DESCRIBE, id) ? log.keyIndex(caller, id) : null;
  }

  @Override
  public CompletionStage<KeyPage> readKey(Caller caller, PartitionId id, KeyQuery query) {
    if (log.metadata().topic(id.topic()) == null) {
      return CompletableFuture.failedStage(KeyReadException.notLeader());
    }
    return Guard.check(
            may(caller, AclOperation.READ, id), caller, AclOperation.READ, ResourceType.TOPIC)
        .then(() -> log.readKey(caller, id, query));
  }

  private boolean may(Caller caller, AclOperation operation, PartitionId id) {
    TopicRecord topic = log.metadata().topic(id.topic());
    return topic != null && access.authorize(caller, operation, Resource.topic(topic.name()));
  }

  private @Nullable PartitionLog guarded(Caller caller, PartitionId id, PartitionLog partition) {
    if (caller.isTrusted()) {
      return partition;
    }
    TopicRecord topic = log.metadata().topic(id.topic());
    if (topic == null) {
      return null;
    }
    Resource resource = Resource.topic(topic.name());
    // An ACL can deny DESCRIBE to a caller that may read or write.
    boolean maySee =
        access.grants(caller, AclOperation.DESCRIBE, resource)
            || access.grants(caller, AclOperation.READ, resource)
            || access.grants(caller, AclOperation.WRITE, resource)
            || access.authorize(caller, AclOperation.DESCRIBE, resource);
    return maySee ? new GuardedPartition(partition, access, caller, resource, target(topic)) : null;
  }

  @Override
  public CompletionStage<Long> nextProducerId(Caller caller) {
    return Guard.check(
            access.authorizeProducerId(caller),
            caller,
            AclOperation.IDEMPOTENT_WRITE,
            ResourceType.CLUSTER)
        .then(() -> log.nextProducerId(caller));
  }

  @Override
  public NodeId nodeId() {
    return log.nodeId();
  }

  @Override
  public MetadataState metadata() {
    return log.metadata();
  }

  @Override
  public SchemaValidation schemaValidation() {
    return log.schemaValidation();
  }

  @Override
  public RackBytes rackBytes(TopicId topic) {
    return log.rackBytes(topic);
  }

  @Override
  public ClusterClock clock() {
    return log.clock();
  }

  @Override
  public LimitRefusals refusals() {
    return log.refusals();
  }

  @Override
  public void onMetadataChange(Runnable listener) {
    log.onMetadataChange(listener);
  }

  @Override
  public CompletionStage<Boolean> awaitMetadata(NodeId node) {
    return log.awaitMetadata(node);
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
  public @Nullable NodeRecord leader(MetadataState state, PartitionRecord partition) {
    return log.leader(state, partition);
  }

  @Override
  public @Nullable String nativeAddress(NodeId node) {
    return log.nativeAddress(node);
  }
}
