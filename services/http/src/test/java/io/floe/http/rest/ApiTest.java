package io.floe.http.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.tuple;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.admin.AdminResult;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.http.testing.FakeNode;
import io.floe.model.NodeId;
import io.floe.model.bytes.MessageFormats;
import io.floe.model.metadata.MetadataState;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Routing, pages and forwarding, between two nodes in memory.
class ApiTest {
  private final Map<NodeId, FakeNode> nodes = new HashMap<>();
  private final List<String> names = new ArrayList<>(List.of("d", "b", "e", "a", "c"));
  private final List<String> changes = new CopyOnWriteArrayList<>();
  private final List<Route> routes =
      List.of(
          Route.of(
              "GET",
              "/v1/names",
              Rule.ANY_CALLER,
              call -> ApiResponse.ok(Page.byName(call, names, name -> name)),
              "after",
              "limit"),
          Route.of(
              "GET",
              "/v1/numbers",
              Rule.ANY_CALLER,
              call -> ApiResponse.ok(Page.byNumber(call, List.of(10L, 9L, 0L), number -> number)),
              "after",
              "limit"),
          Route.of("GET", "/v1/at/{node}", Rule.ANY_CALLER, this::at),
          Route.of("DELETE", "/v1/at/{node}", Rule.ANY_CALLER, this::at, "dryRun"),
          Route.of(
              "PUT",
              "/v1/elsewhere",
              Rule.ANY_CALLER,
              call -> call.on(new NodeId(3 - call.self().value()), this::change)),
          Route.of(
              "GET",
              "/v1/large",
              Rule.ANY_CALLER,
              call ->
                  call.on(
                      new NodeId(2), _ -> ApiResponse.of(200, "a/b", new byte[(16 << 20) + 1]))),
          Route.of(
              "PUT", "/v1/bug", Rule.ANY_CALLER, _ -> ApiResponse.ok(List.of("secret").get(1))),
          Route.of("PUT", "/v1/error", Rule.ANY_CALLER, call -> call.on(new NodeId(2), this::fail)),
          Route.of("POST", Route.PEER_PREFIX + "change", Rule.BETWEEN_NODES, this::change));
  private final FakeNode first = new FakeNode(1, nodes, MetadataState.EMPTY, null, routes);
  private final FakeNode second = new FakeNode(2, nodes, MetadataState.EMPTY, null, routes);

  private ApiResponse at(Call call) {
    return call.on(new NodeId((int) call.pathNumber("node", 0, 9)), this::change);
  }

  private ApiResponse change(Call call) {
    changes.add(
        call.caller().principal() + " at " + call.self() + (call.isDryRun() ? ", dry" : ""));
    return ApiResponse.json(201, Map.of()).withHeader("Location", "/there");
  }

  private ApiResponse fail(Call call) {
    change(call);
    throw new StackOverflowError("planted");
  }

  @Test
  void aForwardedChangeThatEndsInAnErrorHasAnUnknownOutcome() {
    assertThat(first.json(500, "PUT", "/v1/error").get("outcome").asText()).isEqualTo("unknown");
    assertThat(changes).containsExactly("alice at 2");
  }

  @Test
  void aStoppingNodeRefusesAForwardedChange() {
    assertThat(second.jobs.close(Duration.ofMinutes(1))).isEmpty();

    assertThat(first.json(503, "DELETE", "/v1/at/2").get("detail").asText())
        .isEqualTo("node 2 is stopping");
    assertThat(changes).isEmpty();
  }

  @Test
  void refusesAForwardedRequestOfAnotherVersion() {
    ByteBuffer request = ByteBuffer.wrap(new byte[] {1});
    ByteBuffer response =
        first
            .call(new NodeId(2), PeerService.HTTP, request, Duration.ofMinutes(1))
            .toCompletableFuture()
            .join();

    assertThat(ForwardingCodec.RESPONSE.decode(MessageFormats.bytesOf(response)).status())
        .isEqualTo(503);
  }

