package io.floe.consensus.recovery;

import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.Membership;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.SecurityState;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// Plans the recovery of a cluster from its surviving data directories and, optionally, a backup.
///
/// The newest copy of the metadata supplies topics, configs and everything else that only the
/// metadata knows. It is transformed, not rebuilt. The stores supply the segment chains
/// ([SurvivingChain]). Each partition then continues behind a gap, under a new cluster id, with the
/// survivors as its only nodes.
///
/// Thread-safety: stateless. Source: `docs/adr/0019-recovery-from-a-lost-metadata-majority.md`.
public final class RecoveryPlanner {
  /// Stands for the address of a survivor that the metadata lacks, until it starts and registers.
  private static final String UNKNOWN_HOST = "unknown.invalid";

  private final RecoveryInput input;
  private final Margins margins;
  private final MetadataState surviving;

  /// The surviving metadata with only the survivors registered.
  private final MetadataState shrunk;

  private final MetadataState.Draft draft;
  private final NavigableMap<PartitionId, List<SurvivingChain.Held>> held = new TreeMap<>();
  private final Map<NodeId, Integer> openReplicas = new TreeMap<>();
  private final List<RecoveryReport.Partition> partitions = new ArrayList<>();
  private final List<Quarantined> quarantined = new ArrayList<>();

  /// The names of the topics that keep a rewritten segment.
  private final Set<String> withRewrites = new TreeSet<>();

  private RecoveryPlanner(RecoveryInput input, Margins margins, MetadataState surviving) {
    this.input = input;
    this.margins = margins;
    this.surviving = surviving;
    shrunk = withOnly(input.survivors(), surviving);
    draft = shrunk.draft();
  }

  public static RecoveryPlan plan(RecoveryInput input) throws RecoveryRefused {
    return plan(input, Margins.STANDARD);
  }

  public static RecoveryPlan plan(RecoveryInput input, Margins margins) throws RecoveryRefused {
    MetadataSource source = MetadataSource.choose(input);
    return new RecoveryPlanner(input, margins, source.copy().state()).plan(source);
  }

  /// Uses the state machine's own events, so that all state about a node goes with the node.
  private static MetadataState withOnly(List<Inventory> survivors, MetadataState before) {
    MetadataState state = before;
    for (NodeRecord node : before.nodes()) {
      if (survivors.stream().noneMatch(each -> each.node().equals(node.id()))) {
        state = MetadataMachine.apply(state, new MetadataEvent.NodeUnregistered(node.id()));
      }
    }
    for (Inventory survivor : survivors) {
      NodeRecord known = state.node(survivor.node());
      if (known == null || !known.replica().equals(survivor.store())) {
        NodeRecord node =
            new NodeRecord(
                survivor.node(),
                survivor.store().incarnation(),
                new ProcessIncarnation(1),
                UNKNOWN_HOST,
                0,
                null);
        state = MetadataMachine.apply(state, new MetadataEvent.NodeRegistered(node));
      }
    }
    if (state.takerCount() == 0) {
      for (Inventory survivor : survivors) {
        state =
            MetadataMachine.apply(state, new MetadataEvent.NodeDrainingSet(survivor.node(), false));
      }
    }
    return state;
  }

  private RecoveryPlan plan(MetadataSource source) throws RecoveryRefused {
    input.survivors().forEach(this::collect);
    skipUsedNumbers();
    // Not the shrunk topics: a lost node usually returns, and stays a preferred replica until then.
    for (TopicRecord topic : surviving.topics()) {
      recover(topic);
    }
    if (!withRewrites.isEmpty() && !surviving.featureLevel().isAtLeast(FeatureLevel.COMPACTION)) {
      // The stores prove that an operator finalized this level after the surviving entry.
      draft.featureLevel = FeatureLevel.COMPACTION;
    }
    draft.clusterId = ClusterId.successor(surviving.clusterId(), input.nonce());
    draft.tiering = surviving.tiering().inheritedFrom(surviving.clusterId());
    draft.version++;
    draft.mirrors = surviving.mirrors().recovered(draft.version);
    MetadataState state = draft.done();
    MetadataInvariants.checkState(state);
    quarantined.sort(Comparator.comparing(Quarantined::node).thenComparing(Quarantined::segment));
    MemberId voter = source.voter().member();
    List<MemberId> observers =
        input.survivors().stream().map(Inventory::member).filter(m -> !m.equals(voter)).toList();
    MetadataCopy copy = source.copy();
    return new RecoveryPlan(
        input,
        new MetadataCopy(
            copy.index() + 1, copy.term() + 1, new Membership(List.of(voter), observers), state),
        new RecoveryReport(
            surviving.clusterId(),
            state.clusterId(),
            input.reason(),
            source.name(),
            copy.index(),
            state.featureLevel(),
            voter.node(),
            input.survivors().stream().map(Inventory::node).toList(),
            surviving.nodes().stream()
                .map(NodeRecord::id)
                .filter(node -> state.node(node) == null)
                .toList(),
            partitions,
            quarantined,
            warnings(state)));
  }

