package io.floe.actors.transit;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.ClusterHealth;
import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TransitFindingsTest {
  private static final long MIB = 1 << 20;

  private static ClusterHealth.Finding of(Map<Route, Long> recent) {
    return TransitFindings.of(MetadataState.EMPTY, new NodeId(1), true, null, recent);
  }

  @Test
  void namesTheMainCauseWhenMostBytesGoDirectly() {
    assertThat(of(Map.of(Route.STORE, 10 * MIB, Route.MEMORY, 10 * MIB))).isNull();
    assertThat(of(Map.of(Route.FAILED, MIB))).as("too little to judge").isNull();

    ClusterHealth.Finding finding =
        of(Map.of(Route.STORE, 10 * MIB, Route.MEMORY, 9 * MIB, Route.SLOW, 2 * MIB));

    assertThat(finding.severity()).isEqualTo(ClusterHealth.Severity.WARN);
    assertThat(finding.advice()).contains("buffer-bytes");
    assertThat(of(Map.of(Route.SMALL, 9 * MIB)).severity()).isEqualTo(ClusterHealth.Severity.INFO);
  }

  @Test
  void warnsOfANodeWithoutAStore() {
    assertThat(TransitFindings.of(MetadataState.EMPTY, new NodeId(1), false, null, Map.of()).what())
        .contains("floe.tiering.url is not set");
  }

  @Test
  void forgetsBytesAfterAMinute() {
    RecentRoutes recent = new RecentRoutes();
    recent.sample(Map.of(Route.STORE, 0L, Route.SLOW, 0L), 0);
    recent.sample(Map.of(Route.STORE, 1L, Route.SLOW, 5L), TimeUnit.SECONDS.toNanos(30));
    assertThat(recent.bytes()).isEqualTo(Map.of(Route.STORE, 1L, Route.SLOW, 5L));

    recent.sample(Map.of(Route.STORE, 3L, Route.SLOW, 5L), TimeUnit.SECONDS.toNanos(61));

    assertThat(recent.bytes()).isEqualTo(Map.of(Route.STORE, 2L));
  }
}
