package io.floe.http.v1;

import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.limits.Limit;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.security.Resource;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// `/v1/statistics`: the counters of all nodes, from which a client computes rates.
final class StatisticsRoutes {
  private static final int TOPICS_MAX = 100;

  /// Shorter than the interval at which the console asks.
  private static final Duration TIMEOUT = Duration.ofMillis(1_500);

  private final long startTime = System.currentTimeMillis();
  private final long startNanos = System.nanoTime();
  private final PeerOperation<Query, NodeStatistics> ofNode =
      new PeerOperation<>("statistics", Query.class, NodeStatistics.class, this::measure);

  record Query(List<String> topics) {}

  record Statistics(List<NodeStatistics> nodes) {}

  private StatisticsRoutes() {}

  static List<Route> all() {
    StatisticsRoutes routes = new StatisticsRoutes();
    return List.of(
        Route.of("GET", "/v1/statistics", Rule.ANY_CALLER, routes::get, "topics", "node"),
        routes.ofNode.route());
  }

  private ApiResponse get(Call call) {
    Query query = new Query(topics(call).stream().filter(call::maySee).toList());
    List<NodeId> nodes = nodes(call);
    List<Supplier<NodeStatistics>> answers =
        nodes.stream().map(node -> ask(call, node, query)).toList();
    boolean maySeeTotals = call.may(DESCRIBE, Resource.CLUSTER);
    return ApiResponse.ok(
        new Statistics(
            answers.stream()
                .map(Supplier::get)
                .map(node -> maySeeTotals ? node : node.withoutTotals())
                .toList()));
  }

  private static List<String> topics(Call call) {
    List<String> topics =
        Arrays.stream(Objects.requireNonNullElse(call.query("topics"), "").split(",", -1))
            .filter(name -> !name.isEmpty())
            .distinct()
            .toList();
    if (topics.size() > TOPICS_MAX) {
      throw Problem.invalid("topics", "has " + topics.size() + " names; the limit is " + TOPICS_MAX)
          .exceeding(Limit.HTTP_REQUEST_PARTS, TOPICS_MAX);
    }
    return topics;
  }

  private static List<NodeId> nodes(Call call) {
    long only = call.queryNumber("node", 0, Integer.MAX_VALUE, -1);
    List<NodeId> nodes =
        call.metadata().nodes().stream()
            .map(NodeRecord::id)
            .filter(node -> only < 0 || node.value() == only)
            .sorted(Comparator.comparingInt(NodeId::value))
            .toList();
    if (only >= 0 && nodes.isEmpty()) {
      throw Problem.unknown("node", only);
    }
    return nodes;
  }

  /// Sends the question to another node at once. This node is measured when the result is read.
  private Supplier<NodeStatistics> ask(Call call, NodeId node, Query query) {
    if (node.equals(call.self())) {
      return () -> measure(call, query);
    }
    if (!call.node().log().isLive(node)) {
      return () -> NodeStatistics.unavailable(node);
    }
    CompletableFuture<NodeStatistics> answer =
        ofNode
            .send(call, node, query, TIMEOUT)
            .exceptionally(_ -> NodeStatistics.unavailable(node));
    return answer::join;
  }

  private NodeStatistics measure(Call call, Query query) {
    // A node without an HTTP listener has not measured its disk so far.
    call.node().metrics().startRefreshing();
    // A step of the system clock must not distort a rate.
    long timestamp = startTime + (System.nanoTime() - startNanos) / 1_000_000;
    return NodeStatistics.measure(call.node(), query.topics(), startTime, timestamp);
  }
}
