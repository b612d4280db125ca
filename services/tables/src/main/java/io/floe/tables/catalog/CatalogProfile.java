package io.floe.tables.catalog;

import static java.util.Objects.requireNonNull;

import io.floe.model.TextEncoding;
import io.floe.tables.host.TableFailures;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.iceberg.catalog.Namespace;
import org.jspecify.annotations.Nullable;

/// A file in `floe.tables.profiles-dir`, with the properties of Iceberg's REST client.
///
/// Errors: `TableException`, which quotes no value.
record CatalogProfile(String name, Map<String, String> values) {
  private static final String NAMESPACE = "floe.namespace";
  private static final String MAINTENANCE = "floe.maintenance";
  private static final String AUTH_TYPE = "rest.auth.type";
  private static final Pattern KNOWN =
      Pattern.compile(
          "uri|warehouse|prefix|token|credential|scope|audience|resource|oauth2-server-uri"
              + "|token-(refresh|exchange)-enabled|header\\..+|rest\\.auth\\.(type|basic\\.(username|password))"
              + "|rest\\.client\\.((connection|socket)-timeout-ms|proxy\\.(hostname|port|username|password))"
              + "|floe\\.(namespace|maintenance)");
  private static final Pattern SECRET = Pattern.compile("token|credential|header\\..+|.*password");
  private static final Map<String, String> CHOICES =
      Map.of(AUTH_TYPE, "none|basic|oauth2", MAINTENANCE, "true|false");

  static CatalogProfile load(@Nullable Path directory, String name) {
    if (directory == null) {
      throw TableFailures.unavailable(
          "floe.table.catalog needs floe.tables.profiles-dir on every node");
    }
    Path file = directory.resolve(name + ".properties");
    Properties read = new Properties();
    try {
      read.load(new StringReader(TextEncoding.decodeProperties(Files.readAllBytes(file))));
    } catch (NoSuchFileException _) {
      throw TableFailures.unavailable("there is no catalog profile " + file);
    } catch (CharacterCodingException _) {
      throw TableFailures.unavailable(file + " is not valid text; save it as UTF-8");
    } catch (IOException | IllegalArgumentException e) {
      throw TableFailures.unavailable("cannot read " + file + " as properties: " + e);
    }
    Map<String, String> values = new TreeMap<>();
    for (String key : read.stringPropertyNames()) {
      String value = read.getProperty(key).strip();
      if (!KNOWN.matcher(key).matches()) {
        // A line without a value may be the rest of a wrapped secret.
        throw TableFailures.unavailable(
            file
                + (value.matches("=*")
                    ? " has a line without a value"
                    : " has the unsupported property " + key));
      }
      String choices = CHOICES.get(key);
      if (choices != null && !value.matches(choices)) {
        throw TableFailures.unavailable(file + ": " + key + " must be " + choices);
      }
      values.put(key, value);
    }
    if (!values.getOrDefault("uri", "").matches("https?://[^\\s@?#]+")) {
      throw TableFailures.unavailable(
          file + " must set uri to http[s]://HOST[:PORT][/PATH], without a user or query");
    }
    return new CatalogProfile(name, values);
  }

  String uri() {
    return requireNonNull(values.get("uri"));
  }

  Namespace namespace() {
    return Namespace.of(values.getOrDefault(NAMESPACE, "floe").split("\\.", -1));
  }

  boolean needsMaintenance() {
    return !"false".equals(values.get(MAINTENANCE));
  }

  Map<String, String> clientProperties() {
    Map<String, String> all = new HashMap<>();
    all.put("rest.client.connection-timeout-ms", "5000");
    all.put("rest.client.socket-timeout-ms", "30000");
    all.put("rest.client.max-retries", "1");
    all.put("rest-metrics-reporting-enabled", "false");
    if (values.containsKey("token") || values.containsKey("credential")) {
      all.put(AUTH_TYPE, "oauth2");
    } else if (values.containsKey("rest.auth.basic.username")) {
      all.put(AUTH_TYPE, "basic");
    }
    all.putAll(values);
    return all;
  }

  /// A server may quote a secret that it refuses.
  String redact(String message) {
    String text = message;
    for (Map.Entry<String, String> each : values.entrySet()) {
      String secret = each.getValue().replaceFirst("^[^: ]*[: ]", "");
      if (SECRET.matcher(each.getKey()).matches() && !secret.isEmpty()) {
        text = text.replace(secret, "[hidden]");
      }
    }
    return text;
  }

  @Override
  public String toString() {
    return name;
  }
}
