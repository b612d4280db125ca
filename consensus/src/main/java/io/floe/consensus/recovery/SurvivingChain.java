package io.floe.consensus.recovery;

import io.floe.consensus.recovery.HeldReplica.End;
import io.floe.consensus.replication.message.OffsetRange;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RecoveryReport.Cause;
import io.floe.model.metadata.RecoveryReport.Quarantined;
import io.floe.model.metadata.RecoveryReport.Range;
import io.floe.model.metadata.RecoveryReport.Risk;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/// The segments of one partition that survive, and the holes between them.
///
/// A segment is kept only if a survivor holds it or it has an object ([RemoteChain]), whether or
/// not the metadata lists it, and whether or not it continues the one before it. Its end is that of
/// a footer if there is one. Otherwise it is the end of the longest replica, cut where a later
/// segment begins: a seal has dropped the rest and given its offsets to other records. If the
/// survivors know neither that seal nor its successor, such a tail cannot be recognized, so the
/// report calls the records unconfirmed.
///
/// Where compaction has left several segments for the same offsets, [ChainCover] chooses.
final class SurvivingChain {
  /// A replica and the store that holds it.
  record Held(ReplicaId store, HeldReplica replica) {
    boolean hasRecords() {
      return endOffset() > replica.baseOffset();
    }

    long endOffset() {
      return replica.end().offset();
    }

    Quarantined quarantined(Cause cause, String topic, long from) {
      return new Quarantined(
          store.node(), replica.id(), cause, topic, replica.partition().index(), from, endOffset());
    }
  }

  private record Hole(long from, long to) {}

  private final TopicRecord topic;
  private final PartitionId id;

  /// Null for a partition that was added after the surviving metadata.
  private final @Nullable PartitionRecord listed;

  private final long logStart;
  private final List<SegmentRecord> kept;
  private final List<Range> doubts = new ArrayList<>();
  private final List<Quarantined> quarantined = new ArrayList<>();

  /// The base offsets of the listed and the held segments that are not rewritten.
  private final NavigableMap<SegmentId, Long> bases = new TreeMap<>();

  /// Where the listed and the held rewritten segments begin and end. Original segments began there.
  private final NavigableSet<Long> rewriteBounds = new TreeSet<>();

  private final Map<SegmentId, SegmentRecord> listedById = new TreeMap<>();
  private final Map<SegmentId, List<Held>> bySegment = new TreeMap<>();

  private long knownEnd;

  /// @param nextSegmentId of the surviving metadata
  SurvivingChain(TopicRecord topic, PartitionId id, List<Held> replicas, long nextSegmentId) {
    this.topic = topic;
    this.id = id;
    listed = topic.partition(id.index());
    logStart = listed == null ? 0 : listed.logStartOffset();
    if (listed != null) {
      listed.chain().forEach(this::note);
    }
    RemoteChain remote = new RemoteChain(listed, replicas);
    for (Held held : replicas) {
      if (remote.replaces(held)) {
        quarantine(held, Cause.IN_OBJECT_STORE, held.replica.baseOffset());
      } else {
        note(held);
      }
    }
    List<SegmentRecord> found = new ArrayList<>();
    // From the last segment back, so that each one knows where the later ones begin.
    long laterBase = Long.MAX_VALUE;
    for (Map.Entry<SegmentId, Long> segment : bases.descendingMap().entrySet()) {
      List<Held> same = bySegment.get(segment.getKey());
      if (same != null && !same.getFirst().replica.isRewritten()) {
        Long bound = rewriteBounds.higher(segment.getValue());
        addIfUsable(same, bound == null ? laterBase : Math.min(laterBase, bound), found);
      }
      laterBase = Math.min(laterBase, segment.getValue());
      knownEnd = Math.max(knownEnd, segment.getValue());
    }
    Collections.reverse(found);
    shareWriterWithinEpochs(found);
    List<SegmentRecord> held = rewriteBounds.isEmpty() ? found : withRewrites(found, nextSegmentId);
    held.forEach(this::reportKept);
    kept = remote.mergedWith(held);
    shareWriterWithinEpochs(kept);
    for (SegmentRecord segment : kept) {
      if (segment.isEvicted()
          && (segment.sealed().damaged() || !segment.sealed().hasIntactObject())) {
        doubt(Risk.DAMAGED, segment.baseOffset(), endOf(segment));
      }
    }
    reportStale();
    knownEnd = Math.max(knownEnd, Math.max(logStart, kept.isEmpty() ? 0 : endOf(kept.getLast())));
  }

