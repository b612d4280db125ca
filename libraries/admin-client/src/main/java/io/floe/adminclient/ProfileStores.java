package io.floe.adminclient;

import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.UnrecoverableKeyException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;

/// Loads the key store and the trust store of a profile with Kafka's classes, and finds the line
/// that is to blame if one is unusable.
///
/// Errors: [RemoteException].
final class ProfileStores {
  private static final String TRUST = "ssl.truststore.";
  private static final String KEYS = "ssl.keystore.";
  private static final String KEY_PASSWORD = "ssl.key.password";

  private ProfileStores() {}

  /// @param values as Kafka has parsed them
  static SSLContext load(ProfileFile file, Map<String, ?> values) {
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(values);
      requireCertificate(file, factory.truststore());
      return factory.sslContext();
    } catch (KafkaException | KeyStoreException e) {
      throw explain(file, loadsWithoutKeys(values) ? KEYS : TRUST, e);
    }
  }

  private static boolean loadsWithoutKeys(Map<String, ?> values) {
    Map<String, ?> trustOnly = new HashMap<>(values);
    trustOnly.keySet().removeIf(key -> key.startsWith(KEYS) || key.equals(KEY_PASSWORD));
    try (DefaultSslEngineFactory factory = new DefaultSslEngineFactory()) {
      factory.configure(trustOnly);
      return true;
    } catch (KafkaException _) {
      return false;
    }
  }

  /// The handshake would fail later, without a hint at the store.
  private static void requireCertificate(ProfileFile file, @Nullable KeyStore trusted)
      throws KeyStoreException {
    if (trusted != null && trusted.size() == 0) {
      throw file.invalid(
          TRUST + "location",
          "the trust store shows no certificate; "
              + (file.values().containsKey(TRUST + "password")
                  ? "add the CA's with keytool -importcert, or set ssl.truststore.type=PEM and name"
                      + " its PEM file"
                  : "a PKCS12 store needs ssl.truststore.password"));
    }
  }

  private static RemoteException explain(ProfileFile file, String store, Exception failure) {
    String reasons = ProfileSecurity.reasons(failure);
    boolean isPassword =
        Stream.iterate((Throwable) failure, Objects::nonNull, Throwable::getCause)
            .limit(8)
            .anyMatch(UnrecoverableKeyException.class::isInstance);
    if (isPassword && reasons.contains("Failed to load")) {
      return file.invalid(store + "password", store + "password is wrong: " + reasons);
    }
    if (isPassword) {
      return file.invalid(
          file.values().containsKey(KEY_PASSWORD) ? KEY_PASSWORD : KEYS + "password",
          "the key in the key store has another password; set " + KEY_PASSWORD + " to it");
    }
    if (reasons.matches("(?s).*(Invalid keystore format|toDerInputStream|Tag number|DerValue).*")) {
      return file.invalid(
          store + "location",
          "%s; the file is no JKS or PKCS12 store; for a PEM file set %stype=PEM"
              .formatted(reasons, store));
    }
    String named =
        Stream.of("type", "location", "certificates", "key", "password")
            .map(store::concat)
            .filter(file.values()::containsKey)
            .filter(key -> !key.endsWith("type") || reasons.contains(" not found"))
            .findFirst()
            .orElse(Profile.PROTOCOL);
    if (reasons.contains("Invalid PEM keystore")) {
      return file.invalid(
          named,
          reasons
              + "; as for Kafka's clients, the key must be PKCS#8 (BEGIN PRIVATE KEY), with "
              + KEY_PASSWORD
              + " only if it is encrypted; convert another with openssl pkcs8 -topk8 -nocrypt");
    }
    return file.invalid(named, reasons);
  }
}
