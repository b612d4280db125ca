package io.floe.bench.node;

import static io.floe.bench.node.FailoverTopic.LIMIT;
import static io.floe.bench.node.FailoverTopic.REPLICAS;

import io.floe.adminclient.ClusterConnection;
import io.floe.bench.BenchException;
import java.io.IOException;
import java.util.Collections;

/// Follows a node that has just been restarted, until it does its share of the work again.
///
/// Thread-safety: none.
record ReturnedNode(ClusterConnection connection, FailoverTopic topic, int node) {
  private static final long POLL_MILLIS = 500;

  /// Automatic balancing ends a little short of an even share.
  private static final double LED_SHARE_MIN = 0.8 / REPLICAS;

  @FunctionalInterface
  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  /// The topic's segments that lack a live replica.
  long incompleteSegments() {
    return connection.segments().list(topic.name()).segments().stream()
        .filter(each -> each.live().size() < REPLICAS && each.endOffset() != each.baseOffset())
        .count();
  }

  void awaitRepaired() throws IOException, InterruptedException {
    await(
        "was not repaired",
        () ->
            connection.cluster().health().findings().stream()
                .noneMatch(each -> each.kind().equals("UNDER_REPLICATED")));
  }

  /// @param address of any node
  void awaitLeading(String address) throws IOException, InterruptedException {
    await(
        "did not get its leaders back",
        () ->
            Collections.frequency(topic.leaders(address).values(), node)
                >= (int) (LED_SHARE_MIN * topic.partitions()) - 1);
  }

  private void await(String failure, Condition condition) throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + 2 * LIMIT.toNanos();
    while (!condition.holds()) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new BenchException("node " + node + " " + failure + " in time");
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}
