package io.floe.security.authentication;

import io.floe.api.security.Authenticator.PendingLogin;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// Counts the connections of all listeners that have not logged in yet.
///
/// Thread-safety: any thread.
final class PendingLogins {
  private final int totalMax;
  private final int perAddressMax;
  private final Map<InetAddress, Integer> byAddress = new HashMap<>();
  private int total;

  PendingLogins(int totalMax, int perAddressMax) {
    this.totalMax = totalMax;
    this.perAddressMax = perAddressMax;
  }

  synchronized @Nullable PendingLogin admit(InetAddress client) {
    if (total >= totalMax || byAddress.getOrDefault(client, 0) >= perAddressMax) {
      return null;
    }
    total++;
    byAddress.merge(client, 1, Integer::sum);
    AtomicBoolean isOpen = new AtomicBoolean(true);
    return () -> {
      if (isOpen.getAndSet(false)) {
        release(client);
      }
    };
  }

  private synchronized void release(InetAddress client) {
    total--;
    byAddress.computeIfPresent(client, (_, count) -> count == 1 ? null : count - 1);
  }
}
