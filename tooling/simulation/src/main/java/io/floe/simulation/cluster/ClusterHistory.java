package io.floe.simulation.cluster;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataEvent.SealedAndOpened;
import io.floe.consensus.replication.core.ProducerState;
import io.floe.consensus.replication.message.SegmentDescription;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.batch.ChainDigest;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.simulation.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The checkers of a cluster: all that was promised to anyone, and whether it is still true.
///
/// It looks at what happened outside of the cores (bytes, answers, reads, metadata, disks) and
/// shares nothing with their own checks.
final class ClusterHistory {
  private final World<ClusterFault> world;
  final SegmentTraceWriter trace;
  private final Map<SegmentId, Segment> segments = new TreeMap<>();
  private final Map<PartitionId, Partition> partitions = new TreeMap<>();
  private MetadataState newest = MetadataState.EMPTY;
  private final Map<ClusterOutcome, Long> outcomes = new EnumMap<>(ClusterOutcome.class);
  private ObjLongConsumer<SegmentDescription> onSeal = (_, _) -> {};
  private int acks;
  private int reads;

  /// What is known of a segment, whoever holds it.
  private static final class Segment {
    private final SegmentDescription description;

    /// The writer's batches, by base offset: the truth.
    private final TreeMap<Long, StoredBatch> assigned = new TreeMap<>();

    /// The largest end that a store had synced at any time.
    private final Map<String, Long> syncedEnds = new TreeMap<>();

    /// The largest end that a store acked, or counted for itself.
    private final Map<String, Long> ackedEnds = new TreeMap<>();

    /// The largest end that a fenced store reported.
    private final Map<String, Long> reportedEnds = new TreeMap<>();

    private final Map<String, Long> reportedAttempts = new TreeMap<>();

    private @Nullable WriterId writer;
    private boolean isProposed;

    /// Whether a rewrite made it, and whether that was committed.
    private boolean isOutput;

    private boolean isSwappedIn;

    /// Copies that a roll left behind.
    private List<ReplicaId> leftOut = List.of();

    /// Whether a copy was found damaged while it was open.
    private boolean wasDamaged;

    /// Replicas that told a sealer that they can read all that they hold.
    private final Set<ReplicaId> reportedIntact = new HashSet<>();

    /// Replicas with damage that only a repair after the seal can remove.
    private final Set<ReplicaId> unwritable = new HashSet<>();

    private long ackedEnd;
    private long exposedEnd;
    private SegmentState.@Nullable Sealed sealed;

    private Segment(SegmentDescription description) {
      this.description = description;
      ackedEnd = description.baseOffset();
      exposedEnd = description.baseOffset();
    }

    private long committed() {
      List<Long> ends = new ArrayList<>();
      for (ReplicaId replica : description.replicas()) {
        ends.add(syncedEnds.getOrDefault(name(replica), description.baseOffset()));
      }
      ends.sort(null);
      return ends.get(ends.size() - description.ackQuorum());
    }
  }

  /// What was promised of a partition.
  private static final class Partition {
    private final TreeMap<Long, Long> ackedOffsets = new TreeMap<>();
    private final TreeMap<Long, Long> readContents = new TreeMap<>();

    /// Segments that were trimmed or replaced.
    private final List<SegmentRecord> removed = new ArrayList<>();

    /// Batches of which a writer could not tell whether they are in the log, and its segment.
    private final Map<Long, SegmentId> unknown = new TreeMap<>();

    /// The log, as far as it was checked.
    private LogCheck log = new LogCheck(0);

    /// Where the log continues after a recovery, or 0. [RecoveryCheck] judges what lies below.
    private long startOffset;

    private byte[] tableAtStart = new ProducerState().encode();

    private long exposedEnd;
  }

  ClusterHistory(World<ClusterFault> world, SegmentTraceWriter trace) {
    this.world = world;
    this.trace = trace;
  }

  int acks() {
    return acks;
  }

  int reads() {
    return reads;
  }

  Map<ClusterOutcome, Long> outcomes() {
    return outcomes;
  }

  void outcome(ClusterOutcome outcome) {
    outcomes.merge(outcome, 1L, Long::sum);
  }

