package io.floe.bench.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.bench.BenchException;
import io.floe.multijvm.net.Ethernet.Loss;
import io.floe.multijvm.net.Networks;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ServerLinksTest {
  @Test
  void withoutNamespacesItSaysWhyAndSkipsLossAndDelay() throws IOException {
    try (ServerLinks links = ServerLinks.on(Networks.loopback(), 3)) {
      assertThat(links.isEthernet()).isFalse();
      assertThat(links.describe()).startsWith("loopback instead of").endsWith("as requested");
      assertThat(links.kafkaHosts().address(3)).isEqualTo("127.0.0.1");
      assertThat(links.obstacle(ServerWorkload.LOSS)).contains("it needs network namespaces");
      assertThat(links.obstacle(ServerWorkload.DELAY)).contains("it needs network namespaces");
      assertThat(links.obstacle(ServerWorkload.ENCRYPTED)).isEmpty();
    }
  }

  @Test
  void lossCountsOnlyIfSinglePacketsWereDropped() {
    assertThat(ServerLinks.proven(new Loss(100_000, 100, 0)).percent()).isEqualTo(0.1);
    assertThat(ServerLinks.proven(new Loss(500, 0, 0)).percent()).isZero();
    for (Loss loss :
        List.of(new Loss(0, 0, 0), new Loss(100_000, 0, 0), new Loss(100_000, 100, 1))) {
      assertThatThrownBy(() -> ServerLinks.proven(loss)).isInstanceOf(BenchException.class);
    }
  }
}
