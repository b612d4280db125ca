package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataEvent.BrokerSettingsChanged;
import io.floe.consensus.metadata.core.MetadataEvent.ClusterFounded;
import io.floe.consensus.metadata.core.MetadataEvent.CompactionEvent;
import io.floe.consensus.metadata.core.MetadataEvent.FeatureLevelRaised;
import io.floe.consensus.metadata.core.MetadataEvent.GroupConfigsAltered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeDrainingSet;
import io.floe.consensus.metadata.core.MetadataEvent.NodeRegistered;
import io.floe.consensus.metadata.core.MetadataEvent.NodeUnregistered;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsCreated;
import io.floe.consensus.metadata.core.MetadataEvent.PartitionsTrimmed;
import io.floe.consensus.metadata.core.MetadataEvent.ProducerIdsAllocated;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicaReplaced;
import io.floe.consensus.metadata.core.MetadataEvent.ReplicasAssigned;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
import io.floe.consensus.metadata.core.MetadataEvent.SecurityEvent;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentForceSealed;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentSealingBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentSealsBegun;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentsGivenUp;
import io.floe.consensus.metadata.core.MetadataEvent.SegmentsSealedAndOpened;
import io.floe.consensus.metadata.core.MetadataEvent.TopicConfigsAltered;
import io.floe.consensus.metadata.core.MetadataEvent.TopicCreated;
import io.floe.consensus.metadata.core.MetadataEvent.TopicDeleted;
import io.floe.consensus.metadata.core.MetadataEvent.Trimmed;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.MetadataState.Draft;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SchemaState;
import io.floe.model.security.Acl;
import io.floe.model.security.SecurityState;
import io.floe.model.security.UserRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// Applies events. Total on every event that was decided on this state; any other one is a log of
/// something else, or a bug, and breaks an invariant.
final class MetadataApply {
  private static final String ALLOCATED_IN_ORDER = "I2 segment ids and epochs allocated in order";
  private static final String CHAIN = "I8 ChainContiguous";
  private static final String SEALED_REPLICATED = "I7 SealedReplicated";
  private static final String RETAINED = "what is kept stays in the chain";
  private static final String FITS = "event fits the state";

  private MetadataApply() {}

