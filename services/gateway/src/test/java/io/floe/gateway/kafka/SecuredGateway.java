package io.floe.gateway.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Loggers;
import io.floe.api.admin.SecurityAdmin.Precondition;
import io.floe.api.admin.SecurityAdmin.UserChange;
import io.floe.api.security.Audit;
import io.floe.api.security.Quotas;
import io.floe.api.security.Security;
import io.floe.api.tls.TlsFiles;
import io.floe.api.tls.TlsMaterial;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.KafkaGateway;
import io.floe.gateway.ListenSocket;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.gateway.settings.ListenerSettings;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.security.SecuredNode;
import io.floe.security.authentication.ScramCredentials;
import io.floe.security.setup.CertificateAuthority;
import io.floe.security.setup.ClusterSecrets;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/// A secured gateway on a node in memory, with a listener of each kind and ACLs off.
final class SecuredGateway implements AutoCloseable {
  /// The names of the listeners. The default one has SASL_SSL.
  static final String SASL_TLS = KafkaEndpoint.DEFAULT_LISTENER;

  static final String SASL = "SASL";
  static final String CERTIFICATE = "CERTIFICATE";
  static final String FIXED_TLS = "FIXED_TLS";
  static final String FIXED = "FIXED";

  static final String USER = "alice";
  static final String PASSWORD = "marker-password-4711";
  static final List<String> HOSTS = List.of("localhost", "127.0.0.1");
  private static final List<ScramCredential> CREDENTIALS = ScramCredentials.all(PASSWORD);

  final GatewayLog log = new GatewayLog();
  final ClusterSecrets secrets = ClusterSecrets.create();
  final Path directory;
  final KafkaGateway gateway;

  /// What was audited: `LISTENER PRINCIPAL MECHANISM`, and for a failure `: REASON`.
  final Queue<String> audited = new ConcurrentLinkedQueue<>();

  /// The changes that the listener has audited itself: `OPERATION DETAIL`.
  final Queue<String> changes = new ConcurrentLinkedQueue<>();

  /// The node's own, unless a test replaces them.
  volatile Quotas quotas;

  private final ECKey issuerKey = new ECKeyGenerator(Curve.P_256).keyID("k").generate();
  private final Map<String, Integer> ports = new HashMap<>();
  private final SecuredNode node;
  private final SSLContext clientTls;

  /// @param settings as in a configuration file
  SecuredGateway(Path directory, String settings) throws IOException, JOSEException {
    this.directory = directory;
    Path jwks = Files.writeString(directory.resolve("jwks"), new JWKSet(issuerKey).toString());
    Config config =
        ConfigFactory.parseString(settings)
            .withFallback(
                ConfigFactory.parseString(
                    """
                    floe.gateway { listen-port = 0, shutdown-timeout = 1s }
                    floe.gateway.listeners {
                      sasl { listen-port = 0, security.tls = off }
                      certificate { listen-port = 0, security.authentication = certificate }
                      fixed_tls { listen-port = 0, security.principal = "User:inside" }
                      fixed { listen-port = 0, security { tls = off, principal = "User:legacy" } }
                    }
                    floe.security {
                      authorization.mode = off
                      authentication.failure-delay = 0s
                      oauth { jwks-url = "%s", issuer = issuer, audience = floe, clock-skew = 0s }
                    }
                    """
                        .formatted(jwks.toUri())))
            .withFallback(secrets.writeNode(directory, HOSTS))
            .withFallback(ConfigFactory.defaultReference())
            .resolve();
    GatewaySettings read = GatewaySettings.of(config);
    List<ListenSocket> sockets = new ArrayList<>();
    for (ListenerSettings listener : read.listeners()) {
      sockets.add(ListenSocket.bind(read, listener));
      ports.put(listener.name(), sockets.getLast().address().getPort());
    }
    advertise(ports);
    node = SecuredNode.start(log, config, directory, subject -> subject);
    quotas = node.security().quotas();
    createUser(USER);
    LogService observed = observed();
    gateway =
        KafkaGateway.start(
            observed,
            read,
            ConsumerGroups.start(observed, GatewayFixture.groupSettings("")),
            sockets.toArray(ListenSocket[]::new));
    clientTls = TlsMaterial.load(new TlsFiles(null, null, caFile())).context();
  }