  private void note(SegmentRecord segment) {
    listedById.put(segment.id(), segment);
    if (segment.isRewritten()) {
      rewriteBounds.addAll(List.of(segment.baseOffset(), endOf(segment)));
    } else {
      bases.put(segment.id(), segment.baseOffset());
    }
  }

  private void note(Held held) {
    bySegment.computeIfAbsent(held.replica.id(), _ -> new ArrayList<>()).add(held);
    if (held.replica.isRewritten()) {
      rewriteBounds.addAll(List.of(held.replica.baseOffset(), held.endOffset()));
    } else {
      bases.put(held.replica.id(), held.replica.baseOffset());
    }
  }

  /// Chooses among the original and the rewritten segments, and quarantines the others.
  private List<SegmentRecord> withRewrites(List<SegmentRecord> originals, long nextSegmentId) {
    knownEnd = Math.max(knownEnd, rewriteBounds.last());
    List<SegmentRecord> found = new ArrayList<>(originals);
    for (List<Held> held : bySegment.values()) {
      if (held.getFirst().replica.isRewritten()) {
        addIfUsable(held, Long.MAX_VALUE, found);
      }
    }
    List<SegmentRecord> chosen =
        ChainCover.choose(found.stream().map(each -> candidate(each, nextSegmentId)).toList());
    Set<SegmentId> chosenIds = new TreeSet<>();
    chosen.forEach(segment -> chosenIds.add(segment.id()));
    for (SegmentRecord segment : found) {
      if (!chosenIds.contains(segment.id())) {
        replicasOf(segment).forEach(held -> quarantine(held, Cause.REPLACED, segment.baseOffset()));
      }
    }
    return chosen;
  }

  private ChainCover.Candidate candidate(SegmentRecord segment, long nextSegmentId) {
    PendingRewrite pending = listed == null ? null : listed.compaction().pending();
    long damagedOffsets =
        damageOfHolders(segment)
            .mapToLong(
                ranges -> ranges.stream().mapToLong(range -> range.to() - range.from()).sum())
            .min()
            .orElse(0);
    return new ChainCover.Candidate(
        segment,
        damagedOffsets,
        segment.id().value() < nextSegmentId
            && !isListed(segment)
            && (pending == null || !pending.output().equals(segment.id())));
  }

  /// Makes the record of a segment from its replicas, or quarantines them if none is of use.
  private void addIfUsable(List<Held> replicas, long laterBase, List<SegmentRecord> found) {
    HeldReplica segment = replicas.getFirst().replica;
    SegmentRecord record = listedAs(segment);
    End end = end(replicas, record, laterBase);
    if (end == null || end.offset() <= Math.max(segment.baseOffset(), logStart)) {
      Cause cause = segment.baseOffset() < logStart ? Cause.DELETED : Cause.SUPERSEDED;
      replicas.forEach(held -> quarantine(held, cause, segment.baseOffset()));
      return;
    }
    List<Held> whole = replicas.stream().filter(h -> h.replica.canEndAt(end.offset())).toList();
    List<Held> intact = whole.stream().filter(h -> h.replica.isIntactBelow(end.offset())).toList();
    List<ReplicaId> stores = (intact.isEmpty() ? whole : intact).stream().map(Held::store).toList();
    found.add(
        new SegmentRecord(
            segment.id(),
            segment.epoch(),
            segment.baseOffset(),
            record == null
                ? new WriterId(stores.getFirst().node(), new ProcessIncarnation(1))
                : record.writer(),
            record == null ? stores : record.replicas(),
            record == null ? 1 : record.ackQuorum(),
            new SegmentState.Sealed(end.offset(), end.digest(), stores, intact.isEmpty()),
            record == null ? segment.rewritten() : record.rewritten()));
  }

  private void reportKept(SegmentRecord segment) {
    List<Held> replicas = replicasOf(segment);
    long end = endOf(segment);
    for (Held held : replicas) {
      if (!segment.holders().contains(held.store)) {
        quarantine(held, Cause.INCOMPLETE, segment.baseOffset());
      } else if (held.endOffset() > end) {
        quarantine(held, Cause.TAIL_SUPERSEDED, end);
      }
    }
    damageOfHolders(segment)
        .flatMap(List::stream)
        .distinct()
        .forEach(range -> doubt(Risk.DAMAGED, range.from(), range.to()));
    doubt(Risk.UNCONFIRMED, confirmedEnd(replicas, listedAs(replicas.getFirst().replica)), end);
  }

