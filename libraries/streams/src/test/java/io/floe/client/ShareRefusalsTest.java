package io.floe.client;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.failureOf;
import static io.floe.testsupport.Waits.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.api.group.GroupError;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.share.ShareError;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.FrameWriter;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.share.Acknowledgement;
import io.floe.testsupport.log.CoordinatingLog;
import io.floe.testsupport.log.ScriptedShareGroups;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Keep;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a share source refuses, and what it makes of a node that refuses it.
final class ShareRefusalsTest {
  private static final String TOPIC = "jobs";
  private static final String GROUP = "workers";
  private static final String USER = "legacy";

  private static ActorSystem<Void> system;

  @BeforeAll
  static void startSystem() {
    system = ActorSystem.create(Behaviors.empty(), "refusals", ConfigFactory.load());
  }

  @AfterAll
  static void stopSystem() {
    system.terminate();
  }

  private static ConsumerSettings<String, String> settings(ClientLog log) {
    return ConsumerSettings.create(system, log, Deserializer.string(), Deserializer.string());
  }

  @Test
  void refusesSettingsThatAShareGroupCannotObey() {
    try (CoordinatingLog log = new CoordinatingLog()) {
      ConsumerSettings<String, String> settings = settings(ClientLog.of(log));
      assertThatThrownBy(
              () ->
                  ShareConsumer.source(
                      settings.withGroup(
                          settings.group().withInstanceId("i").withAssignor("range")),
                      Subscriptions.topics(TOPIC)
                          .startingAt(StartAt.latest())
                          .withRebalanceHandler(new RebalanceHandler() {})))
          .hasMessageContainingAll(
              "withGroupId",
              "withInstanceId",
              "withAssignor",
              "startingAt",
              "withRebalanceHandler");
    }
    assertThat(ShareSettings.create(system))
        .isEqualTo(new ShareSettings(100, Duration.ofMinutes(5)));
    assertThatThrownBy(() -> new ShareSettings(10_001, Duration.ZERO))
        .hasMessageContainingAll("unacknowledged-max is 10001", "processing-time-max");
  }

  @Test
  void explainsAnOlderNodeWithoutSendingItTheRequest() throws Exception {
    try (ServerSocketChannel listener =
            ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        Connections connections = new Connections(RemoteSettings.defaults("test"), null)) {
      HostPort address = new HostPort("127.0.0.1", listener.socket().getLocalPort());
      CompletableFuture<Reply> heartbeat =
          connections.ask(address, new Request.ShareHeartbeat(GroupHeartbeat.leave(GROUP, "m")));
      CompletableFuture<Reply> open = connections.ask(address, new Request.ShareOpen(GROUP, "m"));
      try (SocketChannel socket = listener.accept()) {
        ByteBuffer hello = new FrameReader(socket::read, 1 << 10, _ -> {}).next();
        FrameWriter out = new FrameWriter(socket);
        out.put(
            ReplyCodec.encode(
                RequestCodec.decode(Objects.requireNonNull(hello)).correlation(),
                new Reply.Welcome(5, "cluster", new NodeId(1), 1 << 20)));
        out.flush();

        String message =
            "the node at %s speaks version 5 of the native protocol, and share groups need 6: upgrade the cluster"
                .formatted(address);
        assertThat(get(heartbeat))
            .isEqualTo(new Reply.GroupRefused(GroupError.INVALID_REQUEST, message));
        assertThat(get(open)).isEqualTo(new Reply.ShareRefused(ShareError.UNSUPPORTED, message));
      }
    }
  }

  @Test
  void releasesWhatANodeOfVersion6CannotTakeBack() throws Exception {
    try (ServerSocketChannel listener = ServerSocketChannel.open();
        Connections connections = new Connections(RemoteSettings.defaults("test"), null)) {
      listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      var _ =
          connections.ask(
              new HostPort("127.0.0.1", listener.socket().getLocalPort()),
              acknowledge(Acknowledgement.Type.RETURN));
      try (SocketChannel socket = listener.accept()) {
        FrameReader in = new FrameReader(socket::read, 1 << 10, _ -> {});
        FrameWriter out = new FrameWriter(socket);
        out.put(
            ReplyCodec.encode(
                RequestCodec.decode(Objects.requireNonNull(in.next())).correlation(),
                new Reply.Welcome(6, "cluster", new NodeId(1), 1 << 20)));
        out.flush();

        assertThat(RequestCodec.decode(Objects.requireNonNull(in.next())).request())
            .isEqualTo(acknowledge(Acknowledgement.Type.RELEASE));
      }
    }
  }

  private static Request acknowledge(Acknowledgement.Type type) {
    return new Request.ShareAcknowledge(
        1,
        new PartitionId(new TopicId(new UUID(1, 2)), 0),
        List.of(new Acknowledgement(0, 1, type)));
  }

  @ParameterizedTest
  @ValueSource(strings = {"group", "topic", "topic but not DESCRIBE"})
  void failsWhenReadIsRevoked(String revoked, @TempDir Path directory) throws Exception {
    try (SecuredListener node =
            new SecuredListener(
                directory, "floe.native.security { tls = off, principal = \"User:legacy\" }");
        ClientLog log = Remote.client().connectTo(node.server.address().toString())) {
      node.log.create(TOPIC, 1);
      node.allow(USER, AclOperation.READ, Resource.group(GROUP));
      node.allow(USER, AclOperation.READ, Resource.topic(TOPIC));
      if (revoked.endsWith("DESCRIBE")) {
        node.allow(USER, AclOperation.DESCRIBE, Resource.topic(TOPIC));
      }
      ScriptedShareGroups shares = node.log.groups.shares;
      Pair<Consumer.Control, CompletionStage<Done>> run =
          ShareConsumer.source(settings(log).withGroupId(GROUP), Subscriptions.topics(TOPIC))
              .toMat(Sink.ignore(), Keep.both())
              .run(system);
      eventually(() -> shares.waits.size() == 1);

      node.revoke(
          USER,
          AclOperation.READ,
          revoked.equals("group") ? Resource.group(GROUP) : Resource.topic(TOPIC));

      assertThat(failureOf(run.second(), ClientSecurityException.class).reason())
          .isEqualTo(ClientSecurityException.Reason.AUTHORIZATION);
      get(run.first().isShutdown());
      assertThat(shares.openSessions).hasValue(0);
    }
  }

  @Test
  void joinsAgainAfterItIsFenced() {
    try (CoordinatingLog log = new CoordinatingLog()) {
      log.create(TOPIC, 1);
      ScriptedShareGroups shares = log.groups.shares;
      Consumer.Control control =
          ShareConsumer.source(
                  settings(ClientLog.of(log)).withGroupId(GROUP), Subscriptions.topics(TOPIC))
              .to(Sink.ignore())
              .run(system);
      eventually(() -> shares.waits.size() == 1);

      shares.isMemberFenced = true;

      eventually(() -> shares.joins.get() == 2);
      shares.waits.forEach(Runnable::run);
      eventually(() -> shares.acquisitions.size() >= 2);
      get(control.shutdown());
      assertThat(shares.openSessions).hasValue(0);
    }
  }
}
