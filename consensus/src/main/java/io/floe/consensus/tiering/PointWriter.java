package io.floe.consensus.tiering;

import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.model.PartitionId;
import io.floe.model.group.GroupExports;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Writes one restore point: it exports the progress of the groups, flushes the tiered partitions,
/// and puts a snapshot of the metadata. Any node may do so; the point that began last wins.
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
      requireAncestor(host.metadata());
      catalog.mark(clusterId);
    }
    catalog.requireMarker(clusterId);
    TieringState.Point previous = host.metadata().tiering().newest();
    List<Catalog.Listed> listed = catalog.points(clusterId);
    long number = requireNoClone(listed).begunPoint() + 1;
    if (previous != null && Catalog.lacks(listed, previous)) {
      markMissingObjects();
    }
    long takenMillis = host.nowMillis();
    host.commit(new TieringCommand.BeginPoint(number, host.random()));
    TieringState begun = host.metadata().tiering();

    SortedSet<PartitionId> behind = new TreeSet<>();
    boolean isExtended = host.metadata().featureLevel().isAtLeast(FeatureLevel.RELEASE_0_4);
    GroupsExport export = new GroupsExport(catalog, host, leaders);
    GroupExports groups = rules.exportsOffsetsFirst() ? export.run(isExtended, behind) : null;
    PointFlush flush = flush(number);
    if (groups == null) {
      groups = export.run(isExtended, behind);
    }

    MetadataCopy copy = host.confirmedMetadata();
    requireLatest(copy.state(), number);
    behind.addAll(flush.behind(copy.state()));
    List<TieringState.Point> retained = new ArrayList<>(begun.retainedBeside(settings.kept()));
    List<Long> numbers =
        Stream.concat(retained.stream().map(TieringState.Point::number), Stream.of(number))
            .toList();
    List<String> names = names(copy.state(), behind);
    RestorePoint contents =
        new RestorePoint(
            clusterId,
            number,
            takenMillis,
            settings.intervalMillis(),
            numbers,
            names,
            groups.offsets(),
            copy.index(),
            copy.term(),
            copy.encodeState(),
            isExtended ? new RestorePoint.Extension(groups.shareStates(), host.isSecured()) : null);
    byte[] encoded = contents.encode();
    pinAncestors(copy.state(), contents);
    catalog.bucket().put(Catalog.pointKey(clusterId, number, begun.token()), encoded);
    requireNoClone(catalog.points(clusterId));
    TieringState.Point point =
        new TieringState.Point(number, begun.token(), takenMillis, encoded.length, names.size());
    host.commit(new TieringCommand.CommitPoint(point, copy.state().version(), settings.kept()));
    retained.add(point);
    return retained;
  }

  /// A restored cluster that adopted another store would list objects that are not there.
  private void requireAncestor(MetadataState state) throws TieringException {
    if (state.tiering().ancestors().isEmpty()
        || state.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .flatMap(partition -> partition.chain().stream())
            .allMatch(segment -> segment.remote() == null)) {
      return;
    }
    for (String ancestor : state.tiering().ancestors()) {
      if (catalog.hasMarker(ancestor)
          || !catalog.points(ancestor).isEmpty()
          || catalog.hasPin(ancestor, state.clusterId())) {
        return;
      }
    }
    throw new TieringException(
        "the store has nothing of the clusters that this one was restored or recovered from ("
            + String.join(", ", state.tiering().ancestors())
            + "), so it is another bucket or prefix, or a volume that is not mounted. To move to this store, copy the previous one into it");
  }

  /// A store without the last point is a new one, or has lost objects. The segments whose objects
  /// it lacks are uploaded again, and their partitions are behind until then.
  private void markMissingObjects() throws TieringException {
    MetadataState state = host.confirmedMetadata().state();
    for (TieringCommand command :
        ObjectAudit.run(catalog.bucket(), state, host::metadata, ObjectAudit.LISTING_ONLY)) {
      // A listing does not show that a corrupt object has been repaired.
      if (command instanceof TieringCommand.MarkObjects(var _, boolean isDamaged) && isDamaged) {
        host.commit(command);
      }
    }
  }

  /// A copy of this cluster's disks has its id, and each would sweep the other's objects.
  private TieringState requireNoClone(List<Catalog.Listed> points) throws TieringException {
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

  private PointFlush flush(long number) throws TieringException {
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
    return flush;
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
  private void pinAncestors(MetadataState state, RestorePoint point) throws TieringException {
    if (state.tiering().newest() != null) {
      return;
    }
    for (String ancestor : state.tiering().ancestors()) {
      if (!catalog.hasPin(ancestor, state.clusterId())) {
        catalog.pin(ancestor, state.clusterId(), point.encodePin());
      }
    }
  }
}
