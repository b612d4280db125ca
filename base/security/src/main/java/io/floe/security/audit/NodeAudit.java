package io.floe.security.audit;

import io.floe.api.Caller;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.api.security.Audit;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.audit.AuditEvent.Kind;
import io.floe.security.audit.AuditEvent.Outcome;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Counts the security events of a node, and passes them to its audit log.
///
/// Thread-safety: any thread.
public final class NodeAudit implements Audit, MetricSource {
  private final Consumer<AuditEvent> log;
  private final LoginFailureLog failures =
      new LoginFailureLog(LoggerFactory.getLogger(NodeAudit.class), System::nanoTime);
  private final Map<String, Counts> listeners = new ConcurrentHashMap<>();

  private record Counts(LongAdder failures, LongAdder denials) {}

  /// @param log must not block
  public NodeAudit(Consumer<AuditEvent> log) {
    this.log = log;
  }

  /// Reports a listener's counters from now on. Prometheus sees the first event as an increase only
  /// if it has seen the zero.
  public void addListener(String label) {
    var _ = counts(label);
  }

  @Override
  public void login(Caller caller, String mechanism) {
    log.accept(new AuditEvent(Kind.LOGIN, caller, mechanism, null, null, Outcome.SUCCEEDED, ""));
  }

  @Override
  public void loginFailed(Caller caller, String mechanism, String reason) {
    counts(caller.listener()).failures().increment();
    AuditEvent event =
        new AuditEvent(Kind.LOGIN, caller, mechanism, null, null, Outcome.FAILED, reason);
    log.accept(event);
    failures.log(event);
  }

  /// Records a check that the ACLs did not pass.
  ///
  /// @param name null for a check on no single resource
  public void denial(
      Caller caller, String operation, ResourceType type, @Nullable String name, Outcome outcome) {
    if (outcome != Outcome.WOULD_HIDE) {
      counts(caller.listener()).denials().increment();
    }
    log.accept(new AuditEvent(Kind.DENIAL, caller, operation, type, name, outcome, ""));
  }

  @Override
  public void change(
      Caller caller, String operation, Resource resource, boolean isDone, String detail) {
    change(caller, operation, resource, isDone ? Outcome.SUCCEEDED : Outcome.FAILED, detail);
  }

  /// Records an administrative change.
  public void change(
      Caller caller, String operation, Resource resource, Outcome outcome, String detail) {
    log.accept(
        new AuditEvent(
            Kind.CHANGE, caller, operation, resource.type(), resource.name(), outcome, detail));
  }

  @Override
  public void collect(MetricSink sink) {
    listeners.forEach(
        (listener, counts) -> {
          sink.value(
              Metric.AUTHENTICATION_FAILURES_TOTAL, counts.failures().doubleValue(), listener);
          sink.value(Metric.AUTHORIZATION_DENIALS_TOTAL, counts.denials().doubleValue(), listener);
        });
  }

  private Counts counts(String listener) {
    return listeners.computeIfAbsent(listener, _ -> new Counts(new LongAdder(), new LongAdder()));
  }
}
