package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.AuthorizingGateway.allow;
import static io.floe.gateway.kafka.AuthorizingGateway.errors;
import static io.floe.gateway.kafka.ShareBodies.batch;
import static io.floe.model.security.AclOperation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.floe.api.Caller;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.kafka.AuthorizingGateway.Checks;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData.AcknowledgementBatch;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// ShareFetch and ShareAcknowledge on the wire: sessions, malformed acknowledgements and rights.
final class ShareRequestsTest {
  private static final int ACCEPT = 1;
  private static final int RELEASE = 2;
  private static final int RENEW = 4;

  @TempDir Path directory;
  private AuthorizingGateway node;
  private Uuid topic;

  private void start(Checks checks) throws Exception {
    node = new AuthorizingGateway(directory, "enforce", checks);
    topic = node.create("t");
    node.startCoordinator("t");
    ShareBodies.start(node.admin, "g", "t", 0);
    node.grant(allow(READ, Resource.group("g")), allow(READ, Resource.topic("t")));
  }

  @AfterEach
  void stop() throws IOException {
    if (node != null) {
      node.close();
    }
  }

  private static ShareFetchResponseData fetch(RawClient client, ShareFetchRequestData request)
      throws IOException {
    return client.call(ApiKeys.SHARE_FETCH, 2, request);
  }

  /// Opens a session, and waits for records. The session's next epoch is 1.
  private List<String> acquire(RawClient client, String member) throws IOException {
    return acquired(fetch(client, ShareBodies.fetch("g", member, 0, topic).setMaxWaitMs(30_000)));
  }

  private static List<String> acquired(ShareFetchResponseData response) {
    return response.responses().stream()
        .flatMap(each -> each.partitions().stream())
        .flatMap(each -> each.acquiredRecords().stream())
        .map(each -> each.firstOffset() + "-" + each.lastOffset() + "x" + each.deliveryCount())
        .toList();
  }

  private Set<Errors> acknowledge(
      RawClient client, String member, int epoch, AcknowledgementBatch... batches)
      throws IOException {
    client.send(
        ApiKeys.SHARE_ACKNOWLEDGE, 2, ShareBodies.acknowledge("g", member, epoch, topic, batches));
    return errors(client.receive());
  }

  @Test
  void malformedAndForeignAcknowledgementsChangeNothing() throws Exception {
    start(Checks.BOTH);
    node.log.memory("t", 0).fill(6, 3);
    assertThat(acquire(node.admin, "a")).containsExactly("0-5x1");
    AcknowledgementBatch valid = batch(0, 1, ACCEPT);
    int epoch = 1;
    for (AcknowledgementBatch invalid :
        List.of(
            batch(0, 2, ACCEPT),
            batch(4, 3, ACCEPT),
            batch(2, 3),
            batch(2, 4, ACCEPT, ACCEPT),
            batch(2, 2, 5),
            batch(2, 2, -1),
            batch(2, 2, RENEW),
            batch(2, Long.MAX_VALUE, ACCEPT))) {
      assertThat(acknowledge(node.admin, "a", epoch++, valid, invalid))
          .as("%s", invalid)
          .containsExactly(Errors.INVALID_REQUEST);
    }
    // Another principal has a session of its own under the same member id.
    assertThat(acknowledge(node.alice, "a", epoch, valid))
        .containsExactly(Errors.SHARE_SESSION_NOT_FOUND);
    assertThat(acquired(fetch(node.alice, ShareBodies.fetch("g", "a", 0, topic)))).isEmpty();
    assertThat(acknowledge(node.alice, "a", 1, valid)).containsExactly(Errors.INVALID_RECORD_STATE);

    assertThat(acknowledge(node.admin, "a", -1, batch(0, 3, ACCEPT, RELEASE, ACCEPT, ACCEPT)))
        .isEmpty();
    assertThat(acquire(node.alice, "b")).containsExactly("1-1x2", "4-5x2");
  }

