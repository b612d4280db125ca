package io.floe.gateway.kafka.access;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;

/// The rights that one request needs.
///
/// @param request a denial refuses the whole request before its handler runs
/// @param topics asked by the handler for each topic; a denial is that topic's error
/// @param groups the same for each group
/// @param transactions the same for each transactional id
record Rule(Check request, ItemCheck topics, ItemCheck groups, ItemCheck transactions) {
  static final Rule OPEN = needs(Check.OPEN);
  static final Rule MISSING = needs(Check.NO_RULE);

  /// The right that one item of a request needs.
  @FunctionalInterface
  interface ItemCheck {
    ItemCheck NO_RULE = (_, _, _) -> false;

    boolean permits(Access access, Caller caller, String name);

    static ItemCheck of(AclOperation operation, ResourceType type) {
      return (access, caller, name) ->
          access.authorize(caller, operation, new Resource(type, name));
    }

    /// Lets a right on the cluster stand for this one on every item.
    default ItemCheck orOnCluster(AclOperation operation) {
      return (access, caller, name) ->
          access.grants(caller, operation, Resource.CLUSTER) || permits(access, caller, name);
    }

    default ItemCheck andOnCluster(AclOperation operation) {
      return (access, caller, name) ->
          access.authorize(caller, operation, Resource.CLUSTER) && permits(access, caller, name);
    }
  }

  static Rule needs(Check request) {
    return new Rule(request, ItemCheck.NO_RULE, ItemCheck.NO_RULE, ItemCheck.NO_RULE);
  }

  Rule eachTopic(ItemCheck check) {
    return new Rule(request, check, groups, transactions);
  }

  Rule eachGroup(ItemCheck check) {
    return new Rule(request, topics, check, transactions);
  }

  Rule eachTransaction(ItemCheck check) {
    return new Rule(request, topics, groups, check);
  }
}
