package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.oauthbearer.ClientJwtValidator;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerToken;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.jspecify.annotations.Nullable;

/// The TLS context and the credentials of a [Profile], made by Kafka's own classes, so that a
/// profile means the same over HTTP as over Kafka's protocol.
///
/// Errors: [RemoteException], without a cause where Kafka's message could quote a secret.
public final class ProfileSecurity {
  private static final String OAUTHBEARER = "OAUTHBEARER";

  private final Path file;
  private final Map<String, String> settings;
  private final Map<String, ?> values;
  private final @Nullable SSLContext tls;
  private final @Nullable JaasContext jaas;

  ProfileSecurity(ProfileFile file, Map<String, String> given, boolean usesTls, boolean usesSasl) {
    this.file = file.path();
    this.settings = new HashMap<>(given);
    if (OAUTHBEARER.equals(given.get(SaslConfigs.SASL_MECHANISM))) {
      prepareOAuth();
    }
    try {
      ConfigDef keys = new ConfigDef().withClientSslSupport().withClientSaslSupport();
      Map<String, Object> all = new HashMap<>(settings);
      all.putAll(new AbstractConfig(keys, settings, false).values());
      this.values = all;
    } catch (KafkaException e) {
      String reasons = reasons(e);
      String named =
          given.keySet().stream()
              .filter(key -> reasons.contains("configuration " + key + ":"))
              .findFirst()
              .orElse("");
      throw file.invalid(
          named,
          reasons.endsWith("could not be found.")
              ? reasons + " Name its jar in FLOE_CLASSPATH."
              : reasons);
    }
    this.tls = usesTls ? ProfileStores.load(file, values) : null;
    this.jaas = usesSasl ? ProfileLogin.load(file, values) : null;
  }

  /// Kafka's clients open only the URLs and files that system properties allow, because a service
  /// may take settings from strangers. A profile is its user's own.
  private void prepareOAuth() {
    allow("urls", SaslConfigs.SASL_OAUTHBEARER_TOKEN_ENDPOINT_URL);
    allow(
        "files",
        SaslConfigs.SASL_OAUTHBEARER_ASSERTION_FILE,
        SaslConfigs.SASL_OAUTHBEARER_ASSERTION_PRIVATE_KEY_FILE,
        SaslConfigs.SASL_OAUTHBEARER_ASSERTION_TEMPLATE_FILE);
    // The default validator does the same for a client, but links to a library for brokers.
    settings.putIfAbsent(
        SaslConfigs.SASL_OAUTHBEARER_JWT_VALIDATOR_CLASS, ClientJwtValidator.class.getName());
  }

  private void allow(String kind, String... keys) {
    String named =
        Stream.of(keys)
            .map(settings::get)
            .filter(Objects::nonNull)
            .collect(Collectors.joining(","));
    if (!named.isEmpty()) {
      System.getProperties()
          .putIfAbsent("org.apache.kafka.sasl.oauthbearer.allowed." + kind, named);
    }
  }

  /// Kafka wraps the reason in several exceptions, each of which may add a file name.
  static String reasons(Throwable failure) {
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(8)
        .map(each -> each instanceof NoSuchFileException ? "no such file" : each.getMessage())
        .filter(text -> text != null && !text.matches("Failed to (create new|construct) .*"))
        .map(text -> text.replaceFirst("^([a-z]\\w*\\.)+[A-Z]\\w*: ", ""))
        .distinct()
        .collect(Collectors.joining(": "));
  }

  Map<String, String> settings() {
    return settings;
  }

  boolean usesTls() {
    return tls != null;
  }

  boolean usesSasl() {
    return jaas != null;
  }

  private String mechanism() {
    return String.valueOf(values.get(SaslConfigs.SASL_MECHANISM));
  }

  /// The name that goes with the password; null for a token or a certificate.
  public @Nullable String user() {
    return jaas == null ? null : ProfileLogin.option(jaas, "username");
  }

  /// Null for plaintext.
  public @Nullable SSLContext tls() {
    return tls;
  }

  /// Whether a node's certificate must have the name by which it was reached.
  public boolean verifiesHost() {
    return !hostVerification().isEmpty();
  }

  private String hostVerification() {
    return Objects.toString(
        values.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG), "");
  }

  /// Whether Kafka's clients set up TLS with other code than [#tls].
  boolean hasOwnTlsFactory() {
    return values.get(SslConfigs.SSL_ENGINE_FACTORY_CLASS_CONFIG) != null;
  }

  /// Does the TLS handshake on a connected socket.
  SSLSocket handshake(Socket socket, InetSocketAddress address) throws IOException {
    SSLSocket secured =
        (SSLSocket)
            Objects.requireNonNull(tls)
                .getSocketFactory()
                .createSocket(socket, address.getHostString(), address.getPort(), true);
    var parameters = secured.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(hostVerification());
    secured.setSSLParameters(parameters);
    secured.startHandshake();
    return secured;
  }

  /// The value of HTTP's `Authorization` header; null without a password or token.
  public @Nullable String authorization() {
    if (jaas == null) {
      return null;
    }
    if (mechanism().equals(OAUTHBEARER)) {
      return "Bearer " + token(jaas);
    }
    String login = user() + ":" + ProfileLogin.option(jaas, "password");
    return "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
  }

  private String token(JaasContext context) {
    try {
      LoginManager login =
          LoginManager.acquireLoginManager(
              context, OAUTHBEARER, OAuthBearerRefreshingLogin.class, values);
      try {
        return login
            .subject()
            .getPrivateCredentials(OAuthBearerToken.class)
            .iterator()
            .next()
            .value();
      } finally {
        login.release();
      }
    } catch (LoginException | KafkaException e) {
      throw new RemoteException(
          "profile " + file + ": no token was issued: " + reasons(e), Kind.UNAUTHENTICATED);
    }
  }
}
