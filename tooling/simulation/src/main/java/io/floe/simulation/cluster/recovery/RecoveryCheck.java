package io.floe.simulation.cluster.recovery;

import static io.floe.simulation.cluster.history.ClusterHistory.check;

import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.cluster.ClusterSimulation;
import io.floe.simulation.cluster.bug.RecoveryBug;
import io.floe.simulation.cluster.compaction.ClusterCompaction;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import io.floe.simulation.cluster.host.SimulatedHost.ReadAnswer;
import io.floe.simulation.cluster.recovery.RecoverySimulation.Case;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Judges a recovery by what the clients were promised and what the surviving disks held.
///
/// | rule | statement |
/// |---|---|
/// | readable or reported | an acknowledged record is read at its offset, or the report covers it |
/// | nothing reused | no offset, segment id, epoch or producer id is given out again |
/// | nothing destroyed | a batch on a surviving disk is in the log or in the quarantine |
/// | nothing wasted | an acknowledged record of a known topic that a survivor held is read |
/// | no duplicate | no batch is in the log twice, unless the report doubts one of the two |
///
/// A compacted partition loses records on purpose, so [CompactedRecoveryCheck] judges it by its
/// keys.
final class RecoveryCheck {
  private record Stored(PartitionId partition, StoredBatch batch) {}

  private final ClusterSimulation cluster;
  private final RecoveryPlan plan;
  private final @Nullable RecoveryBug bug;
  private final Set<Case> cases;

  /// The metadata that was really committed.
  private final MetadataState lost;

  private final Map<PartitionId, RecoveryReport.Partition> reported = new TreeMap<>();

  /// The offset of each acknowledged content.
  private final Map<PartitionId, Map<Long, Long>> acked = new TreeMap<>();

  private final List<Stored> survived = new ArrayList<>();
  private final Set<Stored> quarantine = new HashSet<>();

  /// What the recovery kept of each compacted partition, before further passes changed it.
  private final Map<PartitionId, Set<StoredBatch>> compacted = new TreeMap<>();

  RecoveryCheck(
      ClusterSimulation cluster, RecoveryPlan plan, @Nullable RecoveryBug bug, Set<Case> cases) {
    this.cluster = cluster;
    this.plan = plan;
    this.bug = bug;
    this.cases = cases;
    lost = cluster.log.newest();
    plan.report().partitions().forEach(partition -> reported.put(partition.id(), partition));
  }

