package io.floe.gateway.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metrics.DurationHistogram;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

final class RequestMetricsTest {
  /// The requests of the default listener by `api` and `error`.
  private static Map<String, Integer> requests(GatewayFixture fixture) {
    Map<String, Integer> counts = new HashMap<>();
    fixture
        .log
        .metrics()
        .collect(
            new MetricSink() {
              @Override
              public void value(Metric metric, double value, String... labels) {
                if (metric == Metric.REQUESTS_TOTAL && labels[0].equals("kafka")) {
                  counts.put(labels[1] + " " + labels[2], (int) value);
                }
              }

              @Override
              public void histogram(Metric metric, DurationHistogram histogram, String... labels) {}
            });
    return counts;
  }

  @Test
  void countsEachRequestOnceUnderItsError() throws IOException {
    try (GatewayFixture fixture = GatewayFixture.start();
        RawClient client = new RawClient(fixture.port());
        RawClient garbled = new RawClient(fixture.port())) {
      assertThat(requests(fixture)).isEqualTo(Map.of("Produce none", 0, "Fetch none", 0));
      Uuid id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
      client.sendSilent(ApiKeys.PRODUCE, 9, Requests.produce("t", id, 0, RawClient.batch("a")));
      client.call(ApiKeys.PRODUCE, 9, Requests.produce("t", id, -1, RawClient.batch("b")));
      client.call(ApiKeys.PRODUCE, 9, Requests.produce("t", id, 1, -1, RawClient.batch("c")));
      client.call(ApiKeys.FETCH, 12, Requests.fetch("t", id, 0));
      client.call(ApiKeys.FETCH, 12, Requests.fetch("t", id, 99));
      client.call(ApiKeys.LIST_OFFSETS, 7, Requests.listOffsets("none", -1));
      client.sendSilent(ApiKeys.PRODUCE, 9, Requests.produce("t", id, 1, 0, RawClient.batch("d")));
      assertThat(client.isClosedByPeer()).isTrue();
      garbled.sendFrame(new byte[] {1});
      assertThat(garbled.isClosedByPeer()).isTrue();
      assertThat(requests(fixture))
          .isEqualTo(
              Map.of(
                  "Produce none", 2,
                  "Produce UNKNOWN_TOPIC_OR_PARTITION", 2,
                  "Fetch none", 1,
                  "Fetch OFFSET_OUT_OF_RANGE", 1,
                  "ListOffsets none", 0,
                  "ListOffsets UNKNOWN_TOPIC_OR_PARTITION", 1,
                  "unknown none", 0,
                  "unknown INVALID_REQUEST", 1));
    }
  }
}