  private static String name(ReplicaId replica) {
    return replica.node() + "/" + replica.incarnation();
  }

  private static String name(int node, StoreIncarnation store) {
    return name(new ReplicaId(new NodeId(node), store));
  }

  private Segment of(SegmentDescription description) {
    return segments.computeIfAbsent(description.id(), _ -> new Segment(description));
  }

  private Partition of(PartitionId id) {
    return partitions.computeIfAbsent(id, _ -> new Partition());
  }

  /// The listener hears each segment that is sealed without force, and its end offset.
  void onSeal(ObjLongConsumer<SegmentDescription> listener) {
    onSeal = listener;
  }

  /// The batches that a segment's writer has assigned, by base offset.
  SortedMap<Long, StoredBatch> assigned(SegmentDescription segment) {
    return Collections.unmodifiableSortedMap(of(segment).assigned);
  }

  /// First offset that nobody was ever shown.
  long exposedEnd(PartitionId id) {
    return of(id).exposedEnd;
  }

  // ---- recovery

  /// The offset at which each content was acknowledged.
  SortedMap<Long, Long> ackedOffsets(PartitionId id) {
    return Collections.unmodifiableSortedMap(of(id).ackedOffsets);
  }

  /// The end of all offsets that any writer has assigned.
  long assignedEnd(PartitionId id) {
    return segments.values().stream()
        .filter(each -> each.description.partition().equals(id) && !each.assigned.isEmpty())
        .mapToLong(each -> each.assigned.lastEntry().getValue().endOffset())
        .max()
        .orElse(0);
  }

  /// Starts each partition's history again, at its last segment.
  void recovered(MetadataState state, Map<PartitionId, byte[]> tables) {
    newest = state;
    partitions.clear();
    tables.forEach(
        (id, table) -> {
          Partition partition = of(id);
          partition.startOffset = Objects.requireNonNull(state.partition(id)).last().baseOffset();
          partition.tableAtStart = table;
          partition.log = new LogCheck(partition.startOffset);
        });
  }

  /// Where a partition continues after a recovery, or 0.
  long startOffset(PartitionId id) {
    return of(id).startOffset;
  }

  // ---- disks