  static MetadataState apply(MetadataState state, MetadataEvent event) {
    Draft draft = state.draft();
    draft.version++;
    switch (event) {
      case ClusterFounded founded -> {
        check(!state.isFounded(), FITS, event);
        draft.clusterId = founded.clusterId();
      }
      case FeatureLevelRaised raised -> {
        check(!state.featureLevel().isAtLeast(raised.level()), FITS, event);
        draft.featureLevel = raised.level();
        draft.schemas = schemasAt(raised.level(), state);
      }
      case NodeRegistered registered -> draft.putNode(registered.node());
      case NodeUnregistered unregistered -> {
        check(state.node(unregistered.node()) != null, FITS, event);
        draft.removeNode(unregistered.node());
        draft.putBrokerSettings(state.brokerSettings().without(unregistered.node()));
        for (TopicRecord topic : state.topics()) {
          draft.replaceTopic(Assignments.without(topic, unregistered.node()), 0);
        }
      }
      case TopicCreated created -> topicCreated(draft, state, created);
      case TopicDeleted deleted -> draft.removeTopic(topic(draft, deleted.id(), event));
      case PartitionsCreated created -> partitionsCreated(draft, created);
      case TopicConfigsAltered altered -> configsAltered(draft, altered);
      case ReplicasAssigned assigned -> replicasAssigned(draft, assigned);
      case GroupConfigsAltered altered ->
          draft.putGroupConfigs(
              altered.group(), withChanges(state.groupConfigs(altered.group()), altered.changes()));
      case BrokerSettingsChanged changed -> draft.putBrokerSettings(changed.settings());
      case SegmentsSealedAndOpened sealed ->
          sealed.applied().forEach(item -> sealedAndOpened(draft, state, item));
      case SegmentSealingBegun begun ->
          sealingBegun(
              draft, begun.partition(), begun.segment(), begun.attempt(), begun.sealer(), begun);
      case SegmentSealsBegun begun ->
          begun
              .begun()
              .forEach(
                  item ->
                      sealingBegun(
                          draft,
                          item.partition(),
                          item.segment(),
                          item.attempt(),
                          begun.sealer(),
                          item));
      case ReplicaReplaced replaced -> replicaReplaced(draft, replaced);
      case SegmentForceSealed forced -> forceSealed(draft, forced);
      case SegmentsGivenUp given -> givenUp(draft, given);
      case PartitionsTrimmed trimmed -> trimmed.applied().forEach(item -> trimmed(draft, item));
      case NodeDrainingSet set -> {
        NodeRecord node = state.node(set.node());
        check(node != null, FITS, event);
        if (node != null) {
          draft.putNode(node.withDraining(set.isDraining()));
        }
      }
      case ProducerIdsAllocated allocated -> {
        check(allocated.firstId() == draft.nextProducerId && allocated.count() > 0, FITS, event);
        draft.nextProducerId += allocated.count();
      }
      case SecurityEvent change -> draft.security = secured(state.security(), change);
      case SchemaEvent(SchemaChange change) -> draft.schemas = state.schemas().apply(change);
      case MirrorEvent.ProducerIdsSkipped(long min) -> {
        check(min >= draft.nextProducerId, FITS, event);
        draft.nextProducerId = min;
      }
      case MirrorEvent _ -> {}
      case TableEvent.TableSet set -> draft.tables = state.tables().with(set.table());
      case TableEvent.TableRemoved(String name) -> draft.tables = state.tables().without(name);
      case TieringEvent.StateSet set -> draft.tiering = set.state();
      case TieringEvent.OfChain change -> {
        TopicRecord topic = topic(draft, change.partition().topic(), event);
        PartitionRecord partition = partition(topic, change.partition(), event);
        putPartition(draft, topic, TieringApply.apply(draft, partition, change));
      }
      case CompactionEvent change -> {
        TopicRecord topic = topic(draft, change.partition().topic(), event);
        PartitionRecord partition = partition(topic, change.partition(), event);
        putPartition(draft, topic, CompactionApply.apply(draft, partition, change));
      }
    }
    draft.mirrors = MirrorApply.apply(state.mirrors(), event);
    return draft.done();
  }

  /// A recovery from metadata below the registry's level could not skip schema ids, although the
  /// lost nodes may have reached that level. They are skipped when the level is reached again.
  private static SchemaState schemasAt(FeatureLevel level, MetadataState state) {
    int recoveries = state.isFounded() ? ClusterId.recoveries(state.clusterId()) : 0;
    boolean isReached =
        level.isAtLeast(FeatureLevel.SCHEMAS)
            && !state.featureLevel().isAtLeast(FeatureLevel.SCHEMAS);
    return isReached && recoveries > 0
        ? state.schemas().skipping((long) recoveries * SchemaLimits.RECOVERY_MARGIN)
        : state.schemas();
  }

  private static SecurityState secured(SecurityState state, SecurityEvent event) {
    return switch (event) {
      case MetadataEvent.UserSet(UserRecord user) ->
          state.withUsers(state.users().plus(user.name(), user));
      case MetadataEvent.UserDeleted(String name) -> {
        check(state.users().containsKey(name), FITS, event);
        yield state.withUsers(state.users().minus(name));
      }
      case MetadataEvent.AclsCreated(List<Acl> acls) -> state.withAcls(state.acls().plusAll(acls));
      case MetadataEvent.AclsDeleted(List<Acl> acls) -> {
        check(state.acls().containsAll(acls), FITS, event);
        yield state.withAcls(state.acls().minusAll(acls));
      }
      case MetadataEvent.QuotasSet set ->
          state.withQuotas(
              set.quotas().isEmpty()
                  ? state.quotas().minus(set.entity())
                  : state.quotas().plus(set.entity(), set.quotas()));
    };
  }

  /// Configs after changes.
  static PSortedMap<String, String> withChanges(
      PSortedMap<String, String> configs, List<ConfigChange> changes) {
    PSortedMap<String, String> after = configs;
    for (ConfigChange change : changes) {
      String value = change.value();
      after = value == null ? after.minus(change.name()) : after.plus(change.name(), value);
    }
    return after;
  }

  /// The topic with one setting changed.
  static TopicRecord withConfig(TopicRecord topic, ConfigChange change) {
    return new TopicRecord(
        topic.id(),
        topic.name(),
        topic.replicationFactor(),
        withChanges(topic.configs(), List.of(change)),
        topic.partitions(),
        topic.version(),
        topic.defaults());
  }

