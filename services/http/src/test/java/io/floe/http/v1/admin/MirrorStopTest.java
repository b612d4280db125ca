package io.floe.http.v1.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.jobs.Jobs;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.TestCluster;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(ClassOrder.OWN_NODES)
final class MirrorStopTest {
  @Test
  void aStopEndsTheWaitsForASourceThatDoesNotAnswer() throws Exception {
    try (ScriptedSource source = new ScriptedSource();
        TestCluster standby = TestCluster.startAlone("floe.mirror.sync-interval = 100ms")) {
      MemoryRecords batch =
          MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1]));
      source.put("orders", new ScriptedSource.Topic(Map.of(), List.of(batch), 1, 0));
      Calls here = new Calls(standby.client(1));
      here.send(
          201,
          "POST",
          "/v1/mirrors",
          "{'name': 'old', 'source': '%s', 'topics': 'orders'}".formatted(source.bootstrap()));
      Waits.await().until(() -> standby.node(1).log().metadata().topic("orders") != null);
      Waits.await()
          .untilAsserted(
              () ->
                  assertThat(
                          here.get("/v1/topics/orders/partitions")
                              .at("/items/0/highWatermark")
                              .asLong())
                      .isOne());

      // First the fetcher waits, then a verification's consumer, and then the copying of settings.
      source.ignored.add(ApiKeys.FETCH);
      Waits.await().until(() -> !source.unanswered.isEmpty());
      here.send(202, "POST", "/v1/mirrors/old/verifications");
      Waits.await().until(() -> source.unanswered.size() >= 2);
      source.ignored.addAll(List.of(ApiKeys.values()));
      Waits.await().until(() -> source.unanswered.stream().anyMatch(api -> api != ApiKeys.FETCH));
      Jobs jobs = standby.node(1).jobs();

      standby.stop(1);

      // Less than the 10 s after which a call to the source fails.
      assertThat(jobs.close(Duration.ofSeconds(5))).isEmpty();
    }
  }
}
