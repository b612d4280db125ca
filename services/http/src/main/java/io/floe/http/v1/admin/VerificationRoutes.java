package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Verifies sealed replicas. Each node keeps the reports of its own latest runs, so the status of a
/// verification is whatever the nodes say about its id, and any node can collect that.
final class VerificationRoutes {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final PeerOperation<Start, NodeRun> START =
      new PeerOperation<>(
          "start-verification", Start.class, NodeRun.class, VerificationRoutes::startHere);
  private static final PeerOperation<Lookup, NodeRun> LOOKUP =
      new PeerOperation<>(
          "verification", Lookup.class, NodeRun.class, VerificationRoutes::lookUpHere);
  private static final String FORGOTTEN =
      "the node does not know this verification; it was down at the start, or has restarted";

  private VerificationRoutes() {}

  /// @param sound null until it is done
  record Verification(
      String id, String statusUrl, boolean done, @Nullable Boolean sound, List<NodeRun> nodes) {

    static Verification of(String id, List<NodeRun> nodes) {
      boolean isDone = nodes.stream().noneMatch(node -> node.state().equals("running"));
      boolean isSound =
          nodes.stream().allMatch(node -> node.problem() == null && node.bad().isEmpty());
      return new Verification(
          id, "/v1/verifications/" + id, isDone, isDone ? isSound : null, nodes);
    }
  }

  record NodeRun(
      int node,
      String state,
      @Nullable String problem,
      @Nullable Integer replicas,
      @Nullable Integer checkedReplicas,
      @Nullable Long checkedBytes,
      @Nullable Integer openSegments,
      @Nullable Integer badReplicas,
      List<BadReplica> bad) {

    static NodeRun of(NodeId node, VerificationReport report) {
      return new NodeRun(
          node.value(),
          report.isDone() ? "done" : "running",
          null,
          report.total(),
          report.checked(),
          report.checkedBytes(),
          report.openSegments(),
          report.foundCount(),
          report.found().stream().map(BadReplica::of).toList());
    }

    static NodeRun unknown(NodeId node, String problem) {
      return new NodeRun(node.value(), "unknown", problem, null, null, null, null, null, List.of());
    }
  }

  record BadReplica(
      String topic,
      int partition,
      long segment,
      long baseOffset,
      long endOffset,
      String verdict,
      String problem) {

    static BadReplica of(ReplicaCheck check) {
      return new BadReplica(
          check.partition().topic(),
          check.partition().index(),
          check.segment().value(),
          check.baseOffset(),
          check.endOffset(),
          Json.word(check.verdict()),
          check.problem());
    }
  }

  /// @param topic its id; null for all topics
  record Start(String id, @Nullable UUID topic) {}

  record Lookup(String id) {}

  static List<Route> all() {
    return List.of(
        Route.of(
            "POST", "/v1/verifications", Rule.cluster(ALTER), VerificationRoutes::start, "dryRun"),
        Route.of(
            "GET", "/v1/verifications/{run}", Rule.cluster(DESCRIBE), VerificationRoutes::status),
        START.route(),
        LOOKUP.route());
  }

  private static ApiResponse start(Call call) {
    JsonBody name = call.optionalJson("topic").get("topic");
    TopicRecord topic = name.isPresent() ? call.metadata().topic(name.string()) : null;
    if (name.isPresent() && topic == null) {
      throw Problem.unknown("topic", name.string()).with("field", "topic");
    }
    if (call.isDryRun()) {
      String scope = topic == null ? "all topics" : "topic " + topic.name();
      return ApiResponse.ok(
          new Change(true, "the sealed replicas of " + scope + " would be verified", null));
    }
    Start start =
        new Start(UUID.randomUUID().toString(), topic == null ? null : topic.id().value());
    Verification verification = Verification.of(start.id(), askAll(call, START, start));
    return Change.accepted(verification.statusUrl(), verification);
  }

  private static ApiResponse status(Call call) {
    String id = call.path("run");
    List<NodeRun> nodes = askAll(call, LOOKUP, new Lookup(id));
    if (nodes.stream().allMatch(node -> node.problem() != null)) {
      throw Problem.unknown("verification", id);
    }
    return ApiResponse.ok(Verification.of(id, nodes));
  }

  private static <Q> List<NodeRun> askAll(
      Call call, PeerOperation<Q, NodeRun> operation, Q request) {
    List<CompletableFuture<NodeRun>> answers = new ArrayList<>();
    for (NodeRecord registered : call.metadata().nodes()) {
      NodeId node = registered.id();
      answers.add(
          call.node().log().isLive(node)
              ? operation
                  .send(call, node, request, TIMEOUT)
                  .exceptionally(
                      failure ->
                          NodeRun.unknown(
                              node,
                              String.valueOf(
                                  Objects.requireNonNullElse(failure.getCause(), failure)
                                      .getMessage())))
              : CompletableFuture.completedFuture(NodeRun.unknown(node, "the node is down")));
    }
    return answers.stream().map(CompletableFuture::join).toList();
  }

  private static NodeRun startHere(Call call, Start start) {
    TopicId topic = start.topic() == null ? null : new TopicId(start.topic());
    return NodeRun.of(
        call.self(), Await.change(call.admin().verifyReplicas(call.caller(), start.id(), topic)));
  }

  private static NodeRun lookUpHere(Call call, Lookup lookup) {
    return Await.read(call.admin().verifications(call.caller())).stream()
        .filter(report -> report.token().equals(lookup.id()))
        .findAny()
        .map(report -> NodeRun.of(call.self(), report))
        .orElse(NodeRun.unknown(call.self(), FORGOTTEN));
  }
}
