package io.floe.model.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedSet;
import org.pcollections.TreePSet;

/// The cluster's restore points and sweeps.
///
/// Units: times in milliseconds since 1970. Source: ADR 57.
///
/// @param sweep the number of the latest sweep, which new object keys carry
/// @param sweepMillis when that sweep began
/// @param begunPoint the number of the latest restore point that was begun; 0 while the cluster has
///   not written its marker
/// @param token in the keys of the points that were begun since the last commit
/// @param listedVersion the version of the metadata in the newest point
/// @param points the retained points, oldest first
/// @param ancestors the clusters that this one was restored or recovered from
/// @param retired dead clusters whose objects this one sweeps
public record TieringState(
    long sweep,
    long sweepMillis,
    long begunPoint,
    long token,
    long listedVersion,
    List<Point> points,
    PSortedSet<String> ancestors,
    PSortedSet<String> retired) {
  public static final TieringState NONE =
      new TieringState(0, 0, 0, 0, 0, List.of(), TreePSet.empty(), TreePSet.empty());

  public TieringState {
    points = List.copyOf(points);
  }

  /// A committed restore point.
  ///
  /// @param takenMillis it has what was committed before this time
  /// @param behind the number of partitions for which that is not true
  public record Point(long number, long token, long takenMillis, int sizeBytes, int behind) {}

  public @Nullable Point newest() {
    return points.isEmpty() ? null : points.get(points.size() - 1);
  }

  public long committedPoint() {
    return points.isEmpty() ? 0 : points.get(points.size() - 1).number();
  }

  /// The points that stay when another one is committed, so that `kept` are left.
  public List<Point> retainedBeside(int kept) {
    return points.subList(Math.max(0, points.size() - (kept - 1)), points.size());
  }

  /// Whether the newest point lists an object, so that its segment may lose its replicas.
  public boolean lists(RemoteSegment.Uploaded object) {
    return object.version() <= listedVersion;
  }

  /// Objects with a lower sweep number cannot be committed any more, and may be deleted unless
  /// something lists them.
  public long sweptBelow() {
    return sweep - 1;
  }

  /// The state of the cluster that is restored or recovered from this one.
  public TieringState inheritedFrom(String clusterId) {
    return equals(NONE)
        ? NONE
        : new TieringState(
            sweep, sweepMillis, 0, 0, 0, List.of(), ancestors.plus(clusterId), TreePSet.empty());
  }
}
