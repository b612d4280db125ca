package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.FIXED;
import static io.floe.gateway.kafka.SecuredGateway.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.limits.Limit;
import io.floe.api.security.Quotas;
import io.floe.model.security.QuotaKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the listener charges, and what it does with the pause that the quotas demand.
final class ThrottlingTest {
  /// Longer than any test.
  private static final int PAUSE_MILLIS = 600_000;

  private static SecuredGateway node;

  private final List<Long> charged = new CopyOnWriteArrayList<>();

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new SecuredGateway(directory, "");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  /// The quota is exceeded by this many charges.
  private void limit(QuotaKind limited, int charges, long pauseMillis) {
    node.quotas =
        (_, kind, amount) -> {
          if (kind == limited && amount > 0) {
            charged.add(amount);
          }
          return kind == limited && charged.size() >= charges ? pauseMillis : 0;
        };
  }

  /// On a connection of its own, which may be paused afterwards.
  private static AbstractResponse call(ApiKeys api, int version, ApiMessage request)
      throws IOException {
    try (RawClient client = node.connect(FIXED)) {
      client.send(api, version, request);
      return client.receive();
    }
  }

  private static ApiMessage produce(String topic, Uuid id, int acks) {
    return Requests.produce(topic, id, 0, acks, RawClient.batch("v".repeat(1_000)));
  }

  @Test
  void acknowledgesWithTheThrottleTimeAndReadsNoPipelinedRequest() throws Exception {
    Uuid topic = node.createTopic("pipelined");
    limit(QuotaKind.PRODUCE_BYTES, 2, PAUSE_MILLIS);
    try (RawClient client = node.connect(FIXED)) {
      for (int i = 0; i < 5; i++) {
        client.send(ApiKeys.PRODUCE, 12, produce("pipelined", topic, 1));
      }
      assertThat(client.receive().throttleTimeMs()).isZero();
      AbstractResponse second = client.receive();
      assertThat(second.throttleTimeMs()).isEqualTo(PAUSE_MILLIS);
      assertThat(second.errorCounts()).containsOnlyKeys(Errors.NONE);
      assertThat(client.hasBytesWithin(50)).isFalse();
    }
    assertThat(charged).hasSize(2).allSatisfy(bytes -> assertThat(bytes).isBetween(1_000L, 1_200L));
  }

