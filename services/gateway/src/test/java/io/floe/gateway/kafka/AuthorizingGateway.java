package io.floe.gateway.kafka;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.security.Access;
import io.floe.api.security.Audit;
import io.floe.api.security.Security;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.LogFaults;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.SecuredNode;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;

/// A gateway with ACLs on a node in memory. The default listener's clients are the superuser, and
/// those of the other listener are [#ALICE].
final class AuthorizingGateway implements AutoCloseable {
  static final String ALICE = "User:alice";

  /// Tests join groups once and send no further heartbeats.
  private static final String LONG_SESSIONS =
      """
      kafka.group.consumer { max.session.timeout.ms = 3600000, session.timeout.ms = 3600000 }
      kafka.group.share { max.session.timeout.ms = 3600000, session.timeout.ms = 3600000 }
      kafka.group.share.assignment.interval.ms = 0
      kafka.group.streams { max.session.timeout.ms = 3600000, session.timeout.ms = 3600000 }
      """;

  /// Who checks the ACLs.
  enum Checks {
    LISTENER,
    NODE_API,
    BOTH
  }

  final GatewayLog log = new GatewayLog();
  final LogFaults faults = new LogFaults();
  final ConsumerGroups groups;
  final RawClient admin;
  final RawClient alice;

  /// The listener's calls of `Access`, `Audit` and `Admin` for Alice, as `method[arguments]`.
  final Queue<String> calls = new ConcurrentLinkedQueue<>();

  private final SecuredNode secured;
  private final KafkaGateway gateway;
  private final int alicePort;

  AuthorizingGateway(Path directory, String mode, Checks checks) throws IOException {
    Config config =
        ConfigFactory.parseString(
                """
                floe.security.authorization { mode = %s, super-users = ["User:admin"] }
                floe.gateway {
                  listen-port = 0
                  shutdown-timeout = 1s
                  fetch-wait-max = 1h
                  security.principal = "User:admin"
                  listeners.alice { listen-port = 0, security.principal = "%s" }
                }
                """
                    .formatted(mode, ALICE))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    GatewaySettings settings = GatewaySettings.of(config);
    ListenSocket first = ListenSocket.bind(settings);
    ListenSocket second = ListenSocket.bind(settings, settings.listeners().getLast());
    alicePort = second.address().getPort();
    log.register(GatewayLog.NODE, "127.0.0.1", first.address().getPort());
    log.apply(
        new MetadataCommand.RegisterNode(
            log.metadata()
                .node(GatewayLog.NODE)
                .withNamedListeners(List.of(new KafkaEndpoint("ALICE", "127.0.0.1", alicePort)))));
    secured = SecuredNode.start(log, config, directory, UnaryOperator.identity());
    secured.provideLoggers(new MemoryLoggers());
    LogService node = faults.decorate(node(checks));
    groups = ConsumerGroups.start(node, GatewayFixture.groupSettings(LONG_SESSIONS));
    gateway = KafkaGateway.start(node, settings, groups, first, second);
    admin = new RawClient(first.address().getPort());
    alice = new RawClient(alicePort);
  }

  private LogService node(Checks checks) {
    LogService api = checks == Checks.LISTENER ? log : secured;
    Security real = secured.security();
    Access access = checks == Checks.NODE_API ? Security.TRUSTED.access() : real.access();
    Security security =
        new Security(
            real.authenticator(),
            recorded(Access.class, access),
            real.quotas(),
            recorded(Audit.class, real.audit()));
    return proxy(
        LogService.class,
        (_, method, arguments) ->
            switch (method.getName()) {
              case "security" -> security;
              case "admin" -> recorded(Admin.class, api.admin());
              default -> method.invoke(api, arguments);
            });
  }

  private <T> T recorded(Class<T> type, T real) {
    return proxy(
        type,
        (_, method, arguments) -> {
          if (arguments != null
              && arguments[0] instanceof Caller caller
              && caller.principal().equals(ALICE)) {
            calls.add(
                type.getSimpleName()
                    + "."
                    + method.getName()
                    + Arrays.asList(arguments).subList(1, arguments.length));
          }
          return method.invoke(real, arguments);
        });
  }

  static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  int alicePort() {
    return alicePort;
  }

  Uuid create(String topic) {
    return Topology.uuid(log.create(topic, 1, Map.of()).id());
  }

  Uuid id(String topic) {
    return Topology.uuid(log.topic(topic).id());
  }

  /// Starts the coordinator, and commits an offset of a topic for each group.
  void commit(String topic, String... groupIds) throws Exception {
    groups.ensureTopic().get();
    for (String group : groupIds) {
      until(
          () ->
              errors(
                      send(
                          admin,
                          ApiKeys.OFFSET_COMMIT,
                          9,
                          GroupBodies.commit(group, topic, id(topic))))
                  .isEmpty());
    }
  }

  /// Waits until the coordinator has loaded all four partitions.
  void startCoordinator(String topic) throws Exception {
    commit(topic, "0", "1", "2", "3");
  }

  /// Limited by the test's timeout.
  static void until(Callable<Boolean> condition) throws Exception {
    while (!condition.call()) {
      Thread.sleep(5);
    }
  }

  static Acl allow(AclOperation operation, Resource resource) {
    return Acl.allow(ALICE, operation, resource);
  }

  /// Replaces all ACLs. Those that stay are never absent, since a waiting request may check them.
  void grant(Acl... acls) {
    SecurityAdmin security = log.admin().security();
    for (Acl held : log.metadata().security().acls()) {
      if (!List.of(acls).contains(held)) {
        security.deleteAcls(Caller.NODE, AclFilter.of(held), false).toCompletableFuture().join();
      }
    }
    if (acls.length > 0) {
      assertThat(
              security.createAcls(Caller.NODE, List.of(acls), false).toCompletableFuture().join())
          .isInstanceOf(AdminResult.Done.class);
    }
  }

  static AbstractResponse send(RawClient client, ApiKeys api, int version, ApiMessage request)
      throws IOException {
    client.send(api, version, request);
    return client.receive();
  }

  /// Sends a request as Alice, in its newest version.
  AbstractResponse ask(ApiMessage request) throws IOException {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    return send(alice, api, SupportedApis.newest(api), request);
  }

  static Set<Errors> errors(AbstractResponse response) {
    Set<Errors> errors = EnumSet.noneOf(Errors.class);
    errors.addAll(response.errorCounts().keySet());
    errors.remove(Errors.NONE);
    return errors;
  }

  /// Every byte of a response, to search for names.
  static String bytes(AbstractResponse response, int version) {
    return ISO_8859_1
        .decode(MessageUtil.toByteBufferAccessor(response.data(), (short) version).buffer())
        .toString();
  }

  @Override
  public void close() throws IOException {
    admin.close();
    alice.close();
    gateway.close();
    secured.close();
    log.close();
  }
}