  private void collect(Inventory survivor) {
    for (HeldReplica replica : survivor.replicas()) {
      draft.nextSegmentId = Math.max(draft.nextSegmentId, replica.id().value() + 1);
      draft.nextEpoch = Math.max(draft.nextEpoch, replica.epoch() + 1);
      SurvivingChain.Held found = new SurvivingChain.Held(survivor.store(), replica);
      TopicId topic = replica.partition().topic();
      if (replica.partition().index() >= MetadataLimits.CLUSTER_PARTITIONS_MAX) {
        // No cluster has such a partition, and adding those below it would fill the heap.
        quarantined.add(
            found.quarantined(Cause.UNREADABLE, topic.toString(), replica.baseOffset()));
      } else if (surviving.topic(topic) != null) {
        held.computeIfAbsent(replica.partition(), _ -> new ArrayList<>()).add(found);
      } else if (found.hasRecords()) {
        quarantined.add(
            found.quarantined(Cause.UNKNOWN_TOPIC, topic.toString(), replica.baseOffset()));
      }
    }
    for (SegmentId id : survivor.unreadable()) {
      draft.nextSegmentId = Math.max(draft.nextSegmentId, id.value() + 1);
      quarantined.add(new Quarantined(survivor.node(), id, Cause.UNREADABLE, null, -1, -1, -1));
    }
  }

  private void skipUsedNumbers() throws RecoveryRefused {
    if (Integer.MAX_VALUE - draft.nextEpoch
        < (long) margins.epochs() + MetadataLimits.CLUSTER_PARTITIONS_MAX) {
      throw new RecoveryRefused(
          "the cluster has reached epoch " + draft.nextEpoch + "; too few are left for a recovery");
    }
    draft.nextEpoch += margins.epochs();
    draft.nextSegmentId = Math.addExact(draft.nextSegmentId, margins.segmentIds());
    draft.nextProducerId = Math.addExact(draft.nextProducerId, margins.producerIds());
    if (surviving.featureLevel().isAtLeast(FeatureLevel.SCHEMAS)) {
      draft.schemas = surviving.schemas().skipping(margins.schemaIds());
    }
  }

  private void recover(TopicRecord topic) {
    // A replica of a partition that the metadata lacks proves that partitions were added.
    PartitionId highest = held.floorKey(new PartitionId(topic.id(), Integer.MAX_VALUE));
    int count = topic.partitions().size();
    if (highest != null && highest.topic().equals(topic.id())) {
      count = Math.max(count, highest.index() + 1);
    }
    PVector<PartitionRecord> records = TreePVector.empty();
    for (int index = 0; index < count; index++) {
      PartitionId id = new PartitionId(topic.id(), index);
      SurvivingChain chain =
          new SurvivingChain(
              topic, id, held.getOrDefault(id, List.of()), surviving.nextSegmentId());
      if (chain.keepsRewrites()) {
        withRewrites.add(topic.name());
      }
      SegmentRecord open = openSegment(topic, chain);
      records = records.plus(chain.continuedBy(open, input.reason()));
      partitions.add(chain.report(open.baseOffset()));
      quarantined.addAll(chain.quarantined());
    }
    topic.partitions().forEach(old -> old.chain().forEach(segment -> draft.count(segment, -1)));
    records.forEach(record -> record.chain().forEach(segment -> draft.count(segment, 1)));
    draft.replaceTopic(
        new TopicRecord(
            topic.id(),
            topic.name(),
            topic.replicationFactor(),
            topic.configs(),
            records,
            topic.version()),
        count - topic.partitions().size());
  }

