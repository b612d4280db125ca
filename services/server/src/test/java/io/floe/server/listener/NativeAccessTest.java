package io.floe.server.listener;

import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;
import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.wire.NativeRequests.GROUP;
import static io.floe.testsupport.wire.NativeRequests.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.testsupport.log.MemoryPartition;
import io.floe.testsupport.wire.NativeRequests;
import io.floe.testsupport.wire.RawClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The rights and quotas of native requests.
final class NativeAccessTest {
  private static final String USER = "legacy";
  private static final Resource ORDERS = Resource.topic(TOPIC);
  private static final Resource BILLING = Resource.group(GROUP);
  private static final Resource COPIER = Resource.transactionalId(NativeRequests.TRANSACTIONAL_ID);

  private SecuredListener node;
  private MemoryPartition partition;
  private PartitionId id;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    node =
        new SecuredListener(
            directory, "floe.native.security { tls = off, principal = \"User:legacy\" }");
    node.log.create(TOPIC, 1);
    node.log.groups.partitionsOf.put(TOPIC, 1);
    partition = node.log.memory(TOPIC, 0);
    partition.fill(1, 1);
    id = partition.id();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private RawClient connect(int version) throws IOException {
    RawClient client = new RawClient(node.server.address());
    assertThat(client.hello(version)).isInstanceOf(Reply.Welcome.class);
    return client;
  }

  /// The least that a request needs.
  private static Map<Resource, AclOperation> rights(Request request) {
    return switch (request) {
      case Request.Produce produce when produce.transactionalId() != null ->
          Map.of(ORDERS, WRITE, COPIER, WRITE);
      case Request.InitTransactions _, Request.EndTransaction _ -> Map.of(COPIER, WRITE);
      case Request.CommitInTransaction _ -> Map.of(ORDERS, READ, BILLING, READ, COPIER, WRITE);
      case Request.Produce _, Request.ProducerId _ -> Map.of(ORDERS, WRITE);
      case Request.Fetch _, Request.Await _, Request.ReadKey _ -> Map.of(ORDERS, READ);
      case Request.Locate _, Request.CheckTopic _, Request.DescribeKeys _ ->
          Map.of(ORDERS, DESCRIBE);
      case Request.Commit _ -> Map.of(ORDERS, READ, BILLING, READ);
      case Request.Committed _ -> Map.of(ORDERS, DESCRIBE, BILLING, DESCRIBE);
      case Request.Heartbeat _, Request.ShareHeartbeat _ -> Map.of(ORDERS, DESCRIBE, BILLING, READ);
      case Request.ShareOpen _ -> Map.of(BILLING, READ);
      case Request.ShareFetch _, Request.ShareAcknowledge _ -> Map.of(ORDERS, READ, BILLING, READ);
      // Without the rights of a fetch, a wait ends at once.
      case Request.ShareAwait _, Request.ShareClose _ -> Map.of();
      case Request.Hello _,
          Request.Authenticate _,
          Request.Ping _,
          Request.Cancel _,
          Request.Topics _ ->
          Map.of();
    };
  }

  private List<Request> guarded() {
    return NativeRequests.all(id).stream().filter(each -> !rights(each).isEmpty()).toList();
  }

