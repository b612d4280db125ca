package io.floe.simulation.cluster.history;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.WriterId;
import io.floe.simulation.World;
import io.floe.simulation.cluster.ClusterFault;
import io.floe.simulation.cluster.ClusterOutcome;
import io.floe.simulation.cluster.disk.ClusterStore;
import io.floe.simulation.cluster.disk.ReplicaFile;
import io.floe.simulation.cluster.disk.StoredBatch;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The checkers of a cluster: all that was promised to anyone, and whether it is still true.
///
/// It looks at what happened outside of the cores (bytes, answers, reads, metadata, disks) and
/// shares nothing with their own checks.
public final class ClusterHistory {
  final World<ClusterFault> world;
  public final SegmentTraceWriter trace;
  public final ClientChecks clients;
  public final MetadataChecks entries;

  final Map<SegmentId, SegmentHistory> segments = new TreeMap<>();
  private final Map<PartitionId, List<SegmentHistory>> segmentsByPartition = new HashMap<>();
  private final Map<PartitionId, PartitionHistory> partitions = new TreeMap<>();
  MetadataState newest = MetadataState.EMPTY;
  private final Map<ClusterOutcome, Long> outcomes = new EnumMap<>(ClusterOutcome.class);

  public ClusterHistory(World<ClusterFault> world, SegmentTraceWriter trace) {
    this.world = world;
    this.trace = trace;
    clients = new ClientChecks(this);
    entries = new MetadataChecks(this);
  }

  public Map<ClusterOutcome, Long> outcomes() {
    return outcomes;
  }

  public void outcome(ClusterOutcome outcome) {
    outcomes.merge(outcome, 1L, Long::sum);
  }

  static String name(ReplicaId replica) {
    return replica.node() + "/" + replica.incarnation();
  }

  private static String name(int node, StoreIncarnation store) {
    return name(new ReplicaId(new NodeId(node), store));
  }

  SegmentHistory of(SegmentDescription description) {
    SegmentHistory segment = segments.get(description.id());
    if (segment == null) {
      segment = new SegmentHistory(description);
      segments.put(description.id(), segment);
      segmentsByPartition
          .computeIfAbsent(description.partition(), _ -> new ArrayList<>(2))
          .add(segment);
    }
    return segment;
  }

  List<SegmentHistory> segmentsOf(PartitionId id) {
    return segmentsByPartition.getOrDefault(id, List.of());
  }

  PartitionHistory of(PartitionId id) {
    return partitions.computeIfAbsent(id, _ -> new PartitionHistory());
  }

  /// The batches that a segment's writer has assigned, by base offset.
  public SortedMap<Long, StoredBatch> assigned(SegmentDescription segment) {
    return Collections.unmodifiableSortedMap(of(segment).assigned);
  }

  /// First offset that nobody was ever shown.
  public long exposedEnd(PartitionId id) {
    return of(id).exposedEnd;
  }

  // ---- recovery

  /// The offset at which each content was acknowledged.
  public SortedMap<Long, Long> ackedOffsets(PartitionId id) {
    return Collections.unmodifiableSortedMap(of(id).ackedOffsets);
  }

  /// The end of all offsets that any writer has assigned.
  public long assignedEnd(PartitionId id) {
    return segments.values().stream()
        .filter(each -> each.description.partition().equals(id) && !each.assigned.isEmpty())
        .mapToLong(each -> each.assigned.lastEntry().getValue().endOffset())
        .max()
        .orElse(0);
  }

  /// Starts each partition's history again, at its last segment.
  public void recovered(MetadataState state, Map<PartitionId, byte[]> tables) {
    newest = state;
    partitions.clear();
    tables.forEach(
        (id, table) -> {
          PartitionHistory partition = of(id);
          partition.startOffset = Objects.requireNonNull(state.partition(id)).last().baseOffset();
          partition.tableAtStart = table;
          partition.log = new LogCheck(partition.startOffset);
        });
  }

  /// Where a partition continues after a recovery, or 0.
  public long startOffset(PartitionId id) {
    return of(id).startOffset;
  }

  // ---- disks

