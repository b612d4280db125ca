package io.floe.security;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.admin.Admin;
import io.floe.api.admin.Loggers;
import io.floe.api.admin.tunnel.RouteService;
import io.floe.api.group.Groups;
import io.floe.api.health.Findings;
import io.floe.api.jobs.Jobs;
import io.floe.api.log.Log;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.Metrics;
import io.floe.api.mirror.Mirrors;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Access;
import io.floe.api.security.Security;
import io.floe.api.table.Tables;
import io.floe.api.transaction.Transactions;
import io.floe.security.access.NodeAccess;
import io.floe.security.audit.AuditLog;
import io.floe.security.audit.NodeAudit;
import io.floe.security.authentication.FirstUser;
import io.floe.security.authentication.NodeAuthenticator;
import io.floe.security.guard.Guard;
import io.floe.security.guard.GuardedAdmin;
import io.floe.security.guard.GuardedGroups;
import io.floe.security.guard.GuardedLog;
import io.floe.security.guard.GuardedMirrors;
import io.floe.security.guard.GuardedTables;
import io.floe.security.guard.GuardedTransactions;
import io.floe.security.health.SecurityHealth;
import io.floe.security.quota.NodeQuotas;
import io.floe.security.settings.AuditSettings;
import io.floe.security.settings.ListenerSecurity;
import io.floe.security.settings.SecuritySettings;
import io.floe.security.tls.ReloadingTls;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A node's API as its listeners get it: every operation is authorized, and every change audited.
///
/// Thread-safety: any thread.
public final class SecuredNode implements LogService, AutoCloseable {
  private final LogService node;
  private final Security security;
  private final NodeAuthenticator authenticator;
  private final FirstUser firstUser;
  private final @Nullable AuditLog auditLog;

  /// Null if there is nothing to check and nothing to audit.
  private final @Nullable Guard guard;

  private final NodeAudit audit;
  private final SecurityHealth health;
  private final Log log;
  private final Admin admin;
  private volatile @Nullable Loggers loggers;
  private volatile @Nullable RouteService routes;
  private volatile @Nullable Mirrors mirrors;
  private volatile @Nullable Tables tables;

  private SecuredNode(
      LogService node, Config config, Path dataDir, UnaryOperator<String> subjects) {
    this.node = node;
    SecuritySettings settings = SecuritySettings.of(config);
    AuditSettings auditSettings = settings.audit();
    firstUser = FirstUser.start(node, settings.firstUser());
    authenticator =
        NodeAuthenticator.start(
            node.jobs(), settings, firstUser::logins, subjects, node.log().refusals());
    Log nodeLog = node.log();
    auditLog =
        auditSettings.isEnabled()
            ? AuditLog.start(node.jobs(), nodeLog.nodeId(), auditSettings, dataDir)
            : null;
    audit = new NodeAudit(auditLog == null ? _ -> {} : auditLog::record);
    Access access =
        new NodeAccess(
            settings.mode(),
            settings.superUsers(),
            () -> nodeLog.metadata().security().acls(),
            audit);
    NodeQuotas quotas =
        new NodeQuotas(() -> nodeLog.metadata().security().quotas(), System::nanoTime);
    security = new Security(authenticator, access, quotas, audit);
    guard =
        access.isOn() || auditLog != null
            ? new Guard(access, settings.superUsers(), audit, nodeLog)
            : null;
    log = access.isOn() ? new GuardedLog(nodeLog, access) : nodeLog;
    admin = guard == null ? node.admin() : new GuardedAdmin(node.admin(), guard, node.jobs());
    health =
        new SecurityHealth(
            settings.expiryWarning(),
            () -> node.metrics().sources(ReloadingTls.class),
            () ->
                node.metrics().sources(ReloadingTls.class).stream()
                    .flatMap(tls -> tls.current().warnings().stream())
                    .toList(),
            authenticator::awaitsIssuerKeys,
            InstantSource.system());
    node.findings().register(health);
    node.metrics().register(audit);
    node.metrics().register(quotas);
    node.metrics()
        .register(auditLog == null ? sink -> sink.value(Metric.AUDIT_DROPPED_TOTAL, 0) : auditLog);
  }

  /// Errors: `IllegalArgumentException` for invalid settings or files.
  ///
  /// @param config resolved, with the section `floe`
  /// @param subjects maps the subject of a client certificate to a user name
  public static SecuredNode start(
      LogService node, Config config, Path dataDir, UnaryOperator<String> subjects) {
    return new SecuredNode(node, config, dataDir, subjects);
  }

  /// Tells the metrics and `floe doctor` about a client listener. May look up its host.
  ///
  /// @param label as in the metrics
  public void addListener(String label, HostPort bound, ListenerSecurity settings) {
    audit.addListener(label);
    health.addListener(label, bound, settings);
  }

  /// See [SecurityHealth#addNodePorts].
  public void addNodePorts(
      HostPort cluster, boolean hasTls, HostPort data, String replicationMode) {
    health.addNodePorts(cluster, hasTls, data, replicationMode);
  }

  /// Installs what [#loggers] returns.
  public void provideLoggers(@Nullable Loggers ofProcess) {
    loggers = ofProcess;
  }

  /// Installs what [#mirrors] returns.
  public void provideMirrors(Mirrors ofNode) {
    mirrors = guard == null ? ofNode : new GuardedMirrors(ofNode, guard);
  }

  @Override
  public @Nullable Mirrors mirrors() {
    return mirrors;
  }

  /// Installs what [#tables] returns.
  public void provideTables(Tables ofNode) {
    tables = guard == null ? ofNode : new GuardedTables(ofNode, guard);
  }

  @Override
  public @Nullable Tables tables() {
    return tables;
  }

  @Override
  public @Nullable Loggers loggers() {
    return loggers;
  }

  @Override
  public void provideRoutes(RouteService ofProcess) {
    routes = ofProcess;
  }

  @Override
  public @Nullable RouteService routes() {
    return routes;
  }

  @Override
  public Log log() {
    return log;
  }

  @Override
  public Admin admin() {
    return admin;
  }

  @Override
  public Groups groups() {
    return guard == null ? node.groups() : new GuardedGroups(node.groups(), guard);
  }

  @Override
  public void provideGroups(Groups groups) {
    node.provideGroups(groups);
  }

  @Override
  public Transactions transactions() {
    return guard == null
        ? node.transactions()
        : new GuardedTransactions(node.transactions(), guard);
  }

  @Override
  public PeerRpc peers() {
    return node.peers();
  }

  @Override
  public Jobs jobs() {
    return node.jobs();
  }

  @Override
  public Metrics metrics() {
    return node.metrics();
  }

  @Override
  public Findings findings() {
    return node.findings();
  }

  @Override
  public Security security() {
    return security;
  }

  @Override
  public void close() {
    authenticator.close();
    firstUser.close();
    if (auditLog != null) {
      auditLog.close();
    }
  }
}
