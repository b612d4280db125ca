package io.floe.consensus.metadata.core;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.BrokerSettings;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.security.Acl;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.UserRecord;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/// A decided change of the metadata. Every node derives the same events from each committed command
/// and applies them in order. The log stores the commands, not the events. An event holds results
/// (assigned ids, epochs, placement), so that applying it decides nothing.
public sealed interface MetadataEvent
    permits MetadataEvent.ClusterFounded,
        MetadataEvent.FeatureLevelRaised,
        MetadataEvent.NodeRegistered,
        MetadataEvent.NodeUnregistered,
        MetadataEvent.TopicCreated,
        MetadataEvent.TopicDeleted,
        MetadataEvent.PartitionsCreated,
        MetadataEvent.TopicConfigsAltered,
        MetadataEvent.ReplicasAssigned,
        MetadataEvent.GroupConfigsAltered,
        MetadataEvent.BrokerSettingsChanged,
        MetadataEvent.SegmentsSealedAndOpened,
        MetadataEvent.SegmentSealingBegun,
        MetadataEvent.SegmentSealsBegun,
        MetadataEvent.ReplicaReplaced,
        MetadataEvent.SegmentForceSealed,
        MetadataEvent.SegmentsGivenUp,
        MetadataEvent.PartitionsTrimmed,
        MetadataEvent.NodeDrainingSet,
        MetadataEvent.ProducerIdsAllocated,
        MetadataEvent.SecurityEvent,
        MetadataEvent.CompactionEvent,
        MirrorEvent,
        TableEvent,
        SchemaEvent,
        TieringEvent {

  record ClusterFounded(String clusterId) implements MetadataEvent {}

  record FeatureLevelRaised(FeatureLevel level) implements MetadataEvent {}

  record NodeRegistered(NodeRecord node) implements MetadataEvent {}

  record NodeUnregistered(NodeId node) implements MetadataEvent {}

  /// A topic with its partitions.
  ///
  /// @param segments the first segment of each partition, by partition index
  record TopicCreated(
      TopicId id,
      String name,
      int replicationFactor,
      PSortedMap<String, String> configs,
      List<SegmentRecord> segments)
      implements MetadataEvent {
    public TopicCreated {
      segments = List.copyOf(segments);
    }

    static TopicCreated of(
        MetadataCommand.CreateTopic command,
        SortedMap<String, String> configs,
        List<SegmentRecord> segments) {
      return new TopicCreated(
          command.id(),
          command.name(),
          command.replicationFactor(),
          TreePMap.from(configs),
          segments);
    }
  }

  record TopicDeleted(TopicId id) implements MetadataEvent {}

  /// More partitions of a topic.
  ///
  /// @param firstPartition index of the first new one
  /// @param segments the first segment of each new partition
  record PartitionsCreated(TopicId id, int firstPartition, List<SegmentRecord> segments)
      implements MetadataEvent {
    public PartitionsCreated {
      segments = List.copyOf(segments);
    }
  }

  /// Settings of a topic.
  ///
  /// @param replicationFactor wished copies from now on, or null when they stay as they are
  record TopicConfigsAltered(
      TopicId id, List<ConfigChange> changes, @Nullable Integer replicationFactor)
      implements MetadataEvent {
    public TopicConfigsAltered {
      changes = List.copyOf(changes);
    }

    public TopicConfigsAltered(TopicId id, List<ConfigChange> changes) {
      this(id, changes, null);
    }
  }

  /// Partitions have other preferred replicas, or a reassignment began or was cancelled.
  ///
  /// @param assignments by partition index
  record ReplicasAssigned(TopicId id, SortedMap<Integer, ReplicaAssignment> assignments)
      implements MetadataEvent {}

  /// Settings of one consumer group, as `kafka-configs --entity-type groups` gives them.
  record GroupConfigsAltered(String group, List<ConfigChange> changes) implements MetadataEvent {
    public GroupConfigsAltered {
      changes = List.copyOf(changes);
    }
  }

  /// Carries all broker settings, as they are from now on.
  record BrokerSettingsChanged(BrokerSettings settings) implements MetadataEvent {}

  /// Segments that became immutable, with the successors that were opened for them.
  ///
  /// @param applied never empty
  /// @param refused items that were left out; nothing changed for them
  record SegmentsSealedAndOpened(List<SealedAndOpened> applied, List<SealRefused> refused)
      implements MetadataEvent {
    public SegmentsSealedAndOpened {
      applied = List.copyOf(applied);
      refused = List.copyOf(refused);
    }
  }

  /// One segment sealed and its successor opened.
  ///
  /// @param segment when `sealed` ends at its base it holds no record and leaves the chain
  record SealedAndOpened(
      PartitionId partition, SegmentId segment, SegmentState.Sealed sealed, SegmentRecord next) {}

  /// One item that was left out of a seal.
  record SealRefused(PartitionId partition, SegmentId segment, Refusal refusal) {}

  record SegmentSealingBegun(PartitionId partition, SegmentId segment, long attempt, NodeId sealer)
      implements MetadataEvent {}

  /// Tries to seal that began.
  ///
  /// @param begun never empty
  /// @param refused items that were left out; nothing changed for them
  record SegmentSealsBegun(NodeId sealer, List<SealBegun> begun, List<SealRefused> refused)
      implements MetadataEvent {
    public SegmentSealsBegun {
      begun = List.copyOf(begun);
      refused = List.copyOf(refused);
    }
  }

  /// One segment that is SEALING now.
  record SealBegun(PartitionId partition, SegmentId segment, long attempt) {}

  /// Another store keeps a sealed segment: one came, one went, or one took another's place.
  record ReplicaReplaced(
      PartitionId partition,
      SegmentId segment,
      @Nullable ReplicaId removed,
      @Nullable ReplicaId added)
      implements MetadataEvent {}

  /// A segment was sealed by an operator's force; records behind its end may be lost.
  ///
  /// @param change with a successor that begins at the end of the gap
  record SegmentForceSealed(SealedAndOpened change, ForcedGap gap) implements MetadataEvent {}

  /// Sealed segments left the chain, as no copy of them will come back.
  ///
  /// @param first of them
  /// @param gap in their place; names the last of them
  record SegmentsGivenUp(PartitionId partition, SegmentId first, ForcedGap gap)
      implements MetadataEvent {}

  /// Log starts that were raised, with the segments that went.
  ///
  /// @param applied never empty
  /// @param refused items that were left out; nothing changed for them
  record PartitionsTrimmed(List<Trimmed> applied, List<TrimRefused> refused)
      implements MetadataEvent {
    public PartitionsTrimmed {
      applied = List.copyOf(applied);
      refused = List.copyOf(refused);
    }
  }

  /// One partition that was trimmed.
  ///
  /// @param first the segment with which the chain begins now; those before it went
  /// @param producersAtStart producer table at its base, when no other place is sure to have it
  record Trimmed(
      PartitionId partition,
      long logStartOffset,
      SegmentId first,
      @Nullable StoredProducers producersAtStart) {}

  /// One item that was left out of a trim.
  record TrimRefused(PartitionId partition, Refusal refusal) {}

  record NodeDrainingSet(NodeId node, boolean isDraining) implements MetadataEvent {}

  /// The node owns the ids from `firstId` on, `count` of them.
  record ProducerIdsAllocated(NodeId node, long firstId, int count) implements MetadataEvent {}

  /// A change of users, ACLs or quotas.
  sealed interface SecurityEvent extends MetadataEvent {}

  /// A user was created, or has other credentials.
  record UserSet(UserRecord user) implements SecurityEvent {}

  record UserDeleted(String name) implements SecurityEvent {}

  record AclsCreated(List<Acl> acls) implements SecurityEvent {
    public AclsCreated {
      acls = List.copyOf(acls);
    }
  }

  record AclsDeleted(List<Acl> acls) implements SecurityEvent {
    public AclsDeleted {
      acls = List.copyOf(acls);
    }
  }

  /// The quotas that an entity has from now on; with none it is forgotten.
  record QuotasSet(QuotaEntity entity, PSortedMap<QuotaKind, Double> quotas)
      implements SecurityEvent {}

  /// A change by compaction.
  sealed interface CompactionEvent extends MetadataEvent {
    PartitionId partition();
  }

  /// A rewrite is pending, and its output has an id.
  record RewriteBegun(PartitionId partition, PendingRewrite rewrite) implements CompactionEvent {}

  /// A pending rewrite ended without effect, so its targets delete the output. When another change
  /// ends it, such as a trim or the deletion of the topic, this event comes first in that entry.
  record RewriteCancelled(PartitionId partition, PendingRewrite rewrite)
      implements CompactionEvent {}

  /// The output of the pending rewrite took the place of its inputs.
  ///
  /// @param output its `replicas` are the rewrite's targets, and its `holders` those that keep it
  /// @param inputs in offset order
  record RewriteCommitted(PartitionId partition, SegmentRecord output, List<SegmentId> inputs)
      implements CompactionEvent {
    public RewriteCommitted {
      inputs = List.copyOf(inputs);
    }
  }

  /// A step of a pass was recorded. It directly precedes a [RewriteCommitted], or stands alone.
  ///
  /// @param compaction the partition's from now on, of the next generation
  record CleanOffsetAdvanced(PartitionId partition, CompactionState compaction)
      implements CompactionEvent {}
}
