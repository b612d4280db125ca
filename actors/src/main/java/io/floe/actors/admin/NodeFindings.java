package io.floe.actors.admin;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.api.peer.PeerRpc;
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

/// Asks the live nodes for findings that only each of them knows. A node that does not answer, such
/// as one of an older release, contributes nothing.
final class NodeFindings {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private NodeFindings() {}

  /// Answers the other nodes. `findings` must not block.
  static void serve(PeerRpc peers, PeerService service, Supplier<List<Finding>> findings) {
    peers.serve(
        service,
        (_, _, reply) ->
            reply.send(
                StandardCharsets.UTF_8.encode(
                    ReportCodec.encodeHealth(new ClusterHealth(findings.get(), List.of())))));
  }

  /// Equal findings of several nodes become one. The stage never fails.
  static CompletionStage<List<Finding>> ask(
      PeerRpc peers, PeerService service, Collection<NodeId> nodes) {
    SortedMap<NodeId, CompletableFuture<List<Finding>>> answers = new TreeMap<>();
    for (NodeId node : nodes) {
      answers.put(
          node,
          peers
              .call(node, service, ByteBuffer.allocate(0), TIMEOUT)
              .thenApply(
                  bytes ->
                      ReportCodec.decodeHealth(StandardCharsets.UTF_8.decode(bytes).toString())
                          .findings())
              .exceptionally(_ -> List.of())
              .toCompletableFuture());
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
