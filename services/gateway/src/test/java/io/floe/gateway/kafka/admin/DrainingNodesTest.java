package io.floe.gateway.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.log.MetadataView;
import io.floe.gateway.GatewayLog;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import java.lang.reflect.Proxy;
import java.util.List;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.requests.ApiError;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Changes of `floe.draining.nodes` that reach a node whose metadata is behind.
final class DrainingNodesTest {
  @ParameterizedTest
  @CsvSource({"DELETE, '', []", "SET, '', []", "SET, 3, [3]", "SUBTRACT, 2, []"})
  void endsADrainThatTheNodeHasNotSeenYet(OpType operation, String value, String draining) {
    try (GatewayLog log = new GatewayLog()) {
      log.register(GatewayLog.NODE, "127.0.0.1", 9092);
      log.register(new NodeId(2), "127.0.0.1", 9093);
      log.register(new NodeId(3), "127.0.0.1", 9094);
      AdminTunnel behind = new AdminTunnel(frozenAt(log.metadata()), log.admin());

      alter(behind, OpType.APPEND, "2");
      assertThat(drainingNodes(log)).containsExactly(2);
      alter(behind, operation, value);

      assertThat(drainingNodes(log)).hasToString(draining);
    }
  }

  private static void alter(AdminTunnel tunnel, OpType operation, String value) {
    AlterableConfig change =
        new AlterableConfig()
            .setName(AdminConfigs.DRAINING_NODES)
            .setConfigOperation(operation.id())
            .setValue(value);
    assertThat(tunnel.alterDraining(Caller.NODE, List.of(change), false).join())
        .isEqualTo(ApiError.NONE);
  }

  private static List<Integer> drainingNodes(GatewayLog log) {
    return log.metadata().nodes().stream()
        .filter(NodeRecord::isDraining)
        .map(node -> node.id().value())
        .toList();
  }

  private static MetadataView frozenAt(MetadataState state) {
    return (MetadataView)
        Proxy.newProxyInstance(
            MetadataView.class.getClassLoader(),
            new Class<?>[] {MetadataView.class},
            (_, _, _) -> state);
  }
}