  /// The topic with another number of wished copies; null leaves it.
  static TopicRecord withReplicationFactor(TopicRecord topic, @Nullable Integer replicationFactor) {
    return replicationFactor == null
        ? topic
        : new TopicRecord(
            topic.id(),
            topic.name(),
            replicationFactor,
            topic.configs(),
            topic.partitions(),
            topic.version(),
            topic.defaults());
  }

  private static void topicCreated(Draft draft, MetadataState state, TopicCreated created) {
    check(
        state.topic(created.id()) == null
            && state.topic(created.name()) == null
            && !created.segments().isEmpty(),
        FITS,
        created);
    draft.addTopic(
        new TopicRecord(
            created.id(),
            created.name(),
            created.replicationFactor(),
            created.configs(),
            withNewPartitions(draft, TreePVector.empty(), created.segments()),
            draft.version));
  }

  private static void partitionsCreated(Draft draft, PartitionsCreated created) {
    TopicRecord topic = topic(draft, created.id(), created);
    check(topic.partitions().size() == created.firstPartition(), FITS, created);
    int more = created.segments().size();
    draft.replaceTopic(
        new TopicRecord(
            topic.id(),
            topic.name(),
            topic.replicationFactor(),
            topic.configs(),
            withNewPartitions(draft, topic.partitions(), created.segments()),
            draft.version),
        more);
    created.segments().forEach(segment -> draft.count(segment, 1));
  }

  private static PVector<PartitionRecord> withNewPartitions(
      Draft draft, PVector<PartitionRecord> present, List<SegmentRecord> firstSegments) {
    PVector<PartitionRecord> partitions = present;
    for (SegmentRecord segment : firstSegments) {
      allocateSegment(draft, segment, null);
      // Only a mirror's partitions begin above 0.
      check(segment.baseOffset() == 0 || !draft.mirrors.mirrors().isEmpty(), CHAIN, segment);
      partitions =
          partitions.plus(
              new PartitionRecord(
                  partitions.size(), segment.baseOffset(), TreePVector.singleton(segment)));
    }
    return partitions;
  }

  private static void configsAltered(Draft draft, TopicConfigsAltered altered) {
    TopicRecord topic =
        withReplicationFactor(topic(draft, altered.id(), altered), altered.replicationFactor());
    for (ConfigChange change : altered.changes()) {
      topic = withConfig(topic, change);
    }
    if (altered.replicationFactor() != null) {
      topic = Assignments.truncated(topic);
    }
    draft.replaceTopic(
        new TopicRecord(
            topic.id(),
            topic.name(),
            topic.replicationFactor(),
            topic.configs(),
            topic.partitions(),
            draft.version),
        0);
  }

  private static void replicasAssigned(Draft draft, ReplicasAssigned assigned) {
    assigned
        .assignments()
        .forEach(
            (index, assignment) -> {
              TopicRecord topic = topic(draft, assigned.id(), assigned);
              PartitionRecord partition =
                  partition(topic, new PartitionId(topic.id(), index), assigned);
              putPartition(draft, topic, partition.withAssignment(assignment));
            });
  }

  private static void sealedAndOpened(Draft draft, MetadataState state, SealedAndOpened item) {
    SegmentState.Sealed sealed = item.sealed();
    SegmentRecord last = lastUnsealed(draft, item.partition(), item.segment(), item);
    long end = sealed.endOffset();
    long next = item.next().baseOffset();
    check(next == MirrorJump.nextBase(state, item.partition(), end), CHAIN, item);
    check(
        sealed.endOffset() == last.baseOffset()
            || sealed.replicas().size() >= SealDecision.finalReplicasMin(draft.featureLevel, last),
        SEALED_REPLICATED,
        item);
    succeed(
        draft,
        item,
        next == end ? null : new ForcedGap(item.segment(), end, next, MirrorPartition.GAP_REASON));
  }

  private static void forceSealed(Draft draft, SegmentForceSealed forced) {
    ForcedGap gap = forced.gap();
    SealedAndOpened item = forced.change();
    check(
        gap.segment().equals(item.segment())
            && gap.fromOffset() == item.sealed().endOffset()
            && gap.toOffset() == item.next().baseOffset(),
        CHAIN,
        forced);
    succeed(draft, item, gap);
  }

