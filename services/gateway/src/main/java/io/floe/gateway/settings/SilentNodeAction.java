package io.floe.gateway.settings;

import java.util.Locale;

/// What a Kafka listener does for its clients when another node is lost without closing its
/// connections.
public enum SilentNodeAction {
  /// Clients wait for their own timeouts.
  NONE,

  /// Clients that need only new metadata are made to ask for it.
  REFRESH,

  /// As [#REFRESH], and Java producers are sent back to their bootstrap addresses (KIP-1102).
  REBOOTSTRAP;

  /// Its spelling in the configuration.
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
