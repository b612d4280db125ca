package io.floe.bench.node;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.node.HostPort;
import io.floe.bench.report.Limit;
import io.floe.bench.report.RoundLog;
import io.floe.bench.tables.OrderFormat;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.multijvm.cluster.ClusterOptions;
import io.floe.multijvm.cluster.TestCluster;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// The time from a record's acknowledgement until the built-in catalog shows it. Each record
/// follows a commit at once, so it waits for a whole interval.
final class TableVisibility {
  private static final int INTERVAL_SECONDS = 1;
  private static final String WORKLOAD =
      "a record is in the table, interval " + INTERVAL_SECONDS + " s";
  private static final String STEADY = "without faults";
  private static final String KILLED = "after kill -9 of the worker";
  private static final String SECONDS = "seconds";
  private static final String TOPIC = "visible";
  private static final int POLL_MILLIS = 50;

  private final TestCluster nodes;
  private final String[] options;
  private long rows;

  private TableVisibility(TestCluster nodes, List<String> options) {
    this.nodes = nodes;
    this.options = options.toArray(String[]::new);
  }

  static void measure(TableRun run, String flags) throws IOException, InterruptedException {
    run.context().progress().step("starting three nodes");
    ClusterOptions three = ClusterOptions.of(3).withJavaOptions(flags.split(" +", -1));
    try (var nodes =
        new TestCluster(Networks.loopback(), run.context().scratch().directory("cluster"), three)) {
      new TableVisibility(nodes, run.nodeOptions("cluster-lake")).rounds(run);
    }
    for (String name : List.of(STEADY, KILLED)) {
      run.limits()
          .add(Limit.alwaysAtMost(run.log().get(WORKLOAD, name, SECONDS), INTERVAL_SECONDS + 5));
    }
  }

  private void rounds(TableRun run) throws IOException, InterruptedException {
    for (int node : FailoverCluster.NODES) {
      var _ = nodes.launch(node, options);
    }
    nodes.awaitAllReady();
    String bootstrap = new FailoverCluster.Floe(nodes).bootstrap();
    try (var topic =
        new TableTopic(
            bootstrap, http(1), TOPIC, OrderFormat.AVRO, OrderFormat.ALL_FIELDS, Map.of())) {
      topic.write(1);
      rows = 1;
      topic.set(
          Map.of(
              "floe.table",
              "append",
              "floe.table.interval.ms",
              Integer.toString(INTERVAL_SECONDS * 1_000)));
      TableTopic.await("the first commit", POLL_MILLIS, () -> topic.hasRows(1));
      run.interleave(WORKLOAD, 0, List.of(results -> round(topic, results)));
    }
  }

  private void round(TableTopic topic, RoundLog results) throws IOException, InterruptedException {
    int worker;
    try (ApiClient api = new ApiClient(HostPort.parse(http(1)))) {
      TableTopic.await(
          "the cluster's recovery",
          200,
          () -> api.get("/v1/health").path("safeToStop").size() == 3);
      var _ = secondsUntilVisible(api, write(topic));
      results.add(WORKLOAD, STEADY, SECONDS, secondsUntilVisible(api, write(topic)));
      worker = api.get("/v1/tables/" + TOPIC).required("worker").asInt();
    }
    try (ApiClient api = new ApiClient(HostPort.parse(http(FailoverCluster.next(worker))))) {
      var _ = secondsUntilVisible(api, write(topic));
      long acknowledgedNanos = write(topic);
      nodes.kill(worker);
      results.add(WORKLOAD, KILLED, SECONDS, secondsUntilVisible(api, acknowledgedNanos));
    }
    var _ = nodes.launch(worker, options);
    nodes.awaitAllReady();
  }

  private long write(TableTopic topic) {
    topic.write(1);
    rows++;
    return System.nanoTime();
  }

  private double secondsUntilVisible(ApiClient api, long sinceNanos)
      throws IOException, InterruptedException {
    TableTopic.await("a commit", POLL_MILLIS, () -> isVisible(api));
    return (System.nanoTime() - sinceNanos) / 1e9;
  }

  private boolean isVisible(ApiClient api) {
    try {
      JsonNode table = api.get("/iceberg/v1/namespaces/floe/tables/" + TOPIC);
      return TableTopic.rowsOf(table.required("metadata")) == rows;
    } catch (CommandFailure _) {
      return false; // The killed node may have led the metadata quorum too.
    }
  }

  private String http(int node) throws InterruptedException {
    return String.valueOf(nodes.node(node).awaitReady(TestCluster.READY_LIMIT).http());
  }
}