  private LogService observed() {
    Security real = node.security();
    Audit audit =
        new Audit() {
          @Override
          public void login(Caller caller, String mechanism) {
            real.audit().login(caller, mechanism);
            audited.add(String.join(" ", caller.listener(), caller.principal(), mechanism));
          }

          @Override
          public void loginFailed(Caller caller, String mechanism, String reason) {
            real.audit().loginFailed(caller, mechanism, reason);
            audited.add(
                String.join(" ", caller.listener(), caller.principal(), mechanism + ":", reason));
          }

          @Override
          public void change(
              Caller caller, String operation, Resource resource, boolean isDone, String detail) {
            real.audit().change(caller, operation, resource, isDone, detail);
            changes.add(operation + " " + detail);
          }
        };
    Quotas replaceable = replaceable(Quotas.class, () -> quotas);
    Security security = new Security(real.authenticator(), real.access(), replaceable, audit);
    return (LogService)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LogService.class},
            (_, method, arguments) ->
                method.getName().equals("security") ? security : method.invoke(node, arguments));
  }

  private static <T> T replaceable(Class<T> type, Supplier<T> current) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> method.invoke(current.get(), arguments)));
  }

  /// Tells clients these ports of named listeners.
  void advertise(Map<String, Integer> advertised) {
    Map<String, Integer> all = new HashMap<>(ports);
    all.putAll(advertised);
    log.register(GatewayLog.NODE, "127.0.0.1", Objects.requireNonNull(all.remove(SASL_TLS)));
    NodeRecord record = Objects.requireNonNull(log.metadata().node(GatewayLog.NODE));
    log.apply(
        new MetadataCommand.RegisterNode(
            record.withNamedListeners(
                all.keySet().stream()
                    .sorted()
                    .map(name -> new KafkaEndpoint(name, "127.0.0.1", all.get(name)))
                    .toList())));
  }

  void provideLoggers(@Nullable Loggers loggers) {
    node.provideLoggers(loggers);
  }

  int port(String listener) {
    return Objects.requireNonNull(ports.get(listener));
  }

  Path caFile() {
    return directory.resolve(ClusterSecrets.CA_FILE);
  }

  Uuid createTopic(String name) {
    return Topology.uuid(log.create(name, 1, Map.of()).id());
  }

  /// Its password is [#PASSWORD].
  void createUser(String name) {
    alter(new UserChange(name, Precondition.NONE, CREDENTIALS, Set.of()));
  }

  /// Sets a quota for the node's own [Quotas].
  void limit(String user, QuotaKind kind, double rate) {
    log.admin()
        .security()
        .alterQuotas(
            Caller.NODE, new QuotaEntity(user, null, null), Map.of(kind, rate), Set.of(), false)
        .toCompletableFuture()
        .join();
  }

  void deleteUser(String name) {
    alter(new UserChange(name, Precondition.NONE, List.of(), Set.of(ScramMechanism.values())));
  }

  private void alter(UserChange change) {
    log.admin().security().alterUser(Caller.NODE, change, false).toCompletableFuture().join();
    assertThat(log.metadata().security().users().containsKey(change.name()))
        .isEqualTo(change.removed().isEmpty());
  }

  String token(String user, String audience, Duration lifetime) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("k").build(),
            new JWTClaimsSet.Builder()
                .issuer("issuer")
                .audience(audience)
                .subject(user)
                .expirationTime(Date.from(Instant.now().plus(lifetime)))
                .build());
    token.sign(new ECDSASigner(issuerKey));
    return token.serialize();
  }

  /// Writes a client's certificate and key.
  TlsFiles issue(CertificateAuthority authority, String name, Duration lifetime) {
    String file = UUID.randomUUID().toString();
    Path certificate = directory.resolve(file + ".pem");
    Path key = directory.resolve(file + ".key");
    authority.issue(name, List.of(), true, Instant.now().plus(lifetime)).write(certificate, key);
    return new TlsFiles(certificate, key, caFile());
  }

  /// Connects with TLS where the listener has it.
  RawClient connect(String listener) throws IOException {
    return listener.equals(SASL) || listener.equals(FIXED)
        ? new RawClient(port(listener))
        : connect(listener, clientTls);
  }

  RawClient connect(String listener, SSLContext tls) throws IOException {
    return new RawClient(tls.getSocketFactory().createSocket(), port(listener), 0);
  }

  /// Connects to the default listener and logs in with PLAIN.
  RawClient logIn(String user) throws IOException {
    RawClient client = connect(SASL_TLS);
    assertThat(authenticate(client, "PLAIN", plain(user, PASSWORD)).errorCode()).isZero();
    return client;
  }

  static byte[] plain(String user, String password) {
    return ("\0" + user + "\0" + password).getBytes(UTF_8);
  }

  static SaslHandshakeResponseData handshake(RawClient client, int version, String mechanism)
      throws IOException {
    return client.call(
        ApiKeys.SASL_HANDSHAKE, version, new SaslHandshakeRequestData().setMechanism(mechanism));
  }

  /// A handshake, and the mechanism's first token.
  static SaslAuthenticateResponseData authenticate(RawClient client, String mechanism, byte[] token)
      throws IOException {
    assertThat(handshake(client, 1, mechanism).errorCode()).isZero();
    return client.call(
        ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
  }

  /// Waits for an audit entry that contains the text, and removes it.
  String awaitAudited(String text) throws InterruptedException {
    await(() -> find(text) != null, () -> "no '" + text + "' in " + audited);
    String entry = Objects.requireNonNull(find(text));
    audited.remove(entry);
    return entry;
  }

  private @Nullable String find(String text) {
    return audited.stream().filter(entry -> entry.contains(text)).findFirst().orElse(null);
  }

  static void await(BooleanSupplier condition) throws InterruptedException {
    await(condition, () -> "the condition never held");
  }

  private static void await(BooleanSupplier condition, Supplier<String> message)
      throws InterruptedException {
    Waits.await()
        .untilAsserted(
            () -> assertThat(condition.getAsBoolean()).withFailMessage(message).isTrue());
  }

  @Override
  public void close() {
    gateway.close();
    node.close();
    log.close();
  }
}
