package io.floe.http.v1.admin;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The response of `GET /v1/tiering`. Times are milliseconds since 1970.
///
/// @param backlogSegments sealed segments that await their upload
/// @param points oldest first
/// @param paused the first of the tiered topics whose uploads are disabled; null from a node of
///   0.3.0
/// @param storeUnread whether `pins` and `behind` are unknown
/// @param transitBytes as in `TieringStatus`; null from a node of 0.4.0
public record TieringOverview(
    String clusterId,
    @Nullable String url,
    @Nullable String problem,
    int topics,
    long remoteSegments,
    long remoteBytes,
    long evictedBytes,
    long backlogSegments,
    List<Point> points,
    List<String> behind,
    @Nullable Long lastSweepAt,
    List<String> pins,
    List<String> ancestors,
    List<String> retired,
    @Nullable List<String> paused,
    int untieredTopics,
    boolean storeUnread,
    @Nullable Map<String, Long> transitBytes) {
  /// A retained restore point.
  public record Point(long number, long takenAt, int sizeBytes, int partitionsBehind) {}
}
