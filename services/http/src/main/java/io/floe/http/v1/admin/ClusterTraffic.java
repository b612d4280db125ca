package io.floe.http.v1.admin;

import io.floe.api.log.RackBytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The response of `GET /v1/cluster/traffic`.
///
/// @param topics those with traffic; most crossed bytes first
public record ClusterTraffic(List<Node> nodes, List<Topic> topics) {
  /// A node that was asked.
  ///
  /// @param since when its counts began; null if it has not answered
  public record Node(int id, @Nullable String rack, @Nullable Long since) {}

  /// The sums of one topic.
  ///
  /// @param transit the topic's `floe.transit`
  public record Topic(String name, String transit, RackBytes bytes) {}
}