  /// The damaged ranges of each holder; nothing if the segment has an intact replica.
  private Stream<List<OffsetRange>> damageOfHolders(SegmentRecord segment) {
    return ((SegmentState.Sealed) segment.state()).damaged()
        ? replicasOf(segment).stream()
            .filter(held -> segment.holders().contains(held.store))
            .map(held -> held.replica.damaged())
        : Stream.empty();
  }

  /// Neighbouring segments share a range.
  private void reportStale() {
    long from = 0;
    long to = 0;
    for (SegmentRecord segment : ChainCover.possiblyStale(kept, this::isListed)) {
      if (segment.baseOffset() != to) {
        doubt(Risk.STALE, from, to);
        from = segment.baseOffset();
      }
      to = endOf(segment);
    }
    doubt(Risk.STALE, from, to);
  }

  private List<Held> replicasOf(SegmentRecord segment) {
    return Objects.requireNonNull(bySegment.get(segment.id()));
  }

  private boolean isListed(SegmentRecord segment) {
    return segment.isEvicted() || listedAs(replicasOf(segment).getFirst().replica) != null;
  }

  /// The metadata's record of a segment. An uncommitted entry may have given the id to another one.
  private @Nullable SegmentRecord listedAs(HeldReplica replica) {
    SegmentRecord record = listedById.get(replica.id());
    return record != null
            && record.epoch() == replica.epoch()
            && record.baseOffset() == replica.baseOffset()
            && record.isRewritten() == replica.isRewritten()
        ? record
        : null;
  }

  /// Where a segment ends from now on; null if no batch of it can be kept.
  private @Nullable End end(List<Held> replicas, @Nullable SegmentRecord record, long laterBase) {
    for (Held held : replicas) {
      if (held.replica.isSealed()) {
        // Only an uncommitted entry can list a later segment that begins before a footer's end.
        return held.replica.end();
      }
    }
    List<End> candidates = new ArrayList<>();
    long limit = laterBase;
    if (record != null && record.state() instanceof SegmentState.Sealed sealed) {
      limit = Math.min(limit, sealed.endOffset());
      if (limit == sealed.endOffset()
          && replicas.stream().anyMatch(held -> held.replica.canEndAt(sealed.endOffset()))) {
        return new End(sealed.endOffset(), sealed.digest());
      }
    }
    for (Held held : replicas) {
      End end = held.replica.lastEndUpTo(limit);
      if (end != null) {
        candidates.add(end);
      }
    }
    return candidates.stream().max(Comparator.comparingLong(End::offset)).orElse(null);
  }

  /// The offset below which no seal can have replaced a segment's records: the end of a footer, or
  /// of what an ack quorum holds.
  private static long confirmedEnd(List<Held> replicas, @Nullable SegmentRecord record) {
    if (replicas.stream().anyMatch(held -> held.replica.isSealed())) {
      return Long.MAX_VALUE;
    }
    long base = replicas.getFirst().replica.baseOffset();
    return record == null
        ? base
        : replicas.stream()
            .filter(held -> record.replicas().contains(held.store))
            .map(Held::endOffset)
            .sorted(Comparator.reverseOrder())
            .skip(record.ackQuorum() - 1L)
            .findFirst()
            .orElse(base);
  }

  /// One epoch has one writer, and the writer of a segment that was not listed is only a guess.
  private static void shareWriterWithinEpochs(List<SegmentRecord> chain) {
    SegmentRecord before = null;
    for (int i = 0; i < chain.size(); i++) {
      SegmentRecord segment = chain.get(i);
      if (segment.isRewritten() || segment.isArchive()) {
        continue;
      }
      if (before != null
          && before.epoch() == segment.epoch()
          && !before.writer().equals(segment.writer())) {
        chain.set(
            i,
            new SegmentRecord(
                segment.id(),
                segment.epoch(),
                segment.baseOffset(),
                before.writer(),
                before.replicas(),
                before.ackQuorum(),
                segment.state()));
      }
      before = chain.get(i);
    }
  }

  private void quarantine(Held held, Cause cause, long from) {
    if (held.hasRecords()) {
      quarantined.add(held.quarantined(cause, topic.name(), from));
    }
  }

  private void doubt(Risk risk, long from, long to) {
    if (Math.max(from, logStart) < to) {
      doubts.add(new Range(risk, Math.max(from, logStart), to));
    }
  }

  private static long endOf(SegmentRecord segment) {
    return ((SegmentState.Sealed) segment.state()).endOffset();
  }

