package io.floe.http.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.rest.ApiResponse;
import io.floe.http.testing.Client;
import io.floe.http.testing.Scrape;
import io.floe.http.testing.TestCluster;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MetricsEndpointTest {
  private final Client client = TestCluster.shared().client(1);

  @Test
  void reportsTheJvmBeforeThereIsANodeAndLeavesTheDefaultRegistryAlone() {
    ApiResponse response = new MetricsEndpoint().scrape("");
    assertThat(response.status()).isEqualTo(200);
    assertThat(new String(response.body(), StandardCharsets.UTF_8))
        .contains("process_start_time_seconds")
        .doesNotContain("floe_");
    assertThat(PrometheusRegistry.defaultRegistry.scrape()).isEmpty();
  }

  @Test
  void choosesTheFormatByTheAcceptHeader() {
    Client.Reply text = client.get("/metrics");
    assertThat(text.header("Content-Type")).startsWith("text/plain; version=0.0.4");
    assertThat(Scrape.parse(text.text()).samples("jvm_memory_used_bytes", "area", "heap"))
        .hasSize(1);

    Client.Reply open =
        client.send(
            client
                .request("/metrics")
                .header("Accept", "application/openmetrics-text;version=1.0.0,text/plain;q=0.5"));
    assertThat(open.header("Content-Type")).startsWith("application/openmetrics-text");
    assertThat(open.text()).endsWith("# EOF\n");
  }
}
