package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;

/// Decides what callers may do. The node API asks it before every operation. A listener asks too,
/// to filter what it shows, and to deny before it looks a name up: a denial must not tell whether
/// something exists.
///
/// Thread-safety: any thread; no method blocks.
public interface Access {
  /// Whether anything can be denied or logged. If not, a listener may skip its checks.
  boolean isOn();

  /// Decides an operation that the caller asked for. A denial is audited and counted.
  boolean authorize(Caller caller, AclOperation operation, Resource resource);

  /// Decides without counting a denial, for filtering a list.
  boolean allows(Caller caller, AclOperation operation, Resource resource);

  /// What the ACLs say, without a trace, for trying an alternative before [#authorize]. It differs
  /// from [#allows] in the mode `log`, where it may be false, so it must never deny by itself.
  default boolean grants(Caller caller, AclOperation operation, Resource resource) {
    return allows(caller, operation, resource);
  }

  /// As [#authorize], for creating a topic: CREATE on the cluster or on the topic.
  default boolean authorizeCreate(Caller caller, String topic) {
    return grants(caller, AclOperation.CREATE, Resource.CLUSTER)
        || authorize(caller, AclOperation.CREATE, Resource.topic(topic));
  }

  /// As [#authorize], for getting a producer id: IDEMPOTENT_WRITE on the cluster, or WRITE on any
  /// topic.
  default boolean authorizeProducerId(Caller caller) {
    return grants(caller, AclOperation.IDEMPOTENT_WRITE, Resource.CLUSTER)
        || authorizeAny(caller, AclOperation.WRITE, ResourceType.TOPIC);
  }

  /// As [#authorize], for asking a partition to end a transaction: CLUSTER_ACTION or ALTER on the
  /// cluster.
  default boolean authorizeMarkers(Caller caller) {
    return grants(caller, AclOperation.CLUSTER_ACTION, Resource.CLUSTER)
        || authorize(caller, AclOperation.ALTER, Resource.CLUSTER);
  }

  /// As [#authorize], if the operation is allowed on at least one resource of a type.
  boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type);

  /// As [#authorize], for what no ACL can grant.
  ///
  /// @param operation for the audit log, such as `force-seal`
  boolean authorizeSuperUser(Caller caller, String operation);

  /// As [#authorize]. Errors: [AccessDeniedException].
  default void require(Caller caller, AclOperation operation, Resource resource) {
    if (!authorize(caller, operation, resource)) {
      throw AccessDeniedException.of(caller, operation, resource.type());
    }
  }
}
