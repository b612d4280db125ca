package io.floe.security.setup;

import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/// The text of client profiles. One in Kafka's Java format holds its certificates itself, so that
/// it can be copied anywhere. kcat reads only short lines, so its profile names files.
public final class ClientProfiles {
  static final String ADMIN_JAVA_FILE = "admin.properties";
  static final String ADMIN_KCAT_FILE = "admin.kcat.conf";

  private static final String MECHANISM = "SCRAM-SHA-512";

  private ClientProfiles() {}

  /// The settings by which a Java client trusts the nodes.
  public static Map<String, String> trust(String caPem) {
    Map<String, String> trust = new LinkedHashMap<>();
    trust.put("ssl.truststore.type", "PEM");
    trust.put("ssl.truststore.certificates", caPem);
    return trust;
  }

  /// For a user with a password.
  ///
  /// @param protocol `SASL_SSL` or `SASL_PLAINTEXT`
  public static String java(
      String bootstrap, String protocol, Map<String, String> trust, String user, String password) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("bootstrap.servers", bootstrap);
    settings.put("security.protocol", protocol);
    settings.put("sasl.mechanism", MECHANISM);
    settings.put(
        "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%s;"
            .formatted(quoted(user), quoted(password)));
    settings.putAll(trust);
    return properties(settings);
  }

  /// For a client with a certificate.
  static String java(CertificateAuthority authority, CertificateAuthority.Issued client) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("security.protocol", "SSL");
    settings.putAll(trust(authority.pem()));
    settings.put("ssl.keystore.type", "PEM");
    settings.put("ssl.keystore.certificate.chain", CertificateAuthority.pem(client.certificate()));
    settings.put("ssl.keystore.key", client.keyPem());
    return properties(settings);
  }

  /// For a user with a password, over TLS.
  static String java(String bootstrap, String caPem, String user, String password) {
    return java(bootstrap, "SASL_SSL", trust(caPem), user, password);
  }

  static String kcat(String bootstrap, Path caFile, String user, String password) {
    return """
        # For kcat -F. Keep it secret.
        bootstrap.servers=%s
        security.protocol=SASL_SSL
        sasl.mechanisms=%s
        sasl.username=%s
        sasl.password=%s
        ssl.ca.location=%s
        ssl.endpoint.identification.algorithm=https
        """
        .formatted(bootstrap, MECHANISM, user, password, caFile.toAbsolutePath().normalize());
  }

  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }

  /// `Properties.store` would escape every `:` and `=`, which makes a profile hard to edit.
  private static String properties(Map<String, String> settings) {
    return settings.entrySet().stream()
        .map(each -> each.getKey() + "=" + escaped(each.getValue().strip()) + "\n")
        .collect(
            Collectors.joining(
                "", "# For floe --profile, and Kafka's tools and clients. Keep it secret.\n", ""));
  }

  private static String escaped(String value) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < value.length(); i++) {
      char c = value.charAt(i);
      switch (c) {
        case '\\' -> text.append("\\\\");
        case '\n' -> text.append("\\n\\\n  ");
        default -> text.append(c < ' ' || c > '~' ? "\\u%04x".formatted((int) c) : c);
      }
    }
    return text.toString();
  }
}
