package io.floe.gateway.network;

import io.floe.api.limits.LimitRefusals;
import io.floe.api.security.Security;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.ReloadingTls;
import java.util.List;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// One Kafka listener, and what it demands of its clients.
///
/// @param tls null for plaintext
public record Listener(
    String name,
    ListenerSecurity settings,
    @Nullable ReloadingTls tls,
    Security security,
    LimitRefusals refusals) {
  public static SecurityProtocol protocolOf(ListenerSecurity settings) {
    if (settings.authentication().takesCredentials()) {
      return settings.tls() == null ? SecurityProtocol.SASL_PLAINTEXT : SecurityProtocol.SASL_SSL;
    }
    return settings.tls() == null ? SecurityProtocol.PLAINTEXT : SecurityProtocol.SSL;
  }

  public SecurityProtocol protocol() {
    return protocolOf(settings);
  }

  public boolean hasTls() {
    return tls != null;
  }

  public boolean hasSasl() {
    return settings.authentication().takesCredentials();
  }

  /// The SASL mechanisms that it offers.
  public List<String> mechanisms() {
    return settings.mechanisms(security.authenticator());
  }

  /// The limits of a connection before its login.
  public SecuritySettings.Authentication loginLimits() {
    return settings.node().authentication();
  }
}