  /// A writer gave a batch its place.
  public void assigned(SegmentDescription segment, WriterId process, StoredBatch batch) {
    trace.assigned(process.node(), segment.id(), batch);
    SegmentHistory of = of(segment);
    check(
        segment.writer().equals(process)
            && segment.epoch() == batch.epoch()
            && (of.writer == null || of.writer.equals(process)),
        "I2 OneWriter",
        "process %s appends with epoch %s to segment %s of %s with epoch %s",
        process,
        batch.epoch(),
        segment.id(),
        segment.writer(),
        segment.epoch());
    of.writer = process;
    check(
        !of.isProposed,
        "I5 NoAckPastSeal",
        "append to segment %s after its end was proposed",
        segment.id());
    check(
        of.assigned.isEmpty()
            || of.assigned.lastEntry().getValue().endOffset() <= batch.baseOffset(),
        "I1 UniqueContent",
        "offset %s of segment %s is given to content %s, after %s",
        batch.baseOffset(),
        segment.id(),
        batch.content(),
        of.assigned.isEmpty() ? null : of.assigned.lastEntry().getValue());
    of.assigned.put(batch.baseOffset(), batch);
  }

  /// The owner of a rewrite has made its output. [CompactionHistory] judges that at the commit.
  public void rewrote(SegmentDescription output, List<StoredBatch> batches) {
    SegmentHistory of = of(output);
    of.isOutput = true;
    batches.forEach(batch -> of.assigned.put(batch.baseOffset(), batch));
  }

  public boolean isOutput(SegmentId id) {
    SegmentHistory of = segments.get(id);
    return of != null && of.isOutput;
  }

  /// Any store was given a batch.
  public void written(SegmentDescription segment, StoredBatch batch, boolean isClosed) {
    check(
        !isClosed,
        "I7 SealedReplicated",
        "a closed copy of segment %s gets %s",
        segment.id(),
        batch);
    StoredBatch truth = of(segment).assigned.get(batch.baseOffset());
    check(
        batch.equals(truth),
        "I1 UniqueContent",
        "a copy of segment %s gets %s where the writer wrote %s",
        segment.id(),
        batch,
        truth);
  }

  public void proposed(SegmentDescription segment) {
    trace.proposed(segment);
    of(segment).isProposed = true;
  }

  public void synced(int node, StoreIncarnation store, ReplicaFile file) {
    of(file.segment).syncedEnds.merge(name(node, store), file.syncedEnd(), Math::max);
    checkGrowth(file.segment);
  }

  /// A copy was recovered with damage in it.
  public void foundDamaged(SegmentDescription segment) {
    of(segment).wasDamaged = true;
  }

  public void foundUnwritable(SegmentDescription segment, ReplicaId replica) {
    of(segment).unwritable.add(replica);
  }

  public void deleted(int node, StoreIncarnation store, SegmentId id) {
    trace.deleted(node, id);
    // Who deletes what the metadata lists will be found at the end, or by the commit.
    world.tell(() -> "disk " + node + ": deletes segment " + id + " of store " + store);
  }

  /// What a store synced of a segment at any time.
  public long everSynced(SegmentRecord segment, ReplicaId replica) {
    SegmentHistory of = segments.get(segment.id());
    return of == null
        ? segment.baseOffset()
        : of.syncedEnds.getOrDefault(name(replica), segment.baseOffset());
  }

  /// A writer publishes its high watermark. The segment's seal must cover it, so it cannot go back
  /// from one segment to the next either.
  public void published(SegmentDescription segment, long highWatermark) {
    trace.highWatermark(segment, highWatermark);
    SegmentHistory of = of(segment);
    check(
        highWatermark >= of.highWatermark,
        "high watermark never goes back",
        "from %s to %s in segment %s",
        of.highWatermark,
        highWatermark,
        segment.id());
    check(
        of.sealed != null || highWatermark <= of.committed(),
        "I3 AckedOnQuorum",
        "high watermark %s of segment %s is above what the quorum synced: %s",
        highWatermark,
        segment.id(),
        of.syncedEnds);
    of.highWatermark = highWatermark;
    of.exposedEnd = Math.max(of.exposedEnd, highWatermark);
  }

  /// A writer was told that it is fenced.
  public void stopped(SegmentDescription segment) {
    int recoveryQuorum = segment.replicas().size() - segment.ackQuorum() + 1;
    if (of(segment).reportedAttempts.size() >= recoveryQuorum) {
      outcome(ClusterOutcome.OLD_WRITER_STOPPED);
    }
  }

  // ---- replicas

