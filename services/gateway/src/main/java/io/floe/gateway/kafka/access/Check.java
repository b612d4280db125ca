package io.floe.gateway.kafka.access;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.api.security.AccessDeniedException;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// The rights that a request or a config resource needs as a whole.
@FunctionalInterface
interface Check {
  Check OPEN = (_, _) -> null;

  /// For what has no rule. It denies superusers too, so that the omission is noticed.
  Check NO_RULE =
      (_, _) ->
          new AccessDeniedException(
              ResourceType.CLUSTER, "the operation has no authorization rule");

  /// Returns null if the caller has the rights.
  @Nullable AccessDeniedException denial(Access access, Caller caller);

  default Check and(Check next) {
    return (access, caller) -> {
      AccessDeniedException denial = denial(access, caller);
      return denial == null ? next.denial(access, caller) : denial;
    };
  }

  static Check of(AclOperation operation, Resource resource) {
    return (access, caller) ->
        access.authorize(caller, operation, resource)
            ? null
            : AccessDeniedException.of(caller, operation, resource.type());
  }

  static Check onCluster(AclOperation operation) {
    return of(operation, Resource.CLUSTER);
  }

  static Check onAll(AclOperation operation, ResourceType type, Collection<String> names) {
    return (access, caller) ->
        names.stream()
                .allMatch(name -> access.authorize(caller, operation, new Resource(type, name)))
            ? null
            : AccessDeniedException.of(caller, operation, type);
  }

  /// For what no ACL can grant; `operation` names it in the audit log and the message.
  static Check superUser(String operation) {
    return (access, caller) ->
        access.authorizeSuperUser(caller, operation)
            ? null
            : new AccessDeniedException(
                ResourceType.CLUSTER,
                "%s needs a superuser, and %s is none".formatted(operation, caller.principal()));
  }
}
