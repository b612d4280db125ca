package io.floe.security.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.security.Authenticator;
import io.floe.api.tls.TlsFiles;
import io.floe.model.security.ScramMechanism;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The block `security` of one listener.
///
/// @param tls null for plaintext. Its authorities are set if clients may present certificates
/// @param principal of every client, if `authentication` is NONE
public record ListenerSecurity(
    @Nullable TlsFiles tls, Method authentication, String principal, SecuritySettings node) {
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
    SecuritySettings node = SecuritySettings.of(config);
    Config defaults =
        ConfigFactory.parseMap(
            Map.of(
                "tls",
                "auto",
                "authentication",
                "auto",
                "principal",
                "",
                "certificate-file",
                "",
                "key-file",
                ""));
    String path = section + ".security";
    Config block = config.hasPath(path) ? config.getConfig(path).withFallback(defaults) : defaults;
    boolean hasTls =
        block.getString("tls").equals("auto") ? node.isEnabled() : block.getBoolean("tls");
    String principal = block.getString("principal");
    String named = block.getString("authentication");
    Path authorities = node.tls() == null ? null : node.tls().authorities();
    Method method;
    if (!named.equals("auto")) {
      method = Method.valueOf(named.toUpperCase(Locale.ROOT));
    } else if (!node.isEnabled() || !principal.isEmpty()) {
      method = Method.NONE;
    } else {
      Method first = protocol.methods.getFirst();
      method = first == Method.ANY && (!hasTls || authorities == null) ? Method.CREDENTIALS : first;
    }
    TlsFiles tls = null;
    if (hasTls) {
      Path own = SecuritySettings.path(block, "certificate-file");
      TlsFiles files =
          own == null
              ? Objects.requireNonNull(node.tls())
              : new TlsFiles(own, SecuritySettings.path(block, "key-file"), null);
      tls =
          new TlsFiles(
              files.certificate(), files.key(), method.takesCertificate() ? authorities : null);
    }
    return new ListenerSecurity(
        tls, method, principal.isEmpty() ? Caller.ANONYMOUS.principal() : principal, node);
  }

  /// Those of the node's mechanisms that this listener offers. A password or token never travels in
  /// plaintext.
  public List<String> mechanisms(Authenticator authenticator) {
    return authenticator.mechanisms().stream()
        .filter(
            name ->
                authentication.takesCredentials()
                    && (tls != null || ScramMechanism.named(name) != null))
        .toList();
  }
}
