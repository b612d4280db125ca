package io.floe.security.guard;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.Reassignment;
import io.floe.api.admin.SchemaAdmin;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.admin.StoreUsage;
import io.floe.api.admin.StoredReplica;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSpec;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.UpgradeStatus;
import io.floe.api.admin.VerificationReport;
import io.floe.api.jobs.Jobs;
import io.floe.api.table.TableTarget;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.audit.AuditEvent.Outcome;
import io.floe.security.guard.Guard.Change;
import io.floe.security.guard.Guard.Check;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// An [Admin] that checks rights and audits changes. As in Kafka, DESCRIBE on the cluster shows its
/// reports with the names of all topics.
public final class GuardedAdmin implements Admin {
  private final Admin admin;
  private final Guard guard;
  private final Jobs jobs;

  public GuardedAdmin(Admin admin, Guard guard, Jobs jobs) {
    this.admin = admin;
    this.guard = guard;
    this.jobs = jobs;
  }

  @Override
  public SecurityAdmin security() {
    return new GuardedSecurityAdmin(admin.security(), guard);
  }

  @Override
  public SchemaAdmin schemas() {
    return new GuardedSchemaAdmin(admin.schemas(), guard);
  }

  @Override
  public TieringAdmin tiering() {
    return new GuardedTieringAdmin(admin.tiering(), guard);
  }

  @Override
  public CompactionAdmin compaction() {
    return new GuardedCompactionAdmin(admin.compaction(), guard);
  }

  // Topics

