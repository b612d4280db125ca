package io.floe.http.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.jobs.Jobs;
import io.floe.http.testing.FakeDiagnostics;
import io.floe.http.v1.DiagnosticsRoutes;
import io.floe.http.v1.Routes;
import io.floe.security.settings.SecuritySettings;
import io.floe.testsupport.Waits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

/// The routes as the Kafka listener reaches them.
final class TunnelEndpointTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final Caller ALICE = new Caller("User:alice");
  private static final TunnelEndpoint.Bounds BOUNDS = new TunnelEndpoint.Bounds(2, 100, 10, 15);

  private final List<Route> diagnostics =
      DiagnosticsRoutes.of(new FakeDiagnostics(1), () -> ApiResponse.ok(""));
  private final List<Route> table = Routes.all(diagnostics, 3, SecuritySettings.Mode.ENFORCE);
  private final CompletableFuture<ApiResponse> held = new CompletableFuture<>();
  private final Jobs jobs = new Jobs(Thread.ofVirtual().factory());
  private final TunnelEndpoint endpoint =
      endpoint(
          Route.allOnKafka(
              List.of(
                  Route.of("GET", "/v1/who", Rule.ANY_CALLER, TunnelEndpointTest::who),
                  Route.of("PUT", "/v1/held", Rule.ANY_CALLER, _ -> held.join()))));

  private static ApiResponse who(Call call) {
    return ApiResponse.ok(List.of(call.caller().principal(), Thread.currentThread().isVirtual()));
  }

  private TunnelEndpoint endpoint(List<Route> routes) {
    return new TunnelEndpoint(Api.withoutNode("no node", routes), jobs, BOUNDS);
  }

  private static CompletableFuture<ApiResponse> send(TunnelEndpoint to, byte[] payload) {
    return to.call(ALICE, ByteBuffer.wrap(payload))
        .thenApply(response -> TunnelCodec.decodeResponse(response.payload().array()))
        .toCompletableFuture();
  }

  private CompletableFuture<ApiResponse> send(String method, String target, int bodyBytes) {
    return send(endpoint, TunnelCodec.encodeRequest(method, target, "", new byte[bodyBytes]));
  }

  private static void assertProblem(CompletableFuture<ApiResponse> sent, int status, String words) {
    assertThat(sent.join().status()).isEqualTo(status);
    assertThat(new String(sent.join().body(), UTF_8)).contains(words, "\"outcome\":\"refused\"");
  }

  private static String name(Route route) {
    return route.method() + " " + route.template();
  }

  @Test
  void keepsTheBytesOfItsPayloads() {
    String request = "0003505554" + "00032fc3a9" + "0003612f62" + "000000027b7d";
    String response = "01f8" + "0002" + "000141" + "000131" + "000142" + "0000" + "00000002ff00";
    Map<String, String> headers = Map.of("B", "", "A", "1");
    byte[] body = {'{', '}'};

    assertThat(HEX.formatHex(TunnelCodec.encodeRequest("PUT", "/é", "a/b", body)))
        .isEqualTo(request);
    assertThat(TunnelCodec.decodeRequest(ALICE, HEX.parseHex(request)))
        .usingRecursiveComparison()
        .isEqualTo(new ApiRequest(ALICE, "PUT", "/é", "a/b", body));
    ApiResponse decoded = new ApiResponse(504, headers, new byte[] {-1, 0});
    assertThat(HEX.formatHex(TunnelCodec.encodeResponse(decoded))).isEqualTo(response);
    assertThat(TunnelCodec.decodeResponse(HEX.parseHex(response)))
        .usingRecursiveComparison()
        .isEqualTo(decoded);
  }

  @Test
  void peerSessionDiagnosticsAndRecordRoutesCannotOptIn() {
    assertThat(table)
        .filteredOn(
            route ->
                diagnostics.contains(route)
                    || route.template().matches("/peer/.*|/v1/session.*")
                    // A deletion carries no record.
                    || (route.template().matches(".*/records(/.*)?")
                        && !route.method().equals("DELETE")))
        .hasSizeGreaterThan(20)
        .allSatisfy(route -> assertThatThrownBy(route::onKafka).hasMessageContaining(name(route)));
  }

  @Test
  void everyOtherRouteHasOptedInUnlessItTakesAPassword() {
    assertThat(table)
        .filteredOn(route -> route.reach() == Route.Reach.HTTP)
        .map(TunnelEndpointTest::name)
        .containsExactlyInAnyOrder(
            "GET /v1/openapi.yaml", "POST /v1/users", "PUT /v1/users/{user}/password");
  }

  @Test
  void refusesEveryRouteThatHasNotOptedIn() {
    TunnelEndpoint real = endpoint(table);
    for (Route route : table.stream().filter(route -> !route.isOnKafka()).toList()) {
      String target = route.template().replaceAll("\\{\\w+}", "1");
      var response = send(real, TunnelCodec.encodeRequest(route.method(), target, "", new byte[0]));
      if (route.isBetweenNodes()) {
        assertProblem(response, 404, "unknown-route");
      } else {
        assertProblem(response, 421, name(route));
      }
    }
  }

  @Test
  void runsAHandlerOnAVirtualThreadForTheConnectionsCaller() {
    assertThat(send("GET", "/v1/who", 0).join().body())
        .asString(UTF_8)
        .isEqualTo("[\"User:alice\",true]");
  }

  @Test
  void refusesMalformedAndOversizedRequests() {
    assertProblem(send(endpoint, new byte[] {0, 9, 'G'}), 400, "malformed-request");
    assertProblem(send("GET", "x/v1/who", 0), 404, "unknown-route");
    assertProblem(send("GET", "/v1/who?" + "é".repeat(50), 0), 414, "header-bytes-max");
    assertProblem(send("GET", "/v1/who", 11), 413, "body-bytes-max");
  }

  @Test
  void boundsTheRequestsInProgressAndTheirMemory() {
    var first = send("PUT", "/v1/held", 10);
    assertProblem(send("GET", "/v1/who", 6), 503, "request-memory");
    var second = send("PUT", "/v1/held", 5);
    assertProblem(send("GET", "/v1/who", 0), 503, "requests-max");

    held.complete(ApiResponse.ok("done"));

    assertThat(List.of(first.join(), second.join(), send("GET", "/v1/who", 10).join()))
        .allMatch(ApiResponse::isSuccess);
  }

  @Test
  void finishesTheRequestsInProgressAndRefusesNewOnesWhenClosed() {
    var inProgress = send("PUT", "/v1/held", 0);
    endpoint.close("the node is stopping");

    assertProblem(send("GET", "/v1/who", 0), 503, "the node is stopping");
    held.complete(ApiResponse.ok("done"));
    assertThat(inProgress.join().isSuccess()).isTrue();
  }

  @Test
  void refusesRequestsAndKeepsNoPermitOnceTheJobsAreClosed() {
    assertThat(jobs.close(Duration.ZERO)).isEmpty();

    for (int i = 0; i <= BOUNDS.requestsMax(); i++) {
      assertProblem(send("GET", "/v1/who", 0), 503, "the node is stopping");
    }
  }

  @Test
  void aCancelledCallIsAbandonedAndReturnsItsPermit() {
    Semaphore noticed = new Semaphore(0);
    Route.Handler computing =
        call -> {
          Waits.await().until(call.request().isAbandoned()::getAsBoolean);
          noticed.release();
          return ApiResponse.ok("");
        };
    TunnelEndpoint busy =
        endpoint(
            Route.allOnKafka(
                List.of(
                    Route.of("GET", "/v1/who", Rule.ANY_CALLER, TunnelEndpointTest::who),
                    Route.of("POST", "/v1/compute", Rule.ANY_CALLER, computing))));
    for (int i = 0; i < BOUNDS.requestsMax(); i++) {
      byte[] request = TunnelCodec.encodeRequest("POST", "/v1/compute", "", new byte[0]);
      busy.call(ALICE, ByteBuffer.wrap(request)).toCompletableFuture().cancel(false);
    }

    Waits.await().until(() -> noticed.availablePermits() == BOUNDS.requestsMax());
    byte[] who = TunnelCodec.encodeRequest("GET", "/v1/who", "", new byte[0]);
    Waits.await().until(() -> send(busy, who).join().status() == 200);
  }
}
