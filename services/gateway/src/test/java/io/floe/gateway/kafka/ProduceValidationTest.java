package io.floe.gateway.kafka;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.gateway.GatewayFixture;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.batch.SharedReaders;
import io.floe.testsupport.log.MemoryPartition;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Validation of records as a Kafka producer sees it.
final class ProduceValidationTest {
  private final CompletableFuture<Boolean> decompressionAllowed = new CompletableFuture<>();
  private GatewayFixture fixture;
  private RawClient client;
  private MemoryPartition partition;

  @BeforeEach
  void start() throws Exception {
    fixture = GatewayFixture.start("network-threads = 1");
    fixture.log.create("t", 1, Map.of());
    partition = fixture.log.memory("t", 0);
    client = new RawClient(fixture.port());
  }

  @AfterEach
  void stop() throws Exception {
    decompressionAllowed.complete(true);
    client.close();
    fixture.close();
  }

  private static ByteBuffer batch(Compression compression, long... timestamps) {
    BatchBuilder builder = new BatchBuilder(compression, 1 << 20);
    for (long timestamp : timestamps) {
      builder.append(timestamp, null, ByteBuffer.allocate(20));
    }
    return builder.build();
  }

  private static ProduceRequestData request(int acks, ByteBuffer batch) {
    return Requests.produce("t", Uuid.ZERO_UUID, acks, MemoryRecords.readableRecords(batch));
  }

  private static ProduceRequestData request(String topic, ByteBuffer batch) {
    return Requests.produce(topic, Uuid.ZERO_UUID, -1, MemoryRecords.readableRecords(batch));
  }

  private static PartitionProduceResponse only(Object answer) {
    return ((ProduceResponseData) answer).responses().iterator().next().partitionResponses().get(0);
  }

  private PartitionProduceResponse produce(ByteBuffer batch) throws Exception {
    return only(client.call(ApiKeys.PRODUCE, 9, request(-1, batch)));
  }

  /// Occupies every decompression buffer until `decompressionAllowed` completes.
  private void blockDecompression() throws InterruptedException {
    Semaphore entered = new Semaphore(0);
    for (int i = 0; i < SharedReaders.CONCURRENCY; i++) {
      Thread.ofPlatform()
          .daemon()
          .start(
              () ->
                  SharedReaders.read(
                      batch(Compression.GZIP, 1),
                      0,
                      _ -> {
                        entered.release();
                        return decompressionAllowed.join();
                      }));
    }
    entered.acquire(SharedReaders.CONCURRENCY);
  }