  /// The segment behind the gap. Its writer is a process that has ended, so the running cluster
  /// seals it empty and places its successor by the usual rules.
  private SegmentRecord openSegment(TopicRecord topic, SurvivingChain chain) {
    List<ReplicaId> lastHolders = chain.lastHolders();
    List<NodeRecord> nodes =
        shrunk.nodes().stream()
            .filter(node -> !node.isDraining())
            .sorted(
                Comparator.<NodeRecord, Boolean>comparing(n -> !lastHolders.contains(n.replica()))
                    .thenComparing(node -> openReplicas.getOrDefault(node.id(), 0)))
            .limit(topic.copies(shrunk.takerCount()))
            .toList();
    nodes.forEach(node -> openReplicas.merge(node.id(), 1, Integer::sum));
    return new SegmentRecord(
        new SegmentId(draft.nextSegmentId++),
        draft.nextEpoch++,
        Math.addExact(chain.knownEnd(), margins.offsets()),
        nodes.getFirst().writer(),
        nodes.stream().map(NodeRecord::replica).toList(),
        topic.ackQuorum(shrunk.takerCount()),
        new SegmentState.Open());
  }

  private List<String> warnings(MetadataState state) {
    List<String> warnings = new ArrayList<>();
    warnings.add(
        "Metadata changes after the surviving entry are lost and cannot be listed. Any topic or"
            + " partition that is not in this report is lost with all its records. Deleted topics,"
            + " deleted records and earlier configs may be back.");
    warnings.add(
        "Committed consumer offsets are records of the internal topic. Where they are lost, a"
            + " group resumes from an earlier commit or by auto.offset.reset.");
    warnings.addAll(compactionWarnings(state));
    if (!state.tiering().ancestors().isEmpty()) {
      warnings.add(
          "Segments in the object store are kept as the surviving entry lists them, without a check."
              + " Give --config so that a later restore point is used, and run 'floe tiering verify' afterwards.");
    }
    if (!state.security().equals(SecurityState.EMPTY)) {
      warnings.add(
          "Users, passwords, ACLs and quotas are those of the surviving entry. Deleted users,"
              + " earlier passwords and revoked rights may be back: review them.");
    }
    if (state.featureLevel().isAtLeast(FeatureLevel.SCHEMAS)) {
      warnings.add(
          ("Schemas that were registered after the surviving entry are lost, and records that name them"
                  + " cannot be decoded. The next schema id jumps from %s to %s, so that theirs are not reused.")
              .formatted(surviving.schemas().nextId(), state.schemas().nextId()));
    }
    if (!state.tables().byName().isEmpty()) {
      warnings.add(
          "The tables stop and hold back retention, because their files belong to the former cluster. Once that cluster is gone for good, run 'floe table resume --accept-loss'. Never do so in a drill.");
    }
    if (!state.mirrors().mirrors().isEmpty()) {
      warnings.add(
          "The mirrors are paused, and their topics have failed, because the offsets jump. Fail each topic over, or delete it to copy it again.");
    }
    if (state.topics().stream().anyMatch(topic -> topic.replicationFactor() > state.takerCount())) {
      warnings.add(
          "Until more nodes join, new records are acknowledged with at most "
              + state.takerCount()
              + (state.takerCount() == 1 ? " replica" : " replicas")
              + ", whatever min.insync.replicas says.");
    }
    for (Inventory survivor : input.survivors()) {
      if (!survivor.isVerified()) {
        warnings.add(
            "The sealed replicas of node %s were not verified, so damage in them is not reported."
                .formatted(survivor.node()));
      }
    }
    return warnings;
  }

  private List<String> compactionWarnings(MetadataState state) {
    List<String> warnings = new ArrayList<>();
    if (state.featureLevel() != surviving.featureLevel()) {
      warnings.add(
          ("The stores hold compacted segments, so the cluster had reached feature level %s and"
                  + " stays there. Every topic whose cleanup.policy has compact is compacted.")
              .formatted(state.featureLevel().number()));
    }
    for (TopicRecord topic : state.topics()) {
      if (withRewrites.contains(topic.name()) && !topic.isCompacted()) {
        warnings.add(
            ("Topic %s has compacted segments, but its cleanup.policy in the surviving entry lacks"
                    + " compact. Check the policy, because retention applies to its records.")
                .formatted(topic.name()));
      }
    }
    if (!withRewrites.isEmpty()
        || (state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)
            && state.topics().stream().anyMatch(TopicRecord::isCompacted))) {
      warnings.add(
          "Where a compacted topic has lost the latest record of a key, the key has an older value"
              + " or none. A deleted key whose tombstone is lost may be back.");
    }
    return warnings;
  }
}
