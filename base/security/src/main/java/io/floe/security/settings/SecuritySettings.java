package io.floe.security.settings;

import com.typesafe.config.Config;
import io.floe.api.security.Authenticator;
import io.floe.api.tls.TlsFiles;
import io.floe.model.InvalidSettingsException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The section `floe.security`; `reference.conf` explains each key.
///
/// @param tls of the client listeners; null if none of its files is set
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
    Set<String> superUsers,
    AuditSettings audit,
    Duration expiryWarning) {
  static final String SECTION = "floe.security";

  private static final Duration INTERVAL_MIN = Duration.ofMillis(10);
  private static final List<String> PASSWORD_MECHANISMS =
      List.of("SCRAM-SHA-512", "SCRAM-SHA-256", Authenticator.PLAIN);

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
  ///
  /// @param audience one, or several with commas between them; may be empty if
  ///   `allowsMissingAudience`
  /// @param isUsed whether a listener may take tokens
  public record OAuth(
      URI jwks,
      @Nullable Path authorities,
      String issuer,
      String audience,
      boolean allowsMissingAudience,
      String principalClaim,
      Duration refreshInterval,
      Duration clockSkew,
      boolean isUsed) {}

  /// The section `first-user`.
  public record FirstUser(String name, Path passwordFile) {}

  /// Reads no file. Errors: [InvalidSettingsException].
  ///
  /// @param config resolved, with the section `floe`
  public static SecuritySettings of(Config config) {
    SectionReader reader = reader(config);
    SecuritySettings settings = read(reader, config);
    reader.requireNoMistakes();
    return settings;
  }

  /// Reads on after a mistake, so that further ones can be found. The result must not be used for
  /// anything else if `mistakes` has grown.
  public static SecuritySettings read(Config config, List<String> mistakes) {
    SectionReader reader = reader(config);
    SecuritySettings settings = read(reader, config);
    mistakes.addAll(InvalidSettingsException.collect(reader::requireNoMistakes));
    return settings;
  }

  private static SectionReader reader(Config config) {
    return new SectionReader(SECTION, config.getConfig(SECTION));
  }

  private static SecuritySettings read(SectionReader reader, Config config) {
    boolean isEnabled = reader.flag("enabled");
    Path password = reader.path("first-user.password-file");
    List<String> superUsers = reader.principals("authorization.super-users");
    superUsers.forEach(each -> reader.checkPrincipal("authorization.super-users", each));
    String named = reader.choice("authorization.mode", List.of("auto", "off", "log", "enforce"));
    Mode mode =
        named.equals("auto")
            ? (isEnabled ? Mode.ENFORCE : Mode.OFF)
            : Mode.valueOf(named.toUpperCase(Locale.ROOT));
    return new SecuritySettings(
        isEnabled,
        readTls(reader),
        readCluster(reader),
        reader.duration("reload-interval", INTERVAL_MIN),
        readAuthentication(reader),
        readOAuth(
            reader,
            isEnabled || ListenerSecurity.anySets(config, "authentication", "credentials", "any")),
        password == null ? null : new FirstUser(reader.text("first-user.name"), password),
        mode,
        Set.copyOf(superUsers),
        AuditSettings.read(reader, isEnabled || mode != Mode.OFF),
        reader.duration("expiry-warning", Duration.ZERO));
  }

  private static @Nullable TlsFiles readTls(SectionReader reader) {
    TlsFiles own = keyPair(reader, "tls.");
    Path authorities = reader.path("tls.client-ca-file");
    if (own == null) {
      return authorities == null ? null : new TlsFiles(null, null, authorities);
    }
    return own.trusting(authorities);
  }

  /// The keys `certificate-file`, `key-file` and `key-password-file`; null unless the first two are
  /// set.
  static @Nullable TlsFiles keyPair(SectionReader reader, String prefix) {
    Path password = reader.path(prefix + "key-password-file");
    if (password != null && reader.text(prefix + "key-file").isEmpty()) {
      reader.mistake(prefix + "key-password-file is set, but " + prefix + "key-file is not");
    }
    if (!reader.hasAll(prefix + "certificate-file", prefix + "key-file")) {
      return null;
    }
    Path certificate = reader.path(prefix + "certificate-file");
    Path key = reader.path(prefix + "key-file");
    return certificate == null || key == null
        ? null
        : new TlsFiles(certificate, key, null, password);
  }

  private static @Nullable TlsFiles readCluster(SectionReader reader) {
    var _ = reader.hasAll("cluster.certificate-file", "cluster.key-file", "cluster.ca-file");
    TlsFiles own = keyPair(reader, "cluster.");
    Path authorities = reader.path("cluster.ca-file");
    return own == null || authorities == null ? null : own.trusting(authorities);
  }

  private static Authentication readAuthentication(SectionReader reader) {
    List<String> mechanisms = reader.texts("authentication.mechanisms");
    for (String name : mechanisms) {
      if (name.equals(Authenticator.OAUTHBEARER)) {
        reader.mistake(
            "authentication.mechanisms has OAUTHBEARER, which oauth.jwks-url switches on instead");
      } else if (!PASSWORD_MECHANISMS.contains(name)) {
        reader.mistake(
            "authentication.mechanisms has \"%s\", which is none of %s"
                .formatted(name, String.join(", ", PASSWORD_MECHANISMS)));
      }
    }
    Duration lifetime = reader.duration("authentication.session-lifetime", Duration.ZERO);
    if (!lifetime.isZero() && lifetime.toSeconds() < 1) {
      reader.mistake(
          "authentication.session-lifetime is %s, must be 0 or at least 1 s"
              .formatted(reader.text("authentication.session-lifetime")));
    }
    return new Authentication(
        mechanisms.stream().distinct().toList(),
        reader.text("authentication.principal-mapping-rules"),
        lifetime,
        reader.duration("authentication.timeout", INTERVAL_MIN, Duration.ofHours(1)),
        reader.bytes("authentication.frame-bytes-max", 1 << 10, 16 << 20),
        reader.number("authentication.pending-max", 1, 1_000_000),
        reader.number("authentication.pending-per-address-max", 1, 1_000_000),
        reader.duration("authentication.failure-delay", Duration.ZERO, Duration.ofMinutes(1)));
  }

  private static @Nullable OAuth readOAuth(SectionReader reader, boolean isUsed) {
    Path authorities = reader.path("oauth.ca-file");
    String claim = reader.text("oauth.principal-claim");
    if (claim.isEmpty()) {
      reader.mistake("oauth.principal-claim is empty");
    }
    Duration refresh = reader.duration("oauth.refresh-interval", INTERVAL_MIN);
    Duration skew = reader.duration("oauth.clock-skew", Duration.ZERO, Duration.ofHours(1));
    String url = reader.text("oauth.jwks-url");
    String audience = reader.text("oauth.audience");
    boolean allowsMissingAudience = reader.flag("oauth.allow-missing-audience");
    if (!audience.isEmpty()) {
      var _ = reader.hasAll("oauth.jwks-url", "oauth.issuer", "oauth.audience");
    } else if (allowsMissingAudience) {
      var _ = reader.hasAll("oauth.jwks-url", "oauth.issuer");
      if (url.isEmpty()) {
        reader.mistake("oauth.allow-missing-audience is set, but oauth.jwks-url is not");
      }
    } else if (reader.hasAll("oauth.jwks-url", "oauth.issuer")) {
      reader.mistake(
          "oauth.audience is not set; if the issuer's tokens have no \"aud\", set"
              + " oauth.allow-missing-audience instead");
    }
    URI jwks = url.isEmpty() ? null : jwks(reader, url);
    if (authorities != null && (url.isEmpty() || url.startsWith("file:"))) {
      reader.mistake("oauth.ca-file is set, but oauth.jwks-url is no https: URL");
    }
    return jwks == null
        ? null
        : new OAuth(
            jwks,
            authorities,
            reader.text("oauth.issuer"),
            audience,
            allowsMissingAudience,
            claim,
            refresh,
            skew,
            isUsed);
  }

  /// No message quotes the URL, which may hold a password by mistake.
  private static @Nullable URI jwks(SectionReader reader, String text) {
    String problem;
    try {
      URI url = new URI(text);
      boolean isHttps = "https".equals(url.getScheme()) && url.getHost() != null;
      boolean isFile =
          "file".equals(url.getScheme()) && !url.isOpaque() && url.getAuthority() == null;
      if (url.getUserInfo() != null) {
        problem = "must not have a user name or password";
      } else if (isHttps || isFile) {
        return url;
      } else {
        problem = "must be https://HOST/PATH or file:///PATH";
      }
    } catch (URISyntaxException e) {
      problem = "is no URL: " + e.getReason();
    }
    reader.mistake("oauth.jwks-url " + problem);
    return null;
  }
}
