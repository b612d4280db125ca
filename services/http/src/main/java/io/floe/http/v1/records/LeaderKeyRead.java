package io.floe.http.v1.records;

import io.floe.api.log.KeyReadException;
import io.floe.api.security.AccessDeniedException;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.Formats;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.KeyPage;
import io.floe.model.keys.KeyQuery;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;

/// A leader's part of a read by key.
///
/// ```
///   response:  next offset 8 | has more 1 | batches
/// ```
final class LeaderKeyRead {
  private static final String PATH = Route.PEER_PREFIX + "key";
  private static final Format<KeyPage> PAGE =
      Formats.record(KeyPage.class, Formats.I64, Formats.FLAG, MessageFormats.REST_BUFFER);

  static final Route ROUTE = Route.of("POST", PATH, Rule.BETWEEN_NODES, LeaderKeyRead::answer);

  private LeaderKeyRead() {}

  record Request(
      UUID topic,
      int partition,
      long keyHigh,
      long keyLow,
      boolean history,
      long fromOffset,
      long fromVersion,
      int limit) {}

  private record Answer(int partition, ApiResponse response) implements Leaders.Answer {}

  /// Asks the leader, through a failover.
  static KeyPage ask(Call call, TopicRecord topic, int partition, KeyQuery query) {
    byte[] body =
        Json.write(
            new Request(
                topic.id().value(),
                partition,
                query.key().high(),
                query.key().low(),
                query.isHistory(),
                query.fromOffset(),
                query.fromVersion(),
                query.limit()));
    ApiRequest request = new ApiRequest(call.caller(), "POST", PATH, Json.MEDIA_TYPE, body);
    ApiResponse response =
        Leaders.ask(
                call,
                topic,
                List.of(partition),
                Leaders.UNTIL_FAILOVER,
                (leader, _) ->
                    ReadSlots.SHARED
                        .start(() -> call.send(leader, request, LeaderRead.TIMEOUT))
                        .thenApply(
                            answer -> {
                              if (answer.status() == 503 || answer.status() == 504) {
                                throw Problem.of(answer);
                              }
                              return List.of(new Answer(partition, answer));
                            }))
            .require(partition)
            .response();
    if (!response.isSuccess()) {
      throw Problem.of(response);
    }
    return PAGE.decode(response.body());
  }

  private static ApiResponse answer(Call call) {
    Request request = Json.read(call.request().body(), Request.class);
    KeyQuery query =
        new KeyQuery(
            new KeyDigest(request.keyHigh(), request.keyLow()),
            request.history(),
            request.fromOffset(),
            request.fromVersion(),
            request.limit());
    try {
      KeyPage page =
          call.node()
              .log()
              .readKey(
                  call.caller(),
                  new PartitionId(new TopicId(request.topic()), request.partition()),
                  query)
              .toCompletableFuture()
              .join();
      return ApiResponse.of(200, "application/octet-stream", PAGE.encode(page));
    } catch (CompletionException e) {
      if (e.getCause() instanceof AccessDeniedException denial) {
        throw Problem.forbidden(denial);
      }
      KeyReadException cause = KeyReadException.from(e);
      String message = String.valueOf(cause.getMessage());
      throw switch (cause.kind()) {
        case NOT_LEADER, UNAVAILABLE -> Problem.unavailable(message);
        case INVALID -> new Problem(409, "not-readable-by-key", message);
        case DAMAGED -> new Problem(409, "damaged-record", message);
      };
    }
  }
}
