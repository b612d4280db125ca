package io.floe.consensus.tiering;

import io.floe.model.ObjectKey;
import io.floe.model.metadata.TieringState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The markers, restore points and pins in a bucket.
///
/// ```
/// clusters/ID                    marker
/// ID/points/NUMBER-TOKEN         restore point
/// ID/pins/OTHER-ID               the point that another cluster was restored from
/// ID/TOPIC-ID/PARTITION/…        segments and index pages, see ObjectKey
/// ```
public record Catalog(Bucket bucket) {
  private static final Pattern POINT = Pattern.compile("(\\d{18})-([0-9a-f]{16})");

  /// A restore point in a listing.
  public record Listed(String key, long sizeBytes, long number, long token) {}

  /// A pin in a listing.
  ///
  /// @param holder the id of the cluster that needs the objects
  public record Pin(String key, long sizeBytes, String holder) {}

  static String pointKey(String clusterId, long number, long token) {
    return String.format(Locale.ROOT, "%s/points/%018d-%016x", clusterId, number, token);
  }

  private static String pinKey(String clusterId, String holder) {
    return clusterId + "/pins/" + holder;
  }

  void mark(String clusterId) throws TieringException {
    bucket.put(ObjectKey.marker(clusterId), (clusterId + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  public boolean hasMarker(String clusterId) throws TieringException {
    try {
      bucket.get(ObjectKey.marker(clusterId), 1);
      return true;
    } catch (TieringException e) {
      if (e.isDamage()) {
        return false;
      }
      throw e;
    }
  }

  /// Fails unless this is the bucket that the cluster has used before, and it still has the marker.
  ///
  /// A lost marker is not replaced. It is the oldest object, so whatever deleted it is likely to
  /// delete segments next, and nothing may be evicted until an operator has looked.
  public void requireMarker(String clusterId) throws TieringException {
    if (!hasMarker(clusterId)) {
      requirePoints(clusterId);
      throw new TieringException(
          "the store has the cluster's restore points but not its marker object "
              + ObjectKey.marker(clusterId)
              + ", so something has deleted that, such as a rule that expires objects. Remove the cause, put the marker back with any text in it, and run 'floe tiering verify'");
    }
  }

  /// Fails unless this is the bucket that the cluster has used before. A restore point proves that
  /// as well as the marker.
  public void requireUsedBy(String clusterId) throws TieringException {
    if (!hasMarker(clusterId)) {
      requirePoints(clusterId);
    }
  }

  private void requirePoints(String clusterId) throws TieringException {
    if (points(clusterId).isEmpty()) {
      throw new TieringException(
          "the store has neither the cluster's marker object "
              + ObjectKey.marker(clusterId)
              + " nor its restore points, so it is another bucket or prefix than before, or a volume that is not mounted. To move to this store, copy the previous one into it; if no segment is evicted, it is enough to create the marker with any text in it");
    }
  }

  /// The ids that have a marker.
  public SortedSet<String> clusters() throws TieringException {
    SortedSet<String> ids = new TreeSet<>();
    bucket.list(ObjectKey.MARKERS, (key, _) -> ids.add(name(key)));
    return ids;
  }

  private static String name(String key) {
    return key.substring(key.lastIndexOf('/') + 1);
  }

  /// Oldest first. The newest may not be committed, and older ones may not be retained.
  public List<Listed> points(String clusterId) throws TieringException {
    List<Listed> points = new ArrayList<>();
    bucket.list(
        clusterId + "/points/",
        (key, sizeBytes) -> {
          Matcher parts = POINT.matcher(name(key));
          if (parts.matches()) {
            points.add(
                new Listed(
                    key,
                    sizeBytes,
                    Long.parseLong(parts.group(1)),
                    Long.parseUnsignedLong(parts.group(2), 16)));
          }
        });
    points.sort(Comparator.comparingLong(Listed::number));
    return points;
  }

  public RestorePoint read(Listed point) throws TieringException {
    return RestorePoint.read(bucket, point.key(), point.sizeBytes());
  }

  public RestorePoint read(String clusterId, TieringState.Point point) throws TieringException {
    return RestorePoint.read(
        bucket, pointKey(clusterId, point.number(), point.token()), point.sizeBytes());
  }

  /// Whether a listing that was made after a point's commit shows that the store has lost it. A
  /// sweep deletes a point only when there is a later one.
  public static boolean lacks(List<Listed> points, TieringState.Point committed) {
    return points.isEmpty() || points.getLast().number() < committed.number();
  }

  /// Null if the cluster has none.
  public @Nullable RestorePoint newest(String clusterId) throws TieringException {
    List<Listed> points = points(clusterId);
    return points.isEmpty() ? null : read(points.getLast());
  }

  /// The pins on a cluster's objects.
  public List<Pin> pins(String clusterId) throws TieringException {
    List<Pin> pins = new ArrayList<>();
    bucket.list(
        clusterId + "/pins/", (key, sizeBytes) -> pins.add(new Pin(key, sizeBytes, name(key))));
    return pins;
  }

  public boolean hasPin(String clusterId, String holder) throws TieringException {
    return pins(clusterId).stream().anyMatch(pin -> pin.holder().equals(holder));
  }

  void pin(String clusterId, String holder, byte[] point) throws TieringException {
    bucket.put(pinKey(clusterId, holder), point);
  }

  /// Keeps every object of a point for the cluster that is restored from it. Fails if a sweep may
  /// already be deleting them.
  ///
  /// @param ancestors of the new cluster
  public void pinForRestore(
      RestorePoint point, Collection<String> ancestors, String holder, TieringRules rules)
      throws TieringException {
    byte[] encoded = point.encodePin();
    for (String ancestor : ancestors) {
      pin(ancestor, holder, encoded);
    }
    RestorePoint newest = rules.confirmsPin() ? newest(point.clusterId()) : point;
    if (newest == null || !newest.retained().contains(point.number())) {
      for (String ancestor : ancestors) {
        bucket.delete(pinKey(ancestor, holder));
      }
      throw new TieringException(
          "restore point " + point.number() + " is no longer retained: choose a later one");
    }
  }

  /// Fails if a cluster has written a restore point so recently that it may be running.
  public void requireDead(String clusterId, long nowMillis) throws TieringException {
    RestorePoint newest = newest(clusterId);
    long quietMillis =
        newest == null
            ? 0
            : 2 * newest.intervalMillis() + PointFlush.windowMillis(newest.intervalMillis());
    if (newest != null && nowMillis - newest.takenMillis() < quietMillis) {
      throw new TieringException(
          "cluster %s took restore point %s only %s s ago, so it may be running: stop it, and wait until that is %s s ago"
              .formatted(
                  clusterId,
                  newest.number(),
                  Math.max(0, nowMillis - newest.takenMillis()) / 1000,
                  Math.ceilDiv(quietMillis, 1000)));
    }
  }
}