  @Override
  public CompletionStage<AdminResult> createTopic(
      Caller caller, TopicSpec topic, boolean validateOnly) {
    String detail =
        "partitions=%d replicationFactor=%d configs=%s"
            .formatted(
                topic.partitions(), topic.replicationFactor(), new TreeMap<>(topic.configs()));
    boolean isAllowed = guard.access().authorizeCreate(caller, topic.name());
    String target = ScheduleConfigs.TARGET.valueIn(topic.configs()).strip();
    Check create =
        Guard.check(isAllowed, caller, CREATE, ResourceType.TOPIC)
            .and(
                () ->
                    target.isEmpty()
                        ? Check.PASSED
                        : guard.need(caller, AclOperation.WRITE, Resource.topic(target)));
    return change(
        TableTarget.of(topic.configs()).needsClusterRight(null)
            ? create.and(() -> guard.needOnCluster(caller, ALTER))
            : create,
        new Change(caller, "create-topic", Resource.topic(topic.name()), validateOnly, detail),
        () -> admin.createTopic(caller, topic, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> deleteTopic(
      Caller caller, TopicId topic, boolean validateOnly) {
    return withName(
        caller,
        topic,
        resource ->
            change(
                guard.access().grants(caller, DELETE, Resource.CLUSTER)
                    ? Check.PASSED
                    : guard.need(caller, DELETE, resource),
                new Change(caller, "delete-topic", resource, validateOnly, ""),
                () -> admin.deleteTopic(caller, topic, validateOnly)));
  }

  @Override
  public CompletionStage<AdminResult> addPartitions(
      Caller caller,
      TopicId topic,
      int total,
      List<List<NodeId>> assignment,
      boolean validateOnly) {
    return withName(
        caller,
        topic,
        resource ->
            change(
                guard.need(caller, ALTER, resource),
                new Change(caller, "add-partitions", resource, validateOnly, "total=" + total),
                () -> admin.addPartitions(caller, topic, total, assignment, validateOnly)));
  }

  @Override
  public CompletionStage<AdminResult> alterTopic(
      Caller caller, TopicChange change, boolean validateOnly) {
    Integer factor = change.replicationFactor();
    TopicRecord topic = guard.metadata().topic(change.topic());
    // In Kafka only a reassignment changes the replication factor.
    boolean isResized = factor != null && (topic == null || factor != topic.replicationFactor());
    boolean needsCluster =
        isResized || TableTarget.of(topic, change.configs()).needsClusterRight(topic);
    String detail =
        "configs=" + describe(change.configs()) + (isResized ? " replicationFactor=" + factor : "");
    return withName(
        caller,
        change.topic(),
        resource -> {
          Check configs =
              isResized && change.configs().isEmpty()
                  ? Check.PASSED
                  : guard.need(caller, ALTER_CONFIGS, resource);
          return change(
              needsCluster ? configs.and(() -> guard.needOnCluster(caller, ALTER)) : configs,
              new Change(caller, "alter-topic", resource, validateOnly, detail),
              () -> admin.alterTopic(caller, pinned(caller, change, topic), validateOnly));
        });
  }

  /// Tools send a table's present settings again, which needs no right on the cluster. Such a
  /// change applies only to the version that was checked, or it could enable a table that is off by
  /// now.
  private TopicChange pinned(Caller caller, TopicChange change, @Nullable TopicRecord topic) {
    if (topic == null
        || !TableTarget.of(null, change.configs()).needsClusterRight(null)
        || guard.isExempt(caller)
        || guard.access().grants(caller, ALTER, Resource.CLUSTER)) {
      return change;
    }
    long expected =
        change.expectedVersion() == TopicChange.ANY_VERSION
            ? topic.version()
            : Math.min(change.expectedVersion(), topic.version());
    return new TopicChange(change.topic(), expected, change.configs(), change.replicationFactor());
  }

  @Override
  public CompletionStage<AdminResult> alterGroupConfigs(
      Caller caller, String group, List<ConfigUpdate> updates, boolean validateOnly) {
    Resource resource = Resource.group(group);
    return change(
        guard.need(caller, ALTER_CONFIGS, resource),
        new Change(caller, "alter-group", resource, validateOnly, "configs=" + describe(updates)),
        () -> admin.alterGroupConfigs(caller, group, updates, validateOnly));
  }

  @Override
  public CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(
      Caller caller, Map<PartitionId, Long> below) {
    if (caller.equals(Caller.NODE)) {
      // The node trims its internal topics all the time.
      return admin.deleteRecords(caller, below);
    }
    MetadataState state = guard.metadata();
    Map<PartitionId, Long> asked = new LinkedHashMap<>();
    Map<TopicId, String> names = new HashMap<>();
    Map<PartitionId, TrimResult> results = new LinkedHashMap<>();
    below.forEach(
        (id, offset) -> {
          TopicRecord topic = state.topic(id.topic());
          if (topic == null) {
            results.put(id, new TrimResult.NotWriter());
          } else {
            names.put(id.topic(), topic.name());
            asked.put(id, offset);
          }
        });
    return guard
        .needOnTopics(caller, DELETE, names.values().stream())
        .then(() -> admin.deleteRecords(caller, asked))
        .thenApply(
            done -> {
              done.forEach((id, result) -> recordDeletion(caller, id, result));
              results.putAll(done);
              return results;
            });
  }

  private void recordDeletion(Caller caller, PartitionId id, TrimResult result) {
    String detail = "partition=" + id.index();
    Change change = new Change(caller, "delete-records", guard.topic(id.topic()), false, detail);
    switch (result) {
      case TrimResult.Trimmed(long start) ->
          guard.record(change, Outcome.SUCCEEDED, detail + " logStartOffset=" + start);
      case TrimResult.Failed _ -> guard.record(change, Outcome.UNKNOWN, detail);
      case TrimResult.OutOfRange _, TrimResult.NotWriter _, TrimResult.NotAllowed _ ->
          guard.record(change, Outcome.FAILED, detail);
    }
  }

  // The cluster

  @Override
  public CompletionStage<AdminResult> alterBrokerSettings(
      Caller caller, @Nullable NodeId node, List<ConfigUpdate> updates, boolean validateOnly) {
    String detail = (node == null ? "" : "node=" + node + " ") + "configs=" + describe(updates);
    return change(
        guard.needOnCluster(caller, ALTER_CONFIGS),
        new Change(caller, "alter-broker-settings", Resource.CLUSTER, validateOnly, detail),
        () -> admin.alterBrokerSettings(caller, node, updates, validateOnly));
  }

  @Override
  public CompletionStage<ClusterView> cluster(Caller caller) {
    return report(caller, admin::cluster);
  }

  @Override
  public CompletionStage<AdminResult> changeCluster(
      Caller caller, ClusterChange change, NodeId node, boolean validateOnly) {
    String detail = "change=" + change + " node=" + node;
    return alterCluster(
        new Change(caller, "change-quorum", Resource.CLUSTER, validateOnly, detail),
        () -> admin.changeCluster(caller, change, node, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> setDraining(
      Caller caller, NodeId node, boolean isDraining, boolean validateOnly) {
    String operation = isDraining ? "start-draining" : "stop-draining";
    return alterCluster(
        new Change(caller, operation, Resource.CLUSTER, validateOnly, "node=" + node),
        () -> admin.setDraining(caller, node, isDraining, validateOnly));
  }

  @Override
  public CompletionStage<ClusterHealth> health(Caller caller) {
    return report(caller, admin::health);
  }

  /// A backup holds the verifiers of all passwords, so it is audited like a change.
  @Override
  public CompletionStage<Optional<MetadataBackup>> backupMetadata(Caller caller) {
    Change change = new Change(caller, "backup-metadata", Resource.CLUSTER, false, "");
    return guard
        .needSuperUser(caller, change.operation())
        .then(() -> admin.backupMetadata(caller))
        .thenApply(
            backup -> {
              guard.record(change, backup.isPresent() ? Outcome.SUCCEEDED : Outcome.FAILED, "");
              return backup;
            });
  }

  @Override
  public CompletionStage<UpgradeStatus> upgradeStatus(Caller caller) {
    return report(caller, admin::upgradeStatus);
  }

  @Override
  public CompletionStage<AdminResult> finalizeUpgrade(
      Caller caller, int level, boolean validateOnly) {
    return alterCluster(
        new Change(caller, "finalize-upgrade", Resource.CLUSTER, validateOnly, "level=" + level),
        () -> admin.finalizeUpgrade(caller, level, validateOnly));
  }

  @Override
  public CompletionStage<List<StoreUsage>> storeUsage(Caller caller) {
    return report(caller, admin::storeUsage);
  }

  // Segments and replicas

  @Override
  public CompletionStage<Optional<TopicSegments>> segments(Caller caller, String topic) {
    return guard
        .need(caller, DESCRIBE, Resource.topic(topic))
        .then(() -> admin.segments(caller, topic));
  }

  @Override
  public CompletionStage<List<StoredReplica>> replicas(Caller caller, List<SegmentId> segments) {
    if (guard.isExempt(caller) || guard.access().grants(caller, DESCRIBE, Resource.CLUSTER)) {
      return admin.replicas(caller, segments);
    }
    return jobs.run("admin", () -> visible(caller, segments))
        .thenCompose(visible -> admin.replicas(caller, visible));
  }

  /// Takes O(segments of the cluster).
  private List<SegmentId> visible(Caller caller, List<SegmentId> segments) {
    Set<SegmentId> wanted = new HashSet<>(segments);
    Set<SegmentId> visible = new HashSet<>();
    for (TopicRecord topic : guard.metadata().topics()) {
      List<SegmentId> own =
          topic.partitions().stream()
              .flatMap(partition -> partition.chain().stream())
              .map(SegmentRecord::id)
              .filter(wanted::contains)
              .toList();
      if (!own.isEmpty() && guard.mayDescribe(caller, topic.name())) {
        visible.addAll(own);
      }
    }
    return segments.stream().filter(visible::contains).toList();
  }

  /// Needs no right: it adds a flag to metadata that the listener has decided to show.
  @Override
  public boolean isLagging(Caller caller, SegmentRecord open, NodeId node) {
    return admin.isLagging(caller, open, node);
  }

  @Override
  public CompletionStage<AdminResult> assignReplicas(
      Caller caller,
      TopicId topic,
      Map<Integer, List<NodeId>> replicas,
      @Nullable Integer replicationFactor,
      boolean validateOnly) {
    String detail =
        "replicas="
            + replicas
            + (replicationFactor == null ? "" : " replicationFactor=" + replicationFactor);
    return alterCluster(
        new Change(caller, "assign-replicas", guard.topic(topic), validateOnly, detail),
        () -> admin.assignReplicas(caller, topic, replicas, replicationFactor, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> cancelReassignments(
      Caller caller, TopicId topic, Set<Integer> partitions, boolean validateOnly) {
    String detail = "partitions=" + new TreeSet<>(partitions);
    return alterCluster(
        new Change(caller, "cancel-reassignments", guard.topic(topic), validateOnly, detail),
        () -> admin.cancelReassignments(caller, topic, partitions, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> electPreferredLeaders(
      Caller caller, TopicId topic, Set<Integer> partitions, boolean validateOnly) {
    String detail = "partitions=" + new TreeSet<>(partitions);
    return alterCluster(
        new Change(caller, "elect-leaders", guard.topic(topic), validateOnly, detail),
        () -> admin.electPreferredLeaders(caller, topic, partitions, validateOnly));
  }

  @Override
  public CompletionStage<List<Reassignment>> reassignments(Caller caller) {
    return report(caller, admin::reassignments);
  }

  @Override
  public CompletionStage<List<PlannedMove>> planRebalance(Caller caller) {
    return report(caller, admin::planRebalance);
  }

  @Override
  public CompletionStage<AdminResult> moveLeader(
      Caller caller, PartitionId partition, SegmentId open, NodeId to, boolean validateOnly) {
    return alterCluster(
        ofPartition(caller, "move-leader", partition, validateOnly, "to=" + to),
        () -> admin.moveLeader(caller, partition, open, to, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> moveReplica(
      Caller caller,
      PartitionId partition,
      SegmentId open,
      NodeId from,
      NodeId to,
      boolean validateOnly) {
    return alterCluster(
        ofPartition(caller, "move-replica", partition, validateOnly, "from=" + from + " to=" + to),
        () -> admin.moveReplica(caller, partition, open, from, to, validateOnly));
  }

  @Override
  public CompletionStage<VerificationReport> verifyReplicas(
      Caller caller, String token, @Nullable TopicId topic) {
    Resource resource = topic == null ? Resource.CLUSTER : guard.topic(topic);
    Change change = new Change(caller, "verify-replicas", resource, false, "run=" + token);
    return guard
        .needOnCluster(caller, ALTER)
        .then(
            () ->
                guard.audited(
                    change,
                    () -> admin.verifyReplicas(caller, token, topic),
                    _ -> AdminResult.DONE));
  }

  @Override
  public CompletionStage<List<VerificationReport>> verifications(Caller caller) {
    return report(caller, admin::verifications);
  }

  @Override
  public CompletionStage<AdminResult> forceSeal(
      Caller caller,
      PartitionId partition,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly) {
    return change(
        guard.needSuperUser(caller, "force-seal"),
        ofPartition(caller, "force-seal", partition, validateOnly, "reason=" + reason),
        () -> admin.forceSeal(caller, partition, expected, reason, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> giveUp(
      Caller caller,
      PartitionId partition,
      Set<NodeId> lost,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly) {
    String detail = "lost=" + new TreeSet<>(lost) + " reason=" + reason;
    return change(
        guard.needSuperUser(caller, "give-up"),
        ofPartition(caller, "give-up", partition, validateOnly, detail),
        () -> admin.giveUp(caller, partition, lost, expected, reason, validateOnly));
  }

  private <T> CompletionStage<T> report(
      Caller caller, Function<Caller, CompletionStage<T>> report) {
    return guard.needOnCluster(caller, DESCRIBE).then(() -> report.apply(caller));
  }

  private CompletionStage<AdminResult> alterCluster(
      Change change, Supplier<CompletionStage<AdminResult>> operation) {
    return change(guard.needOnCluster(change.caller(), ALTER), change, operation);
  }

  private CompletionStage<AdminResult> change(
      Check check, Change change, Supplier<CompletionStage<AdminResult>> operation) {
    return check.then(() -> guard.audited(change, operation));
  }

  /// Refuses a topic whose name this node does not know. The metadata leader may know it, and would
  /// carry out an operation that no ACL was asked about.
  private CompletionStage<AdminResult> withName(
      Caller caller, TopicId topic, Function<Resource, CompletionStage<AdminResult>> operation) {
    TopicRecord known = guard.metadata().topic(topic);
    if (known != null) {
      return operation.apply(Resource.topic(known.name()));
    }
    return guard.isExempt(caller)
        ? operation.apply(guard.topic(topic))
        : CompletableFuture.completedStage(
            new AdminResult.Refused(AdminResult.Reason.UNKNOWN_TOPIC, "there is no such topic"));
  }

  private Change ofPartition(
      Caller caller, String operation, PartitionId id, boolean validateOnly, String detail) {
    return new Change(
        caller,
        operation,
        guard.topic(id.topic()),
        validateOnly,
        "partition=" + id.index() + " " + detail);
  }

  private static String describe(List<ConfigUpdate> updates) {
    return updates.stream()
        .map(each -> each.name() + "=" + Objects.requireNonNullElse(each.value(), "(default)"))
        .collect(Collectors.joining(", ", "{", "}"));
  }
}