  /// A writer gave a batch its place.
  void assigned(SegmentDescription segment, WriterId process, StoredBatch batch) {
    trace.assigned(process.node(), segment.id(), batch);
    Segment of = of(segment);
    check(
        segment.writer().equals(process)
            && segment.epoch() == batch.epoch()
            && (of.writer == null || of.writer.equals(process)),
        "I2 OneWriter",
        "process %s appends to segment %s of %s",
        process,
        segment.id(),
        segment.writer());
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
  void rewrote(SegmentDescription output, List<StoredBatch> batches) {
    Segment of = of(output);
    of.isOutput = true;
    batches.forEach(batch -> of.assigned.put(batch.baseOffset(), batch));
  }

  boolean isOutput(SegmentId id) {
    Segment of = segments.get(id);
    return of != null && of.isOutput;
  }

  /// Any store was given a batch.
  void written(SegmentDescription segment, StoredBatch batch, boolean isClosed) {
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

  void proposed(SegmentDescription segment) {
    trace.proposed(segment);
    of(segment).isProposed = true;
  }

  void synced(int node, StoreIncarnation store, ReplicaFile file) {
    of(file.segment).syncedEnds.merge(name(node, store), file.syncedEnd(), Math::max);
    checkGrowth(file.segment);
  }

  /// A copy was recovered with damage in it.
  void foundDamaged(SegmentDescription segment) {
    of(segment).wasDamaged = true;
  }

  void foundUnwritable(SegmentDescription segment, ReplicaId replica) {
    of(segment).unwritable.add(replica);
  }

  void deleted(int node, StoreIncarnation store, SegmentId id) {
    trace.deleted(node, id);
    // Who deletes what the metadata lists will be found at the end, or by the commit.
    world.tell(() -> "disk " + node + ": deletes segment " + id + " of store " + store);
  }

  /// What a store synced of a segment at any time.
  long everSynced(SegmentRecord segment, ReplicaId replica) {
    Segment of = segments.get(segment.id());
    return of == null
        ? segment.baseOffset()
        : of.syncedEnds.getOrDefault(name(replica), segment.baseOffset());
  }

  /// A writer was told that it is fenced.
  void stopped(SegmentDescription segment) {
    int recoveryQuorum = segment.replicas().size() - segment.ackQuorum() + 1;
    if (of(segment).reportedAttempts.size() >= recoveryQuorum) {
      outcome(ClusterOutcome.OLD_WRITER_STOPPED);
    }
  }

  // ---- replicas

  /// A follower acks a normal append, or a writer counts its own replica towards the ack quorum.
  void replicaAcked(SegmentDescription segment, ReplicaId replica, long endOffset) {
    Segment of = of(segment);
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
  void reported(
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
    Segment of = of(segment);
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
  void completed(SegmentDescription segment, ReplicaId replica, long attempt) {
    trace.complete(replica.node().value(), segment.id(), attempt);
    of(segment).reportedIntact.add(replica);
  }

  boolean wasReportedIntact(SegmentRecord segment, ReplicaId replica) {
    Segment of = segments.get(segment.id());
    return of != null && of.reportedIntact.contains(replica);
  }

  /// A copy was cut without a mark though nothing was sealed.
  void cut(SegmentDescription segment, ReplicaId replica, long endOffset) {
    Segment of = of(segment);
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
  void recoveryWrite(SegmentDescription segment, ReplicaId replica, long attempt) {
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

  /// A producer is told that nobody knows whether its content is in the log.
  void unknown(SegmentDescription segment, long content) {
    of(segment.partition()).unknown.put(content, segment.id());
  }

  /// A producer is told that its content is at this offset.
  void acked(SegmentDescription segment, long content, long baseOffset, int records) {
    acks++;
    long startOffset = of(segment.partition()).startOffset;
    if (startOffset > 0 && baseOffset < startOffset) {
      return; // A duplicate of a batch from before the recovery.
    }
    Segment owner = ownerOf(segment.partition(), baseOffset, segment);
    StoredBatch stored = owner.assigned.get(baseOffset);
    long end = baseOffset + records;
    check(
        stored != null && stored.content() == content,
        "I16 AckTruth",
        "content %s is acked at %s, where the log has %s",
        content,
        baseOffset,
        stored);
    SegmentState.Sealed sealed = owner.sealed;
    check(
        sealed == null || end <= sealed.endOffset(),
        "I5 NoAckPastSeal",
        "content %s is acked to %s in segment %s that was sealed at %s",
        content,
        end,
        owner.description.id(),
        sealed);
    check(
        sealed != null || end <= owner.committed(),
        "I3 AckedOnQuorum",
        "content %s is acked to %s, synced on the quorum is %s of %s",
        content,
        end,
        owner.committed(),
        owner.syncedEnds);
    Partition partition = of(segment.partition());
    Long before = partition.ackedOffsets.get(content);
    check(
        before == null || before == baseOffset,
        "I11 NoDuplicate",
        "content %s is acked at %s and at %s",
        content,
        before,
        baseOffset);
    partition.ackedOffsets.put(content, baseOffset);
    SegmentId unknownIn = partition.unknown.remove(content);
    if (unknownIn != null && !unknownIn.equals(segment.id())) {
      outcome(ClusterOutcome.UNKNOWN_BATCH_ACKED_LATER);
    }
    owner.ackedEnd = Math.max(owner.ackedEnd, end);
    partition.exposedEnd = Math.max(partition.exposedEnd, end);
  }

  /// Where the log of a partition has a content; -1 when it has not.
  long placeOf(SegmentDescription newest, long content) {
    // A copy, because ownerOf adds the newest segment if it has no history yet.
    for (Segment segment : List.copyOf(segments.values())) {
      if (segment.description.partition().equals(newest.partition())) {
        for (StoredBatch batch : segment.assigned.values()) {
          // What was assigned past a seal is in no log.
          if (batch.content() == content
              && ownerOf(newest.partition(), batch.baseOffset(), newest) == segment) {
            return batch.baseOffset();
          }
        }
      }
    }
    return -1;
  }

  /// The segment of a partition in which an offset lies: a duplicate may be of an older one.
  private Segment ownerOf(PartitionId partition, long offset, SegmentDescription newest) {
    Segment owner = of(newest);
    if (offset >= newest.baseOffset()) {
      return owner;
    }
    for (Segment segment : segments.values()) {
      SegmentState.Sealed sealed = segment.sealed;
      if (segment.description.partition().equals(partition)
          && sealed != null
          && offset >= segment.description.baseOffset()
          && offset < sealed.endOffset()) {
        owner = segment;
      }
    }
    return owner;
  }

  void read(SegmentDescription segment, StoredBatch batch, boolean isBad) {
    reads++;
    if (batch.baseOffset() < of(segment.partition()).startOffset) {
      return;
    }
    Segment of = of(segment);
    if (of.isOutput) {
      check(
          of.isSwappedIn && batch.equals(of.assigned.get(batch.baseOffset())),
          "I9 ReadStable",
          "%s is not of the committed output %s",
          batch,
          segment.id());
      return;
    }
    SegmentState.Sealed sealed = of.sealed;
    long limit = sealed == null ? of.committed() : sealed.endOffset();
    check(
        batch.endOffset() <= limit,
        "I10 ReadBelowHW",
        "read to %s of segment %s, committed is %s",
        batch.endOffset(),
        segment.id(),
        limit);
    check(!isBad, "I9 ReadStable", "batch at %s is torn", batch.baseOffset());
    Partition partition = of(segment.partition());
    partition.log.checkThere("I9 ReadStable", batch.baseOffset(), batch.content());
    Long before = partition.readContents.put(batch.baseOffset(), batch.content());
    check(
        before == null || before == batch.content(),
        "I9 ReadStable",
        "offset %s was read as %s and as %s",
        batch.baseOffset(),
        before,
        batch.content());
    of.exposedEnd = Math.max(of.exposedEnd, batch.endOffset());
    partition.exposedEnd = Math.max(partition.exposedEnd, batch.endOffset());
  }

  /// A consumer is told that nothing will ever be at an offset as the log is now.
  void outOfRange(PartitionId partition, long offset, long exposedWhenAsked) {
    check(
        offset > exposedWhenAsked || offset < logStart(partition),
        "I20 ValidOffset",
        "offset %s is out of range, exposed was %s",
        offset,
        exposedWhenAsked);
  }

  private long logStart(PartitionId id) {
    PartitionRecord record = newest.partition(id);
    return record == null ? 0 : record.logStartOffset();
  }

  /// Every segment that a writer appended to, also those that have left the chain.
  private List<SegmentRecord> everything(PartitionId id, PartitionRecord record) {
    List<SegmentRecord> all = new ArrayList<>(of(id).removed);
    all.addAll(record.chain());
    long startOffset = of(id).startOffset;
    all.removeIf(segment -> segment.isRewritten() || segment.baseOffset() < startOffset);
    all.sort(Comparator.comparing(SegmentRecord::id));
    return all;
  }

  /// Records went from the front of a log: committed ones, and with whole segments only.
  private void trimmed(MetadataEvent.Trimmed item, MetadataState before) {
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    SegmentRecord last = partition.last();
    check(
        item.logStartOffset() >= partition.logStartOffset()
            && item.logStartOffset()
                <= Math.max(
                    last.baseOffset(),
                    of(SegmentDescription.of(item.partition(), last)).committed()),
        "log start is committed",
        "%s of %s",
        item,
        partition);
    world.count(ClusterFault.TRIMMED);
    if (item.producersAtStart() != null) {
      world.count(ClusterFault.TRIMMED_TO_AN_EMPTY_SEGMENT);
    }
    for (SegmentRecord segment : partition.chain()) {
      if (segment.id().equals(item.first())) {
        break;
      }
      check(
          segment.state() instanceof SegmentState.Sealed sealed
              && sealed.endOffset() <= item.logStartOffset(),
          "what is kept stays",
          "%s went by %s",
          segment,
          item);
      of(item.partition()).removed.add(segment);
    }
  }

  /// The producer table that a writer begins with, or a follower holds, must be that of the whole
  /// log below it. What the log is the newest metadata says: a node that is fenced, or fetches the
  /// table, may not have applied the seals of what lies below.
  void tableLoaded(SegmentDescription segment, byte[] table) {
    tableLoaded(segment.partition(), segment.baseOffset(), table);
  }

  /// The same for a segment that would begin at `offset`.
  void tableLoaded(PartitionId id, long offset, byte[] table) {
    ProducerState expected = ProducerState.decode(of(id).tableAtStart);
    PartitionRecord record = newest.partition(id);
    if (record == null || offset < expected.endOffset()) {
      return;
    }
    for (SegmentRecord each : everything(id, record)) {
      if (each.state() instanceof SegmentState.Sealed sealed && sealed.endOffset() <= offset) {
        Segment of = segments.get(each.id());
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

  // ---- metadata

  /// A seal was committed.
  ///
  /// @param attempt that its proposer fenced the copies with, 0 for a planned roll
  void committed(SealedAndOpened item, MetadataState before, long attempt) {
    trace.sealed(item, attempt);
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    long current =
        partition.last().state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
    check(
        attempt == current,
        "I6 SealOnce",
        "segment %s is sealed by attempt %s, it is at %s",
        item.segment(),
        attempt,
        current);
  }

  void metadataChanged(
      MetadataEvent event, MetadataState before, MetadataState after, List<SimulatedHost> nodes) {
    newest = after;
    trace.metadataChanged(event, after);
    if (event instanceof MetadataEvent.SegmentsSealedAndOpened seals) {
      for (SealedAndOpened item : seals.applied()) {
        sealed(item, before, nodes);
        checkLog(item.partition(), Objects.requireNonNull(after.partition(item.partition())));
      }
    }
    if (event instanceof MetadataEvent.SegmentForceSealed forced) {
      forced(forced, before);
      PartitionId partition = forced.change().partition();
      checkLog(partition, Objects.requireNonNull(after.partition(partition)));
    }
    if (event instanceof MetadataEvent.ReplicaReplaced replaced) {
      replaced(replaced, nodes);
    }
    if (event instanceof MetadataEvent.NodeRegistered registered) {
      registered(registered.node(), before.node(registered.node().id()));
    }
    if (event instanceof MetadataEvent.RewriteCommitted rewrite) {
      of(SegmentDescription.of(rewrite.partition(), rewrite.output())).isSwappedIn = true;
      Objects.requireNonNull(before.partition(rewrite.partition())).chain().stream()
          .filter(segment -> rewrite.inputs().contains(segment.id()))
          .forEach(of(rewrite.partition()).removed::add);
    }
    if (event instanceof MetadataEvent.PartitionsTrimmed trims) {
      trims.applied().forEach(item -> trimmed(item, before));
    }
    for (TopicRecord topic : after.topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        chain(new PartitionId(topic.id(), partition.index()), partition);
      }
    }
  }

  /// The stores of a node are numbered in order here.
  private static void registered(NodeRecord node, @Nullable NodeRecord before) {
    check(
        before == null || node.store().value() >= before.store().value(),
        "I13 UncleanExcluded",
        "%s takes the place of %s, which came after it",
        node,
        before);
  }

  /// Another copy of a sealed segment is listed.
  private void replaced(MetadataEvent.ReplicaReplaced event, List<SimulatedHost> nodes) {
    ReplicaId added = event.added();
    Segment of = segments.get(event.segment());
    if (added == null || of == null) {
      return;
    }
    if (of.leftOut.contains(added)) {
      outcome(ClusterOutcome.LAGGARD_COMPLETED);
    }
    ReplicaId removed = event.removed();
    if (removed != null && !nodes.get(removed.node().value() - 1).replica().equals(removed)) {
      outcome(ClusterOutcome.LOST_COPY_REPLACED);
    }
  }

  /// An operator gave up what the copies that cannot be reached may hold. Whatever was promised of
  /// it must lie inside of the gap that the metadata tells of from now on.
  private void forced(MetadataEvent.SegmentForceSealed event, MetadataState before) {
    SealedAndOpened item = event.change();
    PartitionRecord record = Objects.requireNonNull(before.partition(item.partition()));
    Segment of = of(SegmentDescription.of(item.partition(), record.last()));
    check(of.sealed == null, "I6 SealOnce", "segment %s sealed twice", item.segment());
    of.sealed = item.sealed();
    long everAssigned = of.assigned.isEmpty() ? 0 : of.assigned.lastEntry().getValue().endOffset();
    check(
        event.gap().toOffset() >= everAssigned,
        "I1 UniqueContent",
        "%s, offsets were given to %s",
        event,
        everAssigned);
    outcome(ClusterOutcome.SEALED_BY_FORCE);
    Partition partition = of(item.partition());
    if (partition.ackedOffsets.values().removeIf(offset -> isIn(event.gap(), offset))) {
      outcome(ClusterOutcome.LOSS_ON_RECORD);
    }
    partition.readContents.keySet().removeIf(offset -> isIn(event.gap(), offset));
  }

  private static boolean isIn(ForcedGap gap, long offset) {
    return gap.fromOffset() <= offset && offset < gap.toOffset();
  }

  /// A consumer at an offset is told to go on at another one.
  void crossed(PartitionId id, long offset, long toOffset) {
    check(
        Objects.requireNonNull(newest.partition(id)).gaps().stream()
            .anyMatch(gap -> isIn(gap, offset) && gap.toOffset() == toOffset),
        "I8 ChainContiguous",
        "sent from %s to %s, where no gap is on record",
        offset,
        toOffset);
    outcome(ClusterOutcome.CONSUMER_CROSSED_THE_GAP);
  }

  private void sealed(SealedAndOpened item, MetadataState before, List<SimulatedHost> nodes) {
    PartitionRecord partition = Objects.requireNonNull(before.partition(item.partition()));
    SegmentRecord last = partition.last();
    Segment of = of(SegmentDescription.of(item.partition(), last));
    SegmentState.Sealed sealed = item.sealed();
    long end = sealed.endOffset();
    check(
        end >= of.ackedEnd && end >= of.exposedEnd,
        "I4 SealCoversAcked",
        "segment %s sealed at %s, acked to %s, exposed to %s",
        item.segment(),
        end,
        of.ackedEnd,
        of.exposedEnd);
    check(of.sealed == null, "I6 SealOnce", "segment %s sealed twice", item.segment());
    of.sealed = sealed;
    onSeal.accept(of.description, end);
    if (end == last.baseOffset()) {
      world.count(ClusterFault.EMPTY_SEGMENT_SEALED);
      return;
    }
    long digest = ChainDigest.start(last.id().value());
    for (StoredBatch batch : of.assigned.headMap(end).values()) {
      digest = batch.digestAfter(digest);
    }
    check(digest == sealed.digest(), "I6 SealOnce", "segment %s: digest at %s", last.id(), end);
    tellOutcomes(of, last, sealed, nodes);
    int holders = 0;
    for (ReplicaId replica : sealed.replicas()) {
      holders += holds(replica, last, of, end, nodes) ? 1 : 0;
    }
    boolean mayOmitDamaged =
        last.state() instanceof SegmentState.Sealing
            && before.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS);
    long omitted =
        mayOmitDamaged
            ? of.unwritable.stream().filter(each -> !sealed.replicas().contains(each)).count()
            : 0;
    check(
        holders >= Math.max(1, last.ackQuorum() - omitted),
        "I7 SealedReplicated",
        "segment %s sealed at %s is held by %s of %s",
        last.id(),
        end,
        holders,
        sealed.replicas());
    if (holders < last.ackQuorum()) {
      outcome(ClusterOutcome.SEALED_BELOW_THE_ACK_QUORUM);
    }
  }

  private void tellOutcomes(
      Segment of, SegmentRecord last, SegmentState.Sealed sealed, List<SimulatedHost> nodes) {
    if (of.wasDamaged) {
      outcome(ClusterOutcome.SEALED_IN_SPITE_OF_DAMAGE);
    }
    if (!(last.state() instanceof SegmentState.Sealing sealing)) {
      of.leftOut =
          last.replicas().stream().filter(each -> !sealed.replicas().contains(each)).toList();
      return;
    }
    if (sealing.attempt() > 1) {
      outcome(ClusterOutcome.SEALED_BY_THE_HIGHEST_ATTEMPT);
    }
    for (ReplicaId replica : last.replicas()) {
      ReplicaId now = nodes.get(replica.node().value() - 1).replica();
      if (!now.equals(replica) && !sealed.replicas().contains(now)) {
        outcome(ClusterOutcome.SEALED_WITHOUT_THE_WIPED_STORE);
      }
    }
  }

  /// Whether a store holds all of a segment, or did until its disk was wiped or damaged.
  private static boolean holds(
      ReplicaId replica, SegmentRecord segment, Segment of, long end, List<SimulatedHost> nodes) {
    if (of.syncedEnds.getOrDefault(name(replica), segment.baseOffset()) < end) {
      return false;
    }
    ClusterStore store = nodes.get(replica.node().value() - 1).store();
    if (!store.incarnation().equals(replica.incarnation())) {
      return true;
    }
    ReplicaFile file = store.file(segment.id());
    return file != null
        && (file.syncedEnd() >= end
            || !file.damaged.isEmpty()
            || !file.inDoubt.isEmpty()
            || file.wasPowerLost);
  }

  private void chain(PartitionId id, PartitionRecord partition) {
    long expected = partition.afterGaps(of(id).startOffset);
    int epoch = -1;
    @Nullable SegmentRecord previous = null;
    for (SegmentRecord segment : everything(id, partition)) {
      check(segment.baseOffset() == expected, "I8 ChainContiguous", "%s of %s", segment, id);
      check(
          segment.epoch() >= epoch
              && (previous == null
                  || (segment.epoch() == previous.epoch())
                      == previous.writer().equals(segment.writer())
                  || segment.epoch() > previous.epoch()),
          "I8 ChainContiguous",
          "epoch of %s after %s",
          segment,
          previous);
      epoch = segment.epoch();
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        expected = partition.afterGaps(sealed.endOffset());
        SegmentState.Sealed known = Objects.requireNonNull(segments.get(segment.id())).sealed;
        check(
            known != null
                && known.endOffset() == sealed.endOffset()
                && known.digest() == sealed.digest(),
            "I6 SealOnce",
            "%s was %s",
            segment,
            known);
      } else {
        check(
            segment.equals(partition.last()), "I8 ChainContiguous", "%s is not the last", segment);
      }
      previous = segment;
    }
  }

  // ---- the whole log

  /// Every batch of the sealed segments and what is committed of the last one, in offset order.
  List<StoredBatch> log(PartitionId id, PartitionRecord record) {
    List<StoredBatch> log = new ArrayList<>();
    for (SegmentRecord segment : everything(id, record)) {
      Segment of = segments.get(segment.id());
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
    Segment of = of(segment);
    LogCheck log = of(segment.partition()).log;
    long from = Math.max(log.endOffset(), segment.baseOffset());
    long end = of.committed();
    if (from < end) {
      of.assigned.subMap(from, end).values().forEach(batch -> log.append(record, batch));
    }
  }

  /// Checks the whole log of a partition, and that everything is in it that was promised.
  void checkLog(PartitionId id, PartitionRecord record) {
    LogCheck log = new LogCheck(of(id).startOffset);
    log(id, record).forEach(batch -> log.append(record, batch));
    Partition partition = of(id);
    partition.log = log;
    partition.ackedOffsets.forEach(
        (content, offset) -> log.checkThere("I14 NoCommittedLost", offset, content));
    partition.readContents.forEach(
        (offset, content) -> log.checkThere("I9 ReadStable", offset, content));
  }

  /// At the end: every final copy is there, whole, and equal to what the writer wrote.
  void checkCopies(PartitionId id, PartitionRecord record, List<SimulatedHost> nodes) {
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
  static void check(boolean holds, String invariant, String detail, @Nullable Object... args) {
    if (!holds) {
      throw new BrokenInvariant(invariant, String.format(detail, args));
    }
  }
}