  @Test
  void pausesAProducerThatWaitsForNoAcknowledgement() throws Exception {
    Uuid topic = node.createTopic("silent");
    limit(QuotaKind.PRODUCE_BYTES, 1, PAUSE_MILLIS);
    try (RawClient client = node.connect(FIXED)) {
      client.sendSilent(ApiKeys.PRODUCE, 12, produce("silent", topic, 0));
      client.send(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
      await(() -> charged.size() == 1);
      assertThat(client.hasBytesWithin(50)).isFalse();
    }
  }

  @Test
  void losesNoRequestOfAThrottledClientThatHasLeft() throws Exception {
    Uuid topic = node.createTopic("left");
    limit(QuotaKind.PRODUCE_BYTES, 0, 5);
    try (RawClient client = node.connect(FIXED)) {
      for (int i = 0; i < 5; i++) {
        client.sendSilent(ApiKeys.PRODUCE, 12, produce("left", topic, 0));
      }
    }
    await(() -> node.log.memory("left", 0).highWatermark() == 5);
  }

  @Test
  void aConsumerOverItsQuotaGetsNoRecordsOnANewConnection() throws Exception {
    Uuid topic = node.createTopic("fetched");
    limit(QuotaKind.FETCH_BYTES, 1, PAUSE_MILLIS);
    call(ApiKeys.PRODUCE, 12, produce("fetched", topic, 1));
    AbstractResponse first = call(ApiKeys.FETCH, 12, Requests.fetch("fetched", topic, 0));
    AbstractResponse second = call(ApiKeys.FETCH, 12, Requests.fetch("fetched", topic, 0));
    assertThat(List.of(first, second)).allMatch(reply -> reply.throttleTimeMs() == PAUSE_MILLIS);
    assertThat(charged).containsExactly(recordBytes(first));
    assertThat(recordBytes(second)).isZero();
    assertThat(second.errorCounts()).containsOnlyKeys(Errors.NONE);
  }

  /// Gives every caller a quota on request time, which is exceeded once any has been charged.
  private void exceedRequestTime() {
    node.quotas =
        new Quotas() {
          @Override
          public long charge(Caller caller, QuotaKind kind, long amount) {
            if (kind == QuotaKind.REQUEST_TIME && amount > 0) {
              charged.add(amount);
            }
            return kind == QuotaKind.REQUEST_TIME && !charged.isEmpty() ? PAUSE_MILLIS : 0;
          }

          @Override
          public double rate(Caller caller, QuotaKind kind) {
            return kind == QuotaKind.REQUEST_TIME ? 1 : Double.POSITIVE_INFINITY;
          }
        };
  }

  @Test
  void requestTimeThrottlesAnyRequestAndPausesItsConnection() throws Exception {
    exceedRequestTime();
    try (RawClient client = node.connect(FIXED)) {
      client.send(ApiKeys.METADATA, 12, Requests.metadata("any"));
      client.send(ApiKeys.METADATA, 12, Requests.metadata("any"));
      assertThat(client.receive().throttleTimeMs()).isEqualTo(PAUSE_MILLIS);
      assertThat(client.hasBytesWithin(50)).isFalse();
    }
  }

  @Test
  void aConsumerOverItsRequestTimeGetsNoRecords() throws Exception {
    Uuid topic = node.createTopic("timed");
    exceedRequestTime();
    call(ApiKeys.PRODUCE, 12, produce("timed", topic, 1));
    AbstractResponse reply = call(ApiKeys.FETCH, 12, Requests.fetch("timed", topic, 0));
    assertThat(reply.throttleTimeMs()).isEqualTo(PAUSE_MILLIS);
    assertThat(recordBytes(reply)).isZero();
  }

  @Test
  void requestTimeIncludesTheHandlersTime() throws Exception {
    Uuid topic = node.createTopic("waited");
    AtomicLong chargedNanos = new AtomicLong();
    node.quotas =
        new Quotas() {
          @Override
          public long charge(Caller caller, QuotaKind kind, long amount) {
            if (kind == QuotaKind.REQUEST_TIME) {
              chargedNanos.addAndGet(amount);
            } else if (kind == QuotaKind.PRODUCE_BYTES) {
              // The handler of a produce request calls this, and so becomes slow.
              Time.SYSTEM.sleep(100);
            }
            return 0;
          }

          @Override
          public double rate(Caller caller, QuotaKind kind) {
            return 1e9;
          }
        };
    call(ApiKeys.PRODUCE, 12, produce("waited", topic, 1));
    await(() -> chargedNanos.get() >= 100_000_000);
  }

  private static long recordBytes(AbstractResponse reply) {
    FetchResponseData data = (FetchResponseData) reply.data();
    return FetchResponse.recordsSize(data.responses().getFirst().partitions().getFirst());
  }

  @Test
  void chargesThePartitionsThatAreCreatedOrDeleted() throws Exception {
    limit(QuotaKind.PARTITION_MUTATIONS, 100, PAUSE_MILLIS);
    var create = Requests.createTopic("grown");
    create.topics().find("grown").setNumPartitions(2);
    call(ApiKeys.CREATE_TOPICS, 7, create.setValidateOnly(true));
    call(ApiKeys.CREATE_TOPICS, 7, create.setValidateOnly(false));
    call(ApiKeys.CREATE_TOPICS, 7, create);
    call(ApiKeys.CREATE_PARTITIONS, 3, Requests.createPartitions("grown", 5));
    call(ApiKeys.DELETE_TOPICS, 5, Requests.deleteTopic(5, "grown"));
    call(ApiKeys.METADATA, 12, byUse("used"));
    assertThat(charged).containsExactly(2L, 3L, 5L, 1L);
  }

  private static MetadataRequestData byUse(String topic) {
    return Requests.metadata(topic).setAllowAutoTopicCreation(true);
  }

  @Test
  void refusesPartitionChangesOverTheQuotaWhereTheClientKnowsTheError() throws Exception {
    node.createTopic("kept");
    limit(QuotaKind.PARTITION_MUTATIONS, 0, PAUSE_MILLIS);
    for (AbstractResponse reply :
        List.of(
            call(ApiKeys.CREATE_TOPICS, 6, Requests.createTopic("refused")),
            call(ApiKeys.CREATE_PARTITIONS, 3, Requests.createPartitions("kept", 2)),
            call(ApiKeys.DELETE_TOPICS, 5, Requests.deleteTopic(5, "kept")))) {
      assertThat(reply.errorCounts()).containsOnlyKeys(Errors.THROTTLING_QUOTA_EXCEEDED);
      assertThat(reply.throttleTimeMs()).isEqualTo(PAUSE_MILLIS);
    }
    call(ApiKeys.METADATA, 12, byUse("refused"));
    assertThat(node.log.metadata().topic("refused")).isNull();
    assertThat(node.log.topic("kept").partitions()).hasSize(1);
    assertThat(charged).isEmpty();
    for (AbstractResponse reply :
        List.of(
            call(ApiKeys.CREATE_TOPICS, 5, Requests.createTopic("old")),
            call(ApiKeys.CREATE_PARTITIONS, 2, Requests.createPartitions("kept", 2)),
            call(ApiKeys.DELETE_TOPICS, 4, Requests.deleteTopic(4, "kept")))) {
      assertThat(reply.errorCounts()).containsOnlyKeys(Errors.NONE);
      assertThat(reply.throttleTimeMs()).isEqualTo(PAUSE_MILLIS);
    }
  }

  @Test
  void delaysAndThenClosesNewConnectionsOverTheRate() throws Exception {
    limit(QuotaKind.CONNECTIONS, 0, 20);
    call(ApiKeys.API_VERSIONS, 4, Requests.apiVersions());
    limit(QuotaKind.CONNECTIONS, 0, PAUSE_MILLIS);
    try (RawClient refused = node.connect(FIXED)) {
      assertThat(refused.isClosedByPeer()).isTrue();
    }
    assertThat(charged).containsExactly(1L, 1L);
    assertThat(node.log.limitsReached()).contains(Limit.CONNECTION_RATE);
  }
}
