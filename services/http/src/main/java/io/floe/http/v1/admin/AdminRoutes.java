package io.floe.http.v1.admin;

import io.floe.http.rest.Route;
import java.util.List;
import java.util.stream.Stream;

/// The routes that inspect and change the cluster, its nodes, topics and segments.
public final class AdminRoutes {
  private AdminRoutes() {}

  /// The routes of a node that has just started.
  ///
  /// @param defaultReplicationFactor of a new topic that names none
  public static List<Route> all(int defaultReplicationFactor) {
    return Stream.of(
            ClusterRoutes.all(),
            TrafficRoutes.all(),
            NodeRoutes.all(),
            new TopicRoutes(defaultReplicationFactor).all(),
            TopicConfigRoutes.all(),
            TopicDefaultRoutes.all(),
            PlacementRoutes.all(),
            SegmentRoutes.all(),
            CompactionRoutes.all(),
            TieringRoutes.all(),
            LossRoutes.all(),
            new RebalanceRoutes().all(),
            VerificationRoutes.all())
        .flatMap(List::stream)
        .toList();
  }
}
