package io.floe.gateway.kafka.silence.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.model.NodeId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ClientStateTest {
  private static final String JAVA = "apache-kafka-java";
  private static final long NOTICED = millis(100_000);
  private static final long PROMPT = NOTICED + Loss.PROMPT_DELAY_NANOS;
  private static final long LATE = NOTICED + millis(20_000);
  private static final Loss LOSS = lossAtRank(0);

  private static long millis(long millis) {
    return millis * 1_000_000;
  }

  private static Loss lossAtRank(int rank) {
    return new Loss(1, new NodeId(9), NOTICED, rank);
  }

  private static ClientState open(boolean maySignal, String software, long nowNanos) {
    ClientState client = new ClientState(maySignal, null, nowNanos);
    client.onSoftware(software);
    client.onRequest(100, false, nowNanos);
    return client;
  }

  private static ClientState producer(String software, long openedNanos) {
    ClientState client = open(true, software, openedNanos);
    assertThat(client.onProduce(13, true, null, openedNanos)).isFalse();
    return client;
  }

  @Test
  void aJavaProducerIsPromptedOnceAndSignalledOnce() {
    ClientState client = producer(JAVA, 0);
    assertThat(client.onProduce(13, true, LOSS, PROMPT - 1)).isFalse();
    assertThat(client.onProduce(13, true, LOSS, PROMPT)).isTrue();
    assertThat(client.onProduce(13, true, LOSS, PROMPT)).isFalse();
    assertThat(client.onTick(LOSS, true, LATE)).isFalse();
    assertThat(client.onMetadataResponse(13, LOSS)).isTrue();
    assertThat(client.onMetadataResponse(13, LOSS)).isFalse();
  }

  @Test
  void aClientThatIgnoredTheSignalGetsNothingMoreUntilTheNextLoss() {
    ClientState client = producer(JAVA, 0);
    assertThat(client.onMetadataResponse(13, LOSS)).isTrue();
    assertThat(client.onProduce(13, true, LOSS, LATE)).isFalse();
    assertThat(client.onTick(LOSS, true, LATE)).isFalse();
    assertThat(client.onMetadataResponse(13, new Loss(2, new NodeId(8), LATE, 0))).isTrue();
  }

  @Test
  void aConnectionAfterAnotherSurvivorsSignalGetsNone() {
    ClientState client = producer(JAVA, NOTICED - millis(900));
    assertThat(client.onProduce(13, true, LOSS, LATE)).isFalse();
    assertThat(client.onTick(LOSS, true, LATE)).isFalse();
    assertThat(client.onMetadataResponse(13, LOSS)).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "kgo, 0, 400",
    "librdkafka, 1, 1150",
    "confluent-kafka-python, 2, 1900",
    "kgo, 99, 2650",
    "apache-kafka-java, 0, 1150",
    "apache-kafka-java, 1, 1900"
  })
  void survivorsCloseInTurns(String software, int rank, long afterMillis) {
    ClientState client = producer(software, 0);
    long dueNanos = NOTICED + millis(afterMillis);
    assertThat(client.onTick(lossAtRank(rank), true, dueNanos - 1)).isFalse();
    assertThat(client.onTick(lossAtRank(rank), true, dueNanos)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "true, apache-kafka-java, 13, 13, false",
    "true, librdkafka, 10, 13, false",
    "true, apache-kafka-java, 11, 12, true",
    "true, librdkafka, 7, 9, true",
    "true, sarama, 13, 13, true",
    "false, apache-kafka-java, 13, 13, true"
  })
  void leavesAloneProducersThatItCannotFreeSafely(
      boolean maySignal, String software, int produce, int metadata, boolean isIdempotent) {
    ClientState client = open(maySignal, software, 0);
    client.onInitProducerId();
    assertThat(client.onProduce(produce, isIdempotent, LOSS, LATE)).isFalse();
    assertThat(client.onTick(LOSS, true, LATE)).isFalse();
    assertThat(client.onMetadataResponse(metadata, LOSS)).isFalse();
  }

  @Test
  void signalsOnAConnectionThatOnlyGotAProducerIdButNotToAnAdminClient() {
    ClientState producer = open(true, JAVA, 0);
    producer.onInitProducerId();
    assertThat(producer.onMetadataResponse(13, LOSS)).isTrue();
    ClientState admin = open(true, JAVA, 0);
    assertThat(admin.onTick(LOSS, true, LATE)).isFalse();
    assertThat(admin.onMetadataResponse(13, LOSS)).isFalse();
  }

  @Test
  void aJavaConsumerGetsOneFetchErrorAndNoSignal() {
    ClientState client = open(true, JAVA, 0);
    assertThat(client.onFetch(17, LOSS, PROMPT - 1)).isFalse();
    assertThat(client.onFetch(12, LOSS, PROMPT)).isFalse();
    assertThat(client.onTick(LOSS, true, LATE)).isFalse();
    assertThat(client.onFetch(17, LOSS, PROMPT)).isTrue();
    assertThat(client.onFetch(17, LOSS, PROMPT)).isFalse();
    assertThat(client.onMetadataResponse(13, LOSS)).isFalse();
  }

  @Test
  void otherClientsAreClosedInsteadOfRefusedAndNeverSignalled() {
    ClientState consumer = open(false, "kgo", 0);
    assertThat(consumer.onFetch(17, LOSS, LATE)).isFalse();
    assertThat(consumer.onTick(LOSS, false, LATE)).isTrue();
    ClientState producer = producer("librdkafka", 0);
    assertThat(producer.onProduce(13, true, LOSS, LATE)).isFalse();
    assertThat(producer.onMetadataResponse(13, LOSS)).isFalse();
  }

  private static ClientState bootstrap(ClientState client, int correlationId) {
    client.onSoftware(JAVA);
    client.onRequest(correlationId, true, 0);
    client.onRequest(correlationId + 1, true, 0);
    var _ = client.onMetadataResponse(13, null);
    return client;
  }

  @Test
  void closesABootstrapConnectionOnceItIsIdle() {
    long dueNanos = ClientState.BOOTSTRAP_IDLE_NANOS;
    ClientState client = bootstrap(new ClientState(true, null, 0), 0);
    assertThat(client.onTick(null, true, dueNanos - 1)).isFalse();
    assertThat(client.onTick(null, false, dueNanos)).isFalse();
    assertThat(client.onTick(null, true, dueNanos)).isTrue();
    client.onRequest(2, false, 0);
    assertThat(client.onTick(null, true, LATE)).as("it has served as a broker's").isFalse();
    assertThat(bootstrap(new ClientState(false, null, 0), 0).onTick(null, true, LATE)).isFalse();
  }

  @Test
  void anIdleClientThatReconnectsForMetadataIsSoonLeftAlone() {
    assertThat(
            IntStream.iterate(0, id -> id + 2)
                .limit(100)
                .filter(
                    id -> bootstrap(new ClientState(true, null, 0), id).onTick(null, true, LATE)))
        .containsExactly(0, 2, 4, 6);
  }

  @Test
  void closesASecondBootstrapConnectionThatCarriedNoMetadata() {
    ClientState client = new ClientState(true, null, 0);
    client.onSoftware(JAVA);
    client.onRequest(4, true, 0);
    client.onInitProducerId();
    assertThat(client.onTick(null, true, LATE)).isTrue();
  }

  @Test
  void closesTheConnectionOfARebootstrapBeforeTheNextLoss() {
    ClientState client = bootstrap(new ClientState(true, LOSS, 0), 5_000);
    assertThat(client.onTick(null, true, ClientState.REBOOTSTRAP_IDLE_NANOS - 1)).isFalse();
    assertThat(client.onTick(null, true, ClientState.REBOOTSTRAP_IDLE_NANOS)).isTrue();
  }
}
