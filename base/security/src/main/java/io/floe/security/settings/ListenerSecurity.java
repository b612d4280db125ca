package io.floe.security.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import io.floe.api.Caller;
import io.floe.api.security.Authenticator;
import io.floe.api.tls.TlsFiles;
import io.floe.model.InvalidSettingsException;
import io.floe.model.Spelling;
import io.floe.model.security.ScramMechanism;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The block `security` of one listener.
///
/// @param tls null for plaintext. Its authorities are set if clients may present certificates
/// @param principal of every client, if `authentication` is NONE
/// @param isBehindTlsProxy whether the operator has declared that a proxy encrypts for the listener
public record ListenerSecurity(
    @Nullable TlsFiles tls,
    Method authentication,
    String principal,
    boolean isBehindTlsProxy,
    SecuritySettings node) {
  private static final String AUTO = "auto";

  /// For a named listener, which has no block in `reference.conf`.
  private static final Config DEFAULTS =
      ConfigFactory.parseString(
          """
          tls = auto, authentication = auto, principal = "", certificate-file = "", key-file = ""
          key-password-file = "", behind-tls-proxy = false
          """);

  /// Of a listener that is behind no proxy.
  public ListenerSecurity(
      @Nullable TlsFiles tls, Method authentication, String principal, SecuritySettings node) {
    this(tls, authentication, principal, false, node);
  }

  /// How clients prove who they are.
  public enum Method {
    NONE,
    /// A password or a token.
    CREDENTIALS,
    CERTIFICATE,
    /// Credentials, or else a certificate.
    ANY;

    public boolean takesCredentials() {
      return this == CREDENTIALS || this == ANY;
    }

    public boolean takesCertificate() {
      return this == CERTIFICATE || this == ANY;
    }
  }

  /// What a listener speaks, with the methods that it can have. The first is its default.
  public enum Protocol {
    KAFKA(Method.CREDENTIALS, Method.CERTIFICATE, Method.NONE),
    NATIVE(Method.ANY, Method.CREDENTIALS, Method.CERTIFICATE, Method.NONE),
    HTTP(Method.ANY, Method.CREDENTIALS, Method.CERTIFICATE, Method.NONE),
    WALRUS(Method.CERTIFICATE, Method.NONE);

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<Method> methods;

    Protocol(Method... methods) {
      this.methods = List.of(methods);
    }
  }

  /// Reads no file. Errors: [InvalidSettingsException].
  ///
  /// @param config resolved, with the section `floe`
  /// @param section of the listener, such as `floe.native`; it need not have a block `security`
  public static ListenerSecurity of(Config config, String section, Protocol protocol) {
    return of(config, section, protocol, SecuritySettings.of(config));
  }

  /// As [#of(Config, String, Protocol)], with the node's settings already read.
  public static ListenerSecurity of(
      Config config, String section, Protocol protocol, SecuritySettings node) {
    SectionReader reader = reader(config, section);
    String tlsChoice = reader.choice("tls", List.of(AUTO, "on", "off"));
    boolean hasTls = tlsChoice.equals(AUTO) ? node.isEnabled() : tlsChoice.equals("on");
    Path authorities = node.tls() == null ? null : node.tls().authorities();
    String principal = reader.text("principal");
    boolean isBehindProxy = reader.flag("behind-tls-proxy");
    boolean hasMechanism = hasMechanism(node, protocol, hasTls || isBehindProxy);

    List<String> choices = new ArrayList<>(List.of(AUTO));
    protocol.methods.forEach(each -> choices.add(each.name().toLowerCase(Locale.ROOT)));
    String named = reader.choice("authentication", choices);
    Method method;
    if (!named.equals(AUTO)) {
      method = Method.valueOf(named.toUpperCase(Locale.ROOT));
    } else if (!node.isEnabled() || !principal.isEmpty()) {
      method = Method.NONE;
    } else if (protocol.methods.getFirst() != Method.ANY) {
      method = protocol.methods.getFirst();
    } else if (!hasTls || authorities == null) {
      method = Method.CREDENTIALS;
    } else {
      method = hasMechanism ? Method.ANY : Method.CERTIFICATE;
    }

    String is = "authentication is " + method.name().toLowerCase(Locale.ROOT);
    if (method.takesCertificate() && !hasTls) {
      reader.mistake(is + ", but certificates need tls = on");
    }
    if (method.takesCertificate() && authorities == null) {
      reader.mistake(is + ", but floe.security.tls.client-ca-file is not set");
    }
    if (method.takesCredentials() && !hasMechanism) {
      reader.mistake(is + ", but no mechanism can be used: " + mechanismsNeeded(protocol));
    }
    if (isBehindProxy && hasTls) {
      reader.mistake("behind-tls-proxy is set, but only tls = off uses it");
    } else if (isBehindProxy && !method.takesCredentials()) {
      reader.mistake("behind-tls-proxy is set, but only authentication = credentials uses it");
    }
    checkPrincipal(reader, principal, method, node);
    TlsFiles own = keyPair(reader, hasTls, node);
    reader.requireNoMistakes();
    return new ListenerSecurity(
        own == null ? null : own.trusting(method.takesCertificate() ? authorities : null),
        method,
        principal.isEmpty() ? Caller.ANONYMOUS.principal() : principal,
        isBehindProxy,
        node);
  }

  /// Whether the block `security` of any listener gives `key` one of `values`.
  ///
  /// @param values in lower case
  public static boolean anySets(Config config, String key, String... values) {
    return config.getConfig("floe").entrySet().stream()
        .filter(entry -> entry.getKey().endsWith(".security." + key))
        .map(entry -> String.valueOf(entry.getValue().unwrapped()).toLowerCase(Locale.ROOT))
        .anyMatch(List.of(values)::contains);
  }

  private static SectionReader reader(Config config, String section) {
    String path = section + ".security";
    ConfigValue value = config.hasPath(path) ? config.getValue(path) : ConfigFactory.empty().root();
    List<String> keys = DEFAULTS.root().keySet().stream().sorted().toList();
    if (!(value instanceof ConfigObject block)) {
      throw new InvalidSettingsException(
          section, List.of("security must be a block with the keys " + String.join(", ", keys)));
    }
    SectionReader reader = new SectionReader(path, block.toConfig().withFallback(DEFAULTS));
    for (String key : new TreeSet<>(block.keySet())) {
      if (!keys.contains(key)) {
        reader.mistake(
            ConfigUtil.joinPath(key) + " is no setting" + Spelling.suggestion(key, keys));
      }
    }
    return reader;
  }

  private static boolean hasMechanism(
      SecuritySettings node, Protocol protocol, boolean isEncrypted) {
    List<String> names = node.authentication().mechanisms();
    boolean hasScram = names.stream().anyMatch(name -> ScramMechanism.named(name) != null);
    return (hasScram && protocol != Protocol.HTTP)
        || (isEncrypted && (names.contains(Authenticator.PLAIN) || node.oauth() != null));
  }

  private static String mechanismsNeeded(Protocol protocol) {
    return (protocol == Protocol.HTTP ? "it needs" : "it needs SCRAM, or else")
        + " PLAIN or tokens (floe.security.authentication.mechanisms, floe.security.oauth) with"
        + " tls = on or behind-tls-proxy = true";
  }

  private static void checkPrincipal(
      SectionReader reader, String principal, Method method, SecuritySettings node) {
    if (!principal.isEmpty()) {
      reader.checkPrincipal("principal", principal);
      if (method != Method.NONE) {
        reader.mistake("principal is set, but only authentication = none uses it");
      }
    } else if (method == Method.NONE && node.isEnabled()) {
      reader.mistake(
          "principal is not set, but with floe.security.enabled a listener without a login needs"
              + " one, such as User:legacy");
    }
  }

  /// The listener's own certificate, or else the node's; null for plaintext.
  private static @Nullable TlsFiles keyPair(
      SectionReader reader, boolean hasTls, SecuritySettings node) {
    TlsFiles own = SecuritySettings.keyPair(reader, "");
    if (!hasTls) {
      if (own != null) {
        reader.mistake("certificate-file is set, but tls is off");
      }
      return null;
    }
    TlsFiles files = own == null ? node.tls() : own;
    if (files == null || files.certificate() == null) {
      reader.mistake("tls is on, but floe.security.tls.certificate-file is not set");
    }
    return files;
  }

  /// Those of the node's mechanisms that this listener offers. A password or token is taken only
  /// over TLS, which may be a proxy's.
  public List<String> mechanisms(Authenticator authenticator) {
    return authenticator.mechanisms().stream()
        .filter(
            name ->
                authentication.takesCredentials()
                    && (tls != null || isBehindTlsProxy || ScramMechanism.named(name) != null))
        .toList();
  }
}
