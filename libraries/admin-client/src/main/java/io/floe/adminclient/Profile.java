package io.floe.adminclient;

import io.floe.model.Spelling;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.config.SaslConfigs;
import org.jspecify.annotations.Nullable;

/// How a tool connects and logs in: the connection settings of a Kafka properties file.
///
/// Errors: [RemoteException] of kind INVALID. Its message names the file and the line, and quotes
/// no secret.
public final class Profile {
  static final String PROTOCOL = "security.protocol";

  private static final int UNKNOWN_KEYS_SHOWN = 5;
  private static final List<String> PROTOCOLS =
      List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final Pattern CONNECTION_KEY =
      Pattern.compile(
          "(security|ssl|sasl)\\..*|config\\.providers.*|bootstrap\\.servers"
              + "|client\\.(id|dns\\.lookup)");
  private static final Pattern LIBRDKAFKA_KEY =
      Pattern.compile(
          "sasl\\.(username|password|mechanisms)|ssl\\.(ca|certificate|key)\\.location");

  /// Plaintext, without a login.
  public static final Profile NONE = new Profile(null, Map.of(), null);

  private final @Nullable Path file;
  private final Map<String, String> settings;
  private final @Nullable ProfileSecurity security;

  private Profile(
      @Nullable Path file, Map<String, String> settings, @Nullable ProfileSecurity security) {
    this.file = file;
    this.settings = Map.copyOf(settings);
    this.security = security;
  }

  /// Reads a profile, and the stores and keys that it names.
  public static Profile load(Path path) {
    return load(path, _ -> {});
  }

  /// As [#load(Path)].
  ///
  /// @param onWarning gets what the file sets in vain, even if it is then refused: a misspelled key
  ///   is often the cause
  public static Profile load(Path path, Consumer<String> onWarning) {
    ProfileFile file = ProfileFile.read(path);
    Map<String, String> settings = connectionSettings(file, onWarning);
    if (settings.isEmpty()) {
      throw file.invalid("it has no connection settings, such as " + PROTOCOL);
    }
    String protocol = settings.getOrDefault(PROTOCOL, "PLAINTEXT").toUpperCase(Locale.ROOT);
    if (!PROTOCOLS.contains(protocol)) {
      throw file.invalid(
          PROTOCOL,
          "%s must be one of %s, without quotes or a comment"
              .formatted(PROTOCOL, String.join(", ", PROTOCOLS)));
    }
    boolean usesTls = protocol.endsWith("SSL");
    boolean usesSasl = protocol.startsWith("SASL");
    if (!usesSasl && settings.containsKey(SaslConfigs.SASL_JAAS_CONFIG)) {
      onWarning.accept(
          file.at(
              SaslConfigs.SASL_JAAS_CONFIG,
              "the login is ignored, because " + PROTOCOL + " is " + protocol));
    }
    return new Profile(
        path,
        settings,
        usesTls || usesSasl ? new ProfileSecurity(file, settings, usesTls, usesSasl) : null);
  }

  private static Map<String, String> connectionSettings(
      ProfileFile file, Consumer<String> onWarning) {
    SortedSet<String> known = new TreeSet<>(ProducerConfig.configNames());
    known.addAll(ConsumerConfig.configNames());
    known.addAll(AdminClientConfig.configNames());
    Map<String, String> settings = new TreeMap<>();
    List<String> ignored = new ArrayList<>();
    int unknown = 0;
    for (String key : file.values().keySet()) {
      if (LIBRDKAFKA_KEY.matcher(key).matches()) {
        throw file.invalid(
            key,
            key
                + " is a setting of kcat and librdkafka; give a file in the format of Kafka's Java"
                + " clients, such as admin.properties");
      }
      // Unknown ones too, since a plugin may read them.
      if (CONNECTION_KEY.matcher(key).matches()) {
        settings.put(key, file.values().get(key));
      } else if (known.contains(key)) {
        ignored.add(key);
      }
      if (!known.contains(key)
          && !key.startsWith("config.providers.")
          && ++unknown <= UNKNOWN_KEYS_SHOWN) {
        // The name is not quoted, because it may be a secret on a line of its own.
        String suggestion = Spelling.suggestion(key.toLowerCase(Locale.ROOT), known);
        onWarning.accept(file.at(key, "Kafka's clients have no such setting" + suggestion));
      }
    }
    if (unknown > UNKNOWN_KEYS_SHOWN) {
      onWarning.accept("%d more lines are no settings".formatted(unknown - UNKNOWN_KEYS_SHOWN));
    }
    if (!ignored.isEmpty()) {
      onWarning.accept("only connection settings apply; ignored: " + String.join(", ", ignored));
    }
    return settings;
  }

  /// Null for [#NONE].
  public @Nullable Path file() {
    return file;
  }

  public @Nullable String bootstrapServers() {
    return settings.get("bootstrap.servers");
  }

  /// The host of the first bootstrap server, if there is one.
  public @Nullable String firstHost() {
    String servers = bootstrapServers();
    return servers == null
        ? null
        : BootstrapServers.parse(servers, this).addresses().getFirst().host();
  }

  public boolean usesTls() {
    return security != null && security.usesTls();
  }

  public boolean usesSasl() {
    return security != null && security.usesSasl();
  }

  /// Null for a plaintext profile without a login.
  public @Nullable ProfileSecurity security() {
    return security;
  }

  /// The settings by which a client trusts the nodes, without those that identify its user.
  public SortedMap<String, String> trust() {
    SortedMap<String, String> trust = new TreeMap<>(settings);
    trust.keySet().removeIf(key -> !key.matches("ssl\\.(truststore|endpoint)\\..*"));
    trust.computeIfPresent(
        "ssl.truststore.location", (_, path) -> Path.of(path).toAbsolutePath().toString());
    return trust;
  }

  /// For a Kafka client.
  Map<String, String> settings() {
    return security == null ? settings : security.settings();
  }
}
