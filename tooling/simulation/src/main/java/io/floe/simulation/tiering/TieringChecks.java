package io.floe.simulation.tiering;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataInvariants;
import io.floe.consensus.metadata.core.TieringEvent;
import io.floe.consensus.tiering.IndexPage;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import io.floe.simulation.Processes;
import io.floe.simulation.World;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// The invariants of tiered storage. They read the bucket directly, and remember every page and
/// point that it has ever held.
final class TieringChecks implements OneNodeMetadata.Observer {
  private static final String LISTED =
      "T1 the last replica goes only after a point lists the object";
  private static final String INTACT = "the last replica goes only if the object is intact";
  private static final String KEPT = "T2 nothing reachable is deleted";
  private static final String UNCHANGED = "T3 archiving changes no segment";
  private static final String COMPLETE = "T4 a point has what was committed before it";

  private final World<TieringCase> world;
  private final MemoryBucket bucket;
  private final OneNodeMetadata log;
  private final Map<PartitionId, PartitionContents> partitions;
  private final MemoryBucket everStored = new MemoryBucket();
  private final Map<String, List<SegmentRecord>> pages = new HashMap<>();
  private final Map<Long, RestorePoint> points = new HashMap<>();

  /// The point's own key, and all that it reaches, by its number.
  private final Map<Long, Set<String>> reachOfPoints = new HashMap<>();

  /// The objects of the restored clusters, by their ids.
  private final Map<String, Set<String>> restored = new TreeMap<>();

  private final Map<PartitionId, Long> committedAtBegin = new TreeMap<>();
  private Set<String> reachOfMetadata = Set.of();

  TieringChecks(
      World<TieringCase> world,
      MemoryBucket bucket,
      OneNodeMetadata log,
      Map<PartitionId, PartitionContents> partitions) {
    this.world = world;
    this.bucket = bucket;
    this.log = log;
    this.partitions = partitions;
  }

  void stored(String key, byte[] bytes) {
    everStored.put(key, bytes);
    if (key.contains("/points/")) {
      RestorePoint point = unchecked(() -> RestorePoint.read(everStored, key, bytes.length));
      Set<String> reach = reach(unchecked(point::copy).state());
      reach.add(key);
      points.put(point.number(), point);
      reachOfPoints.put(point.number(), reach);
    }
  }

  void deleting(String key) {
    check(!isNeeded(key), KEPT, "object " + key + " is deleted");
    if (ObjectKey.parse(key).isPresent()) {
      world.count(TieringCase.OBJECT_SWEPT);
    }
  }

  private boolean isNeeded(String key) {
    return reachOfMetadata.contains(key)
        || log.metadata().tiering().points().stream()
            .anyMatch(point -> reachOf(point.number()).contains(key))
        || restored.values().stream().anyMatch(keys -> keys.contains(key));
  }

  private Set<String> reachOf(long point) {
    return reachOfPoints.getOrDefault(point, Set.of());
  }

  /// A restore has pinned a point, and relies on its objects from now on.
  void restored(String clusterId, MetadataState state) {
    MetadataInvariants.checkState(state);
    restored.put(clusterId, requirePresent(reach(state)));
  }

  void discarded(String clusterId) {
    restored.remove(clusterId);
  }

  /// The objects and pages that nothing needs.
  List<String> leaked() {
    return bucket.objects.keySet().stream()
        .filter(key -> !key.startsWith(ObjectKey.MARKERS) && !isNeeded(key))
        .toList();
  }

  @Override
  public void applied(MetadataState before, List<MetadataEvent> events, MetadataState after) {
    MetadataInvariants.checkState(after);
    MetadataInvariants.checkStep(before, after);
    if (!(events.size() == 1
        && events.getFirst() instanceof MetadataEvent.SegmentsSealedAndOpened)) {
      reachOfMetadata = requirePresent(reach(after));
    }
    for (MetadataEvent event : events) {
      switch (event) {
        case TieringEvent.RemoteSet _ -> world.count(TieringCase.UPLOAD);
        case TieringEvent.Evicted evicted -> evicted(after, evicted);
        case TieringEvent.PrefixArchived archived -> archived(archived.partition());
        case MetadataEvent.RewriteCommitted rewrite -> rewritten(rewrite);
        case TieringEvent.StateSet _ -> pointsChanged(before.tiering(), after.tiering());
        default -> {}
      }
    }
  }

  private void evicted(MetadataState state, TieringEvent.Evicted event) {
    world.count(TieringCase.EVICTION);
    PartitionRecord partition = log.partition(event.partition());
    RemoteSegment object =
        Objects.requireNonNull(partition.chain().get(partition.indexOf(event.segment())).remote());
    check(
        reachOf(state.tiering().committedPoint()).contains(object.key().toString()), LISTED, event);
    byte[] stored = bucket.objects.get(object.key().toString());
    check(Arrays.equals(stored, TieringSimulation.INTACT_OBJECT), INTACT, event);
  }

