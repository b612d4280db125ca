package io.floe.simulation.cluster.compaction;

import static io.floe.simulation.cluster.history.ClusterHistory.check;

import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.PartitionId;
import io.floe.model.batch.BatchKind;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicConfigs;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.history.ClusterHistory;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/// The checkers of compaction. They judge each committed step by the disks and by what producers
/// wrote, and each reader by the values that it ends with. They share no code with the cores.
///
/// Errors: [io.floe.consensus.BrokenInvariant].
public final class CompactionHistory {
  private static final String REPLICATED = "I28 RewriteReplicated";

  private final ClusterCompaction cluster;
  private final World<ClusterFault> world;
  private final ClusterHistory history;
  private final Map<CompactionCase, Long> cases = new EnumMap<>(CompactionCase.class);

  /// Of each partition, by the generation to which they applied.
  private final Map<PartitionId, NavigableMap<Long, Step>> steps = new TreeMap<>();

  /// Of each partition, by key: the offset of the latest tombstone that has expired.
  private final Map<PartitionId, Map<Integer, Long>> deletions = new TreeMap<>();

  private final Map<PartitionId, List<StoredBatch>> recovered = new TreeMap<>();

  /// The highest log end at any step. A loss of records can make a removed offset the last one.
  private final Map<PartitionId, Long> logEnds = new TreeMap<>();

  /// @param proposedMillis when it was first proposed, from which its tombstones age
  /// @param isLast whether it finished its pass
  private record Step(long cleanOffset, long proposedMillis, boolean isLast) {}

  CompactionHistory(ClusterCompaction cluster, World<ClusterFault> world, ClusterHistory history) {
    this.cluster = cluster;
    this.world = world;
    this.history = history;
  }

  void count(CompactionCase reached) {
    cases.merge(reached, 1L, Long::sum);
  }

  private void countIf(boolean isReached, CompactionCase reached) {
    if (isReached) {
      count(reached);
    }
  }

  public Map<CompactionCase, Long> cases() {
    return cases;
  }

  /// The metadata log has committed an entry.
  void entryCommitted(List<MetadataEvent> events) {
    if (events.size() > 1 && events.getFirst() instanceof MetadataEvent.RewriteCancelled) {
      switch (events.getLast()) {
        case MetadataEvent.RewriteBegun _ -> count(CompactionCase.REWRITE_SUPERSEDED);
        case MetadataEvent.PartitionsTrimmed _ -> count(CompactionCase.REWRITE_CANCELLED_BY_A_TRIM);
        case MetadataEvent.NodeRegistered _ -> count(CompactionCase.REWRITE_CANCELLED_BY_A_RESTART);
        case MetadataEvent.TopicConfigsAltered _ ->
            count(CompactionCase.REWRITE_CANCELLED_BY_NEW_SETTINGS);
        default -> {}
      }
    }
    for (MetadataEvent event : events) {
      countIf(event instanceof MetadataEvent.RewriteCancelled, CompactionCase.REWRITE_CANCELLED);
      countIf(
          event instanceof MetadataEvent.ReplicaReplaced replaced
              && replaced.added() != null
              && history.isOutput(replaced.segment()),
          CompactionCase.OUTPUT_REPAIRED);
    }
  }

  /// What a recovery has kept counts as the original log from now on, and is dirty.
  void recovered() {
    steps.clear();
    cluster.partitions().forEach(id -> recovered.put(id, sealedBatches(id, cluster.newest(id))));
  }

  public OriginalLog original(PartitionId id) {
    List<StoredBatch> batches = new ArrayList<>(recovered.getOrDefault(id, List.of()));
    batches.addAll(history.log(id, cluster.newest(id)));
    return new OriginalLog(batches);
  }

  public List<StoredBatch> sealedBatches(PartitionId id, PartitionRecord partition) {
    return sealed(partition).stream().flatMap(segment -> batches(id, segment).stream()).toList();
  }

  /// What every replica of a sealed segment must hold.
  Collection<StoredBatch> batches(PartitionId id, SegmentRecord sealed) {
    return history.assigned(SegmentDescription.of(id, sealed)).headMap(endOf(sealed)).values();
  }

  static long endOf(SegmentRecord sealed) {
    return ((SegmentState.Sealed) sealed.state()).endOffset();
  }

  static List<SegmentRecord> sealed(PartitionRecord partition) {
    return partition.chain().subList(0, partition.chain().size() - 1);
  }

  private NavigableMap<Long, Step> steps(PartitionId id) {
    return steps.computeIfAbsent(id, _ -> new TreeMap<>());
  }

  /// Whether the partition's latest step finished its pass.
  boolean isPassFinished(PartitionId id) {
    return !steps(id).isEmpty() && steps(id).lastEntry().getValue().isLast;
  }

