package io.floe.api.admin;

import io.floe.api.Caller;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Admin operations on topics, segments and the cluster. Any node accepts them, except where a
/// method refers to "this node".
///
/// With `validateOnly`, an operation checks its arguments against this node's metadata and changes
/// nothing. Reports show this node's view, which may be a few seconds old.
///
/// Thread-safety: any thread; no method blocks. Errors: a refusal is a result. The stage of a
/// change fails only when its outcome is unknown. Any stage fails with `AccessDeniedException` if
/// the caller lacks a right, and then nothing was changed.
public interface Admin {
  /// Stands for the high watermark in [#deleteRecords].
  long HIGH_WATERMARK = -1;

  /// The operations on users, ACLs and quotas.
  SecurityAdmin security();

  /// The state of log compaction, and passes on request.
  CompactionAdmin compaction();

  /// The object store: its state, its verification, and the pins of restored clusters.
  TieringAdmin tiering();

  /// The state of the schema registry.
  SchemaAdmin schemas();

  // Topics

  /// Creates a topic, and completes when the live nodes know it. Only [Caller#NODE] may create an
  /// internal topic.
  CompletionStage<AdminResult> createTopic(Caller caller, TopicSpec topic, boolean validateOnly);

  /// Deletes a topic with its records. Internal topics cannot be deleted.
  CompletionStage<AdminResult> deleteTopic(Caller caller, TopicId topic, boolean validateOnly);

  /// Raises the number of a topic's partitions to `total`. Internal topics cannot grow.
  ///
  /// @param assignment the preferred replicas of each new partition; empty for automatic placement
  CompletionStage<AdminResult> addPartitions(
      Caller caller, TopicId topic, int total, List<List<NodeId>> assignment, boolean validateOnly);

  /// Changes a topic's configs or replication factor, all or nothing.
  CompletionStage<AdminResult> alterTopic(Caller caller, TopicChange change, boolean validateOnly);

  /// Stores configs of a consumer group, which need not exist. The group coordinator defines their
  /// names and values; this method checks only their number and size.
  CompletionStage<AdminResult> alterGroupConfigs(
      Caller caller, String group, List<ConfigUpdate> updates, boolean validateOnly);

  /// Deletes the oldest records of partitions that this node writes. Only [Caller#NODE] may delete
  /// from an internal topic. The stage fails only if the caller may not delete from every topic.
  ///
  /// @param below the first offset to keep in each partition, or [#HIGH_WATERMARK]
  CompletionStage<Map<PartitionId, TrimResult>> deleteRecords(
      Caller caller, Map<PartitionId, Long> below);

  // The cluster

  /// Changes broker settings, all or nothing, and completes when the live nodes have applied them.
  /// A changed topic default applies to existing topics too, and can delete their records.
  ///
  /// @param node null for the whole cluster
  /// @param updates by the names that `BrokerSettingRules` defines
  CompletionStage<AdminResult> alterBrokerSettings(
      Caller caller, @Nullable NodeId node, List<ConfigUpdate> updates, boolean validateOnly);

  /// Describes the metadata quorum.
  CompletionStage<ClusterView> cluster(Caller caller);

  /// Changes the members or the leader of the metadata quorum. Validation cannot tell whether an
  /// observer has caught up, which the leader decides at the moment of the change.
  CompletionStage<AdminResult> changeCluster(
      Caller caller, ClusterChange change, NodeId node, boolean validateOnly);

  /// Starts or stops moving all leaders and replicas off a node.
  CompletionStage<AdminResult> setDraining(
      Caller caller, NodeId node, boolean isDraining, boolean validateOnly);

  /// Reports what is wrong with the cluster, and which nodes are safe to stop.
  CompletionStage<ClusterHealth> health(Caller caller);

  /// Copies the metadata, with every change that completed before the call. Empty if no leader of
  /// the metadata quorum confirms that this node is up to date.
  CompletionStage<Optional<MetadataBackup>> backupMetadata(Caller caller);

  /// Reports the feature level and asks every node which levels it supports. Takes two seconds if a
  /// node is silent.
  CompletionStage<UpgradeStatus> upgradeStatus(Caller caller);

