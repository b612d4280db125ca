package io.floe.http.v1.records;

import io.floe.api.Caller;
import io.floe.api.log.Admission;
import io.floe.api.log.AppendResult;
import io.floe.api.log.PartitionLog;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchHeader;
import io.floe.model.metadata.TopicRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A leader's part of a produce request: it appends one batch to each of its partitions.
///
/// ```
///   request:  topic id 16 | (partition 4 | batch)…
/// ```
///
/// The batches are not in JSON, because the largest one would then exceed the transport's limit.
final class LeaderAppend {
  private static final String PATH = Route.PEER_PREFIX + "append";
  private static final long APPEND_TIMEOUT_SECONDS = 25;
  private static final Duration TIMEOUT = Duration.ofSeconds(APPEND_TIMEOUT_SECONDS + 5);

  private LeaderAppend() {}

  enum Outcome {
    WRITTEN,
    /// Not written, and this node may no longer be the leader.
    MOVED,
    REFUSED,
    NO_SPACE,
    UNKNOWN,
    CONFLICT
  }

  /// @param logAppendTime the records' timestamp if the log has set it
  record Result(
      int partition, Outcome outcome, long baseOffset, @Nullable Long logAppendTime, String detail)
      implements Leaders.Answer {

    static Result of(int partition, Outcome outcome, String detail) {
      return new Result(partition, outcome, 0, null, detail);
    }

    @Override
    public @Nullable String failure() {
      return outcome == Outcome.MOVED ? detail : null;
    }
  }

  record Response(List<Result> partitions) {}

  static Route route() {
    return Route.of("POST", PATH, Rule.BETWEEN_NODES, call -> ApiResponse.ok(answer(call)));
  }

  private static ApiRequest request(
      Caller caller, TopicId topic, Map<Integer, ByteBuffer> batches) {
    int batchesBytes = batches.values().stream().mapToInt(batch -> 4 + batch.remaining()).sum();
    ByteBuffer body = ByteBuffer.allocate(16 + batchesBytes);
    body.putLong(topic.value().getMostSignificantBits());
    body.putLong(topic.value().getLeastSignificantBits());
    batches.forEach((partition, batch) -> body.putInt(partition).put(batch.duplicate()));
    return new ApiRequest(caller, "POST", PATH, "application/octet-stream", body.array());
  }

  /// Sends batches to their leader. A batch that may have been appended gets a result without a
  /// failure, so that it is never sent again.
  static CompletableFuture<List<Result>> send(
      Call call, NodeId leader, TopicId topic, Map<Integer, ByteBuffer> batches) {
    return call.send(leader, request(call.caller(), topic, batches), TIMEOUT)
        .thenApply(response -> results(response, batches.keySet()));
  }

  static List<Result> results(ApiResponse response, Collection<Integer> partitions) {
    if (response.isSuccess()) {
      return Json.read(response.body(), Response.class).partitions();
    }
    Problem problem = Problem.of(response);
    Outcome outcome = problem.isRefusal() ? Outcome.MOVED : Outcome.UNKNOWN;
    return partitions.stream()
        .map(partition -> Result.of(partition, outcome, String.valueOf(problem.getMessage())))
        .toList();
  }

  private static Response answer(Call call) {

    ByteBuffer body = ByteBuffer.wrap(call.request().body());
    UUID topicId = new UUID(body.getLong(), body.getLong());
    TopicRecord topic = call.metadata().topic(new TopicId(topicId));
    List<CompletableFuture<Result>> results = new ArrayList<>();
    // The node that took the request has checked it too, and has explained any refusal.
    Admission.Request entry = Admission.of(call.node().log()).request(_ -> false);
    while (body.hasRemaining()) {
      int partition = body.getInt();
      ByteBuffer batch = body.slice(body.position(), BatchHeader.sizeBytes(body, body.position()));
      body.position(body.position() + batch.remaining());
      PartitionLog log = Leaders.local(call, topicId, partition);
      if (topic != null && log != null) {
        results.add(append(log, entry.admit(topic, partition, batch, null)));
      }
    }
    return new Response(results.stream().map(CompletableFuture::join).toList());
  }

  private static CompletableFuture<Result> append(PartitionLog log, Admission.Result checked) {
    int partition = log.id().index();
    CompletableFuture<Result> result = new CompletableFuture<>();
    switch (checked) {
      case Admission.Admitted admitted ->
          admitted.appendTo(log, appended -> result.complete(result(partition, appended)));
      case Admission.Unconfirmed unconfirmed ->
          result.complete(result(partition, unconfirmed.result()));
      case Admission.Refused refused -> {
        log.countInvalid();
        result.complete(Result.of(partition, Outcome.REFUSED, refused.message()));
      }
    }
    String late = "too few replicas acknowledged within " + APPEND_TIMEOUT_SECONDS + " s";
    return result.completeOnTimeout(
        Result.of(partition, Outcome.UNKNOWN, late), APPEND_TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  static Result result(int partition, AppendResult appended) {
    return switch (appended) {
      case AppendResult.Acked acked ->
          new Result(
              partition,
              Outcome.WRITTEN,
              acked.baseOffset(),
              acked.logAppendTime() == AppendResult.Acked.NO_TIME ? null : acked.logAppendTime(),
              "");
      case AppendResult.Unknown unknown -> Result.of(partition, Outcome.UNKNOWN, unknown.message());
      case AppendResult.Refused refused ->
          Result.of(
              partition,
              switch (refused.reason()) {
                case NOT_WRITER, UNKNOWN_PARTITION -> Outcome.MOVED;
                case NO_SPACE -> Outcome.NO_SPACE;
                case VERSION_CONFLICT -> Outcome.CONFLICT;
                case OVERLOADED,
                    STORE_FAILED,
                    OUT_OF_ORDER_SEQUENCE,
                    NOT_VERIFIED,
                    PRODUCER_FENCED,
                    MIRRORED,
                    NOT_AUTHORIZED ->
                    Outcome.REFUSED;
              },
              refused.message());
    };
  }
}