  private boolean hasAged(Step step) {
    return cluster.nowMillis() - step.proposedMillis
        >= cluster.topic().number(TopicConfigs.DELETE_RETENTION_MS);
  }

  // ---- steps

  /// The metadata log has committed a step of a pass.
  ///
  /// @param generation that the pass surveyed, plus its own steps since
  void stepCommitted(PartitionId id, PartitionRecord before, long generation, long proposedMillis) {
    PartitionRecord after = cluster.newest(id);
    OriginalLog original = original(id);
    CompactedLogCheck log = new CompactedLogCheck(original, after.logStartOffset());
    long cleanOffset = after.compaction().cleanOffset();
    sealedBatches(id, after).forEach(batch -> log.add(batch, batch.endOffset() <= cleanOffset));
    long expiredBelow =
        steps(id).values().stream()
            .filter(this::hasAged)
            .mapToLong(Step::cleanOffset)
            .max()
            .orElse(0);
    long logEnd = logEnds.merge(id, logEnd(id, after.last()), Math::max);
    log.checkRemoved(after.last().baseOffset(), Math.min(expiredBelow, logEnd - 1));
    log.checkEpochs(after.chain());
    check(
        generation == before.compaction().generation(),
        "scan is current",
        "a pass that knows generation %s of %s commits a step to generation %s",
        generation,
        id,
        before.compaction().generation());
    PendingRewrite rewrite = before.compaction().pending();
    if (rewrite == null) {
      count(CompactionCase.CLEAN_OFFSET_ADVANCED_ALONE);
    } else {
      SegmentRecord output = after.chain().get(after.indexOf(rewrite.output()));
      List<SegmentRecord> inputs =
          before
              .chain()
              .subList(before.indexOf(rewrite.first()), before.indexOf(rewrite.last()) + 1);
      checkReplicated(id, inputs, output);
      countRewrite(id, inputs, output);
      countRemoved(id, inputs, output, original);
    }
    boolean isLast = !Objects.equals(before.compaction().lastPass(), after.compaction().lastPass());
    steps(id).put(generation, new Step(cleanOffset, proposedMillis, isLast));
  }

  private long logEnd(PartitionId id, SegmentRecord last) {
    var newest = history.assigned(SegmentDescription.of(id, last)).lastEntry();
    return newest == null ? last.baseOffset() : newest.getValue().endOffset();
  }

  private void checkReplicated(PartitionId id, List<SegmentRecord> inputs, SegmentRecord output) {
    List<StoredBatch> batches =
        List.copyOf(history.assigned(SegmentDescription.of(id, output)).values());
    check(
        output.baseOffset() == inputs.getFirst().baseOffset()
            && endOf(output) == endOf(inputs.getLast())
            && batches.getLast().endOffset() == endOf(output),
        REPLICATED,
        "%s does not cover exactly %s",
        output,
        inputs);
    long replicated = inputs.stream().mapToLong(this::registeredHolders).max().orElseThrow();
    check(
        registeredHolders(output)
            >= Math.min(replicated, cluster.topic().replicationFactor() / 2 + 1),
        REPLICATED,
        "%s has too few registered holders to replace %s",
        output,
        inputs);
    for (ReplicaId holder : output.holders()) {
      ClusterStore store = cluster.host(holder.node()).store();
      if (!store.incarnation().equals(holder.incarnation())) {
        // The metadata cannot know yet that the disk was wiped.
        check(
            history.everSynced(output, holder) == endOf(output),
            REPLICATED,
            "%s never synced %s",
            holder,
            output);
        continue;
      }
      ReplicaFile file = store.file(output.id());
      check(
          file != null
              && file.isSealed()
              && file.batches.equals(batches)
              && file.digestOf(batches.size()) == ((SegmentState.Sealed) output.state()).digest(),
          REPLICATED,
          "%s is a holder of %s, and has: %s",
          holder,
          output,
          file);
      ProducerState footer = Objects.requireNonNull(file).tableAt(endOf(output));
      countIf(
          footer.outcomes().openCount() > 0 && holder.equals(output.holders().getFirst()),
          CompactionCase.TRANSACTION_OPEN_AT_THE_END_OF_AN_OUTPUT);
      footer.beginSegment();
      history.tableLoaded(id, endOf(output), footer.encode());
    }
  }

  private long registeredHolders(SegmentRecord segment) {
    return segment.holders().stream()
        .filter(
            holder -> {
              NodeRecord node = cluster.log.newest().node(holder.node());
              return node != null && node.replica().equals(holder);
            })
        .count();
  }