  /// Raises the feature level, for good. Refused unless every node is up and supports the level.
  /// Succeeds if the cluster is at this level already.
  CompletionStage<AdminResult> finalizeUpgrade(Caller caller, int level, boolean validateOnly);

  /// Measures each directory of this node's store. The stage fails if a file system does not
  /// answer.
  CompletionStage<List<StoreUsage>> storeUsage(Caller caller);

  // Segments and replicas

  /// Lists the newest segments of each partition; empty if there is no such topic.
  CompletionStage<Optional<TopicSegments>> segments(Caller caller, String topic);

  /// Describes this node's replicas of some segments, leaving out those that it does not have.
  CompletionStage<List<StoredReplica>> replicas(Caller caller, List<SegmentId> segments);

  /// Whether the writer of an open segment has reported that a node's replica lags. This is the
  /// only synchronous method: it is a lookup in memory, which a metadata response makes for each
  /// replica.
  boolean isLagging(Caller caller, SegmentRecord open, NodeId node);

  /// Sets the preferred replicas of partitions, all or none. Segments then move in the background.
  ///
  /// @param replicas by partition index, the leader first; an empty list restores automatic
  ///   placement
  /// @param replicationFactor the topic's from now on; null keeps the present one
  CompletionStage<AdminResult> assignReplicas(
      Caller caller,
      TopicId topic,
      Map<Integer, List<NodeId>> replicas,
      @Nullable Integer replicationFactor,
      boolean validateOnly);

  /// Restores the assignments that partitions had before their unfinished reassignments.
  CompletionStage<AdminResult> cancelReassignments(
      Caller caller, TopicId topic, Set<Integer> partitions, boolean validateOnly);

  /// Asks the preferred leaders of partitions to take over now. Completes when the request is
  /// stored; the metadata shows whether it succeeds.
  CompletionStage<AdminResult> electPreferredLeaders(
      Caller caller, TopicId topic, Set<Integer> partitions, boolean validateOnly);

  /// Lists the partitions whose replicas are being added or moved by a reassignment, repair,
  /// draining or a changed replication factor.
  CompletionStage<List<Reassignment>> reassignments(Caller caller);

  /// Plans the moves that would spread leaders and open replicas as evenly as possible.
  CompletionStage<List<PlannedMove>> planRebalance(Caller caller);

  /// Asks this node, the writer of an open segment, to roll it to another writer. Completes when
  /// the request is accepted; the metadata shows whether it succeeds.
  CompletionStage<AdminResult> moveLeader(
      Caller caller, PartitionId partition, SegmentId open, NodeId to, boolean validateOnly);

  /// Like [#moveLeader], but the next segment has a replica on `to` instead of `from`.
  CompletionStage<AdminResult> moveReplica(
      Caller caller,
      PartitionId partition,
      SegmentId open,
      NodeId from,
      NodeId to,
      boolean validateOnly);

  /// Starts to verify this node's sealed replicas. Damaged ones are repaired from other nodes.
  ///
  /// @param token names the run in [#verifications]; a known token starts nothing
  /// @param topic null for all topics
  CompletionStage<VerificationReport> verifyReplicas(
      Caller caller, String token, @Nullable TopicId topic);

  /// Reports this node's latest verification runs, oldest first.
  CompletionStage<List<VerificationReport>> verifications(Caller caller);

  /// Seals a partition's open segment without its recovery quorum. Acknowledged records may be
  /// lost. Completes when this node has started the seal; the metadata shows how it ends.
  ///
  /// @param expected the open segment, or null for any. Another one is a conflict
  /// @param reason not empty; stored with the gap
  CompletionStage<AdminResult> forceSeal(
      Caller caller,
      PartitionId partition,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly);

  /// Removes the sealed segments whose replicas were all on lost nodes or lost stores. Their
  /// records are lost. A segment with a replica on a live node stays.
  ///
  /// @param expected the newest segment to remove, or null for any. Another one is a conflict
  /// @param reason not empty; stored with the gap
  CompletionStage<AdminResult> giveUp(
      Caller caller,
      PartitionId partition,
      Set<NodeId> lost,
      @Nullable SegmentId expected,
      String reason,
      boolean validateOnly);
}