  @Test
  void aSessionCountsItsRequestsAndEndsWithItsConnection() throws Exception {
    start(Checks.BOTH);
    node.log.memory("t", 0).fill(2, 2);
    try (RawClient first = new RawClient(node.alicePort())) {
      assertThat(acquire(first, "a")).containsExactly("0-1x1");
      assertThat(acknowledge(first, "a", 2)).containsExactly(Errors.INVALID_SHARE_SESSION_EPOCH);
      var early = ShareBodies.fetch("g", "a", 0, topic);
      early
          .topics()
          .forEach(
              each ->
                  each.partitions()
                      .forEach(
                          partition ->
                              partition
                                  .acknowledgementBatches()
                                  .add(new ShareFetchRequestData.AcknowledgementBatch())));
      for (ShareFetchRequestData invalid :
          List.of(
              early,
              ShareBodies.fetch("g", "a", 1, topic).setIsRenewAck(true),
              ShareBodies.fetch("g", "a", 1, topic).setShareAcquireMode((byte) 2),
              ShareBodies.fetch("g", "m".repeat(37), 0, topic),
              ShareBodies.fetch("", "a", 0, topic),
              ShareBodies.fetch(null, "a", 0, topic))) {
        assertThat(fetch(node.admin, invalid).errorCode())
            .as("%s", invalid)
            .isEqualTo(Errors.INVALID_REQUEST.code());
      }
    }
    assertThat(acquire(node.alice, "b")).containsExactly("0-1x2");
    assertThat(acknowledge(node.alice, "a", 1)).containsExactly(Errors.SHARE_SESSION_NOT_FOUND);
  }

  @Test
  void anAcknowledgementNeedsReadOnItsTopic() throws Exception {
    start(Checks.LISTENER);
    node.log.memory("t", 0).fill(1, 1);
    assertThat(acquire(node.alice, "a")).containsExactly("0-0x1");
    node.grant(allow(READ, Resource.group("g")));
    assertThat(acknowledge(node.alice, "a", -1, batch(0, 0, ACCEPT)))
        .containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(acquire(node.admin, "b")).containsExactly("0-0x2");
  }

  @Test
  void aRightThatIsRevokedDuringTheWaitAcquiresNothing() throws Exception {
    start(Checks.BOTH);
    node.alice.send(
        ApiKeys.SHARE_FETCH, 2, ShareBodies.fetch("g", "a", 0, topic).setMaxWaitMs(30_000));
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(() -> node.log.memory("t", 0).openWaits() == 1);
    node.grant(allow(READ, Resource.group("g")));
    node.log.memory("t", 0).fill(1, 1);

    assertThat(errors(node.alice.receive())).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    assertThat(acquire(node.admin, "b")).containsExactly("0-0x1");
  }

  @Test
  void aClientOverItsFetchQuotaIsThrottled() throws Exception {
    start(Checks.BOTH);
    node.log.memory("t", 0).fill(2_000, 1_000);
    node.log
        .admin()
        .security()
        .alterQuotas(
            Caller.NODE,
            new QuotaEntity("alice", null, null),
            Map.of(QuotaKind.FETCH_BYTES, 100.0),
            Set.of(),
            false)
        .toCompletableFuture()
        .join();
    var request = ShareBodies.fetch("g", "a", 0, topic).setMaxWaitMs(30_000).setMaxRecords(2_000);
    ShareFetchResponseData first = fetch(node.alice, request);
    assertThat(acquired(first)).containsExactly("0-999x1");
    assertThat(first.throttleTimeMs()).isPositive();
    try (RawClient again = new RawClient(node.alicePort())) {
      assertThat(acquired(fetch(again, request.setMemberId("b")))).isEmpty();
    }
  }

  @Test
  void belowFeatureLevel8NothingOfAShareGroupIsStored() throws Exception {
    try (GatewayFixture old = GatewayFixture.startAt(FeatureLevel.TIERING);
        RawClient client = new RawClient(old.port())) {
      Uuid id = Topology.uuid(old.log.create("t", 1).id());
      for (ApiMessage request :
          List.of(
              ShareBodies.heartbeat("g"),
              ShareBodies.fetch("g", "a", 0, id),
              ShareBodies.alter("g", "t", 0),
              ShareBodies.offsets("g"),
              ShareBodies.delete("g"))) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        client.send(api, SupportedApis.newest(api), request);
        assertThat(errors(client.receive()))
            .as("%s", api)
            .containsExactly(Errors.UNSUPPORTED_VERSION);
      }
      assertThat(old.groups.configs().problem(Map.of("floe.share.order", "key")))
          .contains("needs feature level 8");
      ApiVersionsResponseData versions =
          client.call(ApiKeys.API_VERSIONS, 3, Requests.apiVersions());
      assertThat(versions.finalizedFeatures().find("share.version")).isNull();
    }
  }
}
