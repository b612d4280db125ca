package io.floe.api.wire;

import io.floe.actors.node.HostPort;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The Pekko Cluster role by which a node advertises its native listener: `native-HOST:PORT`.
public final class ListenerRole {
  private static final String PREFIX = "native-";

  private ListenerRole() {}

  public static String of(HostPort address) {
    return PREFIX + address;
  }

  /// The listener that a member's roles advertise; null if it has none.
  public static @Nullable HostPort addressIn(Set<String> roles) {
    for (String role : roles) {
      if (role.startsWith(PREFIX)) {
        return HostPort.parse(role.substring(PREFIX.length()));
      }
    }
    return null;
  }
}
