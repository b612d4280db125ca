package io.floe.http.login;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.security.Audit;
import io.floe.security.settings.ListenerSecurity;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// The logins of one listener. It outlives the node, so sessions survive a rejoin.
///
/// Thread-safety: any thread.
public final class Logins {
  /// A tool sends its credentials with every request, which is audited this often.
  private static final Duration AUDIT_INTERVAL = Duration.ofMinutes(15);

  private static final int AUDITED_MAX = 4096;

  private record Audited(String principal, String host, String mechanism) {}

  private final ListenerSecurity settings;
  private final Sessions sessions;

  /// When each was audited, the oldest first. Guarded by `this`.
  private final SequencedMap<Audited, Long> auditedNanos = new LinkedHashMap<>();

  public Logins(ListenerSecurity settings, SessionLimits limits) {
    this.settings = settings;
    this.sessions = new Sessions(limits);
  }

  /// Whether clients must prove who they are.
  public boolean isRequired() {
    return settings.authentication() != ListenerSecurity.Method.NONE;
  }

  /// The login of one request, which is not verified yet.
  ///
  /// @param node null only if no login is required
  /// @param anonymous the client before its login
  public RequestLogin of(
      @Nullable LogService node, InetAddress address, Caller anonymous, Credentials credentials) {
    return new RequestLogin(this, node, address, anonymous, credentials);
  }

  public ListenerSecurity settings() {
    return settings;
  }

  Sessions sessions() {
    return sessions;
  }

  /// Audits the login of a single request, unless the same one was audited recently.
  void auditRequest(Audit audit, Caller caller, String mechanism) {
    if (isDue(new Audited(caller.principal(), caller.host(), mechanism))) {
      audit.login(caller, mechanism);
    }
  }

  private synchronized boolean isDue(Audited login) {
    long nowNanos = System.nanoTime();
    Long lastNanos = auditedNanos.get(login);
    if (lastNanos != null && nowNanos - lastNanos < AUDIT_INTERVAL.toNanos()) {
      return false;
    }
    auditedNanos.putLast(login, nowNanos);
    if (auditedNanos.size() > AUDITED_MAX) {
      auditedNanos.pollFirstEntry();
    }
    return true;
  }
}
