package io.floe.actors.node;

import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.ObjectKey;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Chooses the restore point that a restore starts from.
///
/// @param url of the store, for messages
record RestoreSource(Catalog catalog, String url) {
  private static final Pattern CLUSTER_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  /// @param clusterId null if the store has only one cluster
  /// @param number null for the newest
  RestorePoint choose(@Nullable String clusterId, @Nullable Long number) throws TieringException {
    RestorePoint newest = clusterId == null ? null : newest(clusterId);
    if (newest == null) {
      SortedMap<String, Instant> clusters = clusters();
      newest = clusterId == null && clusters.size() == 1 ? newest(clusters.firstKey()) : null;
      if (newest == null) {
        throw new TieringException(whyNoCluster(clusterId, clusters));
      }
    }
    if (number == null) {
      return newest;
    }
    if (!newest.retained().contains(number)) {
      throw new TieringException(
          "cluster %s retains the restore points %s, not %s"
              .formatted(newest.clusterId(), newest.retained(), number));
    }
    for (Catalog.Listed point : catalog.points(newest.clusterId())) {
      if (point.number() == number) {
        return catalog.read(point);
      }
    }
    throw new TieringException(
        "restore point %s of cluster %s is no longer in %s"
            .formatted(number, newest.clusterId(), url));
  }

  private @Nullable RestorePoint newest(String clusterId) throws TieringException {
    try {
      return CLUSTER_ID.matcher(clusterId).matches() ? catalog.newest(clusterId) : null;
    } catch (TieringException e) {
      throw e.isDamage()
          ? new TieringException(
              e.getMessage() + ". To use the restore point before it, move that object away",
              true,
              e)
          : e;
    }
  }

  /// The time of each cluster's newest point. Relatives are followed, or a drill would be taken for
  /// the only cluster once the original's marker has expired.
  private SortedMap<String, Instant> clusters() throws TieringException {
    SortedMap<String, Instant> found = new TreeMap<>();
    Set<String> seen = new HashSet<>();
    Deque<String> left = new ArrayDeque<>(catalog.clusters());
    while (!left.isEmpty()) {
      String id = left.removeFirst();
      if (seen.add(id) && CLUSTER_ID.matcher(id).matches()) {
        catalog.pins(id).forEach(pin -> left.add(pin.holder()));
        RestorePoint point = newest(id);
        if (point != null) {
          found.put(id, takenAt(point));
          left.addAll(point.copy().state().tiering().ancestors());
        }
      }
    }
    return found;
  }

  private String whyNoCluster(@Nullable String wanted, SortedMap<String, Instant> clusters) {
    if (clusters.isEmpty() && wanted == null) {
      return url
          + " has no restore point, or has lost the marker object in "
          + ObjectKey.MARKERS
          + " by which a cluster is found. If it has a folder with a cluster's id as its name, give that id with --cluster-id";
    }
    String choices =
        clusters.entrySet().stream()
            .map(each -> each.getKey() + " (newest point " + each.getValue() + ")")
            .collect(Collectors.joining(", "));
    if (wanted == null) {
      return "choose with --cluster-id among the clusters in " + url + ": " + choices;
    }
    return url
        + " has no restore point of the cluster that --cluster-id names"
        + (clusters.isEmpty() ? "" : "; it has " + choices);
  }

  static Instant takenAt(RestorePoint point) {
    return Instant.ofEpochSecond(point.takenMillis() / 1000);
  }
}
