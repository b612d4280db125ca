package io.floe.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.testsupport.Waits;
import io.floe.testsupport.log.MemoryPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Fetches of a sealed segment with a record at offset 0, whose offsets 1 to 5 compaction emptied.
final class EmptiedTailTest {
  private GatewayFixture fixture;
  private MemoryPartition partition;
  private Uuid id;

  @BeforeEach
  void start() throws IOException {
    fixture = GatewayFixture.start("");
    id = Topology.uuid(fixture.log.create("t", 1, Map.of()).id());
    partition = fixture.log.memory("t", 0);
    appendRecord();
    partition.load(new BatchBuilder(Compression.NONE, 100).begin(0).buildEmpty(5));
  }

  private void seal(long endOffset) {
    fixture.log.sealDamaged("t", 0, endOffset);
    partition.newEpoch(fixture.log.topic("t").partitions().getFirst().last().epoch());
  }

  @AfterEach
  void stop() throws IOException {
    fixture.close();
  }

  private void appendRecord() {
    partition.load(
        new BatchBuilder(Compression.NONE, 100)
            .begin(0)
            .append(1, null, UTF_8.encode("v"))
            .build());
  }

  private String fetch(int version, long offset) throws IOException {
    try (RawClient client = new RawClient(fixture.port())) {
      FetchResponseData response =
          client.call(ApiKeys.FETCH, version, Requests.fetch("t", id, offset).setMaxWaitMs(0));
      var records = response.responses().getFirst().partitions().getFirst().records();
      List<String> batches = new ArrayList<>();
      for (RecordBatch batch : ((MemoryRecords) records).batches()) {
        batch.ensureValid();
        String kind = batch.isControlBatch() ? "marker" : batch.countOrNull() + " in";
        batches.add(kind + " " + batch.baseOffset() + "-" + batch.lastOffset());
      }
      return String.join("; ", batches);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "17, 0, 1 in 0-0; marker 5-5",
    "11, 3, marker 5-5",
    "11, 6, ''",
    "10, 0, 1 in 0-0; 0 in 1-5",
    "10, 3, ''",
    "9, 3, 0 in 5-5",
    "4, 0, 1 in 0-0; 0 in 5-5",
  })
  void aResponseThatReachesTheEndHasTheLastOffset(int version, long offset, String batches)
      throws IOException {
    seal(6);

    assertThat(fetch(version, offset)).isEqualTo(batches);
  }

  @Test
  void aRecordAtTheLastOffsetIsLeftAlone() throws IOException {
    appendRecord();
    seal(7);

    assertThat(fetch(17, 3)).isEqualTo("0 in 1-5; 1 in 6-6");
  }

  @Test
  void kafkaGoGetsNoTwoEmptyBatchesInARow() throws IOException {
    for (int run = 0; run < 2; run++) {
      partition.load(new BatchBuilder(Compression.NONE, 100).begin(0).buildEmpty(1));
      partition.load(new BatchBuilder(Compression.NONE, 100).begin(0).buildEmpty(1));
      if (run == 0) {
        appendRecord();
      }
    }

    assertThat(fetch(10, 0)).isEqualTo("1 in 0-0; 0 in 7-7; 1 in 8-8; 0 in 10-10");
    assertThat(fetch(10, 1)).isEqualTo("0 in 7-7; 1 in 8-8; 0 in 10-10");
    assertThat(fetch(11, 6)).isEqualTo("0 in 6-6; 0 in 7-7; 1 in 8-8; 0 in 9-9; 0 in 10-10");
  }

  @Test
  void aGapAtTheEndHasTheLastOffsetToo() throws IOException {
    seal(6);
    partition.endAt(100);

    assertThat(fetch(17, 6)).isEqualTo("marker 99-99");
    assertThat(fetch(4, 6)).isEqualTo("0 in 99-99");
  }

  @Test
  void versionTenWaitsBeforeAGapForTheRecordAfterIt() throws IOException {
    seal(6);
    partition.endAt(10_000_000_000_000L);
    assertThat(fetch(10, 6)).isEmpty();

    try (RawClient client = new RawClient(fixture.port())) {
      client.send(ApiKeys.FETCH, 10, Requests.fetch("t", id, 6).setMaxWaitMs(25_000));
      Waits.await().until(() -> partition.openWaits() == 1);
    }
    appendRecord();
    assertThat(fetch(10, 6)).isEqualTo("1 in 10000000000000-10000000000000");
  }

  @Test
  void aCommittedConsumerReachesTheEndAndSeesOnlyTheRecord() {
    seal(6);
    TopicPartition name = new TopicPartition("t", 0);
    try (var consumer =
        new KafkaConsumer<>(
            fixture.client("isolation.level", "read_committed", "fetch.max.wait.ms", "10"),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(List.of(name));
      consumer.seek(name, 0);
      List<Long> offsets = new ArrayList<>();
      while (consumer.position(name) < 6) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
      }
      assertThat(offsets).containsExactly(0L);
    }
  }
}
