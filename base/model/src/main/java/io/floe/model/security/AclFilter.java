package io.floe.model.security;

import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/// Selects ACLs, as Kafka's `AclBindingFilter`. A null component matches anything.
///
/// @param isCovering Kafka's pattern type MATCH: selects the ACLs that apply to the resource
///   `name`, instead of those that have this name
public record AclFilter(
    @Nullable ResourceType resourceType,
    @Nullable PatternType patternType,
    @Nullable String name,
    boolean isCovering,
    @Nullable String principal,
    @Nullable String host,
    @Nullable AclOperation operation,
    @Nullable Permission permission) {
  public static final AclFilter ANY =
      new AclFilter(null, null, null, false, null, null, null, null);

  /// Selects exactly one ACL.
  public static AclFilter of(Acl acl) {
    return new AclFilter(
        acl.resourceType(),
        acl.patternType(),
        acl.name(),
        false,
        acl.principal(),
        acl.host(),
        acl.operation(),
        acl.permission());
  }

  /// This filter with its host in the form in which ACLs store it.
  public AclFilter withCanonicalHost() {
    String canonical = host == null ? null : IpAddresses.canonical(host);
    return new AclFilter(
        resourceType, patternType, name, isCovering, principal, canonical, operation, permission);
  }

  /// The matching ACLs, in order. A filter that names one resource pattern visits only its ACLs.
  public List<Acl> select(SortedSet<Acl> acls) {
    if (resourceType == null || patternType == null || name == null || isCovering) {
      return acls.stream().filter(this::matches).toList();
    }
    Acl lowest =
        new Acl(resourceType, patternType, name, "", "", AclOperation.ALL, Permission.DENY);
    return acls.tailSet(lowest).stream()
        .takeWhile(lowest::hasPatternOf)
        .filter(this::matches)
        .toList();
  }

  public boolean matches(Acl acl) {
    return matches(resourceType, acl.resourceType())
        && matches(patternType, acl.patternType())
        && (name == null || (isCovering ? acl.covers(name) : name.equals(acl.name())))
        && matches(principal, acl.principal())
        && matches(host, acl.host())
        && matches(operation, acl.operation())
        && matches(permission, acl.permission());
  }

  private static <T> boolean matches(@Nullable T wanted, T actual) {
    return wanted == null || wanted.equals(actual);
  }
}
