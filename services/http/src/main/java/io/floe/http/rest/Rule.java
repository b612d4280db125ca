package io.floe.http.rest;

import io.floe.api.security.AccessDeniedException;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;

/// The right that a [Route] needs. It is checked before anything is looked up, so a denial does not
/// tell whether a name exists.
@FunctionalInterface
public interface Rule {
  /// Needs no right. The handler shows only what the caller may see.
  Rule ANY_CALLER = _ -> {};

  /// For a request between nodes. The rule of the client's route has passed on the sending node,
  /// and the node API checks the caller again.
  Rule BETWEEN_NODES = _ -> {};

  /// Errors: [AccessDeniedException], or a [Problem] if the request does not say what it acts on.
  void check(Call call);

  static Rule cluster(AclOperation operation) {
    return call -> call.require(operation, Resource.CLUSTER);
  }

  /// An operation on the topic that the path names.
  static Rule topic(AclOperation operation) {
    return call -> call.require(operation, Resource.topic(call.path("topic")));
  }

  /// What no ACL can grant.
  ///
  /// @param operation for the audit log, such as `force-seal`
  static Rule superUser(String operation) {
    return call -> {
      if (!call.access().authorizeSuperUser(call.caller(), operation)) {
        throw new AccessDeniedException(
            ResourceType.CLUSTER,
            "%s is not a superuser, which %s needs"
                .formatted(call.caller().principal(), operation));
      }
    };
  }
}
