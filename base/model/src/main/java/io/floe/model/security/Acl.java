package io.floe.model.security;

import java.util.Comparator;

/// One access rule, as Kafka's `AclBinding`. ACLs are ordered by their components.
///
/// @param name of the resource; the literal [#WILDCARD] matches every name
/// @param principal such as `User:alice`, or [#ANY_USER]
/// @param host the client's IP address, or [#WILDCARD]
public record Acl(
    ResourceType resourceType,
    PatternType patternType,
    String name,
    String principal,
    String host,
    AclOperation operation,
    Permission permission)
    implements Comparable<Acl> {
  public static final String WILDCARD = "*";
  public static final String ANY_USER = "User:*";

  private static final Comparator<Acl> ORDER =
      Comparator.comparing(Acl::resourceType)
          .thenComparing(Acl::patternType)
          .thenComparing(Acl::name)
          .thenComparing(Acl::principal)
          .thenComparing(Acl::host)
          .thenComparing(Acl::operation)
          .thenComparing(Acl::permission);

  /// Allows one operation on one resource, from any host.
  public static Acl allow(String principal, AclOperation operation, Resource resource) {
    return new Acl(
        resource.type(),
        PatternType.LITERAL,
        resource.name(),
        principal,
        WILDCARD,
        operation,
        Permission.ALLOW);
  }

  /// This ACL with its host in the form in which it is stored.
  public Acl withCanonicalHost() {
    String canonical = IpAddresses.canonical(host);
    return new Acl(resourceType, patternType, name, principal, canonical, operation, permission);
  }

  /// Whether both ACLs have the same resource type, pattern type and name.
  public boolean hasPatternOf(Acl other) {
    return resourceType == other.resourceType
        && patternType == other.patternType
        && name.equals(other.name);
  }

  /// Whether the pattern covers a resource of this ACL's type with this name.
  public boolean covers(String resourceName) {
    return patternType == PatternType.PREFIXED
        ? resourceName.startsWith(name)
        : name.equals(WILDCARD) || name.equals(resourceName);
  }

  @Override
  public int compareTo(Acl other) {
    return ORDER.compare(this, other);
  }
}