  @ParameterizedTest
  @EnumSource
  void refusesInvalidRecordsWithTheReason(Compression compression) throws Exception {
    ByteBuffer batch = batch(compression, 1, 2);
    batch.putInt(BatchHeader.RECORD_COUNT, 3).putInt(BatchHeader.LAST_OFFSET_DELTA, 2);
    batch.putInt(BatchHeader.CRC, BatchHeader.computeCrc(batch, 0, batch.limit()));
    PartitionProduceResponse response = produce(batch);
    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.INVALID_RECORD);
    assertThat(response.errorMessage()).contains("record count is 3, but the batch holds 2");
    assertThat(partition.stored()).isEmpty();
    eventually(() -> fixture.gateway.requestMemoryUsed() == 0);
  }

  @ParameterizedTest
  @EnumSource
  void correctsTheLargestTimestampAndTheCrc(Compression compression) throws Exception {
    for (long claimed : new long[] {-1, 2_000, 3_000, Long.MAX_VALUE}) {
      ByteBuffer batch = batch(compression, 1_000, 3_000, 2_000);
      BatchHeader.setMaxTimestamp(batch, 0, claimed);
      assertThat(produce(batch).errorCode()).isZero();
      var stored = MemoryRecords.readableRecords(partition.stored().getLast()).firstBatch();
      assertThat(stored.maxTimestamp()).as("header said %s", claimed).isEqualTo(3_000);
      assertThat(stored.isValid()).as("CRC").isTrue();
    }
  }

  @Test
  void servesOtherConnectionsAndKeepsTheOrderWhileABatchWaitsForDecompression() throws Exception {
    blockDecompression();
    client.send(ApiKeys.PRODUCE, 9, request(-1, batch(Compression.ZSTD, 1)));
    client.send(ApiKeys.PRODUCE, 9, request(-1, batch(Compression.NONE, 2)));
    // Requests of a connection are dispatched in order, so this topic shows that both were.
    client.send(ApiKeys.METADATA, 12, Requests.metadata("marker").setAllowAutoTopicCreation(true));
    eventually(() -> fixture.log.metadata().topic("marker") != null);
    try (RawClient other = new RawClient(fixture.port())) {
      Object answer = other.call(ApiKeys.PRODUCE, 9, request(-1, batch(Compression.NONE, 3)));
      assertThat(only(answer).baseOffset()).isZero();
    }
    decompressionAllowed.complete(true);
    assertThat(only(client.receive().data()).baseOffset()).isEqualTo(1);
    assertThat(only(client.receive().data()).baseOffset()).isEqualTo(2);
  }

  @Test
  void recompressesOnThreadsOfItsOwnAndKeepsTheOrderOfAConnection() throws Exception {
    fixture.log.create("z", 1, Map.of("compression.type", "zstd"));
    MemoryPartition recompressed = fixture.log.memory("z", 0);
    blockDecompression();
    for (Compression sent : List.of(Compression.NONE, Compression.GZIP)) {
      assertThat(only(client.call(ApiKeys.PRODUCE, 9, request("z", batch(sent, 1)))).errorCode())
          .isZero();
      assertThat(recompressed.appendThread()).startsWith("floe-kafka-compress-");
    }

    client.send(ApiKeys.PRODUCE, 9, request("z", batch(Compression.ZSTD, 2)));
    client.send(ApiKeys.PRODUCE, 9, request("z", batch(Compression.NONE, 3)));
    client.send(ApiKeys.METADATA, 12, Requests.metadata("marker").setAllowAutoTopicCreation(true));
    eventually(() -> fixture.log.metadata().topic("marker") != null);
    decompressionAllowed.complete(true);

    assertThat(only(client.receive().data()).baseOffset()).isEqualTo(2);
    assertThat(only(client.receive().data()).baseOffset()).isEqualTo(3);
    assertThat(recompressed.stored())
        .allMatch(stored -> BatchHeader.hasCompression(stored, 0, Compression.ZSTD));
    eventually(() -> fixture.gateway.requestMemoryUsed() == 0);
  }

  @Test
  void appendsEachPartOnceWhenALaterPartOfARequestNeedsRecompression() throws Exception {
    fixture.log.create("z", 1, Map.of("compression.type", "lz4"));
    ProduceRequestData both = request("t", batch(Compression.NONE, 1));
    both.topicData()
        .add(request("z", batch(Compression.NONE, 2)).topicData().iterator().next().duplicate());

    ProduceResponseData answer = client.call(ApiKeys.PRODUCE, 9, both);

    assertThat(answer.responses())
        .hasSize(2)
        .allMatch(topic -> topic.partitionResponses().getFirst().errorCode() == 0);
    assertThat(partition.stored()).hasSize(1);
    assertThat(fixture.log.memory("z", 0).stored()).hasSize(1);
  }

  @Test
  void namesTheRecordsWhoseTimestampsAreOutOfRange() throws Exception {
    fixture.log.create("limited", 1, Map.of("message.timestamp.before.max.ms", "3600000"));
    ByteBuffer batch = batch(Compression.NONE, 5, System.currentTimeMillis(), 7);

    PartitionProduceResponse response =
        only(client.call(ApiKeys.PRODUCE, 9, request("limited", batch)));

    assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.INVALID_TIMESTAMP);
    assertThat(response.recordErrors())
        .extracting(error -> error.batchIndex())
        .containsExactly(0, 2);
    assertThat(response.recordErrors().getLast().batchIndexErrorMessage()).contains("timestamp 7 ");
  }

  @Test
  void appendsAQueuedBatchWhoseProducerHasDisconnected() throws Exception {
    blockDecompression();
    client.sendSilent(ApiKeys.PRODUCE, 9, request(0, batch(Compression.LZ4, 1)));
    eventually(() -> fixture.gateway.requestMemoryUsed() > 0);
    client.close();
    eventually(() -> fixture.gateway.connections() == 0);
    assertThat(fixture.gateway.requestMemoryUsed()).as("held while queued").isPositive();
    decompressionAllowed.complete(true);
    eventually(() -> partition.stored().size() == 1);
    eventually(() -> fixture.gateway.requestMemoryUsed() == 0);
  }

  @Test
  void closesTheConnectionWhenAnAppendFailsOnAValidationThread() throws Exception {
    partition.failAppends(new NoClassDefFoundError("for the test"));
    client.send(ApiKeys.PRODUCE, 9, request(-1, batch(Compression.GZIP, 1)));
    assertThat(client.isClosedByPeer()).isTrue();
  }
}
