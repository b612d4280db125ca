package io.floe.security.settings;

import com.typesafe.config.Config;
import io.floe.api.tls.TlsFiles;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The section `floe.security`; `reference.conf` explains each key.
///
/// @param tls of the client listeners; null if no certificate is set
/// @param cluster between nodes; null if no certificate is set
/// @param oauth null if tokens are not accepted
/// @param firstUser null if none is set
public record SecuritySettings(
    boolean isEnabled,
    @Nullable TlsFiles tls,
    @Nullable TlsFiles cluster,
    Duration reloadInterval,
    Authentication authentication,
    @Nullable OAuth oauth,
    @Nullable FirstUser firstUser,
    Mode mode,
    Set<String> superUsers) {
  static final String SECTION = "floe.security";

  /// What ACLs do.
  public enum Mode {
    OFF,
    LOG,
    ENFORCE
  }

  /// The section `authentication`.
  ///
  /// @param sessionLifetime zero for no limit
  public record Authentication(
      List<String> mechanisms,
      String principalMappingRules,
      Duration sessionLifetime,
      Duration timeout,
      int frameBytesMax,
      int pendingMax,
      int pendingPerAddressMax,
      Duration failureDelay) {}

  /// The section `oauth`.
  public record OAuth(
      URI jwks,
      @Nullable Path authorities,
      String issuer,
      String audience,
      String principalClaim,
      Duration refreshInterval,
      Duration clockSkew) {}

  /// The section `first-user`.
  public record FirstUser(String name, Path passwordFile) {}

  /// Reads no file. Errors: [InvalidSettingsException].
  ///
  /// @param config resolved, with the section `floe`
  public static SecuritySettings of(Config config) {
    Config section = config.getConfig(SECTION);
    boolean isEnabled = section.getBoolean("enabled");
    Config login = section.getConfig("authentication");
    Config oauth = section.getConfig("oauth");
    Path password = path(section, "first-user.password-file");
    String mode = section.getString("authorization.mode");
    return new SecuritySettings(
        isEnabled,
        files(section.getConfig("tls"), "client-ca-file"),
        files(section.getConfig("cluster"), "ca-file"),
        section.getDuration("reload-interval"),
        new Authentication(
            login.getStringList("mechanisms"),
            login.getString("principal-mapping-rules"),
            login.getDuration("session-lifetime"),
            login.getDuration("timeout"),
            Math.toIntExact(login.getBytes("frame-bytes-max")),
            login.getInt("pending-max"),
            login.getInt("pending-per-address-max"),
            login.getDuration("failure-delay")),
        oauth.getString("jwks-url").isEmpty()
            ? null
            : new OAuth(
                URI.create(oauth.getString("jwks-url")),
                path(oauth, "ca-file"),
                oauth.getString("issuer"),
                oauth.getString("audience"),
                oauth.getString("principal-claim"),
                oauth.getDuration("refresh-interval"),
                oauth.getDuration("clock-skew")),
        password == null ? null : new FirstUser(section.getString("first-user.name"), password),
        mode.equals("auto")
            ? (isEnabled ? Mode.ENFORCE : Mode.OFF)
            : Mode.valueOf(mode.toUpperCase(Locale.ROOT)),
        Set.copyOf(section.getStringList("authorization.super-users")));
  }

  private static @Nullable TlsFiles files(Config section, String authoritiesKey) {
    Path certificate = path(section, "certificate-file");
    return certificate == null
        ? null
        : new TlsFiles(certificate, path(section, "key-file"), path(section, authoritiesKey));
  }

  static @Nullable Path path(Config section, String key) {
    String value = section.getString(key);
    return value.isEmpty() ? null : Path.of(value);
  }
}
