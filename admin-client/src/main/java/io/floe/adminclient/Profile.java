package io.floe.adminclient;

import io.floe.adminclient.RemoteException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.jspecify.annotations.Nullable;

/// How a tool connects and logs in: the connection settings of a Kafka properties file.
///
/// Errors: [RemoteException] of kind INVALID. Its message names the file and quotes no secret.
public final class Profile {
  private static final int BYTES_MAX = 1 << 20;
  private static final String PROTOCOL = "security.protocol";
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
  public static final Profile NONE = new Profile(null, Map.of(), List.of());

  private final @Nullable Path file;
  private final Map<String, String> settings;
  private final List<String> unused;
  private final @Nullable ProfileSecurity security;

  private Profile(@Nullable Path file, Map<String, String> settings, List<String> unused) {
    this.file = file;
    this.settings = Map.copyOf(settings);
    this.unused = List.copyOf(unused);
    String protocol = settings.getOrDefault(PROTOCOL, "PLAINTEXT").toUpperCase(Locale.ROOT);
    if (file != null && !PROTOCOLS.contains(protocol)) {
      throw invalid(file, PROTOCOL + " must be one of " + String.join(", ", PROTOCOLS));
    }
    this.security =
        file == null || protocol.equals("PLAINTEXT")
            ? null
            : new ProfileSecurity(
                file, settings, protocol.endsWith("SSL"), protocol.startsWith("SASL"));
  }

  /// Reads a profile, and the stores and keys that it names.
  public static Profile load(Path file) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text(file)));
    } catch (IOException | IllegalArgumentException _) {
      throw invalid(file, "it is not a properties file: a \\u escape is malformed");
    }
    Map<String, String> settings = new TreeMap<>();
    List<String> unused = new ArrayList<>();
    for (String key : new TreeSet<>(properties.stringPropertyNames())) {
      if (LIBRDKAFKA_KEY.matcher(key).matches()) {
        throw invalid(
            file,
            key
                + " is a setting of kcat and librdkafka; give a file in the format of Kafka's Java"
                + " clients, such as admin.properties");
      } else if (CONNECTION_KEY.matcher(key).matches()) {
        settings.put(key, properties.getProperty(key).strip());
      } else {
        // Any other name may be a secret on a line of its own.
        boolean isKnown =
            ProducerConfig.configNames().contains(key)
                || ConsumerConfig.configNames().contains(key);
        unused.add(isKnown ? key : "a line that is not a Kafka setting");
      }
    }
    if (settings.isEmpty()) {
      throw invalid(file, "it has no connection settings, such as " + PROTOCOL);
    }
    return new Profile(file, settings, unused.stream().distinct().toList());
  }

  /// Kafka's tools read ISO 8859-1. Editors write UTF-8, which is therefore tried first.
  private static String text(Path file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(file)) {
      bytes = in.readNBytes(BYTES_MAX + 1);
    } catch (NoSuchFileException _) {
      throw invalid(file, "there is no such file");
    } catch (AccessDeniedException _) {
      throw invalid(file, "permission denied to user " + System.getProperty("user.name"));
    } catch (IOException e) {
      throw invalid(file, "it cannot be read: " + e.getMessage());
    }
    if (bytes.length > BYTES_MAX) {
      throw invalid(file, "it is larger than 1 MiB");
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return text.startsWith("\ufeff") ? text.substring(1) : text;
    } catch (CharacterCodingException _) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  static RemoteException invalid(Path file, String problem) {
    return new RemoteException("profile " + file + ": " + problem, Kind.INVALID);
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

  /// What the file sets besides the connection. A tool chooses those settings itself.
  public List<String> unused() {
    return unused;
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
