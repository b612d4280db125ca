package io.floe.security.access;

import io.floe.api.Caller;
import io.floe.api.security.Access;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.security.audit.AuditEvent.Outcome;
import io.floe.security.audit.NodeAudit;
import io.floe.security.settings.SecuritySettings.Mode;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Applies the authorization mode to the decisions of the [Authorizer], and audits denials.
///
/// Thread-safety: any thread.
public final class NodeAccess implements Access {
  private final Mode mode;
  private final Set<String> superUsers;
  private final Supplier<NavigableSet<Acl>> acls;
  private final NodeAudit audit;
  private volatile @Nullable CachedDecisions decisions;

  /// @param acls gives the same object for as long as the ACLs do not change
  public NodeAccess(
      Mode mode, Set<String> superUsers, Supplier<NavigableSet<Acl>> acls, NodeAudit audit) {
    this.mode = mode;
    this.superUsers = superUsers;
    this.acls = acls;
    this.audit = audit;
  }

  @Override
  public boolean isOn() {
    return mode != Mode.OFF;
  }

  @Override
  public boolean authorize(Caller caller, AclOperation operation, Resource resource) {
    return grants(caller, operation, resource)
        || deny(caller, words(operation), resource.type(), resource.name());
  }

  @Override
  public boolean allows(Caller caller, AclOperation operation, Resource resource) {
    if (grants(caller, operation, resource)) {
      return true;
    }
    if (mode == Mode.LOG
        && operation == AclOperation.DESCRIBE
        && resource.type() != ResourceType.CLUSTER) {
      // Without the name, so that a listing of many topics makes one event.
      audit.denial(caller, words(operation), resource.type(), null, Outcome.WOULD_HIDE);
    }
    return mode == Mode.LOG;
  }

  @Override
  public boolean grants(Caller caller, AclOperation operation, Resource resource) {
    return !isOn() || decisions().allows(caller, operation, resource.type(), resource.name());
  }

  @Override
  public boolean authorizeAny(Caller caller, AclOperation operation, ResourceType type) {
    return !isOn()
        || decisions().allows(caller, operation, type, null)
        || deny(caller, words(operation), type, null);
  }

  @Override
  public boolean authorizeSuperUser(Caller caller, String operation) {
    return !isOn()
        || decisions().isSuperUser(caller)
        || deny(caller, operation, ResourceType.CLUSTER, Resource.CLUSTER.name());
  }

  /// Records a denial, and returns whether the operation goes ahead nevertheless.
  private boolean deny(Caller caller, String operation, ResourceType type, @Nullable String name) {
    audit.denial(
        caller, operation, type, name, mode == Mode.LOG ? Outcome.WOULD_DENY : Outcome.DENIED);
    return mode == Mode.LOG;
  }

  /// Each call compares with the present ACLs, so a stale object that wins a race is never used.
  private CachedDecisions decisions() {
    NavigableSet<Acl> current = acls.get();
    CachedDecisions known = decisions;
    if (known == null || !known.isFor(current)) {
      known = new CachedDecisions(current, superUsers);
      decisions = known;
    }
    return known;
  }

  private static String words(AclOperation operation) {
    return operation.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
