package io.floe.http.v1.records;

import io.floe.api.log.KeyIndexStatus;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyLayout;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads by key, and the state of a topic's key indexes. Kafka has no request for either, so its
/// listener serves these routes.
public final class KeyRoutes {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final PeerOperation<Partitions.Request, Index> STATUS =
      new PeerOperation<>(
          "key-index-status", Partitions.Request.class, Index.class, KeyRoutes::answer);

  /// The key indexes of a topic's leaders.
  public record Index(List<Partition> partitions) {}

  /// One leader's key index.
  ///
  /// @param state `ready`, `behind`, `copying`, or `unknown` without an answer; the numbers are 0
  ///   then
  public record Partition(
      int partition,
      String state,
      long lagOffsets,
      int runs,
      long diskBytes,
      long conflicts,
      @Nullable String problem)
      implements Leaders.Answer {
    private static final long BEHIND_MILLIS = 1_000;

    static Partition of(int index, KeyIndexStatus status) {
      String state =
          status.behindMillis() > BEHIND_MILLIS
              ? "behind"
              : status.isCopying() ? "copying" : "ready";
      return new Partition(
          index,
          state,
          status.lagOffsets(),
          status.runs(),
          status.diskBytes(),
          status.conflicts(),
          status.problem());
    }
  }

  private KeyRoutes() {}

  public static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/topics/{topic}/keys",
            Rule.topic(AclOperation.READ),
            KeyLookup::get,
            KeyLookup.PARAMETERS),
        Route.of(
            "GET",
            "/v1/topics/{topic}/key-index",
            Rule.topic(AclOperation.DESCRIBE),
            KeyRoutes::index),
        LeaderKeyRead.ROUTE,
        STATUS.route());
  }

  private static ApiResponse index(Call call) {
    TopicRecord topic = call.topic();
    if (!KeyConfigs.hasIndex(topic)) {
      throw new Problem(404, "unknown-key-index", KeyLayout.noIndex(topic.name()));
    }
    List<Integer> indexes = topic.partitions().stream().map(PartitionRecord::index).toList();
    Leaders.Result<Partition> result =
        Leaders.ask(
            call,
            topic,
            indexes,
            Leaders.BRIEFLY,
            (leader, led) ->
                STATUS
                    .send(call, leader, new Partitions.Request(topic.id().value(), led), TIMEOUT)
                    .thenApply(Index::partitions));
    return ApiResponse.ok(
        new Index(
            indexes.stream()
                .map(
                    index ->
                        result
                            .answers()
                            .getOrDefault(
                                index,
                                new Partition(
                                    index, "unknown", 0, 0, 0, 0, result.failures().get(index))))
                .toList()));
  }

  private static Index answer(Call call, Partitions.Request request) {
    List<Partition> partitions = new ArrayList<>();
    for (int index : request.partitions()) {
      KeyIndexStatus status =
          call.node()
              .log()
              .keyIndex(call.caller(), new PartitionId(new TopicId(request.topic()), index));
      if (status != null) {
        partitions.add(Partition.of(index, status));
      }
    }
    return new Index(partitions);
  }
}
