package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.PASSWORD;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.security.plain.PlainLoginModule;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's Java clients of a [SecuredGateway], and their settings.
public final class SecuredClients {
  private SecuredClients() {}

  /// Presents the token in the JAAS option `token`.
  public static final class FixedToken implements AuthenticateCallbackHandler {
    private String token = "";

    @Override
    public void configure(Map<String, ?> configs, String name, List<AppConfigurationEntry> jaas) {
      token = String.valueOf(jaas.getFirst().getOptions().get("token"));
    }

    @Override
    public void handle(Callback[] callbacks) {
      if (callbacks[0] instanceof OAuthBearerTokenCallback callback) {
        long now = System.currentTimeMillis();
        callback.token(new BasicOAuthBearerToken(token, Set.of(), now + 3_600_000, "any", now));
      }
    }

    @Override
    public void close() {}
  }

  private static Map<String, Object> base(SecuredGateway node, String listener, String protocol) {
    return new HashMap<>(
        Map.of(
            "bootstrap.servers",
            "127.0.0.1:" + node.port(listener),
            "enable.metrics.push",
            false,
            "security.protocol",
            protocol,
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            node.caFile().toString()));
  }

  static Map<String, Object> password(
      SecuredGateway node, String listener, String mechanism, String user, String password) {
    Map<String, Object> settings =
        base(node, listener, listener.equals(SecuredGateway.SASL) ? "SASL_PLAINTEXT" : "SASL_SSL");
    Class<?> module = mechanism.equals("PLAIN") ? PlainLoginModule.class : ScramLoginModule.class;
    settings.put("sasl.mechanism", mechanism);
    settings.put(
        "sasl.jaas.config",
        "%s required username=\"%s\" password=\"%s\";".formatted(module.getName(), user, password));
    return settings;
  }

  static Map<String, Object> scram(SecuredGateway node, String user) {
    return password(node, SecuredGateway.SASL_TLS, "SCRAM-SHA-512", user, PASSWORD);
  }

  static Map<String, Object> token(SecuredGateway node, String token) {
    Map<String, Object> settings = base(node, SecuredGateway.SASL_TLS, "SASL_SSL");
    settings.put("sasl.mechanism", "OAUTHBEARER");
    settings.put("sasl.login.callback.handler.class", FixedToken.class);
    settings.put(
        "sasl.jaas.config",
        "%s required token=\"%s\";".formatted(OAuthBearerLoginModule.class.getName(), token));
    return settings;
  }

  static Map<String, Object> certificate(SecuredGateway node, TlsFiles files) throws IOException {
    Map<String, Object> settings = base(node, SecuredGateway.CERTIFICATE, "SSL");
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.key", Files.readString(Objects.requireNonNull(files.key())));
    settings.put(
        "ssl.keystore.certificate.chain",
        Files.readString(Objects.requireNonNull(files.certificate())));
    return settings;
  }

  static KafkaProducer<String, String> producer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  static KafkaConsumer<String, String> consumer(Map<String, Object> settings, String topic) {
    KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    consumer.assign(List.of(new TopicPartition(topic, 0)));
    consumer.seekToBeginning(List.of());
    return consumer;
  }

  /// The values of a topic with one partition.
  static List<String> readAll(Map<String, Object> settings, String topic) {
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(settings, topic)) {
      long end = consumer.endOffsets(consumer.assignment()).values().iterator().next();
      while (values.size() < end) {
        consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
      }
      assertThat(values).hasSize((int) end);
    }
    return values;
  }
}