  /// A follower acks a normal append, or a writer counts its own replica towards the ack quorum.
  public void replicaAcked(SegmentDescription segment, ReplicaId replica, long endOffset) {
    SegmentHistory of = of(segment);
    Long reported = of.reportedEnds.get(name(replica));
    check(
        reported == null || endOffset <= reported,
        "I5 NoAckPastSeal",
        "copy %s of segment %s acks to %s after it reported %s as fenced",
        replica,
        segment.id(),
        endOffset,
        reported);
    of.ackedEnds.merge(name(replica), endOffset, Math::max);
  }

  /// A fenced copy tells its tail.
  ///
  /// @param endOffset E
  /// @param recordedEnd end of what it may have acked
  /// @param fenceOnDisk attempt of its fence that is synced
  public void reported(
      SegmentDescription segment,
      ReplicaId replica,
      long attempt,
      long endOffset,
      long recordedEnd,
      long fenceOnDisk) {
    trace.fenced(replica, segment.id(), attempt, endOffset);
    check(
        fenceOnDisk >= attempt,
        "I5 NoAckPastSeal",
        "copy %s of segment %s says that it is fenced with %s, on its disk is %s",
        replica,
        segment.id(),
        attempt,
        fenceOnDisk);
    SegmentHistory of = of(segment);
    String name = name(replica);
    of.reportedAttempts.merge(name, attempt, Math::max);
    of.reportedEnds.merge(name, endOffset, Math::max);
    if (endOffset == recordedEnd) {
      of.reportedIntact.add(replica);
    }
    long acked = of.ackedEnds.getOrDefault(name, segment.baseOffset());
    check(
        recordedEnd >= acked,
        "I19 NoForgottenAck",
        "copy %s of segment %s acked to %s and reports %s, without a mark",
        replica,
        segment.id(),
        acked,
        recordedEnd);
    check(
        endOffset <= of.syncedEnds.getOrDefault(name, segment.baseOffset()),
        "I3 AckedOnQuorum",
        "copy %s of segment %s reports %s, synced is less",
        replica,
        segment.id(),
        endOffset);
  }

  /// A replica tells a sealer that recovery writes have completed it.
  public void completed(SegmentDescription segment, ReplicaId replica, long attempt) {
    trace.complete(replica.node().value(), segment.id(), attempt);
    of(segment).reportedIntact.add(replica);
  }

  public boolean wasReportedIntact(SegmentRecord segment, ReplicaId replica) {
    SegmentHistory of = segments.get(segment.id());
    return of != null && of.reportedIntact.contains(replica);
  }

  /// A copy was cut without a mark though nothing was sealed.
  public void cut(SegmentDescription segment, ReplicaId replica, long endOffset) {
    SegmentHistory of = of(segment);
    long told =
        Math.max(
            of.reportedEnds.getOrDefault(name(replica), segment.baseOffset()),
            of.ackedEnds.getOrDefault(name(replica), segment.baseOffset()));
    check(
        of.sealed != null || endOffset >= told,
        "I19 NoForgottenAck",
        "copy %s of segment %s is cut to %s after it told of %s",
        replica,
        segment.id(),
        endOffset,
        told);
  }

  /// A copy takes a recovery write.
  public void recoveryWrite(SegmentDescription segment, ReplicaId replica, long attempt) {
    trace.recovers(replica, segment.id(), attempt);
    long reported = of(segment).reportedAttempts.getOrDefault(name(replica), 0L);
    check(
        attempt >= reported,
        "I7 SealedReplicated",
        "copy %s of segment %s takes a recovery write of attempt %s after it reported for %s",
        replica,
        segment.id(),
        attempt,
        reported);
  }

  // ---- answers

  /// Every segment that a writer appended to, also those that have left the chain.
  List<SegmentRecord> everything(PartitionId id, PartitionRecord record) {
    List<SegmentRecord> all = new ArrayList<>(of(id).removed);
    all.addAll(record.chain());
    long startOffset = of(id).startOffset;
    all.removeIf(segment -> segment.isRewritten() || segment.baseOffset() < startOffset);
    all.sort(Comparator.comparing(SegmentRecord::id));
    return all;
  }

