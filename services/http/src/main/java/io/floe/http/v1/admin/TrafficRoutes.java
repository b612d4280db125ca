package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.log.RackBytes;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The bytes that have crossed racks, added up over all nodes.
final class TrafficRoutes {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final long startTime = System.currentTimeMillis();
  private final PeerOperation<Boolean, Counts> ofNode =
      new PeerOperation<>("rack-traffic", Boolean.class, Counts.class, (call, _) -> counts(call));

  record Counts(long since, Map<UUID, RackBytes> topics) {}

  private TrafficRoutes() {}

  static List<Route> all() {
    TrafficRoutes routes = new TrafficRoutes();
    return List.of(
        Route.of("GET", "/v1/cluster/traffic", Rule.cluster(DESCRIBE), routes::get),
        routes.ofNode.route());
  }

  private Counts counts(Call call) {
    Map<UUID, RackBytes> topics = new HashMap<>();
    for (TopicRecord topic : call.metadata().topics()) {
      RackBytes bytes = call.node().log().rackBytes(topic.id());
      if (!bytes.equals(RackBytes.NONE)) {
        topics.put(topic.id().value(), bytes);
      }
    }
    return new Counts(startTime, topics);
  }

  private ApiResponse get(Call call) {
    MetadataState state = call.metadata();
    Map<NodeRecord, CompletableFuture<Counts>> asked = new LinkedHashMap<>();
    state.nodes().forEach(node -> asked.put(node, ofNode.send(call, node.id(), true, TIMEOUT)));
    List<ClusterTraffic.Node> nodes = new ArrayList<>();
    Map<UUID, RackBytes> sums = new HashMap<>();
    asked.forEach(
        (node, answer) -> {
          Counts counts = answer.<@Nullable Counts>handle((known, _) -> known).join();
          Long since = counts == null ? null : Long.valueOf(counts.since());
          nodes.add(new ClusterTraffic.Node(node.id().value(), node.rack(), since));
          if (counts != null) {
            counts.topics().forEach((id, bytes) -> sums.merge(id, bytes, RackBytes::plus));
          }
        });
    List<ClusterTraffic.Topic> topics = new ArrayList<>();
    for (TopicRecord topic : state.topics()) {
      RackBytes bytes = sums.get(topic.id().value());
      if (bytes != null && call.maySee(topic.name())) {
        String transit = topic.hasStoreTransit() ? "store" : "direct";
        topics.add(new ClusterTraffic.Topic(topic.name(), transit, bytes));
      }
    }
    topics.sort(
        Comparator.comparingLong((ClusterTraffic.Topic topic) -> -topic.bytes().crossed())
            .thenComparing(ClusterTraffic.Topic::name));
    return ApiResponse.ok(new ClusterTraffic(nodes, topics));
  }
}