  private static void succeed(Draft draft, SealedAndOpened item, @Nullable ForcedGap gap) {
    TopicRecord topic = topic(draft, item.partition().topic(), item);
    PartitionRecord partition = partition(topic, item.partition(), item);
    SegmentRecord last = lastUnsealed(partition, item.segment(), item);
    SegmentRecord next = SharedIds.successor(last, item.next());
    long endOffset = item.sealed().endOffset();
    allocateSegment(draft, next, last);
    check(endOffset >= last.baseOffset(), CHAIN, item);
    int lastIndex = partition.chain().size() - 1;
    draft.count(last, -1);
    draft.count(next, 1);
    PVector<SegmentRecord> chain;
    if (endOffset == last.baseOffset()) {
      chain = partition.chain().with(lastIndex, next);
    } else {
      SegmentRecord sealed = last.withState(SharedIds.sealed(last, item.sealed()));
      draft.count(sealed, 1);
      chain = partition.chain().with(lastIndex, sealed).plus(next);
    }
    PVector<ForcedGap> gaps = gap == null ? partition.gaps() : partition.gaps().plus(gap);
    // Above the end lies nothing: a log start there was that of records that are lost. Left where
    // it is, it would hide the records that come next.
    long logStart =
        Math.max(
            chain.get(0).baseOffset(), Math.min(partition.logStartOffset(), next.baseOffset()));
    putPartition(
        draft,
        topic,
        new PartitionRecord(
            partition.index(),
            logStart,
            chain,
            gaps,
            partition.producersAtStart(),
            partition.assignment(),
            partition.compaction()));
  }

  private static void givenUp(Draft draft, SegmentsGivenUp given) {
    TopicRecord topic = topic(draft, given.partition().topic(), given);
    PartitionRecord partition = partition(topic, given.partition(), given);
    ForcedGap gap = given.gap();
    PVector<SegmentRecord> chain = partition.chain();
    int first = partition.indexOf(given.first());
    int last = partition.indexOf(gap.segment());
    check(first >= 0 && first <= last, FITS, given);
    check(
        chain.get(first).baseOffset() == gap.fromOffset()
            && chain.get(last).state() instanceof SegmentState.Sealed sealed
            && sealed.endOffset() == gap.toOffset(),
        CHAIN,
        given);
    for (int i = first; i <= last; i++) {
      draft.count(chain.get(first), -1);
      chain = chain.minus(first);
    }
    int place = 0;
    while (place < partition.gaps().size()
        && partition.gaps().get(place).fromOffset() < gap.fromOffset()) {
      place++;
    }
    putPartition(
        draft,
        topic,
        new PartitionRecord(
            partition.index(),
            Math.max(partition.logStartOffset(), chain.get(0).baseOffset()),
            chain,
            partition.gaps().plus(place, gap),
            first == 0 ? null : partition.producersAtStart(),
            partition.assignment(),
            partition.compaction()));
  }

  private static void trimmed(Draft draft, Trimmed item) {
    TopicRecord topic = topic(draft, item.partition().topic(), item);
    PartitionRecord partition = partition(topic, item.partition(), item);
    int first = partition.indexOf(item.first());
    check(first >= 0 && item.logStartOffset() >= partition.logStartOffset(), FITS, item);
    for (SegmentRecord segment : partition.chain().subList(0, first)) {
      check(TrimDecision.isBelow(segment, item.logStartOffset()), RETAINED, item);
      draft.count(segment, -1);
    }
    PVector<SegmentRecord> chain = partition.chain();
    for (int i = 0; i < first; i++) {
      chain = chain.minus(0);
    }
    putPartition(
        draft,
        topic,
        new PartitionRecord(
            partition.index(),
            item.logStartOffset(),
            chain,
            partition.gaps(),
            item.producersAtStart(),
            partition.assignment(),
            partition.compaction()));
  }

