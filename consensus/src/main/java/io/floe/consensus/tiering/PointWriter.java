package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Writes one restore point: it exports the group offsets, flushes the tiered partitions, and puts
/// a snapshot of the metadata. Any node may do so; the point that began last wins.
///
/// Thread-safety: none.
public final class PointWriter {
  /// When points are written and sweeps run.
  ///
  /// @param kept how many points are retained
  public record Settings(long intervalMillis, int kept, long sweepIntervalMillis) {}

  private final Catalog catalog;
  private final TieringHost host;
  private final PartitionLeaders leaders;
  private final Settings settings;
  private final TieringRules rules;

  public PointWriter(
      Bucket bucket,
      TieringHost host,
      PartitionLeaders leaders,
      Settings settings,
      TieringRules rules) {
    this.catalog = new Catalog(bucket);
    this.host = host;
    this.leaders = leaders;
    this.settings = settings;
    this.rules = rules;
  }

  /// A time in the future counts as long ago, so that a clock that was ahead stops nothing.
  static boolean hasPassed(long periodMillis, long sinceMillis, long nowMillis) {
    return Math.abs(nowMillis - sinceMillis) >= periodMillis;
  }

  public boolean isDue() {
    TieringState.Point newest = host.metadata().tiering().newest();
    return newest == null
        || hasPassed(settings.intervalMillis(), newest.takenMillis(), host.nowMillis());
  }

  /// Whether the next point is to be that of a [Sweep].
  public boolean isSweepDue() {
    TieringState state = host.metadata().tiering();
    return state.newest() != null
        && hasPassed(settings.sweepIntervalMillis(), state.sweepMillis(), host.nowMillis());
  }

  /// Returns the retained points as of its commit, the new one last.
  public List<TieringState.Point> write() throws TieringException {
    String clusterId = host.metadata().clusterId();
    if (host.metadata().tiering().begunPoint() == 0
        && host.confirmedMetadata().state().tiering().begunPoint() == 0) {
      catalog.mark(clusterId);
    }
    catalog.requireMarker(clusterId);
    long number = requireNoClone(clusterId).begunPoint() + 1;
    long takenMillis = host.nowMillis();
    host.commit(new TieringCommand.BeginPoint(number, host.random()));
    TieringState begun = host.metadata().tiering();

    SortedSet<PartitionId> behind = new TreeSet<>();
    SortedMap<Integer, byte[]> offsets = new TreeMap<>();
    if (rules.exportsOffsetsFirst()) {
      offsets = exportOffsets(behind);
    }
    behind.addAll(flush(number));
    if (!rules.exportsOffsetsFirst()) {
      offsets = exportOffsets(behind);
    }

    MetadataCopy copy = host.confirmedMetadata();
    requireLatest(copy.state(), number);
    List<TieringState.Point> retained = new ArrayList<>(begun.retainedBeside(settings.kept()));
    List<Long> numbers =
        Stream.concat(retained.stream().map(TieringState.Point::number), Stream.of(number))
            .toList();
    List<String> names = names(copy.state(), behind);
    byte[] encoded =
        new RestorePoint(
                clusterId,
                number,
                takenMillis,
                settings.intervalMillis(),
                numbers,
                names,
                offsets,
                copy.index(),
                copy.term(),
                copy.encodeState())
            .encode();
    pinAncestors(copy.state(), encoded);
    catalog.bucket().put(Catalog.pointKey(clusterId, number, begun.token()), encoded);
    requireNoClone(clusterId);
    TieringState.Point point =
        new TieringState.Point(number, begun.token(), takenMillis, encoded.length, names.size());
    host.commit(new TieringCommand.CommitPoint(point, copy.state().version(), settings.kept()));
    retained.add(point);
    return retained;
  }

  /// A copy of this cluster's disks has its id, and each would sweep the other's objects.
  private TieringState requireNoClone(String clusterId) throws TieringException {
    List<Catalog.Listed> points = catalog.points(clusterId);
    TieringState state = host.confirmedMetadata().state().tiering();
    TieringState.Point newest = state.newest();
    for (Catalog.Listed point : points) {
      boolean isKnown =
          point.number() > state.committedPoint()
              ? point.number() <= state.begunPoint() && point.token() == state.token()
              : point.number() < state.committedPoint()
                  || (newest != null && point.token() == newest.token());
      if (!isKnown) {
        throw new TieringException(
            "this cluster did not write object "
                + point.key()
                + ": another cluster with its id uses the store, or its disks were restored from a snapshot");
      }
    }
    return state;
  }

  private static void requireLatest(MetadataState state, long number) throws TieringException {
    if (state.tiering().begunPoint() != number) {
      throw new TieringException("another node has begun a later restore point than " + number);
    }
  }

  /// A partition whose coordinator does not answer keeps the offsets of the previous point.
  private SortedMap<Integer, byte[]> exportOffsets(Set<PartitionId> behind)
      throws TieringException {
    NavigableMap<Integer, byte[]> offsets = new TreeMap<>();
    MetadataState state = host.metadata();
    TopicRecord topic = state.topic(TopicNames.GROUP_OFFSETS);
    if (topic == null) {
      return offsets;
    }
    List<PartitionId> left = new ArrayList<>();
    topic.partitions().forEach(each -> left.add(new PartitionId(topic.id(), each.index())));
    long beganMillis = host.nowMillis();
    long windowMillis = PointFlush.windowMillis(0);
    while (!left.isEmpty() && !hasPassed(windowMillis, beganMillis, host.nowMillis())) {
      for (PartitionId id : List.copyOf(left)) {
        byte[] exported = leaders.groupOffsets(id);
        if (exported != null) {
          offsets.put(id.index(), exported);
          left.remove(id);
        }
      }
      if (!left.isEmpty()) {
        leaders.pause();
      }
    }
    TieringState.Point previous = state.tiering().newest();
    if (!left.isEmpty() && previous != null) {
      Map<Integer, byte[]> earlier = catalog.read(state.clusterId(), previous).offsets();
      earlier.forEach(offsets::putIfAbsent);
    }
    behind.addAll(left);
    return offsets;
  }

  private SortedSet<PartitionId> flush(long number) throws TieringException {
    PointFlush flush =
        new PointFlush(host.confirmedMetadata().state(), settings.intervalMillis(), rules);
    long beganMillis = host.nowMillis();
    long windowMillis = PointFlush.windowMillis(settings.intervalMillis());
    while (!flush.poll(host, leaders) && !hasPassed(windowMillis, beganMillis, host.nowMillis())) {
      requireLatest(host.metadata(), number);
      if (hasPassed(windowMillis / 2, beganMillis, host.nowMillis())) {
        flush.stopWaiting();
      }
      leaders.pause();
    }
    return flush.behind();
  }

  private static List<String> names(MetadataState state, Set<PartitionId> partitions) {
    List<String> names = new ArrayList<>();
    for (PartitionId id : partitions) {
      TopicRecord topic = state.topic(id.topic());
      if (topic != null) {
        names.add(topic.name() + "-" + id.index());
      }
    }
    return names;
  }

  /// A recovered cluster has no pins yet. A pin is never replaced: a restore relies on it until it
  /// has written its own.
  private void pinAncestors(MetadataState state, byte[] point) throws TieringException {
    if (state.tiering().newest() != null) {
      return;
    }
    for (String ancestor : state.tiering().ancestors()) {
      if (catalog.pins(ancestor).stream()
          .noneMatch(pin -> pin.holder().equals(state.clusterId()))) {
        catalog.pin(ancestor, state.clusterId(), point);
      }
    }
  }
}