  @Test
  void pagesNeitherSkipNorRepeatItemsWhenOthersComeAndGo() {
    assertThat(first.json(200, "GET", "/v1/names?limit=2"))
        .hasToString("{\"items\":[\"a\",\"b\"],\"next\":\"b\",\"total\":5}");
    names.removeAll(List.of("a", "b"));
    names.add("aa");
    assertThat(first.json(200, "GET", "/v1/names?limit=3&after=b"))
        .hasToString("{\"items\":[\"c\",\"d\",\"e\"],\"next\":null,\"total\":4}");
  }

  @Test
  void ordersNumbersByValue() {
    assertThat(first.json(200, "GET", "/v1/numbers").get("items")).hasToString("[0,9,10]");
    assertThat(first.json(200, "GET", "/v1/numbers?after=9").get("items")).hasToString("[10]");
    assertThat(first.json(400, "GET", "/v1/numbers?after=x").get("field").asText())
        .isEqualTo("after");
  }

  @Test
  void forwardsTheCallerAndTheQueryAndReturnsTheHeaders() {
    ApiResponse response = first.send("DELETE", "/v1/at/2?dryRun", "");
    assertThat(response.status()).isEqualTo(201);
    assertThat(response.headers()).containsEntry("Location", "/there");
    assertThat(changes).containsExactly("alice at 2, dry");
  }

  @Test
  void aChangeThatWasNeverSentIsRefused() {
    assertThat(first.json(503, "DELETE", "/v1/at/3").get("outcome").asText()).isEqualTo("refused");
  }

  @Test
  void aChangeWhoseAnswerIsLostHasAnUnknownOutcome() {
    second.lostAnswer = new PeerRpcException("timed out", false);
    assertThat(first.json(504, "DELETE", "/v1/at/2").get("outcome").asText()).isEqualTo("unknown");
    assertThat(changes).containsExactly("alice at 2");
    assertThat(first.json(503, "GET", "/v1/at/2").get("outcome").asText()).isEqualTo("refused");
  }

  @Test
  void waitingTellsARefusalFromAnUnknownOutcome() {
    CompletionStage<AdminResult> failed =
        CompletableFuture.failedStage(new TimeoutException("late"));
    CompletionStage<AdminResult> refused =
        CompletableFuture.completedStage(
            new AdminResult.Refused(AdminResult.Reason.NOT_STORED, "full"));
    assertThat(
            Stream.<Runnable>of(
                () -> Await.done(failed), () -> Await.read(failed), () -> Await.done(refused)))
        .map(wait -> catchThrowableOfType(Problem.class, wait::run))
        .map(Problem::status, Problem::isRefusal, Problem::getMessage)
        .containsExactly(
            tuple(504, false, "late"), tuple(503, true, "late"), tuple(507, true, "full"));
  }

  @Test
  void forwardsOnlyOnce() {
    assertThat(first.json(503, "PUT", "/v1/elsewhere").get("detail").asText())
        .contains("now belongs to node 1");
    assertThat(changes).isEmpty();
  }

  @Test
  void reportsAResponseThatIsTooLargeToForward() {
    assertThat(first.json(502, "GET", "/v1/large").get("limit").asInt()).isEqualTo(16 << 20);
  }

  @Test
  void aBugHasAnUnknownOutcomeAndShowsNoDetails() {
    JsonNode problem = first.json(500, "PUT", "/v1/bug");
    assertThat(problem.get("outcome").asText()).isEqualTo("unknown");
    assertThat(problem.get("detail").asText())
        .isEqualTo("the request failed; see the log of node 1");
  }

  @Test
  void runsNoHandlerForAMisplacedDryRunOrARouteBetweenNodes() {
    first.json(400, "DELETE", "/v1/at/1?dry-run=true");
    first.json(400, "DELETE", "/v1/at/1?dryRun=yes");
    assertThat(first.send("DELETE", "/v1/at/1", "{\"dryRun\": true}").status()).isEqualTo(400);
    first.json(404, "DELETE", "/v1/at/");
    first.json(404, "POST", Route.PEER_PREFIX + "change");
    assertThat(changes).isEmpty();
  }
}