  private static void sealingBegun(
      Draft draft, PartitionId id, SegmentId segment, long attempt, NodeId sealer, Object event) {
    SegmentRecord last = lastUnsealed(draft, id, segment, event);
    long before = last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
    check(attempt == before + 1, FITS, event);
    TopicRecord topic = topic(draft, id.topic(), event);
    PartitionRecord partition = partition(topic, id, event);
    putSegment(
        draft,
        topic,
        partition,
        partition.chain().size() - 1,
        last.withState(new SegmentState.Sealing(attempt, sealer)));
  }

  private static void replicaReplaced(Draft draft, ReplicaReplaced replaced) {
    TopicRecord topic = topic(draft, replaced.partition().topic(), replaced);
    PartitionRecord partition = partition(topic, replaced.partition(), replaced);
    int index = partition.indexOf(replaced.segment());
    check(index >= 0, FITS, replaced);
    SegmentRecord segment = partition.chain().get(index);
    if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
      throw new BrokenInvariant(FITS, replaced.toString());
    }
    List<ReplicaId> after = withReplica(sealed.replicas(), replaced.removed(), replaced.added());
    check(!after.isEmpty() && !after.equals(sealed.replicas()), SEALED_REPLICATED, replaced);
    int revision =
        draft.featureLevel.isAtLeast(FeatureLevel.COMPACTION) ? sealed.revision() + 1 : 0;
    putSegment(
        draft,
        topic,
        partition,
        index,
        segment.withState(
            new SegmentState.Sealed(
                sealed.endOffset(),
                sealed.digest(),
                after,
                sealed.damaged(),
                revision,
                sealed.remote())));
  }

  /// The replicas after a change: who comes takes the place of who goes, or the last one.
  static List<ReplicaId> withReplica(
      List<ReplicaId> replicas, @Nullable ReplicaId removed, @Nullable ReplicaId added) {
    List<ReplicaId> after = new ArrayList<>(replicas);
    int place = removed == null ? after.size() : after.indexOf(removed);
    if (removed != null && place >= 0) {
      after.remove(place);
    }
    if (added != null && !after.contains(added)) {
      after.add(place < 0 ? after.size() : place, added);
    }
    return after;
  }

  private static void putSegment(
      Draft draft, TopicRecord topic, PartitionRecord partition, int index, SegmentRecord after) {
    draft.count(partition.chain().get(index), -1);
    draft.count(after, 1);
    putPartition(draft, topic, partition.withChain(partition.chain().with(index, after)));
  }

  private static void putPartition(Draft draft, TopicRecord topic, PartitionRecord changed) {
    PartitionRecord settled = Assignments.settled(topic, changed);
    draft.replaceTopic(topic.withPartitions(topic.partitions().with(changed.index(), settled)), 0);
  }

  /// Takes the segment's id, and its epoch unless it keeps the one of the segment before it.
  private static void allocateSegment(
      Draft draft, SegmentRecord segment, @Nullable SegmentRecord before) {
    check(
        segment.id().value() == draft.nextSegmentId && segment.state() instanceof SegmentState.Open,
        ALLOCATED_IN_ORDER,
        segment);
    draft.nextSegmentId++;
    if (before != null && segment.epoch() == before.epoch()) {
      check(segment.writer().equals(before.writer()), CHAIN, segment);
    } else {
      check(segment.epoch() == draft.nextEpoch, ALLOCATED_IN_ORDER, segment);
      draft.nextEpoch++;
    }
  }

  private static TopicRecord topic(Draft draft, TopicId id, Object event) {
    TopicRecord topic = draft.topic(id);
    if (topic == null) {
      throw new BrokenInvariant(FITS, "unknown topic: " + event);
    }
    return topic;
  }

  private static PartitionRecord partition(TopicRecord topic, PartitionId id, Object event) {
    PartitionRecord partition = topic.partition(id.index());
    if (partition == null) {
      throw new BrokenInvariant(FITS, "unknown partition: " + event);
    }
    return partition;
  }

  private static SegmentRecord lastUnsealed(
      Draft draft, PartitionId id, SegmentId segment, Object event) {
    return lastUnsealed(partition(topic(draft, id.topic(), event), id, event), segment, event);
  }

  private static SegmentRecord lastUnsealed(
      PartitionRecord partition, SegmentId segment, Object event) {
    SegmentRecord last = partition.last();
    check(last.id().equals(segment) && !last.isSealed(), CHAIN, event);
    return last;
  }

  private static void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      throw new BrokenInvariant(invariant, what.toString());
    }
  }
}
