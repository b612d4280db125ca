package io.floe.gateway.group;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.gateway.network.SocketServer;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;

/// Lets Kafka's coordinator ask [Access] which topics a regex subscription may match. The
/// coordinator calls nothing but [#authorize].
///
/// Thread-safety: any thread.
final class RegexAuthorizer implements Authorizer {
  private final Access access;

  private RegexAuthorizer(Access access) {
    this.access = access;
  }

  static Plugin<Authorizer> plugin(Access access, Metrics metrics) {
    return Plugin.wrapInstance(new RegexAuthorizer(access), metrics, Map::of);
  }

  /// The coordinator resolves a group's expressions for the member whose heartbeat finds them out
  /// of date. The heartbeat of a native member arrives without its principal. Any decision for it
  /// would give the others too many topics or too few, so it fails the resolution, and the next
  /// heartbeat starts another.
  @Override
  public List<AuthorizationResult> authorize(
      AuthorizableRequestContext context, List<Action> actions) {
    if (GroupRpc.isOfNode(context)) {
      throw new IllegalStateException("regex subscriptions wait for a Kafka member's heartbeat");
    }
    Caller caller =
        new Caller(
            context.principal().toString(),
            context.clientAddress().getHostAddress(),
            SocketServer.metricLabel(context.listenerName()),
            Objects.requireNonNullElse(context.clientId(), ""));
    return actions.stream()
        .map(
            action ->
                allows(caller, action) ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED)
        .toList();
  }

  private boolean allows(Caller caller, Action action) {
    AclOperation operation = AclOperation.of(action.operation().code());
    ResourceType type = ResourceType.of(action.resourcePattern().resourceType().code());
    return operation != null
        && type != null
        && access.allows(caller, operation, new Resource(type, action.resourcePattern().name()));
  }

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo server) {
    return Map.of();
  }

  @Override
  public List<CompletionStage<AclCreateResult>> createAcls(
      AuthorizableRequestContext context, List<AclBinding> acls) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<CompletionStage<AclDeleteResult>> deleteAcls(
      AuthorizableRequestContext context, List<AclBindingFilter> filters) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Iterable<AclBinding> acls(AclBindingFilter filter) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void close() {}
}