  /// The producer table that a writer begins with, or a follower holds, must be that of the whole
  /// log below it. What the log is the newest metadata says: a node that is fenced, or fetches the
  /// table, may not have applied the seals of what lies below.
  public void tableLoaded(SegmentDescription segment, byte[] table) {
    tableLoaded(segment.partition(), segment.baseOffset(), table);
  }

  /// The same for a segment that would begin at `offset`.
  public void tableLoaded(PartitionId id, long offset, byte[] table) {
    ProducerState expected = ProducerState.decode(of(id).tableAtStart);
    PartitionRecord record = newest.partition(id);
    if (record == null || offset < expected.endOffset()) {
      return;
    }
    for (SegmentRecord each : everything(id, record)) {
      if (each.state() instanceof SegmentState.Sealed sealed && sealed.endOffset() <= offset) {
        SegmentHistory of = segments.get(each.id());
        expected.passOver(each.baseOffset());
        if (of != null) {
          for (StoredBatch batch : of.assigned.values()) {
            if (batch.endOffset() <= sealed.endOffset()) {
              expected.replay(batch.info(), batch.baseOffset());
            }
          }
        }
      }
    }
    expected.passOver(offset);
    expected.beginSegment();
    check(
        Arrays.equals(expected.encode(), table),
        "I18 ProducerStateExact",
        "table at %s is not that of the log",
        offset);
  }

  // ---- the whole log

  /// Every batch of the sealed segments and what is committed of the last one, in offset order.
  public List<StoredBatch> log(PartitionId id, PartitionRecord record) {
    List<StoredBatch> log = new ArrayList<>();
    for (SegmentRecord segment : everything(id, record)) {
      SegmentHistory of = segments.get(segment.id());
      if (of == null) {
        continue;
      }
      long end =
          segment.state() instanceof SegmentState.Sealed sealed
              ? sealed.endOffset()
              : of.committed();
      log.addAll(of.assigned.headMap(end).values());
    }
    return log;
  }

  /// Checks what a sync added to the log of a partition: it may have become committed. Between
  /// seals a log only grows, so this, and the whole of it at each seal, is a check at every step.
  private void checkGrowth(SegmentDescription segment) {
    PartitionRecord record = newest.partition(segment.partition());
    if (record == null || !record.last().id().equals(segment.id())) {
      return;
    }
    SegmentHistory of = of(segment);
    LogCheck log = of(segment.partition()).log;
    long from = Math.max(log.endOffset(), segment.baseOffset());
    long end = of.committed();
    if (from < end) {
      of.assigned.subMap(from, end).values().forEach(batch -> log.append(record, batch));
    }
  }

  /// Checks the whole log of a partition, and that everything is in it that was promised.
  public void checkLog(PartitionId id, PartitionRecord record) {
    LogCheck log = new LogCheck(of(id).startOffset);
    log(id, record).forEach(batch -> log.append(record, batch));
    PartitionHistory partition = of(id);
    partition.log = log;
    partition.ackedOffsets.forEach(
        (content, offset) -> log.checkThere("I14 NoCommittedLost", offset, content));
    partition.readContents.forEach(
        (offset, content) -> log.checkThere("I9 ReadStable", offset, content));
  }

  /// At the end: every final copy is there, whole, and equal to what the writer wrote.
  public void checkCopies(PartitionId id, PartitionRecord record, List<SimulatedHost> nodes) {
    for (SegmentRecord segment : record.chain()) {
      if (!(segment.state() instanceof SegmentState.Sealed sealed)) {
        continue;
      }
      List<StoredBatch> truth =
          List.copyOf(
              Objects.requireNonNull(segments.get(segment.id()))
                  .assigned
                  .headMap(sealed.endOffset())
                  .values());
      for (ReplicaId replica : sealed.replicas()) {
        ClusterStore store = nodes.get(replica.node().value() - 1).store();
        ReplicaFile file = store.file(segment.id());
        check(
            store.incarnation().equals(replica.incarnation())
                && file != null
                && file.isSealed()
                && file.bad.isEmpty()
                && file.batches.equals(truth),
            "I14 NoCommittedLost",
            "copy %s of segment %s of %s: %s",
            replica,
            segment,
            id,
            file);
      }
    }
  }

  @SuppressWarnings("AnnotateFormatMethod")
  public static void check(
      boolean holds, String invariant, String detail, @Nullable Object... args) {
    if (!holds) {
      throw new BrokenInvariant(invariant, String.format(detail, args));
    }
  }
}