  private void countRewrite(PartitionId id, List<SegmentRecord> inputs, SegmentRecord output) {
    count(CompactionCase.REWRITE_COMMITTED);
    countIf(!world.isCalm(), CompactionCase.REWRITE_COMMITTED_UNDER_FAULTS);
    countIf(inputs.size() > 1, CompactionCase.SEGMENTS_MERGED);
    countIf(
        batches(id, output).stream().anyMatch(batch -> batch.epoch() > output.epoch()),
        CompactionCase.EPOCHS_MERGED);
    countIf(
        inputs.stream().anyMatch(SegmentRecord::isRewritten),
        CompactionCase.OUTPUT_REWRITTEN_AGAIN);
    countIf(
        output.holders().size() < output.replicas().size(),
        CompactionCase.COMMITTED_WITHOUT_A_TARGET);
  }

  private void countRemoved(
      PartitionId id, List<SegmentRecord> inputs, SegmentRecord output, OriginalLog original) {
    Set<KeyedRecord> kept = new HashSet<>();
    batches(id, output).forEach(batch -> kept.addAll(batch.records()));
    PartitionRecord partition = cluster.newest(id);
    Map<Integer, KeyedRecord> latest = new HashMap<>();
    original
        .visible(partition.logStartOffset(), partition.last().baseOffset())
        .forEach(record -> latest.put(record.key(), record));
    for (StoredBatch batch : inputs.stream().flatMap(each -> batches(id, each).stream()).toList()) {
      countIf(batch.info().kind().isMarker(), CompactionCase.MARKER_REMOVED);
      for (KeyedRecord record : batch.records()) {
        OriginalLog.Entry written = original.at(record.offset());
        if (written == null || record.offset() < partition.logStartOffset()) {
          continue;
        }
        if (kept.contains(record)) {
          countIf(
              batch.info().kind() == BatchKind.TRANSACTIONAL,
              CompactionCase.COMMITTED_RECORD_MADE_PLAIN);
        } else if (written.status() == OriginalLog.Status.ABORTED) {
          count(CompactionCase.ABORTED_RECORD_REMOVED);
        } else if (record.equals(latest.get(record.key()))) {
          count(CompactionCase.TOMBSTONE_EXPIRED);
          countIf(!world.isCalm(), CompactionCase.TOMBSTONE_EXPIRED_UNDER_FAULTS);
          deletions.computeIfAbsent(id, _ -> new HashMap<>()).put(record.key(), record.offset());
        } else {
          count(CompactionCase.RECORD_SUPERSEDED);
        }
      }
    }
  }

  /// A process starts on a store.
  public void starts(ClusterStore store) {
    countIf(
        store.files.values().stream().anyMatch(this::hasDeletedKey),
        CompactionCase.NODE_RETURNED_WITH_A_DELETED_KEY);
  }

  private boolean hasDeletedKey(ReplicaFile file) {
    Map<Integer, Long> deleted = deletions.getOrDefault(file.segment.partition(), Map.of());
    return !deleted.isEmpty()
        && file.batches.stream()
            .flatMap(batch -> batch.records().stream())
            .anyMatch(
                each ->
                    !each.isTombstone() && each.offset() < deleted.getOrDefault(each.key(), 0L));
  }

  // ---- readers

  /// A reader has read from the log start to `position`, which is in the open segment.
  ///
  /// It must have each key's latest value, unless it took `delete.retention.ms`. That time runs
  /// from the proposal of the first step that one of its reads did not reflect. Proposals take time
  /// and nodes lag, so that can be before its first read.
  ///
  /// @param generation the oldest from which it has read
  void readerFinished(PartitionId id, List<KeyedRecord> read, long position, long generation) {
    Step missed = steps(id).get(generation);
    if (missed != null && hasAged(missed)) {
      count(CompactionCase.READER_TOO_SLOW);
      return;
    }
    count(CompactionCase.READER_FINISHED);
    countIf(missed != null, CompactionCase.READER_OVERTAKEN_BY_A_STEP);
    OriginalLog original = original(id);
    long start = cluster.newest(id).logStartOffset();
    // A forced seal may have given up records that it had read.
    List<KeyedRecord> got =
        OriginalLog.latestValues(
            read.stream()
                .filter(each -> each.offset() >= start && !isInAGap(id, each.offset()))
                .toList());
    List<KeyedRecord> expected = OriginalLog.latestValues(original.visible(start, position));
    List<KeyedRecord> extra = got.stream().filter(each -> !expected.contains(each)).toList();
    List<KeyedRecord> missing = expected.stream().filter(each -> !got.contains(each)).toList();
    check(
        got.equals(expected),
        missing.isEmpty() ? CompactedLogCheck.NO_RESURRECTION : CompactedLogCheck.LATEST_KEPT,
        "a reader of %s ends at %s with %s and without %s",
        id,
        position,
        extra,
        missing);
  }

  private boolean isInAGap(PartitionId id, long offset) {
    return cluster.newest(id).gaps().stream()
        .anyMatch(gap -> gap.fromOffset() <= offset && offset < gap.toOffset());
  }
}
