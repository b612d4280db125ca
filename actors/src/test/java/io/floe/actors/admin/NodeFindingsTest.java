package io.floe.actors.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.api.health.Findings;
import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class NodeFindingsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);

  private final Map<NodeId, Map<PeerService, PeerRpc.Handler>> handlers = new HashMap<>();
  private final List<PeerService> calls = new ArrayList<>();

  /// Refuses a call without a handler, as the data plane does. A handler that does not reply at
  /// once times out.
  private PeerRpc peers(NodeId self) {
    handlers.putIfAbsent(self, new EnumMap<>(PeerService.class));
    return new PeerRpc() {
      @Override
      public CompletionStage<ByteBuffer> call(
          NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
        calls.add(service);
        CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
        Handler handler = handlers.get(node).get(service);
        if (handler != null) {
          handler.onCall(self, request, response::complete);
        }
        response.completeExceptionally(new PeerRpcException("no response", handler == null));
        return response;
      }

      @Override
      public void serve(PeerService service, Handler handler) {
        handlers.get(self).put(service, handler);
      }
    };
  }

  private static List<Finding> findings(String... texts) {
    return Stream.of(texts)
        .map(what -> new Finding(Severity.WARN, "KIND", List.of(), 0, List.of(), what, "advice"))
        .toList();
  }

  private Findings currentNode(NodeId node, String... texts) {
    Findings registry = new Findings();
    NodeFindings.serve(peers(node), registry);
    registry.register(() -> findings(texts));
    return registry;
  }

  private void serve(NodeId node, PeerService service, String... texts) {
    String report = ReportCodec.encodeHealth(new ClusterHealth(findings(texts), List.of()));
    peers(node).serve(service, (_, _, reply) -> reply.send(UTF_8.encode(report)));
  }

  private Stream<String> ask(NodeId... nodes) {
    return NodeFindings.ask(peers(ONE), List.of(nodes)).toCompletableFuture().join().stream()
        .map(Finding::what);
  }

  @Test
  void oneCallToEachNodeCollectsAllSourcesAndMergesEqualFindings() {
    currentNode(ONE, "shared").register(() -> findings("first"));
    currentNode(TWO, "second").register(() -> findings("shared"));

    assertThat(ask(ONE, TWO))
        .containsExactly("shared on nodes 1, 2", "first on node 1", "second on node 2");
    assertThat(calls).containsExactly(PeerService.NODE_FINDINGS, PeerService.NODE_FINDINGS);
  }

  @Test
  void aFailingSourceHidesNoOther() {
    Findings registry = currentNode(ONE, "before");
    registry.register(
        () -> {
          throw new IllegalStateException("planted");
        });
    registry.register(() -> findings("after"));

    assertThat(ask(ONE)).containsExactly("before on node 1", "after on node 1");
  }

  @Test
  void anOlderNodeIsAskedThroughItsOwnServices() {
    currentNode(ONE, "certificate");
    serve(TWO, PeerService.SECURITY_FINDINGS, "certificate");
    serve(TWO, PeerService.TRANSACTION_FINDINGS, "transaction");
    serve(TWO, PeerService.COMPACTION_FINDINGS, "compaction");

    assertThat(ask(ONE, TWO))
        .containsExactly(
            "certificate on nodes 1, 2", "transaction on node 2", "compaction on node 2");
  }

  /// Without `NODE_FINDINGS`, the calls are those that an older node makes.
  @Test
  void theOlderServicesTogetherReportEachFindingOnce() {
    currentNode(TWO, "certificate").register(() -> findings("transaction"));
    handlers.get(TWO).remove(PeerService.NODE_FINDINGS);

    assertThat(ask(TWO)).containsExactly("certificate on node 2", "transaction on node 2");
  }

  @Test
  void aNodeThatTimesOutOrSendsNonsenseAddsNothingAndIsNotAskedAgain() {
    currentNode(ONE, "first");
    currentNode(TWO, "second");
    peers(ONE).serve(PeerService.NODE_FINDINGS, (_, _, _) -> {});
    peers(TWO).serve(PeerService.NODE_FINDINGS, (_, _, reply) -> reply.send(UTF_8.encode("?")));

    assertThat(ask(ONE, TWO)).isEmpty();
    assertThat(calls).hasSize(2);
  }
}
