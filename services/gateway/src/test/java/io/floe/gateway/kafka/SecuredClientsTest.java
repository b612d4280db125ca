package io.floe.gateway.kafka;

import static io.floe.gateway.kafka.SecuredGateway.CERTIFICATE;
import static io.floe.gateway.kafka.SecuredGateway.PASSWORD;
import static io.floe.gateway.kafka.SecuredGateway.SASL;
import static io.floe.gateway.kafka.SecuredGateway.SASL_TLS;
import static io.floe.gateway.kafka.SecuredGateway.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.contentOf;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import io.floe.api.tls.TlsFiles;
import io.floe.model.security.QuotaKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/// Kafka's Java clients and kcat on secured listeners.
@Tag("full")
final class SecuredClientsTest {
  private static final String MARKER = "marker-record-0815";
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Path KCAT = Path.of("/usr/bin/kcat");
  private static SecuredGateway node;
  private static int topics;

  private String topic;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node =
        new SecuredGateway(
            directory, "floe.gateway { send-buffer = 8KiB, listeners.outside.listen-port = 0 }");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @BeforeEach
  void createTopic() {
    node.audited.clear();
    topic = "t" + topics++;
    node.createTopic(topic);
  }

  /// The large record takes many TLS records, and does not fit into the socket's buffer.
  private void assertRoundTrip(Map<String, Object> settings) throws Exception {
    List<String> values = List.of(MARKER, (MARKER + topic).repeat(30_000));
    try (KafkaProducer<String, String> producer = SecuredClients.producer(settings)) {
      for (String value : values) {
        producer.send(new ProducerRecord<>(topic, value)).get();
      }
    }
    assertThat(SecuredClients.readAll(settings, topic)).endsWith(values.get(0), values.get(1));
  }

  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT, SCRAM-SHA-256, TLSv1.3",
    "PLAINTEXT, SCRAM-SHA-512, TLSv1.2",
    "PLAINTEXT, PLAIN, TLSv1.3",
    "SASL, SCRAM-SHA-256, TLSv1.3",
    "SASL, SCRAM-SHA-512, TLSv1.3"
  })
  void javaClientsLogInWithAPassword(String listener, String mechanism, String tls)
      throws Exception {
    Map<String, Object> settings =
        SecuredClients.password(node, listener, mechanism, USER, PASSWORD);
    settings.put("ssl.enabled.protocols", tls);
    assertRoundTrip(settings);
    assertThat(node.audited).isNotEmpty().allMatch(each -> each.endsWith("alice " + mechanism));
  }

  @Test
  void javaClientsLogInWithATokenOrACertificate() throws Exception {
    assertRoundTrip(SecuredClients.token(node, node.token("tom", "floe", HOUR)));
    node.awaitAudited("kafka User:tom OAUTHBEARER");
    assertRoundTrip(
        SecuredClients.certificate(node, node.issue(node.secrets.clientAuthority(), "eve", HOUR)));
    node.awaitAudited("kafka:CERTIFICATE User:CN=eve certificate");
  }

  private static void assertRefused(Map<String, Object> settings, String why) {
    try (Admin admin = Admin.create(settings)) {
      assertThatThrownBy(() -> admin.listTopics().names().get())
          .cause()
          .isInstanceOf(SaslAuthenticationException.class)
          .hasMessageContaining(why);
    }
  }

  @Test
  void aWrongPasswordAndAnUnknownUserLookAlike() throws Exception {
    for (String mechanism : List.of("SCRAM-SHA-256", "PLAIN")) {
      for (String user : List.of(USER, "nobody")) {
        assertRefused(
            SecuredClients.password(node, SASL_TLS, mechanism, user, "wrong"),
            "Authentication failed: the user name or the password is wrong");
        node.awaitAudited("User:" + user + " " + mechanism + ": the user name or the password");
      }
    }
  }

  @Test
  void noRecordOrPasswordIsVisibleInTlsTraffic() throws Exception {
    String plaintext = trafficOf(SASL, "SCRAM-SHA-512");
    assertThat(List.of(MARKER, PASSWORD)).filteredOn(plaintext::contains).containsExactly(MARKER);
    String encrypted = trafficOf("OUTSIDE", "PLAIN");
    assertThat(encrypted.length()).isGreaterThan(1_000_000);
    assertThat(List.of(MARKER, PASSWORD)).noneMatch(encrypted::contains);
  }

  private String trafficOf(String listener, String mechanism) throws Exception {
    try (RecordingProxy proxy = new RecordingProxy(node.port(listener))) {
      node.advertise(Map.of(listener, proxy.port()));
      Map<String, Object> settings =
          SecuredClients.password(node, listener, mechanism, USER, PASSWORD);
      settings.put("bootstrap.servers", "127.0.0.1:" + proxy.port());
      assertRoundTrip(settings);
      return proxy.traffic();
    } finally {
      node.advertise(Map.of());
    }
  }

  @Test
  void noPasswordOrTokenIsLoggedAtAnyLevel() throws Exception {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    Level before = root.getLevel();
    var console = root.getAppender("STDOUT");
    List<String> ofNode = new CopyOnWriteArrayList<>();
    AppenderBase<ILoggingEvent> events =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getThreadName().startsWith("floe")) {
              ofNode.add(
                  event.getFormattedMessage()
                      + event.getKeyValuePairs()
                      + ThrowableProxyUtil.asString(event.getThrowableProxy()));
            }
          }
        };
    events.start();
    root.detachAppender(console);
    root.addAppender(events);
    root.setLevel(Level.TRACE);
    String token = node.token("tom", "other", HOUR);
    try {
      node.logIn(USER).close();
      assertRefused(SecuredClients.password(node, SASL_TLS, "PLAIN", "x", PASSWORD), "wrong");
      assertRefused(SecuredClients.token(node, token), "audience");
      for (String mechanism : List.of("PLAIN", "SCRAM-SHA-256", "OAUTHBEARER")) {
        try (RawClient client = node.connect(SASL_TLS)) {
          SecuredGateway.authenticate(client, mechanism, SecuredGateway.plain("", PASSWORD));
        }
      }
    } finally {
      root.setLevel(before);
      root.detachAppender(events);
      root.addAppender(console);
    }
    assertThat(ofNode)
        .isNotEmpty()
        .noneMatch(text -> text.contains(PASSWORD) || text.contains(token));
    assertThat(node.audited).noneMatch(text -> text.contains(PASSWORD) || text.contains(token));
  }

  @Test
  void javaClientsSeeThrottleTimesAndLoseNothing() throws Exception {
    node.createUser("limited");
    node.limit("limited", QuotaKind.PRODUCE_BYTES, 100_000);
    node.limit("limited", QuotaKind.FETCH_BYTES, 100_000);
    Map<String, Object> settings = SecuredClients.scram(node, "limited");
    try (KafkaProducer<String, String> producer = SecuredClients.producer(settings)) {
      // The first record exceeds the burst, however slow the machine is.
      var _ = producer.send(new ProducerRecord<>(topic, "v".repeat(120_000)));
      for (int i = 0; i < 4; i++) {
        var _ = producer.send(new ProducerRecord<>(topic, "v".repeat(20_000)));
      }
      producer.flush();
      assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isPositive();
    }
    try (KafkaConsumer<String, String> consumer = SecuredClients.consumer(settings, topic)) {
      List<Integer> fetched = new ArrayList<>();
      while (fetched.stream().mapToInt(count -> count).sum() < 5) {
        fetched.add(consumer.poll(Duration.ofMillis(100)).count());
      }
      assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isPositive();
      assertThat(metric(consumer.metrics(), "fetch-size-max")).isLessThan(121_000);
    }
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.values().stream()
        .filter(metric -> metric.metricName().name().equals(name))
        .mapToDouble(metric -> (Double) metric.metricValue())
        .max()
        .orElseThrow();
  }

  /// Its output and errors.
  private String kcat(String listener, List<String> settings, String... arguments)
      throws Exception {
    Process process = startKcat(listener, settings, arguments);
    boolean isDone = process.waitFor(60, TimeUnit.SECONDS);
    process.destroyForcibly().waitFor();
    assertThat(isDone).as("kcat hangs: " + kcatOutput()).isTrue();
    return kcatOutput();
  }

  /// A refused kcat reconnects until its timeout, so it is stopped once it has printed the reason.
  private void assertKcatIsRefused(List<String> settings, String reason) throws Exception {
    Process process = startKcat(SASL_TLS, settings, "-C");
    try {
      SecuredGateway.await(() -> !process.isAlive() || kcatOutput().contains(reason));
    } finally {
      process.destroyForcibly().waitFor();
    }
    assertThat(kcatOutput()).contains(reason);
  }

  private String kcatOutput() {
    return contentOf(node.directory.resolve("kcat.out").toFile());
  }

  private Process startKcat(String listener, List<String> settings, String... arguments)
      throws Exception {
    assumeTrue(Files.isExecutable(KCAT), "kcat is not installed (package kcat)");
    List<String> command =
        new ArrayList<>(List.of(KCAT.toString(), "-b", "127.0.0.1:" + node.port(listener)));
    Stream.concat(settings.stream(), Stream.of("ssl.ca.location=" + node.caFile()))
        .forEach(setting -> command.addAll(List.of("-X", setting)));
    // By default, kcat waits only 5 s for metadata.
    command.addAll(List.of("-t", topic, "-m", "50"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command)
        .redirectInput(Files.writeString(node.directory.resolve("kcat.in"), MARKER).toFile())
        .redirectErrorStream(true)
        .redirectOutput(node.directory.resolve("kcat.out").toFile())
        .start();
  }

  private void assertKcatRoundTrip(String listener, List<String> settings) throws Exception {
    assertThat(kcat(listener, settings, "-P")).isEmpty();
    assertThat(kcat(listener, settings, "-C", "-c1", "-q")).isEqualTo(MARKER + "\n");
  }

  private static List<String> kcatPassword(String listener, String mechanism, String password) {
    return List.of(
        "security.protocol=" + (listener.equals(SASL) ? "SASL_PLAINTEXT" : "SASL_SSL"),
        "sasl.mechanisms=" + mechanism,
        "sasl.username=" + USER,
        "sasl.password=" + password);
  }

  @ParameterizedTest
  @CsvSource({
    "PLAINTEXT, SCRAM-SHA-256",
    "PLAINTEXT, SCRAM-SHA-512",
    "PLAINTEXT, PLAIN",
    "SASL, SCRAM-SHA-256",
    "SASL, SCRAM-SHA-512"
  })
  void kcatLogsInWithAPassword(String listener, String mechanism) throws Exception {
    assertKcatRoundTrip(listener, kcatPassword(listener, mechanism, PASSWORD));
  }

  @Test
  void kcatLogsInWithACertificate() throws Exception {
    TlsFiles files = node.issue(node.secrets.clientAuthority(), "eve", HOUR);
    assertKcatRoundTrip(
        CERTIFICATE,
        List.of(
            "security.protocol=SSL",
            "ssl.certificate.location=" + files.certificate(),
            "ssl.key.location=" + files.key()));
  }

  /// kcat can make only unsigned tokens.
  @Test
  void kcatIsToldWhyItIsRefused() throws Exception {
    assertKcatIsRefused(
        kcatPassword(SASL_TLS, "SCRAM-SHA-512", "wrong"), "the user name or the password is wrong");
    List<String> unsigned =
        List.of(
            "security.protocol=SASL_SSL",
            "sasl.mechanisms=OAUTHBEARER",
            "enable.sasl.oauthbearer.unsecure.jwt=true",
            "sasl.oauthbearer.config=principal=admin");
    assertKcatIsRefused(unsigned, "is not signed");
  }
}
