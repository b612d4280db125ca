package io.floe.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import io.floe.server.listener.NativeServer;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a client knows of the topics.
final class RemoteClusterTest {
  private static final String TOPIC = "orders";

  @Test
  void addsAMetadataFeedWhenCallsStayMisroutedAndTheViewDoesNotChange() throws Exception {
    try (InMemoryLog cutOff = new InMemoryLog();
        InMemoryLog healthy = new InMemoryLog();
        NativeServer first = Remote.serve(cutOff, "");
        NativeServer second = Remote.serve(healthy, "");
        RemoteCluster cluster =
            new RemoteCluster(RemoteSettings.defaults("test"), () -> List.of(first.address()))) {
      cutOff.nativeAddress = first.address();
      cutOff.addNeighbour(new NodeId(2), second.address());
      healthy.nativeAddress = second.address();
      for (int i = 0; i < 10; i++) {
        healthy.createTopic(TOPIC + i, 1);
      }
      StreamFixture.get(cluster.refreshed());
      assertThat(cluster.view().byName()).isEmpty();
      StreamFixture.eventually(
          () -> {
            cluster.misrouted();
            return cluster.view().byName().size() == 10;
          });
      healthy.createTopic(TOPIC, 1);
      StreamFixture.get(cluster.refreshed());
      assertThat(cluster.view().byName()).containsKey(TOPIC);
    }
  }
}
