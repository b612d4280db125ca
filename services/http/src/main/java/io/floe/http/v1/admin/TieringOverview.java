package io.floe.http.v1.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response of `GET /v1/tiering`. Times are milliseconds since 1970.
///
/// @param backlogSegments sealed segments that await their upload
/// @param points oldest first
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
    List<String> retired) {
  /// A retained restore point.
  public record Point(long number, long takenAt, int sizeBytes, int partitionsBehind) {}
}
