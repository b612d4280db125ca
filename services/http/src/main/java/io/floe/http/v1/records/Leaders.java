package io.floe.http.v1.records;

import io.floe.api.log.PartitionLog;
import io.floe.api.peer.LeaderCalls;
import io.floe.api.peer.LeaderOutcome;
import io.floe.api.peer.LeaderRequest;
import io.floe.api.peer.LeaderRetry;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// [LeaderCalls] for the routes of one topic: partitions are indexes, and failures are [Problem]s.
final class Leaders {
  /// For a request that needs all its partitions. It outlasts a failover.
  static final Duration UNTIL_FAILOVER = Duration.ofSeconds(10);

  /// For a request that can leave partitions out. It outlasts a leader's delay in applying
  /// metadata.
  static final Duration BRIEFLY = Duration.ofMillis(250);

  private static final Duration RETRY_PAUSE = Duration.ofMillis(50);
  private static final LeaderRetry RETRY = LeaderRetry.idempotent(RETRY_PAUSE);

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
    // The last attempt may follow a pause that begins within the retry time.
    long deadlineNanos = System.nanoTime() + retryTime.plus(RETRY_PAUSE).toNanos();
    Result<A> result = new Result<>(new TreeMap<>(), new TreeMap<>());
    LeaderCalls.toLeaders(call.node().log())
        .await(
            ids(topic, new TreeSet<>(partitions)),
            new OfTopic<>(topic.id(), request),
            RETRY,
            deadlineNanos)
        .forEach(
            (id, outcome) -> {
              switch (outcome) {
                case LeaderOutcome.Answered<A>(A answer, _) ->
                    result.answers.put(id.index(), answer);
                case LeaderOutcome.NotDone<A>(String reason) ->
                    result.failures.put(id.index(), reason);
                case LeaderOutcome.Unknown<A>(String reason) ->
                    result.failures.put(id.index(), reason);
              }
            });
    return result;
  }

  private record OfTopic<A extends Answer>(TopicId topic, Request<A> request)
      implements LeaderRequest<A> {
    @Override
    public CompletionStage<Map<PartitionId, LeaderOutcome<A>>> send(
        NodeId leader, List<PartitionId> partitions) {
      return request.send(leader, indexes(partitions)).thenApply(this::outcomes);
    }

    private Map<PartitionId, LeaderOutcome<A>> outcomes(List<A> answers) {
      Map<PartitionId, LeaderOutcome<A>> outcomes = new HashMap<>();
      for (A answer : answers) {
        String failure = answer.failure();
        outcomes.put(
            new PartitionId(topic, answer.partition()),
            failure == null
                ? new LeaderOutcome.Answered<>(answer)
                : new LeaderOutcome.NotDone<>(failure));
      }
      return outcomes;
    }

    @Override
    public LeaderOutcome<A> failed(Throwable cause) {
      if (!(cause instanceof Problem problem)) {
        throw new CompletionException(cause);
      }
      String reason = String.valueOf(problem.getMessage());
      return problem.isRefusal()
          ? new LeaderOutcome.NotDone<>(reason)
          : new LeaderOutcome.Unknown<>(reason);
    }
  }

  /// The partitions of each live leader, in the newest metadata. None if the topic was deleted.
  static Map<NodeId, List<Integer>> group(
      Call call, TopicRecord topic, Collection<Integer> partitions) {
    Map<NodeId, List<Integer>> groups = new TreeMap<>();
    LeaderCalls.toLeaders(call.node().log())
        .group(ids(topic, partitions))
        .forEach((leader, led) -> groups.put(leader, indexes(led)));
    return groups;
  }

  private static List<PartitionId> ids(TopicRecord topic, Collection<Integer> partitions) {
    return partitions.stream().map(index -> new PartitionId(topic.id(), index)).toList();
  }

  private static List<Integer> indexes(List<PartitionId> partitions) {
    return partitions.stream().map(PartitionId::index).toList();
  }

  /// A partition that this node leads, or null.
  static @Nullable PartitionLog local(Call call, UUID topic, int partition) {
    return call.node()
        .log()
        .partition(call.caller(), new PartitionId(new TopicId(topic), partition));
  }
}
