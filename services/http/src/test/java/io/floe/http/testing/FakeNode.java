package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.Log;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.api.security.Security;
import io.floe.http.rest.Api;
import io.floe.http.rest.ApiRequest;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Json;
import io.floe.http.rest.Route;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// A node without a cluster: it has fixed metadata, and reaches other fake nodes in memory.
public final class FakeNode implements PeerRpc {
  private final Map<NodeId, FakeNode> peers;
  private final Api api;
  private PeerRpc.Handler handler;

  /// What every call to this node fails with after it has been handled; null for none.
  public volatile PeerRpcException lostAnswer;

  public final Jobs jobs = new Jobs(Thread.ofVirtual().factory());

  public volatile Security security = Security.TRUSTED;

  /// Joins `peers`, which it then counts as live.
  public FakeNode(
      int id,
      Map<NodeId, FakeNode> peers,
      MetadataState metadata,
      Admin admin,
      List<Route> routes) {
    this.peers = peers;
    NodeId self = new NodeId(id);
    LimitRefusals refusals = new LimitRefusals();
    Log log =
        stub(
            Log.class,
            Map.of(
                "nodeId",
                _ -> self,
                "metadata",
                _ -> metadata,
                "refusals",
                _ -> refusals,
                "isLive",
                arguments -> peers.containsKey((NodeId) arguments[0])));
    api =
        Api.serve(
            stub(
                LogService.class,
                Map.of(
                    "log",
                    _ -> log,
                    "peers",
                    _ -> this,
                    "jobs",
                    _ -> jobs,
                    "admin",
                    _ -> admin,
                    "security",
                    _ -> security)),
            routes);
    peers.put(self, this);
  }

  /// An implementation with these methods, by name. Any other throws.
  public static <T> T stub(Class<T> type, Map<String, Function<Object[], Object>> methods) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) ->
                Objects.requireNonNull(methods.get(method.getName()), method.getName())
                    .apply(arguments)));
  }

  public ApiResponse send(String method, String target, String json) {
    return api.handle(
        new ApiRequest(
            new Caller("alice"),
            method,
            target,
            Json.MEDIA_TYPE,
            json.getBytes(StandardCharsets.UTF_8)));
  }

  /// The body of a response, after a check of its status.
  public JsonNode json(int status, String method, String target) {
    ApiResponse response = send(method, target, "");
    JsonNode body = Json.parse(response.body());
    assertThat(response.status()).as("%s", body).isEqualTo(status);
    return body;
  }

  @Override
  public CompletionStage<ByteBuffer> call(
      NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
    FakeNode peer = peers.get(node);
    if (peer == null) {
      return CompletableFuture.failedStage(new PeerRpcException("no session", true));
    }
    CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
    peer.handler.onCall(node, request, answer::complete);
    return peer.lostAnswer == null
        ? answer
        : answer.thenCompose(_ -> CompletableFuture.failedStage(peer.lostAnswer));
  }

  @Override
  public void serve(PeerService service, PeerRpc.Handler given) {
    handler = given;
  }
}
