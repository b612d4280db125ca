package io.floe.actors.admin;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.api.health.Findings;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Exchanges the findings of each node's [Findings] registry. A node that does not respond
/// contributes nothing.
final class NodeFindings {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  /// What a node of 0.2.0 calls and serves instead of [PeerService#NODE_FINDINGS].
  private static final List<PeerService> OLDER_SERVICES =
      List.of(
          PeerService.SECURITY_FINDINGS,
          PeerService.TRANSACTION_FINDINGS,
          PeerService.COMPACTION_FINDINGS);

  private NodeFindings() {}

  /// Responds to the other nodes.
  ///
  /// An older node shows findings of any kind from any of its services, so one service carries them
  /// all. It must be the one for security: the older node calls that at every feature level, and
  /// merges equal findings, such as those about a shared certificate, only within a service.
  static void serve(PeerRpc peers, Findings findings) {
    serve(peers, PeerService.NODE_FINDINGS, findings::collect);
    for (PeerService service : OLDER_SERVICES) {
      serve(
          peers, service, service == PeerService.SECURITY_FINDINGS ? findings::collect : List::of);
    }
  }

  private static void serve(PeerRpc peers, PeerService service, Supplier<List<Finding>> findings) {
    peers.serve(
        service,
        (_, _, reply) ->
            reply.send(
                StandardCharsets.UTF_8.encode(
                    ReportCodec.encodeHealth(new ClusterHealth(findings.get(), List.of())))));
  }

  /// Equal findings of several nodes become one. The stage never fails.
  static CompletionStage<List<Finding>> ask(PeerRpc peers, Collection<NodeId> nodes) {
    SortedMap<NodeId, CompletableFuture<List<Finding>>> answers = new TreeMap<>();
    for (NodeId node : nodes) {
      answers.put(node, askNode(peers, node).toCompletableFuture());
    }
    return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
        .thenApply(
            _ -> {
              Map<Finding, List<NodeId>> owners = new LinkedHashMap<>();
              answers.forEach(
                  (node, answer) ->
                      answer
                          .join()
                          .forEach(
                              each ->
                                  owners.computeIfAbsent(each, _ -> new ArrayList<>()).add(node)));
              return owners.entrySet().stream()
                  .map(each -> on(each.getValue(), each.getKey()))
                  .toList();
            });
  }

  private static CompletionStage<List<Finding>> askNode(PeerRpc peers, NodeId node) {
    return call(peers, node, PeerService.NODE_FINDINGS)
        .exceptionallyCompose(
            failure ->
                // An older node refuses the call. A node that timed out would do so again.
                failure.getCause() instanceof PeerRpcException cause && cause.isUndone()
                    ? askOlderNode(peers, node)
                    : CompletableFuture.completedStage(List.of()));
  }

  private static CompletionStage<List<Finding>> askOlderNode(PeerRpc peers, NodeId node) {
    CompletionStage<List<Finding>> all = CompletableFuture.completedStage(List.of());
    for (PeerService service : OLDER_SERVICES) {
      all =
          all.thenCombine(
              call(peers, node, service).exceptionally(_ -> List.of()),
              (some, more) -> Stream.concat(some.stream(), more.stream()).toList());
    }
    return all;
  }

  /// Fails with a `CompletionException` around the cause.
  private static CompletionStage<List<Finding>> call(
      PeerRpc peers, NodeId node, PeerService service) {
    return peers
        .call(node, service, ByteBuffer.allocate(0), TIMEOUT)
        .thenApply(
            bytes ->
                ReportCodec.decodeHealth(StandardCharsets.UTF_8.decode(bytes).toString())
                    .findings());
  }

  private static Finding on(List<NodeId> nodes, Finding finding) {
    String where =
        nodes.stream()
            .map(NodeId::toString)
            .collect(Collectors.joining(", ", nodes.size() == 1 ? " on node " : " on nodes ", ""));
    return new Finding(
        finding.severity(),
        finding.kind(),
        nodes,
        finding.partitionCount(),
        finding.partitions(),
        finding.what() + where,
        finding.advice());
  }

  /// Keeps the worst findings first.
  static ClusterHealth addTo(ClusterHealth health, List<Finding> findings) {
    return new ClusterHealth(
        Stream.concat(health.findings().stream(), findings.stream())
            .sorted(Comparator.comparing(Finding::severity))
            .toList(),
        health.safeToStop());
  }
}
