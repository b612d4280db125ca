package io.floe.gateway.kafka.access;

import io.floe.api.Caller;
import io.floe.api.log.MetadataView;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.security.Security;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// What the caller of one request may do. Handlers ask before they look a name up, so that a denial
/// does not tell whether the name exists. [RequestRules] says which operation each question means.
///
/// Thread-safety: any thread.
public final class Rights {
  /// For a node without authorization.
  private static final Rights ALL = new Rights(Security.TRUSTED.access(), Caller.ANONYMOUS, null);

  private final Access access;
  private final Caller caller;

  /// Null if everything is allowed.
  private final @Nullable Rule rule;

  /// Guarded by this, as is the next field.
  private final Map<String, Boolean> topics = new HashMap<>();

  private @Nullable Set<Acl> decidedBy;

  private Rights(Access access, Caller caller, @Nullable Rule rule) {
    this.access = access;
    this.caller = caller;
    this.rule = rule;
  }

  public static Rights of(Access access, Caller caller, AbstractRequest request) {
    return access.isOn() ? new Rights(access, caller, RequestRules.of(request)) : ALL;
  }

  /// Why the request is refused as a whole, or null.
  public @Nullable AccessDeniedException denial() {
    return rule == null ? null : rule.request().denial(access, caller);
  }

  /// Whether the request may act on a topic that it names. Each topic is decided once.
  public boolean mayUseTopic(String name) {
    if (rule == null) {
      return true;
    }
    synchronized (this) {
      Boolean isPermitted = topics.get(name);
      if (isPermitted == null) {
        isPermitted = rule.topics().permits(access, caller, name);
        topics.put(name, isPermitted);
      }
      return isPermitted;
    }
  }

  /// Forgets the decisions about topics if the ACLs have changed, for a request that waits.
  @SuppressWarnings("ReferenceEquality") // The metadata keeps the identity of unchanged ACLs.
  public void refresh(MetadataView log) {
    if (rule == null) {
      return;
    }
    synchronized (this) {
      Set<Acl> acls = log.metadata().security().acls();
      if (acls != decidedBy) {
        decidedBy = acls;
        topics.clear();
      }
    }
  }

  /// Whether the request may act on a group that it names, or list it.
  public boolean mayUseGroup(String id) {
    return rule == null || rule.groups().permits(access, caller, id);
  }

  /// Whether the request may act on a transactional id that it names, or list it.
  public boolean mayUseTransaction(String id) {
    return rule == null || rule.transactions().permits(access, caller, id);
  }

  /// Whether the request may create a topic implicitly.
  public boolean mayCreateTopic(String name) {
    return rule == null || access.authorizeCreate(caller, name);
  }

  /// Whether the response may name a topic that the request did not name.
  public boolean seesTopic(String name) {
    return rule == null || has(AclOperation.DESCRIBE, Resource.topic(name));
  }

  /// Whether the caller has a right that the request does not need. A lack is not audited.
  public boolean has(AclOperation operation, Resource resource) {
    return access.allows(caller, operation, resource);
  }

  /// Why the configs of a resource may not be described, or null.
  public @Nullable AccessDeniedException describeConfigs(ConfigResource.Type type, String name) {
    return rule == null ? null : ConfigRules.describe(type, name).denial(access, caller);
  }

  /// Why the configs of a resource may not be changed, or null.
  public @Nullable AccessDeniedException alterConfigs(
      IncrementalAlterConfigsRequestData.AlterConfigsResource resource) {
    if (rule == null) {
      return null;
    }
    return ConfigRules.alter(
            ConfigResource.Type.forId(resource.resourceType()),
            resource.resourceName(),
            resource.configs().stream().map(config -> config.name()).toList())
        .denial(access, caller);
  }
}