  /// The highest offset that the partition is known to have reached.
  long knownEnd() {
    return knownEnd;
  }

  /// The stores of the last segment that is kept, which have the latest producer state.
  List<ReplicaId> lastHolders() {
    return kept.isEmpty() ? List.of() : ((SegmentState.Sealed) kept.getLast().state()).replicas();
  }

  List<Quarantined> quarantined() {
    return quarantined;
  }

  /// The offsets from the log start up to `end` that no kept segment has.
  private List<Hole> holes(long end) {
    List<Hole> holes = new ArrayList<>();
    long offset = logStart;
    for (SegmentRecord segment : kept) {
      if (offset < segment.baseOffset()) {
        holes.add(new Hole(offset, segment.baseOffset()));
      }
      offset = endOf(segment);
    }
    if (offset < end) {
      holes.add(new Hole(offset, end));
    }
    return holes;
  }

  /// The partition's record, with `open` as its last segment and a gap in each hole.
  PartitionRecord continuedBy(SegmentRecord open, String reason) {
    PVector<SegmentRecord> chain = TreePVector.from(kept).plus(open);
    SegmentRecord first = chain.getFirst();
    List<ForcedGap> earlier = listed == null ? List.of() : listed.gaps();
    List<ForcedGap> gaps = new ArrayList<>();
    earlier.stream()
        .filter(
            gap ->
                gap.toOffset()
                    <= (first.isArchive() ? endOf(first) : Math.min(logStart, first.baseOffset())))
        .forEach(gaps::add);
    for (Hole hole : holes(open.baseOffset())) {
      SegmentId before = segmentBefore(hole, first);
      long offset = hole.from;
      for (ForcedGap gap : earlier) {
        if (gap.fromOffset() >= offset && gap.toOffset() <= hole.to) {
          if (gap.fromOffset() > offset) {
            gaps.add(new ForcedGap(before, offset, gap.fromOffset(), reason));
          }
          gaps.add(gap);
          offset = gap.toOffset();
        }
      }
      if (offset < hole.to) {
        gaps.add(new ForcedGap(before, offset, hole.to, reason));
      }
    }
    return new PartitionRecord(
        id.index(),
        Math.max(logStart, first.baseOffset()),
        chain,
        TreePVector.from(gaps),
        listed != null && listed.chain().getFirst().id().equals(first.id())
            ? listed.producersAtStart()
            : null,
        listed == null ? ReplicaAssignment.AUTOMATIC : listed.assignment(),
        compaction());
  }

  /// The chain is not the one that was compacted, so all of it is dirty again, and its tombstones
  /// wait for `delete.retention.ms` once more.
  private CompactionState compaction() {
    CompactionState before = listed == null ? CompactionState.NONE : listed.compaction();
    return before.generation() == 0 && !keepsRewrites()
        ? CompactionState.NONE
        : new CompactionState(
            before.generation() + 1,
            0,
            CompactionState.NO_TOMBSTONE,
            List.of(),
            null,
            before.lastPass());
  }

  boolean keepsRewrites() {
    return kept.stream().anyMatch(SegmentRecord::isRewritten);
  }

  /// The segment that a hole's gap names.
  private SegmentId segmentBefore(Hole hole, SegmentRecord first) {
    return kept.stream()
        .filter(segment -> endOf(segment) == hole.from)
        .map(SegmentRecord::id)
        .findFirst()
        .orElse(bases.isEmpty() ? first.id() : bases.firstKey());
  }

  RecoveryReport.Partition report(long nextOffset) {
    List<Range> ranges = new ArrayList<>(doubts);
    holes(knownEnd).forEach(hole -> ranges.add(new Range(Risk.MISSING, hole.from, hole.to)));
    ranges.sort(Comparator.comparingLong(Range::from));
    ranges.add(new Range(Risk.UNKNOWN, knownEnd, nextOffset));
    long records =
        kept.stream().mapToLong(each -> endOf(each) - Math.max(logStart, each.baseOffset())).sum();
    if (listed != null && !kept.isEmpty() && kept.getFirst().isArchive()) {
      for (ForcedGap gap : listed.gaps()) {
        if (gap.toOffset() <= endOf(kept.getFirst())) {
          records -= Math.max(0, gap.toOffset() - Math.max(logStart, gap.fromOffset()));
        }
      }
    }
    return new RecoveryReport.Partition(topic.name(), id, logStart, records, nextOffset, ranges);
  }
}
