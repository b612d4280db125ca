package io.floe.consensus.metadata.core;

import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.RemoteSegment.Uploaded;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.WriterId;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// A proposed change of the metadata. Every command says what it expects to find, so that one that
/// arrives twice or late is refused instead of applied to something else.
public sealed interface MetadataCommand
    permits MetadataCommand.FoundCluster,
        MetadataCommand.RaiseFeatureLevel,
        MetadataCommand.RegisterNode,
        MetadataCommand.UnregisterNode,
        MetadataCommand.CreateTopic,
        MetadataCommand.DeleteTopic,
        MetadataCommand.CreatePartitions,
        MetadataCommand.AlterTopicConfigs,
        MetadataCommand.AssignReplicas,
        MetadataCommand.CancelReassignments,
        MetadataCommand.ElectPreferredLeaders,
        MetadataCommand.AlterGroupConfigs,
        MetadataCommand.AlterBrokerSettings,
        MetadataCommand.DeclareTopicDefaults,
        MetadataCommand.SealAndOpen,
        MetadataCommand.BeginSeal,
        MetadataCommand.BeginSeals,
        MetadataCommand.ReplaceReplica,
        MetadataCommand.ForceSeal,
        MetadataCommand.GiveUpSegments,
        MetadataCommand.TrimPartitions,
        MetadataCommand.SetDraining,
        MetadataCommand.AllocateProducerIds,
        MetadataCommand.SecurityCommand,
        MetadataCommand.CompactionCommand,
        MirrorCommand,
        TableCommand,
        SchemaCommand,
        TieringCommand {

  /// Gives the cluster its identity: the first command of a metadata log, once.
  ///
  /// @param clusterId 1 to 64 of `A-Z a-z 0-9 _ -`, drawn by whoever proposes
  /// @param level at which the cluster starts
  record FoundCluster(String clusterId, FeatureLevel level) implements MetadataCommand {
    /// At the first level, as entries before version 7 mean it.
    public FoundCluster(String clusterId) {
      this(clusterId, FeatureLevel.INITIAL);
    }
  }

  /// Raises the feature level. It changes nothing if the cluster has this level or a higher one.
  ///
  /// @param supporters the processes that reported support for the level. The command is refused
  ///   unless they include every registered process: a node that restarted after its report may run
  ///   an older release
  record RaiseFeatureLevel(FeatureLevel level, List<Supporter> supporters)
      implements MetadataCommand {
    public RaiseFeatureLevel {
      supporters = List.copyOf(supporters);
    }

    /// With every process that is registered in `state` as a supporter.
    public static RaiseFeatureLevel supportedByAll(MetadataState state, FeatureLevel level) {
      return new RaiseFeatureLevel(level, state.nodes().stream().map(Supporter::of).toList());
    }

    /// One process of a node.
    public record Supporter(ReplicaId replica, ProcessIncarnation process) {
      public static Supporter of(NodeRecord node) {
        return new Supporter(node.replica(), node.process());
      }
    }
  }

  /// Registers a node's new life, or a new node. Whether it drains stays as it was: the flag of the
  /// record counts only for a new node.
  ///
  /// A command may be late by more than a life. Without `former` one of a store that was wiped
  /// since would take the node back from the store that is there now, and a sealer would count what
  /// the live store holds as lost.
  ///
  /// @param former the store that the proposer saw the node registered with, its own if none:
  ///   refused when it is a third one by now. Null in entries of versions 1 and 2, which replace
  ///   any
  record RegisterNode(NodeRecord node, @Nullable StoreIncarnation former)
      implements MetadataCommand {
    /// Of a new node, or of one that still has its store.
    public RegisterNode(NodeRecord node) {
      this(node, node.store());
    }

    /// Over what is known of the node.
    public static RegisterNode over(@Nullable NodeRecord known, NodeRecord own) {
      return new RegisterNode(own, known == null ? own.store() : known.store());
    }
  }

  /// Forgets a node for good. Refused while it writes or holds a segment.
  record UnregisterNode(NodeId node) implements MetadataCommand {}

  /// Creates a topic. Whoever proposes draws the id, so that the state machine stays deterministic;
  /// it assigns segment ids and epochs and places the first segments on the registered nodes
  /// itself.
  ///
  /// @param replicationFactor wished copies; lowered, visibly, to the number of registered nodes
  ///   that do not drain
  /// @param placing how the first segments are placed
  record CreateTopic(
      TopicId id,
      String name,
      int partitions,
      int replicationFactor,
      SortedMap<String, String> configs,
      Placing placing)
      implements MetadataCommand {
    public CreateTopic(
        TopicId id,
        String name,
        int partitions,
        int replicationFactor,
        SortedMap<String, String> configs) {
      this(id, name, partitions, replicationFactor, configs, Placing.SPREAD);
    }
  }

  /// How first segments are placed.
  ///
  /// @param avoid nodes that the proposer believes to be down: they get a copy only when without
  ///   them the ack quorum would not be reached. A wish, never a quorum's business
  /// @param assigned the preferred replicas of each new partition; empty for automatic placement
  record Placing(PlacementRule rule, List<NodeId> avoid, List<List<NodeId>> assigned) {
    /// As entries of the first version mean it.
    public static final Placing IN_TURN = new Placing(PlacementRule.IN_TURN, List.of());

    public static final Placing SPREAD = new Placing(PlacementRule.SPREAD, List.of());

    public Placing {
      avoid = List.copyOf(avoid);
      assigned = assigned.stream().map(List::copyOf).toList();
      if (rule == PlacementRule.IN_TURN && !(avoid.isEmpty() && assigned.isEmpty())) {
        throw new IllegalArgumentException("the first rule neither avoids nor prefers nodes");
      }
    }

    public Placing(PlacementRule rule, List<NodeId> avoid) {
      this(rule, avoid, List.of());
    }

    /// The same with preferred replicas.
    public Placing preferring(List<List<NodeId>> replicas) {
      return new Placing(rule, avoid, replicas);
    }

    /// Spread, avoiding nodes.
    public static Placing avoiding(List<NodeId> nodes) {
      return new Placing(PlacementRule.SPREAD, nodes);
    }
  }

  record DeleteTopic(TopicId id) implements MetadataCommand {}

  /// Raises the number of partitions.
  ///
  /// @param expectedPartitions how many the proposer saw
  record CreatePartitions(TopicId id, int expectedPartitions, int partitions, Placing placing)
      implements MetadataCommand {
    public CreatePartitions(TopicId id, int expectedPartitions, int partitions) {
      this(id, expectedPartitions, partitions, Placing.SPREAD);
    }
  }

  /// Sets (value) and unsets (null value) configs of a topic, and says how many copies it is to
  /// have from now on; all or nothing. The copies themselves follow: the planners of repairs and
  /// rolls compare what there is with the wish.
  ///
  /// @param expectedVersion the topic's version that the proposer saw, or -1 for any
  /// @param replicationFactor wished copies, as of [CreateTopic]; null leaves them as they are
  record AlterTopicConfigs(
      TopicId id,
      long expectedVersion,
      List<ConfigChange> changes,
      @Nullable Integer replicationFactor)
      implements MetadataCommand {
    public AlterTopicConfigs {
      changes = List.copyOf(changes);
    }

    public AlterTopicConfigs(TopicId id, long expectedVersion, List<ConfigChange> changes) {
      this(id, expectedVersion, changes, null);
    }
  }

  /// Sets the preferred replicas of partitions, which starts a reassignment of those that are not
  /// there yet.
  ///
  /// @param replicas by partition index; an empty list restores automatic placement
  /// @param replicationFactor the topic's from now on; null leaves it as it is
  record AssignReplicas(
      TopicId id, SortedMap<Integer, List<NodeId>> replicas, @Nullable Integer replicationFactor)
      implements MetadataCommand {}

  /// Restores the assignments that partitions had before their reassignments. A partition with no
  /// reassignment in progress stays as it is.
  record CancelReassignments(TopicId id, List<Integer> partitions) implements MetadataCommand {
    public CancelReassignments {
      partitions = List.copyOf(partitions);
    }
  }

  /// Asks for the preferred leaders of partitions to take over now. A partition that is placed
  /// automatically stays as it is.
  record ElectPreferredLeaders(TopicId id, List<Integer> partitions) implements MetadataCommand {
    public ElectPreferredLeaders {
      partitions = List.copyOf(partitions);
    }
  }

  /// Sets (value) and unsets (null value) configs of a consumer group, which need not exist. What
  /// they are called and may be is the group coordinator's matter.
  record AlterGroupConfigs(String group, List<ConfigChange> changes) implements MetadataCommand {
    public AlterGroupConfigs {
      changes = List.copyOf(changes);
    }
  }

  /// Sets (value) and unsets (null value) broker settings, all or none.
  ///
  /// @param node null for the whole cluster
  record AlterBrokerSettings(@Nullable NodeId node, List<ConfigChange> changes)
      implements MetadataCommand {
    public AlterBrokerSettings {
      changes = List.copyOf(changes);
    }
  }

  /// States the topic defaults in the configuration of a node's registered process.
  ///
  /// @param values by broker names
  record DeclareTopicDefaults(WriterId process, SortedMap<String, String> values)
      implements MetadataCommand {
    public DeclareTopicDefaults {
      values = TreePMap.from(values);
    }
  }

  record ConfigChange(String name, @Nullable String value) {}

  /// Seals segments and opens their successors in one entry, all or none of each partition.
  ///
  /// At most 1,000 in one command. Items whose precondition fails are left out and reported in the
  /// event; the rest applies.
  record SealAndOpen(List<SealAndOpenItem> items) implements MetadataCommand {
    public SealAndOpen {
      items = List.copyOf(items);
    }
  }

  /// One segment to seal.
  ///
  /// @param segment must be the last of its partition and OPEN, or SEALING with `attempt`
  /// @param attempt 0 for a planned roll of an open segment
  /// @param endOffset L; equal to the base when the segment holds no record: it then leaves the
  ///   chain
  /// @param keepEpoch true for a planned roll by the same process: its next segment keeps the epoch
  /// @param writer who writes the next segment
  record SealAndOpenItem(
      PartitionId partition,
      SegmentId segment,
      long attempt,
      long endOffset,
      long digest,
      boolean damaged,
      List<ReplicaId> finalReplicas,
      boolean keepEpoch,
      WriterId writer,
      List<ReplicaId> nextReplicas,
      int nextAckQuorum) {
    public SealAndOpenItem {
      finalReplicas = List.copyOf(finalReplicas);
      nextReplicas = List.copyOf(nextReplicas);
    }
  }

  /// Starts a try to seal on failure.
  record BeginSeal(PartitionId partition, SegmentId segment, NodeId sealer)
      implements MetadataCommand {}

  /// Starts a try to seal on failure for many segments at once, each only if it is as the proposer
  /// saw it: so two sealers never pre-empt each other by accident, only by intent.
  ///
  /// At most 1,000 in one command. Items whose precondition fails are left out and reported in the
  /// event; the rest applies. A proposer that did not hear the outcome reads the metadata: SEALING
  /// with its attempt and its name is success.
  record BeginSeals(NodeId sealer, List<BeginSealItem> items) implements MetadataCommand {
    public BeginSeals {
      items = List.copyOf(items);
    }
  }

  /// One segment that is to be sealed.
  ///
  /// @param expectedAttempt what the proposer saw: 0 when OPEN, n when SEALING with attempt n; the
  ///   new attempt is one more
  record BeginSealItem(PartitionId partition, SegmentId segment, long expectedAttempt) {}

  /// Changes who keeps a sealed segment, after the copying is done (I7: `add` holds all of it,
  /// synced, with this digest). Applied twice it changes nothing the second time.
  ///
  /// @param endOffset L that the proposer copied to; the segment's never changes (I6)
  /// @param digest D that the proposer's copy has
  /// @param expected final replicas as the proposer saw them
  /// @param remove one of them that is to go, or null. Without `add` only when the rest is as many
  ///   as the topic wishes and the nodes allow
  /// @param add a registered store that is to come, or null; takes the place of `remove`
  /// @param offer required with `add` from feature level 5 on; null below that level
  record ReplaceReplica(
      PartitionId partition,
      SegmentId segment,
      long endOffset,
      long digest,
      List<ReplicaId> expected,
      @Nullable ReplicaId remove,
      @Nullable ReplicaId add,
      @Nullable Offer offer)
      implements MetadataCommand {
    /// The conditions under which the store to add keeps its copy. It may delete the copy as soon
    /// as either has changed, so the command is then refused.
    ///
    /// @param process the incarnation of the store's node that proposes
    /// @param revision of the segment's replica list, as the proposer saw it
    public record Offer(ProcessIncarnation process, int revision) {}

    public ReplaceReplica {
      expected = List.copyOf(expected);
    }

    /// A command without an offer.
    public ReplaceReplica(
        PartitionId partition,
        SegmentId segment,
        long endOffset,
        long digest,
        List<ReplicaId> expected,
        @Nullable ReplicaId remove,
        @Nullable ReplicaId add) {
      this(partition, segment, endOffset, digest, expected, remove, add, null);
    }

    /// The command with which a store offers its complete copy, in the form that `level` allows.
    public static ReplaceReplica offering(
        FeatureLevel level,
        PartitionId partition,
        SegmentId segment,
        SegmentState.Sealed seen,
        @Nullable ReplicaId remove,
        ReplicaId store,
        ProcessIncarnation process) {
      return new ReplaceReplica(
          partition,
          segment,
          seen.endOffset(),
          seen.digest(),
          seen.replicas(),
          remove,
          store,
          level.isAtLeast(FeatureLevel.COMPACTION) ? new Offer(process, seen.revision()) : null);
    }
  }

  /// An operator's explicit act when the recovery quorum of a segment will not come back: seals it
  /// at what the reachable copies hold, and opens its successor past every offset that a missing
  /// copy may have held. Recorded for ever as a possible loss ([ForcedGap]).
  ///
  /// @param item as of a seal on failure, of an attempt that fenced whom it could reach; its final
  ///   replicas may be fewer than the ack quorum, but not none
  /// @param nextBaseOffset base of the successor, at least [MetadataLimits#FORCED_JUMP_MIN] past
  ///   the end
  /// @param reason in the operator's words, not empty
  record ForceSeal(SealAndOpenItem item, long nextBaseOffset, String reason)
      implements MetadataCommand {}

  /// An operator's explicit act when no copy of sealed segments will come back: takes them off the
  /// chain. Recorded for ever as a loss ([ForcedGap]).
  ///
  /// @param first of neighbours in the chain, all sealed, with no gap between them
  /// @param last of them
  /// @param lost stores that will not come back; no other one may have a copy
  /// @param reason in the operator's words, not empty
  record GiveUpSegments(
      PartitionId partition, SegmentId first, SegmentId last, List<ReplicaId> lost, String reason)
      implements MetadataCommand {
    public GiveUpSegments {
      lost = List.copyOf(lost);
    }
  }

  /// Raises the log starts of partitions, and takes the segments off their chains that then lie
  /// wholly below: their files go. Applied twice it changes nothing the second time.
  ///
  /// At most 1,000 in one command. Items whose precondition fails are left out and reported in the
  /// event; the rest applies.
  record TrimPartitions(List<TrimItem> items) implements MetadataCommand {
    public TrimPartitions {
      items = List.copyOf(items);
    }
  }

  /// One partition to trim.
  ///
  /// @param topicVersion the topic's version whose settings led to this, or -1 for any. Only with
  ///   -1 may the trim overtake a table
  /// @param logStartOffset first offset that is kept; at least the present one, and at most the
  ///   high watermark
  /// @param open what the node that writes the open segment knows of it; null when it does not
  ///   matter: then the log start is at most that segment's base, and the sealed segment before it
  ///   stays for its producer table
  record TrimItem(
      PartitionId partition, long topicVersion, long logStartOffset, @Nullable OpenFact open) {
    public TrimItem {
      if (logStartOffset < 0) {
        throw new IllegalArgumentException("log start " + logStartOffset + " is negative");
      }
    }
  }

  /// What only the writer's node knows of an open segment.
  ///
  /// @param segment which must be the last of its partition
  /// @param isBegun whether a record of it is committed, and the wanted log start is too; the
  ///   producer table at its base is then on the disks of its ack quorum
  /// @param producersAtBase that table, when the segment has not begun; at most
  ///   [MetadataLimits#TABLE_BYTES_MAX] bytes
  record OpenFact(SegmentId segment, boolean isBegun, @Nullable StoredProducers producersAtBase) {
    int tableBytes() {
      return producersAtBase == null ? 0 : producersAtBase.sizeBytes();
    }
  }

  /// Says that a node is to be emptied, or is not any more. Refused for the last node that could
  /// take copies.
  record SetDraining(NodeId node, boolean isDraining) implements MetadataCommand {}

  /// Reserves the next block of producer ids for a node.
  record AllocateProducerIds(NodeId node, int count) implements MetadataCommand {}

  /// A change of users, ACLs or quotas.
  sealed interface SecurityCommand extends MetadataCommand {}

  /// Sets and removes credentials of a user; all or nothing. A user without any is deleted.
  record AlterUser(
      String name, Expected expected, List<ScramCredential> set, Set<ScramMechanism> removed)
      implements SecurityCommand {
    public AlterUser {
      set = List.copyOf(set);
      removed = TreePSet.from(removed);
    }

    /// What the command expects to find.
    public enum Expected {
      REMOVED_CREDENTIALS,
      NEW_USER,
      EXISTING_USER,
      /// A cluster that has never had a user.
      FIRST_USER
    }
  }

  /// Adds those of the ACLs that do not exist yet; all or nothing.
  record CreateAcls(List<Acl> acls) implements SecurityCommand {
    public CreateAcls {
      acls = List.copyOf(acls);
    }
  }

  /// Deletes the ACLs that match when the command is applied, whatever its proposer saw.
  record DeleteAcls(AclFilter filter) implements SecurityCommand {}

  /// Sets and removes quotas of one entity; all or nothing.
  record AlterQuotas(QuotaEntity entity, SortedMap<QuotaKind, Double> set, Set<QuotaKind> removed)
      implements SecurityCommand {
    public AlterQuotas {
      set = TreePMap.from(set);
      removed = TreePSet.from(removed);
    }
  }

  /// A step of a compaction pass. All but [CancelRewrite] require a compacted topic that is still
  /// at `topicVersion`, the version whose settings the pass read.
  sealed interface CompactionCommand extends MetadataCommand {
    PartitionId partition();
  }

  /// Allocates the id of a segment that is to replace neighbouring sealed segments, and records it
  /// as the partition's pending rewrite.
  ///
  /// @param generation the partition's, as the pass knows it
  /// @param first the first input. No input is damaged, and no forced gap lies between two
  /// @param owner a registered process
  /// @param targets registered stores, the owner's among them
  /// @param supersedes the output of the pending rewrite that this one ends, if there is one
  record BeginRewrite(
      PartitionId partition,
      long topicVersion,
      long generation,
      SegmentId first,
      SegmentId last,
      WriterId owner,
      List<ReplicaId> targets,
      @Nullable SegmentId supersedes)
      implements CompactionCommand {
    public BeginRewrite {
      targets = List.copyOf(targets);
    }
  }

  /// Replaces the inputs of the pending rewrite by its output, and raises the clean offset to the
  /// output's end.
  ///
  /// @param holders the targets that have synced the output with this digest. One that is no longer
  ///   registered is left out, and the rest must be [RewriteDecision#holdersRequired] or more
  /// @param object the output's; required exactly if the topic is tiered
  record CommitRewrite(
      PartitionId partition,
      long topicVersion,
      SegmentId output,
      long digest,
      List<ReplicaId> holders,
      RecordAges ages,
      CleanStep step,
      @Nullable Uploaded object)
      implements CompactionCommand {
    /// Of a topic that is not tiered.
    public CommitRewrite(
        PartitionId partition,
        long topicVersion,
        SegmentId output,
        long digest,
        List<ReplicaId> holders,
        RecordAges ages,
        CleanStep step) {
      this(partition, topicVersion, output, digest, holders, ages, step, null);
    }

    public CommitRewrite {
      holders = List.copyOf(holders);
    }
  }

  /// Ends a pending rewrite without effect. It changes nothing if that rewrite is not pending, so
  /// its success does not prove that the output was not committed.
  record CancelRewrite(PartitionId partition, SegmentId output) implements CompactionCommand {}

  /// Records that a pass found nothing to change up to `offset`, the end of a sealed segment.
  /// Refused while a rewrite is pending.
  record AdvanceCleanOffset(
      PartitionId partition, long topicVersion, long generation, long offset, CleanStep step)
      implements CompactionCommand {}

  /// What a pass reports with each of its steps.
  ///
  /// @param timeMillis the proposer's clock, in milliseconds since 1970
  /// @param firstTombstone the first tombstone that the pass has kept so far, or
  ///   [CompactionState#NO_TOMBSTONE]
  /// @param finished set on the last step of a pass
  record CleanStep(long timeMillis, long firstTombstone, CompactionState.@Nullable Pass finished) {}
}
