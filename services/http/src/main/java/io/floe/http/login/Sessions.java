package io.floe.http.login;

import io.floe.api.security.Login;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The sessions of one process. Times are epoch milliseconds, like the expiry of a token.
///
/// Thread-safety: any thread.
final class Sessions {
  private static final int ID_BYTES = 32;

  private record Session(Login login, long openedMillis, long usedMillis) {}

  /// Loaded at the first login, so that it does not delay the start of a node.
  private static final class Ids {
    static final SecureRandom RANDOM = new SecureRandom();
  }

  private final SessionLimits limits;

  /// The least recently used comes first.
  private final SequencedMap<String, Session> byId = new LinkedHashMap<>();

  Sessions(SessionLimits limits) {
    this.limits = limits;
  }

  /// Returns the id of a new session. At a limit, it replaces the least recently used one.
  synchronized String open(Login login, long nowMillis) {
    byId.values().removeIf(session -> hasExpired(session, nowMillis));
    List<String> own =
        byId.entrySet().stream()
            .filter(each -> each.getValue().login().principal().equals(login.principal()))
            .map(Map.Entry::getKey)
            .toList();
    if (own.size() >= limits.perUserMax()) {
      byId.remove(own.getFirst());
    } else if (byId.size() >= limits.max()) {
      byId.pollFirstEntry();
    }
    byte[] random = new byte[ID_BYTES];
    Ids.RANDOM.nextBytes(random);
    String id = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    byId.put(id, new Session(login, nowMillis, nowMillis));
    return id;
  }

  /// The login of a session, which counts as used; null if it has ended.
  synchronized @Nullable Login use(String id, long nowMillis) {
    Session session = byId.remove(id);
    if (session == null || hasExpired(session, nowMillis)) {
      return null;
    }
    byId.put(id, new Session(session.login(), session.openedMillis(), nowMillis));
    return session.login();
  }

  synchronized void close(String id) {
    byId.remove(id);
  }

  private boolean hasExpired(Session session, long nowMillis) {
    return nowMillis - session.usedMillis() >= limits.idleTimeout().toMillis()
        || nowMillis - session.openedMillis() >= limits.lifetime().toMillis()
        || nowMillis >= session.login().expiresAtMillis();
  }
}
