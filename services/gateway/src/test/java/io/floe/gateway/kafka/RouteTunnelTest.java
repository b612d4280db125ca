package io.floe.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.floe.actors.log.LogService;
import io.floe.adminclient.Profile;
import io.floe.adminclient.RemoteException;
import io.floe.adminclient.RemoteException.Kind;
import io.floe.adminclient.RouteClient;
import io.floe.api.Caller;
import io.floe.api.admin.tunnel.FloeRoute;
import io.floe.api.admin.tunnel.RouteService;
import io.floe.gateway.GatewayFixture;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The request `FloeRoute` between its client and routes that echo their payloads.
final class RouteTunnelTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /// The key, version 0, correlation id 7 and the client id `c`.
  private static final String HEADER = "7530" + "0000" + "00000007" + "000163";

  private final List<String> calls = new CopyOnWriteArrayList<>();
  private final CompletableFuture<Void> release = new CompletableFuture<>();
  private final CompletableFuture<RouteService.Response> endless = new CompletableFuture<>();
  private GatewayFixture node;

  @BeforeEach
  void start() throws IOException {
    RouteService routes = this::echo;
    node =
        GatewayFixture.startOn(
            log ->
                (LogService)
                    Proxy.newProxyInstance(
                        LogService.class.getClassLoader(),
                        new Class<?>[] {LogService.class},
                        (_, method, arguments) ->
                            method.getName().equals("routes")
                                ? routes
                                : method.invoke(log, arguments)));
  }

  @AfterEach
  void stop() {
    release.complete(null);
    node.close();
  }

  private CompletionStage<RouteService.Response> echo(Caller caller, ByteBuffer request) {
    String text = UTF_8.decode(request).toString();
    calls.add(String.join(" ", text, caller.principal(), caller.host(), caller.clientId()));
    RouteService.Response response = new RouteService.Response(UTF_8.encode(text), "none");
    return switch (text) {
      case "slow" -> release.thenApply(_ -> response);
      case "endless" -> endless;
      case "lost" -> CompletableFuture.failedStage(new IllegalStateException("planted"));
      default -> CompletableFuture.completedStage(response);
    };
  }

  private static byte[] request(String payload) {
    return HEX.parseHex(HEADER + HEX.formatHex(payload.getBytes(UTF_8)));
  }

  private static String call(String bootstrap, String payload) {
    try (RouteClient client = RouteClient.open(bootstrap, Profile.NONE)) {
      return new String(client.call(payload.getBytes(UTF_8), TIMEOUT).payload(), UTF_8);
    }
  }

  private static void assertFails(String bootstrap, String payload, Kind kind, String words) {
    assertThatExceptionOfType(RemoteException.class)
        .isThrownBy(() -> call(bootstrap, payload))
        .withMessageContaining(words)
        .extracting(RemoteException::kind)
        .isEqualTo(kind);
  }

  @Test
  void keepsItsBytesAndTakesTheCallerFromTheConnection() throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      client.sendFrame(request("hi"));
      assertThat(HEX.formatHex(client.receiveFrame())).isEqualTo("00000007" + "0000" + "6869");

      client.sendFrame(HEX.parseHex("7530" + "0001" + "00000008" + "ffff" + "6869"));
      assertThat(HEX.formatHex(client.receiveFrame())).isEqualTo("00000008" + "0023");

      client.sendFrame(HEX.parseHex("7530" + "00"));
      assertThat(client.isClosedByPeer()).isTrue();
    }
    assertThat(calls).containsExactly("hi User:ANONYMOUS 127.0.0.1 c");
  }

  @Test
  void isListedOnlyForFloesOwnClient() throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      for (String name : List.of("apache-kafka-java", "floe")) {
        ApiVersionsResponseData versions =
            client.call(
                ApiKeys.API_VERSIONS, 3, Requests.apiVersions().setClientSoftwareName(name));
        assertThat(versions.apiKeys().find(FloeRoute.API_KEY) != null)
            .isEqualTo(name.equals("floe"));
      }
    }
  }

  @Test
  void runsTheRequestsOfAConnectionOneAtATimeAndServesOthersMeanwhile() throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      client.sendFrame(request("slow"));
      client.sendFrame(request("second"));
      await().atMost(TIMEOUT).until(() -> !calls.isEmpty() && isHeld("second"));

      assertThat(call(node.bootstrap(), "other")).isEqualTo("other");
      release.complete(null);

      assertThat(new String(client.receiveFrame(), UTF_8)).endsWith("slow");
      assertThat(new String(client.receiveFrame(), UTF_8)).endsWith("second");
    }
    assertThat(calls).map(call -> call.split(" ", 2)[0]).containsExactly("slow", "other", "second");
  }

  private boolean isHeld(String payload) {
    return node.gateway.requestMemoryUsed() >= request(payload).length;
  }

  @Test
  void cancelsARunningRequestWithItsConnection() throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      client.sendFrame(request("endless"));
      await().atMost(TIMEOUT).until(() -> !calls.isEmpty());
    }
    await().atMost(TIMEOUT).until(endless::isCancelled);
  }

  @Test
  void dropsAWaitingRequestWithItsConnection() throws IOException {
    try (RawClient client = new RawClient(node.port())) {
      client.sendFrame(request("slow"));
      client.sendFrame(request("second"));
      await().atMost(TIMEOUT).until(() -> !calls.isEmpty() && isHeld("second"));
    }

    await().atMost(TIMEOUT).until(() -> node.gateway.requestMemoryUsed() == 0);
    assertThat(calls).hasSize(1);
  }

  @Test
  void doesNotRepeatARequestWhoseResponseIsLost() {
    String twice = node.bootstrap() + "," + node.bootstrap();

    assertFails(twice, "lost", Kind.TIMEOUT, "the connection was closed");
    assertThat(calls).containsExactly("lost User:ANONYMOUS 127.0.0.1 floe-tool");
  }

  @Test
  void passesOverANodeWithoutRoutesOrSaysWhyItCannot() throws IOException {
    try (GatewayFixture embedded = GatewayFixture.start("other-request-bytes-max = 1MiB")) {
      assertThat(call(embedded.bootstrap() + "," + node.bootstrap(), "hi")).isEqualTo("hi");
      assertFails(embedded.bootstrap(), "hi", Kind.UNSUPPORTED, "embedded in an application");
      assertFails(
          embedded.bootstrap(), "x".repeat(1 << 20), Kind.TOO_LARGE, "other-request-bytes-max");
    }
  }

  @Test
  void sendsNothingToANodeThatDoesNotListTheRequest() throws IOException {
    List<Short> keys = new CopyOnWriteArrayList<>();
    try (ServerSocket older = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"))) {
      Thread.startVirtualThread(() -> listNoRequests(older, keys));

      assertFails("127.0.0.1:" + older.getLocalPort(), "hi", Kind.UNSUPPORTED, "0.3.0 or later");
    }
    assertThat(keys).contains(ApiKeys.API_VERSIONS.id).doesNotContain(FloeRoute.API_KEY);
  }

  /// Answers every request with an empty response of ApiVersions 3.
  private static void listNoRequests(ServerSocket server, List<Short> keys) {
    byte[] response = HEX.parseHex("0000000c" + "00000000" + "0000" + "01" + "00000000" + "00");
    while (!server.isClosed()) {
      try (Socket socket = server.accept()) {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (true) {
          keys.add(ByteBuffer.wrap(in.readNBytes(in.readInt())).getShort());
          socket.getOutputStream().write(response);
        }
      } catch (IOException _) {
        // The client has left, or the test has ended.
      }
    }
  }
}
