package io.floe.server.listener;

import static io.floe.model.security.AclOperation.READ;
import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.wire.NativeRequests.GROUP;
import static io.floe.testsupport.wire.NativeRequests.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.metrics.Metric;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.ShareError;
import io.floe.api.wire.Reply;
import io.floe.api.wire.Request;
import io.floe.api.wire.ShareSessions;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.TopicNames;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.share.Acknowledgement;
import io.floe.model.share.AcquiredRange;
import io.floe.testsupport.log.ScriptedShareGroups;
import io.floe.testsupport.wire.RawClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The share requests of the native listener: their limits, their order and their ends.
final class NativeShareTest {
  private static final String USER = "legacy";
  private static final AcquiredRecords ONE_RECORD =
      new AcquiredRecords(List.of(new AcquiredRange(0, 0, 1)), ByteBuffer.allocate(1_000));
  private static final List<Acknowledgement> ACCEPT =
      List.of(new Acknowledgement(0, 0, Acknowledgement.Type.ACCEPT));

  private SecuredListener node;
  private ScriptedShareGroups shares;
  private PartitionId id;
  private RawClient client;
  private int session;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    node =
        new SecuredListener(
            directory,
            """
            floe.native.security { tls = off, principal = "User:legacy" }
            floe.native { awaits-max = 2, requests-max = 20, fetch-bytes-max = 2KiB }
            floe.native.shutdown-timeout = 10ms
            """);
    node.log.create(TOPIC, 3);
    node.allow(USER, READ, Resource.topic(TOPIC));
    node.allow(USER, READ, Resource.group(GROUP));
    shares = node.log.groups.shares;
    id = node.log.memory(TOPIC, 0).id();
    connect();
  }

  private void connect() throws IOException {
    client = new RawClient(node.server.address());
    client.hello();
    session = ((Reply.ShareOpened) client.ask(new Request.ShareOpen(GROUP, "member"))).session();
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    node.close();
  }

  private Request fetch() {
    return new Request.ShareFetch(session, id, 10, 1 << 20);
  }

  private Request await(int partition) {
    return new Request.ShareAwait(session, new PartitionId(id.topic(), partition));
  }

  private void assertAcknowledges() throws IOException {
    assertThat(client.ask(new Request.ShareAcknowledge(session, id, ACCEPT)))
        .isEqualTo(new Reply.Acknowledged(ScriptedShareGroups.LOCK_MILLIS));
  }

  private static void assertRefused(Reply reply, ShareError error) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            Reply.ShareRefused.class, refused -> assertThat(refused.error()).isEqualTo(error));
  }

  @Test
  void aSessionBelongsToItsConnectionAndEndsWithIt() throws Exception {
    try (RawClient other = new RawClient(node.server.address())) {
      other.hello();
      assertRefused(other.ask(fetch()), ShareError.LOCK_NOT_HELD);
    }
    for (int open = 1; open < ShareSessions.SESSIONS_MAX; open++) {
      assertThat(client.ask(new Request.ShareOpen(GROUP, "member")))
          .isInstanceOf(Reply.ShareOpened.class);
    }
    assertRefused(client.ask(new Request.ShareOpen(GROUP, "member")), ShareError.SESSION_LIMIT);
    assertThat(shares.openSessions).hasValue(ShareSessions.SESSIONS_MAX);
    assertThat(node.metric(Metric.REQUESTS_TOTAL, "SESSION_LIMIT")).isEqualTo(1);
    client.send(await(0));
    eventually(() -> shares.waits.size() == 1);

    client.close();

    eventually(() -> shares.openSessions.get() == 0 && shares.waits.isEmpty());
  }

  @Test
  void waitsAreBoundedAndHoldUpNothing() throws Exception {
    client.send(await(0));
    // More than requests-max: each ends the one before it.
    for (int i = 0; i < 30; i++) {
      assertThat(client.ask(await(0))).isInstanceOf(Reply.Woken.class);
    }
    client.send(await(1));
    assertRefused(client.ask(await(2)), ShareError.SESSION_LIMIT);
    assertAcknowledges();

    shares.waits.getFirst().run();
    assertThat(client.receive()).isInstanceOf(Reply.Woken.class);

    assertThat(client.ask(new Request.ShareClose(session))).isInstanceOf(Reply.Woken.class);
    assertThat(client.receive()).isInstanceOf(Reply.Pong.class);
    assertThat(shares.waits).isEmpty();
    assertThat(shares.openSessions).hasValue(0);
  }

  @Test
  void fetchesAreBoundedAndHoldUpNoAcknowledgement() throws Exception {
    shares.acquisition = new CompletableFuture<>();
    for (int i = 0; i < ShareFetches.ACTIVE_MAX + 2; i++) {
      client.send(fetch());
    }
    assertAcknowledges();
    assertThat(shares.acquisitions).hasSize(ShareFetches.ACTIVE_MAX).containsOnly(2 << 10);

    shares.acquisition.complete(ONE_RECORD);

    for (int i = 0; i < ShareFetches.ACTIVE_MAX + 2; i++) {
      assertThat(client.receive())
          .isEqualTo(new Reply.Acquired(ScriptedShareGroups.LOCK_MILLIS, ONE_RECORD));
    }
    assertThat(node.metric(Metric.REQUESTS_TOTAL, "ShareFetch"))
        .isEqualTo(ShareFetches.ACTIVE_MAX + 2);
  }

  @Test
  void aMemberOverItsQuotaAcknowledgesButAcquiresNothing() throws Exception {
    node.limit(new QuotaEntity(USER, null, null), QuotaKind.FETCH_BYTES, 1);
    shares.acquisition = CompletableFuture.completedFuture(ONE_RECORD);
    assertThat(client.ask(fetch())).isInstanceOf(Reply.Acquired.class);

    client.send(fetch());

    assertAcknowledges();
    assertThat(shares.acquisitions).hasSize(1);
  }

  /// The listener also visits its connections on a timer. Each round begins just after a visit, so
  /// that the change causes the connection's first one.
  @Test
  void aWaitOnANewConnectionOutlastsAChangeThatLeavesTheAclsAlone() throws Exception {
    for (int partitions = 4; partitions < 9; partitions++) {
      client.close();
      eventually(shares.waits::isEmpty);
      connect();
      assertThat(client.ask(new Request.Topics(false))).isInstanceOf(Reply.Topics.class);
      client.send(new Request.Topics(true));
      client.send(await(0));
      assertThat(client.ask(new Request.Ping())).isInstanceOf(Reply.Pong.class);

      node.log.addPartitions(TOPIC, partitions);

      assertThat(client.receive()).isInstanceOf(Reply.Topics.class);
      assertThat(shares.waits).hasSize(1);
    }
  }

  @Test
  void aRevocationEndsAWaitAndDeniesTheSession() throws Exception {
    client.send(await(0));
    eventually(() -> shares.waits.size() == 1);

    node.revoke(USER, READ, Resource.group(GROUP));

    assertThat(client.receive()).isInstanceOf(Reply.Woken.class);
    assertThat(client.ask(fetch())).isInstanceOf(Reply.Denied.class);
    assertThat(shares.acquisitions).isEmpty();
  }

  @Test
  void anOlderClientKnowsNeitherTheRequestsNorTheStateTopic() throws Exception {
    node.log.create(TopicId.SHARE_GROUP_STATE, TopicNames.SHARE_GROUP_STATE, 1, Map.of());
    node.allow(USER, READ, Resource.topic(TopicNames.SHARE_GROUP_STATE));
    assertThat(((Reply.Topics) client.ask(new Request.Topics(false))).changed()).hasSize(2);
    try (RawClient older = new RawClient(node.server.address())) {
      older.hello(Wire.SHARE_GROUPS_SINCE - 1);
      assertThat(((Reply.Topics) older.ask(new Request.Topics(false))).changed())
          .map(Reply.Topic::name)
          .containsExactly(TOPIC);
      assertThat(older.ask(new Request.ShareOpen(GROUP, "member")))
          .isEqualTo(
              new Reply.Failed(
                  true, "this ShareOpen request needs version 6, the connection has 5"));
    }
  }
}
