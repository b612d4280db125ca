package io.floe.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import org.jspecify.annotations.Nullable;

/// The TLS settings and credentials of a client, for [ClientSettings#connectTo(String,
/// ClientSecurity)]. Immutable.
///
/// @param tls null for plaintext
/// @param credentials null for none, or to log in with the certificate of `tls`
public record ClientSecurity(@Nullable ClientTls tls, @Nullable Credentials credentials) {
  /// Where the defaults are.
  public static final String CONFIG_PATH = "floe.client.security";

  /// Plaintext, without a login.
  public static final ClientSecurity NONE = new ClientSecurity(null, null);

  /// The settings of `floe.client.security` in the application's configuration.
  public static ClientSecurity create() {
    return of(ConfigFactory.load());
  }

  /// The settings of a section with the layout of `floe.client.security`.
  public static ClientSecurity create(Config config) {
    return new ClientSecurity(SecurityConfig.tls(config), SecurityConfig.credentials(config));
  }

  static ClientSecurity of(Config whole) {
    return whole.hasPath(CONFIG_PATH) ? create(whole.getConfig(CONFIG_PATH)) : NONE;
  }

  /// Connects only over TLS.
  public ClientSecurity withTls(ClientTls tls) {
    return new ClientSecurity(tls, credentials);
  }

  /// Connects only to listeners that take these credentials.
  public ClientSecurity withCredentials(Credentials credentials) {
    return new ClientSecurity(tls, credentials);
  }
}
