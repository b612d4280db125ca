package io.floe.security;

import com.typesafe.config.Config;
import io.floe.actors.log.LogService;
import io.floe.api.admin.Admin;
import io.floe.api.group.Groups;
import io.floe.api.log.Log;
import io.floe.api.metrics.Metrics;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.security.access.NodeAccess;
import io.floe.security.audit.NodeAudit;
import io.floe.security.authentication.FirstUser;
import io.floe.security.authentication.NodeAuthenticator;
import io.floe.security.settings.SecuritySettings;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/// A node's API as its listeners get it: every operation is authorized, and every change audited.
///
/// Thread-safety: any thread.
public final class SecuredNode implements LogService, AutoCloseable {
  private final LogService node;
  private final Security security;
  private final NodeAuthenticator authenticator;
  private final FirstUser firstUser;

  private SecuredNode(
      LogService node, Security security, NodeAuthenticator authenticator, FirstUser firstUser) {
    this.node = node;
    this.security = security;
    this.authenticator = authenticator;
    this.firstUser = firstUser;
  }

  /// Errors: `IllegalArgumentException` for invalid settings or files.
  ///
  /// @param config resolved, with the section `floe`
  /// @param subjects maps the subject of a client certificate to a user name
  public static SecuredNode start(
      LogService node, Config config, Path dataDir, UnaryOperator<String> subjects) {
    SecuritySettings settings = SecuritySettings.of(config);
    FirstUser firstUser = FirstUser.start(node, settings.firstUser());
    NodeAudit audit = new NodeAudit(_ -> {});
    node.metrics().register(audit);
    NodeAccess access =
        new NodeAccess(
            settings.mode(),
            settings.superUsers(),
            () -> node.log().metadata().security().acls(),
            audit);
    NodeAuthenticator authenticator =
        NodeAuthenticator.start(settings, firstUser::logins, subjects);
    return new SecuredNode(
        node,
        new Security(authenticator, access, Security.TRUSTED.quotas(), audit),
        authenticator,
        firstUser);
  }

  @Override
  public Log log() {
    return node.log();
  }

  @Override
  public Admin admin() {
    return node.admin();
  }

  @Override
  public Groups groups() {
    return node.groups();
  }

  @Override
  public void provideGroups(Groups groups) {
    node.provideGroups(groups);
  }

  @Override
  public PeerRpc peers() {
    return node.peers();
  }

  @Override
  public Metrics metrics() {
    return node.metrics();
  }

  @Override
  public Security security() {
    return security;
  }

  @Override
  public void close() {
    authenticator.close();
    firstUser.close();
  }
}