  /// Notes what was promised and what survived, while all nodes are down.
  void beforeApplying() {
    for (TopicRecord topic : lost.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        PartitionId id = new PartitionId(topic.id(), partition.index());
        acked.put(id, new TreeMap<>(cluster.history.ackedOffsets(id)));
      }
    }
    for (SimulatedHost node : cluster.nodes) {
      for (ReplicaFile file : node.store().files.values()) {
        noteSurvived(file);
      }
    }
    reported.values().forEach(this::checkContinuation);
    check(
        plan.metadata().state().nextProducerId() >= lost.nextProducerId(),
        "nothing reused",
        "producer ids from %s",
        plan.metadata().state().nextProducerId());
    noteCases();
    ClusterCompaction compaction = cluster.compaction;
    if (compaction != null) {
      compaction.partitions().forEach(id -> checkCompacted(compaction, id));
    }
  }

  private void checkCompacted(ClusterCompaction compaction, PartitionId id) {
    PartitionRecord partition = Objects.requireNonNull(plan.metadata().state().partition(id));
    List<StoredBatch> batches = compaction.history.sealedBatches(id, partition);
    new CompactedRecoveryCheck(Objects.requireNonNull(reported.get(id)), cases)
        .judge(compaction.history.original(id), compaction.newest(id).logStartOffset(), batches);
    compacted.put(id, new HashSet<>(batches));
    acked.remove(id);
  }

  private void noteSurvived(ReplicaFile file) {
    for (StoredBatch batch : file.batches) {
      if (file.bad.contains(batch.baseOffset()) && !file.isSealed()) {
        return; // The store's recovery ends the replica here.
      }
      if (!file.bad.contains(batch.baseOffset())) {
        survived.add(new Stored(file.segment.partition(), batch));
      }
    }
  }

  private void checkContinuation(RecoveryReport.Partition partition) {
    PartitionRecord recovered =
        Objects.requireNonNull(plan.metadata().state().partition(partition.id()));
    SegmentRecord next = recovered.last();
    check(
        next.id().value() >= lost.nextSegmentId()
            && next.epoch() >= lost.nextEpoch()
            && next.baseOffset() >= cluster.history.assignedEnd(partition.id()),
        "nothing reused",
        "%s continues with %s",
        partition,
        next);
    for (SegmentRecord segment : recovered.chain()) {
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        for (ReplicaId replica : sealed.replicas()) {
          ClusterStore store = cluster.nodes.get(replica.node().value() - 1).store();
          for (long bad : Objects.requireNonNull(store.file(segment.id())).bad) {
            check(
                bad >= sealed.endOffset() || isReported(partition.id(), bad),
                "readable or reported",
                "offset %s of %s is damaged",
                bad,
                partition);
          }
        }
      }
    }
  }

  private void noteCases() {
    MetadataState known =
        cluster.log.at(Math.min((int) plan.report().sourceIndex(), cluster.log.newestIndex()));
    for (RecoveryReport.Partition partition : reported.values()) {
      PartitionRecord recovered =
          Objects.requireNonNull(plan.metadata().state().partition(partition.id()));
      int kept = recovered.chain().size() - 1;
      note(Case.UNLISTED_PARTITION_ADOPTED, kept > 0 && known.partition(partition.id()) == null);
      note(
          Case.UNLISTED_SEGMENT_ADOPTED,
          kept > 0 && recovered.chain().get(kept - 1).id().value() >= known.nextSegmentId());
      PartitionRecord listed = known.partition(partition.id());
      for (SegmentRecord segment : recovered.chain()) {
        note(Case.OUTPUT_KEPT, segment.isRewritten());
        note(
            Case.UNLISTED_OUTPUT_ADOPTED,
            segment.isRewritten() && (listed == null || listed.indexOf(segment.id()) < 0));
      }
      for (RecoveryReport.Range range : partition.ranges()) {
        note(Case.STALE_RANGE_REPORTED, range.risk() == Risk.STALE);
        note(
            Case.HOLE_IN_A_CHAIN,
            range.risk() == Risk.MISSING && range.from() > recovered.logStartOffset());
        note(Case.DAMAGE_REPORTED, range.risk() == Risk.DAMAGED);
      }
    }
    for (RecoveryReport.Quarantined replica : plan.report().quarantined()) {
      note(Case.UNKNOWN_TOPIC_QUARANTINED, replica.cause() == Cause.UNKNOWN_TOPIC);
      note(Case.OVERLAPPING_SEGMENT_QUARANTINED, replica.cause() == Cause.REPLACED);
      note(Case.TAIL_CUT, replica.cause() == Cause.TAIL_SUPERSEDED);
    }
  }

  private void note(Case what, boolean happened) {
    if (happened) {
      cases.add(what);
    }
  }

  /// A replica's files were saved outside its store.
  void quarantined(ReplicaFile file) {
    file.batches.forEach(batch -> quarantine.add(new Stored(file.segment.partition(), batch)));
  }

  /// Reads every partition from the recovered cluster, which has settled.
  void atTheEnd() {
    Map<PartitionId, Map<Long, StoredBatch>> logs = new TreeMap<>();
    reported.keySet().forEach(id -> logs.put(id, read(id)));
    acked.forEach(
        (id, offsets) ->
            offsets.forEach(
                (content, offset) ->
                    checkAcked(id, content, offset, logs.getOrDefault(id, Map.of()).get(offset))));
    for (Stored each : survived) {
      checkSurvived(each, logs.getOrDefault(each.partition, Map.of()).get(each.batch.baseOffset()));
    }
    logs.keySet().removeAll(compacted.keySet());
    logs.forEach(this::checkNoDuplicate);
  }

  private void checkAcked(PartitionId id, long content, long offset, @Nullable StoredBatch read) {
    if (read == null || read.content() != content) {
      cases.add(read == null ? Case.ACKED_RECORD_LOST : Case.ACKED_RECORD_SHADOWED);
      check(
          isReported(id, offset),
          "readable or reported",
          "content %s was acknowledged at %s, where %s is read; the report has %s",
          content,
          offset,
          read,
          reported.get(id));
    }
  }

  private void checkSurvived(Stored stored, @Nullable StoredBatch read) {
    StoredBatch batch = stored.batch;
    RecoveryReport.Partition partition = reported.get(stored.partition);
    if (batch.equals(read)
        || compacted.getOrDefault(stored.partition, Set.of()).contains(batch)
        || (partition != null && batch.endOffset() <= partition.deletedBelow())) {
      return;
    }
    check(quarantine.contains(stored), "nothing destroyed", "%s is gone", stored);
    Long ackedAt = acked.getOrDefault(stored.partition, Map.of()).get(batch.content());
    check(
        partition == null
            || !Objects.equals(ackedAt, batch.baseOffset())
            || !isCommitted(stored)
            // An entry that was never committed can claim that a segment ends too early.
            || cases.contains(Case.UNCOMMITTED_ENTRIES),
        "nothing wasted",
        "%s is only in the quarantine; the report has %s",
        stored,
        partition);
  }

  /// Whether the lost chain had this batch under its epoch, and not a retry of it under a later
  /// one.
  private boolean isCommitted(Stored stored) {
    long offset = stored.batch.baseOffset();
    return Objects.requireNonNull(lost.partition(stored.partition)).chain().reversed().stream()
        .filter(segment -> segment.baseOffset() <= offset)
        .limit(1)
        .anyMatch(segment -> segment.epoch() == stored.batch.epoch());
  }

  private void checkNoDuplicate(PartitionId id, Map<Long, StoredBatch> log) {
    Map<Long, Long> offsets = new HashMap<>();
    log.forEach(
        (offset, batch) -> {
          Long earlier = offsets.put(batch.content(), offset);
          check(
              earlier == null || isReported(id, earlier),
              "I11 NoDuplicate",
              "content %s is at %s and at %s",
              batch.content(),
              earlier,
              offset);
        });
  }

  /// The report says that all partitions which it does not list are lost.
  private boolean isReported(PartitionId id, long offset) {
    RecoveryReport.Partition partition = reported.get(id);
    return partition == null
        || offset < partition.deletedBelow()
        || partition.ranges().stream()
            .filter(
                range ->
                    bug != RecoveryBug.UNCONFIRMED_NOT_REPORTED || range.risk() != Risk.UNCONFIRMED)
            .anyMatch(range -> range.from() <= offset && offset < range.to());
  }

  /// Reads a partition's sealed segments as a consumer does, by base offset.
  private Map<Long, StoredBatch> read(PartitionId id) {
    PartitionRecord partition = Objects.requireNonNull(cluster.log.newest().partition(id));
    Map<Long, StoredBatch> log = new TreeMap<>();
    long offset = partition.logStartOffset();
    while (offset < partition.last().baseOffset()) {
      long from = offset;
      List<ReadAnswer> answers = new ArrayList<>();
      cluster.nodes.forEach(node -> node.run(() -> node.reads.read(id, from, answers::add)));
      for (ReadAnswer answer : answers) {
        if (answer instanceof ReadAnswer.Gap gap) {
          offset = gap.toOffset();
        } else if (answer instanceof ReadAnswer.Batches read) {
          read.batches().forEach(batch -> log.put(batch.baseOffset(), batch));
          offset = read.batches().getLast().endOffset();
        }
      }
      check(offset > from, "readable or reported", "no node serves offset %s of %s", from, id);
    }
    return log;
  }
}
