package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/// Sends one request to each leader of some partitions, and follows changes of leadership.
final class Leaders {
  /// For a request that needs all its partitions. It outlasts a failover.
  static final Duration UNTIL_FAILOVER = Duration.ofSeconds(10);

  /// For a request that can leave partitions out. It outlasts a leader's delay in applying
  /// metadata.
  static final Duration BRIEFLY = Duration.ofMillis(250);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);

  private Leaders() {}

  /// A leader's response for one partition.
  interface Answer {
    int partition();

    /// Why the request should be repeated, or null.
    default @Nullable String failure() {
      return null;
    }
  }

  /// A request that is safe to repeat if its stage fails with a [Problem], or if its response has
  /// no answer or a failure for a partition.
  @FunctionalInterface
  interface Request<A extends Answer> {
    CompletableFuture<List<A>> send(NodeId leader, List<Integer> partitions);
  }

  /// @param failures why each of the other partitions has no answer
  record Result<A>(SortedMap<Integer, A> answers, SortedMap<Integer, String> failures) {
    /// The answer for a partition that the request cannot do without.
    A require(int partition) {
      A answer = answers.get(partition);
      if (answer == null) {
        throw Problem.unavailable("partition " + partition + ": " + failures.get(partition));
      }
      return answer;
    }
  }

  /// @param retryTime for how long to repeat the request for the partitions without an answer
  static <A extends Answer> Result<A> ask(
      Call call,
      TopicRecord topic,
      Collection<Integer> partitions,
      Duration retryTime,
      Request<A> request) {
    long deadlineNanos = System.nanoTime() + retryTime.toNanos();
    Result<A> result = new Result<>(new TreeMap<>(), new TreeMap<>());
    partitions.forEach(partition -> result.failures.put(partition, "it has no leader"));
    while (true) {
      Map<NodeId, List<Integer>> groups = group(call, topic, result.failures.keySet());
      Map<NodeId, CompletableFuture<List<A>>> responses = new TreeMap<>();
      groups.forEach((leader, led) -> responses.put(leader, request.send(leader, led)));
      groups.forEach(
          (leader, led) ->
              collect(leader, led, Objects.requireNonNull(responses.get(leader)), result));
      if (result.failures.isEmpty()
          || System.nanoTime() - deadlineNanos >= 0
          || call.metadata().topic(topic.id()) == null
          || !pause()) {
        return result;
      }
    }
  }

  private static <A extends Answer> void collect(
      NodeId leader, List<Integer> led, CompletableFuture<List<A>> response, Result<A> result) {
    try {
      // The request has its own timeout. A wait that ended earlier would leave it running.
      List<A> answers = response.join();
      led.forEach(each -> result.failures.put(each, "node " + leader + " is not its leader now"));
      for (A answer : answers) {
        String failure = answer.failure();
        if (failure == null) {
          result.answers.put(answer.partition(), answer);
          result.failures.remove(answer.partition());
        } else {
          result.failures.put(answer.partition(), failure);
        }
      }
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof Problem problem)) {
        throw e;
      }
      led.forEach(each -> result.failures.put(each, String.valueOf(problem.getMessage())));
    }
  }

  /// The partitions of each live leader, in the newest metadata. None if the topic was deleted.
  static Map<NodeId, List<Integer>> group(
      Call call, TopicRecord topic, Collection<Integer> partitions) {
    MetadataState state = call.metadata();
    Map<NodeId, List<Integer>> groups = new TreeMap<>();
    for (int index : partitions) {
      PartitionRecord partition = state.partition(new PartitionId(topic.id(), index));
      NodeRecord leader = partition == null ? null : call.node().log().leader(state, partition);
      if (leader != null) {
        groups.computeIfAbsent(leader.id(), _ -> new ArrayList<>()).add(index);
      }
    }
    return groups;
  }

  /// A partition that this node leads, or null.
  static @Nullable PartitionLog local(Call call, UUID topic, int partition) {
    return call.node()
        .log()
        .partition(call.caller(), new PartitionId(new TopicId(topic), partition));
  }

  /// False if the node is stopping.
  private static boolean pause() {
    try {
      Thread.sleep(RETRY_PAUSE);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
