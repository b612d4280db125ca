package io.floe.cli.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.floe.adminclient.Profile;
import io.floe.api.security.AccessDeniedException;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.http.rest.Api;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.rest.TunnelEndpoint;
import io.floe.model.security.ResourceType;
import io.floe.server.Server;
import io.floe.testcluster.InProcessCluster;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// [ApiClient] through the Kafka listener of a node whose routes the test supplies.
@SuppressWarnings("NullAway.Init")
final class KafkaTransportTest {
  private static final String UNKNOWN =
      "; the change may or may not take effect, so check before you repeat it";

  private static InProcessCluster cluster;
  private static ApiClient api;

  record Echo(String name, int count) {}

  @BeforeAll
  static void start() {
    cluster = InProcessCluster.startAlone("");
    Server server = cluster.server(1);
    List<Route> routes =
        List.of(
            Route.of(
                "GET",
                "/v1/numbers",
                Rule.ANY_CALLER,
                KafkaTransportTest::numbers,
                "below",
                "after",
                "limit"),
            Route.of("PUT", "/v1/echo/{name}", Rule.ANY_CALLER, KafkaTransportTest::echo),
            Route.of("PUT", "/v1/fail/{how}", Rule.ANY_CALLER, KafkaTransportTest::fail));
    server
        .api()
        .provideRoutes(
            new TunnelEndpoint(
                Api.serve(server.api(), Route.allOnKafka(routes)),
                server.api().jobs(),
                new TunnelEndpoint.Bounds(8, 1 << 10, 1 << 10, 1 << 10)));
    api = ApiClient.overKafka(cluster.bootstrap(), Profile.NONE);
  }

  @AfterAll
  static void stop() {
    api.close();
    cluster.close();
  }

  private static ApiResponse numbers(Call call) {
    List<Long> all = LongStream.range(0, call.queryNumber("below", 0, 9_999, 0)).boxed().toList();
    return ApiResponse.ok(Page.byNumber(call, all, number -> number));
  }

  private static ApiResponse echo(Call call) {
    int count = call.json("count").get("count").integer(0, 9);
    return ApiResponse.ok(Map.of("name", call.path("name"), "count", count, "newer", true));
  }

  private static ApiResponse fail(Call call) {
    throw switch (call.path("how")) {
      case "denied" -> new AccessDeniedException(ResourceType.CLUSTER, "no ALTER");
      case "missing" -> Problem.unknown("topic", "t");
      case "slow" -> Problem.outcomeUnknown("no leader answered");
      // An error gets no response: the node closes the connection.
      default -> throw new AssertionError("planted");
    };
  }

  private static void assertFails(String method, String target, int exitCode, String ending) {
    assertThatExceptionOfType(CommandFailure.class)
        .isThrownBy(() -> api.send(method, target, Map.of("count", 10)))
        .withMessageEndingWith(ending)
        .extracting(CommandFailure::exitCode)
        .isEqualTo(exitCode);
  }

  @Test
  void readsAResponseIntoItsRecord() {
    String target = "/v1/echo/" + ApiClient.encode("a/é ?");

    assertThat(api.read(api.send("PUT", target, Map.of("count", 3)), Echo.class))
        .isEqualTo(new Echo("a/é ?", 3));
  }

  @Test
  void readsEveryPageOfAListWithParameters() {
    assertThat(api.list("/v1/numbers?below=2001").get("items")).hasSize(2001);
  }

  @Test
  void givesProblemsTheUsualMessagesAndExitCodes() {
    assertFails("PUT", "/v1/echo/a", ExitCodes.USAGE, "not 10");
    assertFails("PUT", "/v1/echo/" + "a".repeat(70_000), ExitCodes.USAGE, "too long");
    assertFails("PUT", "/v1/fail/missing", ExitCodes.FAILURE, "there is no topic 't'");
    assertFails(
        "PUT",
        "/v1/fail/denied",
        ExitCodes.FAILURE,
        "permission denied: no ALTER (an administrator grants it with 'floe acl allow')");
  }

  @Test
  void asksForAnUpgradeOfANodeThatLacksTheRoute() {
    assertFails("PUT", "/v1/newer", ExitCodes.FAILURE, "upgrade the node to this version of Floe");
    assertFails(
        "PUT", "/v1/numbers", ExitCodes.FAILURE, "upgrade the node to this version of Floe");
  }

  @Test
  void saysWhenTheOutcomeOfAChangeIsUnknown() {
    assertFails("PUT", "/v1/fail/slow", ExitCodes.FAILURE, "no leader answered" + UNKNOWN);
    assertFails("PUT", "/v1/fail/lost", ExitCodes.FAILURE, "(the connection was closed)" + UNKNOWN);
  }
}