  @Test
  void theSamplesCoverEveryRequest() {
    assertThat(NativeRequests.all(id).stream().<Class<?>>map(Object::getClass).distinct())
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(Request.class, Request.Read.class, Request.Share.class)
                .<Class<?>>flatMap(type -> Stream.of(type.getPermittedSubclasses()))
                .filter(Class::isRecord)
                .toList());
  }

  @Test
  void eachRequestNeedsEachOfItsRightsAndNoOther() throws Exception {
    try (RawClient client = connect(Wire.VERSION_MAX)) {
      for (Request request : guarded()) {
        Map<Resource, AclOperation> rights = rights(request);
        rights.forEach((resource, operation) -> node.allow(USER, operation, resource));
        for (var right : rights.entrySet()) {
          node.revoke(USER, right.getValue(), right.getKey());
          assertDenied(client, request);
          if (right.getValue() != DESCRIBE) {
            node.allow(USER, DESCRIBE, right.getKey());
            assertDenied(client, request);
            node.revoke(USER, DESCRIBE, right.getKey());
          }
          node.allow(USER, right.getValue(), right.getKey());
        }
        assertThat(client.ask(request))
            .as("%s", request)
            .isNotInstanceOfAny(
                Reply.Denied.class,
                Reply.Failed.class,
                Reply.NotRead.class,
                Reply.AppendRefused.class,
                Reply.GroupRefused.class,
                Reply.ShareRefused.class,
                Reply.TransactionRefused.class);
        rights.forEach((resource, operation) -> node.revoke(USER, operation, resource));
      }
    }
    assertThat(partition.appends).hasValue(2);
    assertThat(partition.reads).hasValue(2);
    assertThat(node.log.transactions.inits).hasValue(1);
    assertThat(node.log.transactions.commits).hasValue(1);
    assertThat(node.log.producerIdsGiven).hasValue(1);
    assertThat(node.log.groups.commits).hasSize(2);
    eventually(() -> node.server.requestMemoryUsed() == 0);
    node.awaitAudit("User:legacy", "write", TOPIC, "denied");
  }

  private static void assertDenied(RawClient client, Request request) throws IOException {
    assertThat(client.ask(request))
        .as("%s", request)
        .isInstanceOfSatisfying(
            Reply.Denied.class,
            denied -> {
              assertThat(denied.reason()).isEqualTo(Reply.Denial.ACCESS);
              assertThat(denied.message()).contains("User:legacy").doesNotContain(TOPIC, GROUP);
            });
  }

  @Test
  void anOlderClientIsDeniedInRepliesThatItKnows() throws Exception {
    try (RawClient client = connect(2)) {
      for (Request request :
          guarded().stream()
              .filter(
                  each ->
                      !each.needsTransactions() && !each.needsShareGroups() && !each.needsKeys())
              .toList()) {
        assertThat(client.ask(request))
            .isNotInstanceOf(Reply.Denied.class)
            .asString()
            .contains("is not authorized");
      }
    }
  }

  @Test
  void aDenialDoesNotTellWhetherATopicExists() throws Exception {
    try (RawClient client = connect(4)) {
      assertThat(client.ask(new Request.CheckTopic("absent")))
          .isEqualTo(client.ask(new Request.CheckTopic(TOPIC)));
    }
  }

  @Test
  void topicsAppearAndDisappearWithTheRightToDescribeThem() throws Exception {
    try (RawClient client = connect(4)) {
      assertThat(topics(client, false).changed()).isEmpty();
      node.log.create("secret", 1);
      node.log.create("deleted", 1);
      assertThat(topics(client, false).changed()).isEmpty();
      node.log.deleteTopic("deleted");
      node.allow(USER, DESCRIBE, ORDERS);
      Reply.Topics granted = topics(client, true);
      assertThat(granted.changed()).map(Reply.Topic::name).containsExactly(TOPIC);
      assertThat(granted.gone()).isEmpty();
      node.revoke(USER, DESCRIBE, ORDERS);
      assertThat(topics(client, true).gone()).containsExactly(id.topic());
    }
  }

  private static Reply.Topics topics(RawClient client, boolean mayWait) throws IOException {
    return (Reply.Topics) client.ask(new Request.Topics(mayWait));
  }

  @Test
  void aRevocationEndsAWait() throws Exception {
    node.allow(USER, READ, ORDERS);
    try (RawClient client = connect(4)) {
      client.send(new Request.Await(id, 1));
      eventually(() -> node.log.unclosedWaits() == 1);
      node.revoke(USER, READ, ORDERS);
      assertThat(client.receive()).isInstanceOf(Reply.Denied.class);
    }
  }

  @Test
  void aReadThatWaitedForAPeerIsNotDeliveredAfterARevocation() throws Exception {
    node.allow(USER, READ, ORDERS);
    CompletableFuture<Boolean> peer = partition.waitForPeer();
    try (RawClient client = connect(4)) {
      client.send(new Request.Fetch(id, 0, -1, 1 << 10));
      client.send(new Request.Locate(id, Request.Position.TIMESTAMP, 0));
      assertThat(client.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
      node.revoke(USER, READ, ORDERS);
      peer.complete(true);
      assertThat(List.of(client.receive(), client.receive()))
          .hasOnlyElementsOfType(Reply.Denied.class);
      eventually(() -> node.log.openSlices() == 0);
    }
  }

  @Test
  void aProducerOverItsQuotaIsNotReadButHearsFromTheNode() throws Exception {
    node.allow(USER, WRITE, ORDERS);
    node.limit(new QuotaEntity(null, "raw", null), QuotaKind.PRODUCE_BYTES, 1);
    try (RawClient client = connect(4)) {
      client.send(NativeRequests.produce(id, 1_000));
      client.send(NativeRequests.produce(id, 1_000));
      // Pongs are repeated, so several may precede the answer.
      Set<String> replies = new HashSet<>();
      while (replies.size() < 2) {
        replies.add(client.receive().getClass().getSimpleName());
      }
      assertThat(replies).containsExactlyInAnyOrder("Appended", "Pong");
      assertThat(partition.appends).hasValue(1);
      eventually(() -> node.server.requestMemoryUsed() == 0);
    }
  }

  @Test
  void aConsumerOverItsQuotaGetsOtherRepliesButNoRecords() throws Exception {
    node.allow(USER, READ, ORDERS);
    node.limit(new QuotaEntity(USER, null, null), QuotaKind.FETCH_BYTES, 1);
    Request fetch = new Request.Fetch(id, 0, -1, 1 << 10);
    try (RawClient client = connect(4)) {
      assertThat(client.ask(fetch)).isInstanceOf(Reply.Batches.class);
      client.send(fetch);
      assertThat(client.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);
      assertThat(partition.reads).hasValue(1);
      // Ends the connection, which would otherwise hold up the listener's stop.
      client.hello();
    }
  }

  @Test
  void closesConnectionsBeyondTheRateOfTheirAddress() throws Exception {
    node.limit(new QuotaEntity(null, null, "127.0.0.1"), QuotaKind.CONNECTIONS, 1);
    for (int i = 0; i < 60; i++) {
      new RawClient(node.server.address()).close();
    }
    eventually(() -> node.metric(Metric.CONNECTIONS_REJECTED_TOTAL, "connection-rate") > 0);
  }
}
