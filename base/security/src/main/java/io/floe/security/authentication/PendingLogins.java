package io.floe.security.authentication;

import io.floe.api.limits.Limit;
import io.floe.api.limits.LimitRefusals;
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
  private final LimitRefusals refusals;
  private final Map<InetAddress, Integer> byAddress = new HashMap<>();
  private int total;

  PendingLogins(int totalMax, int perAddressMax, LimitRefusals refusals) {
    this.refusals = refusals;
    this.totalMax = totalMax;
    this.perAddressMax = perAddressMax;
  }

  synchronized @Nullable PendingLogin admit(InetAddress client) {
    if (total >= totalMax) {
      refusals.record(
          Limit.PENDING_LOGINS, totalMax + " logins are in progress", client.getHostAddress());
      return null;
    }
    if (byAddress.getOrDefault(client, 0) >= perAddressMax) {
      refusals.record(
          Limit.PENDING_LOGINS_PER_ADDRESS,
          perAddressMax + " logins of one address are in progress",
          client.getHostAddress());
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
