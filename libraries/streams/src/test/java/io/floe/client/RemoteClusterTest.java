package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.server.listener.NativeServer;
import io.floe.testsupport.log.CoordinatingLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a client knows of the topics.
final class RemoteClusterTest {
  private static final String TOPIC = "orders";

  @Test
  void addsAMetadataFeedWhenCallsStayMisroutedAndTheViewDoesNotChange() throws Exception {
    try (CoordinatingLog cutOff = new CoordinatingLog();
        CoordinatingLog healthy = new CoordinatingLog();
        NativeServer first = Remote.serve(cutOff, "");
        NativeServer second = Remote.serve(healthy, "");
        RemoteCluster cluster =
            new RemoteCluster(RemoteSettings.defaults("test"), () -> List.of(first.address()))) {
      cutOff.nativeAddress = first.address();
      cutOff.addNeighbour(new NodeId(8), second.address());
      healthy.nativeAddress = second.address();
      for (int i = 0; i < 10; i++) {
        healthy.create(TOPIC + i, 1);
      }
      get(cluster.refreshed());
      assertThat(cluster.view().byName()).isEmpty();
      eventually(
          () -> {
            cluster.misrouted();
            return cluster.view().byName().size() == 10;
          });
      healthy.create(TOPIC, 1);
      get(cluster.refreshed());
      assertThat(cluster.view().byName()).containsKey(TOPIC);
    }
  }
}