  private void archived(PartitionId id) {
    PartitionRecord partition = log.partition(id);
    boolean isDeep =
        partition.chain().getFirst().remote() instanceof RemoteSegment.Archived root
            && root.height() > 2;
    world.count(isDeep ? TieringCase.DEEP_ARCHIVE : TieringCase.ARCHIVE);
    SortedMap<Long, Long> found = new TreeMap<>();
    visit(
        partition.chain(),
        entry -> {
          if (!entry.isArchive()) {
            check(
                found.put(entry.baseOffset(), entry.sealed().endOffset()) == null,
                UNCHANGED,
                entry);
          }
        });
    check(found.firstKey() <= partition.logStartOffset(), UNCHANGED, found);
    check(
        found.equals(
            contents(id)
                .segments
                .subMap(found.firstKey(), PartitionTiers.of(partition).uploadedEndOffset())),
        UNCHANGED,
        found);
    check(PartitionTiers.of(partition).remoteSegments() == found.size(), UNCHANGED, partition);
  }

  /// A restore must know the outcome of every transaction that a rewrite has resolved.
  private void rewritten(MetadataEvent.RewriteCommitted event) {
    world.count(TieringCase.REWRITE);
    long uploadedEnd = PartitionTiers.of(log.partition(event.partition())).uploadedEndOffset();
    check(
        contents(event.partition()).completeAt(event.output().sealed().endOffset()) <= uploadedEnd,
        "compaction stays within the uploaded transactions",
        event);
  }

  private void pointsChanged(TieringState before, TieringState after) {
    if (after.begunPoint() > before.begunPoint()) {
      if (before.begunPoint() > before.committedPoint()) {
        world.count(TieringCase.POINT_SUPERSEDED);
      }
      committedAtBegin.clear();
      partitions.forEach((id, contents) -> committedAtBegin.put(id, contents.highWatermark));
    }
    if (after.committedPoint() > before.committedPoint()) {
      RestorePoint point = Objects.requireNonNull(points.get(after.committedPoint()));
      requirePresent(reachOf(point.number()));
      world.count(point.behind().isEmpty() ? TieringCase.POINT : TieringCase.POINT_BEHIND);
      if (point.behind().isEmpty()) {
        checkComplete(point);
      }
    }
  }

  private void checkComplete(RestorePoint point) {
    MetadataState state = unchecked(point::copy).state();
    Map<PartitionId, Long> required = new TreeMap<>();
    committedAtBegin.forEach(
        (id, committed) -> {
          if (partitions.containsKey(id)) {
            required.put(id, contents(id).completeAt(committed));
          }
        });
    // The group has consumed everything, so its offset is the high watermark at the export.
    point
        .offsets()
        .values()
        .forEach(
            offset ->
                required.merge(
                    required.keySet().stream()
                        .filter(id -> isConsumed(state, id))
                        .findFirst()
                        .orElseThrow(),
                    ByteBuffer.wrap(offset).getLong(),
                    Math::max));
    required.forEach(
        (id, end) -> {
          PartitionRecord partition = state.partition(id);
          check(
              partition == null
                  || Math.max(
                          partition.logStartOffset(),
                          PartitionTiers.of(partition).uploadedEndOffset())
                      >= end,
              COMPLETE,
              "point " + point.number() + " lacks offset " + (end - 1) + " of " + id);
        });
  }

  private static boolean isConsumed(MetadataState state, PartitionId id) {
    TopicRecord topic = state.topic(id.topic());
    return topic != null && topic.name().equals(TieringSimulation.CONSUMED);
  }

  private PartitionContents contents(PartitionId id) {
    return Objects.requireNonNull(partitions.get(id));
  }

  private Set<String> requirePresent(Set<String> keys) {
    keys.forEach(
        key ->
            check(
                bucket.objects.containsKey(key),
                KEPT,
                "object " + key + " is listed, but was deleted"));
    return keys;
  }

  private Set<String> reach(MetadataState state) {
    Set<String> keys = new TreeSet<>();
    for (TopicRecord topic : state.topics()) {
      topic
          .partitions()
          .forEach(
              each ->
                  visit(
                      each.chain(),
                      entry -> keys.add(Objects.requireNonNull(entry.remote()).key().toString())));
    }
    return keys;
  }

  /// Visits every entry that has an object or a page.
  private void visit(List<SegmentRecord> entries, Consumer<SegmentRecord> visitor) {
    for (SegmentRecord entry : entries) {
      if (entry.remote() != null) {
        visitor.accept(entry);
      }
      if (entry.remote() instanceof RemoteSegment.Archived archive) {
        visit(
            pages.computeIfAbsent(
                archive.key().toString(),
                _ -> unchecked(() -> IndexPage.read(everStored, archive))),
            visitor);
      }
    }
  }

  private static <T> T unchecked(Processes.Request<T, TieringException> read) {
    try {
      return read.run();
    } catch (TieringException e) {
      throw new BrokenInvariant("what was stored can be read", String.valueOf(e.getMessage()));
    }
  }

  private static void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      throw new BrokenInvariant(invariant, what.toString());
    }
  }
}
