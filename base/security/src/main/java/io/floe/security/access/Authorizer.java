package io.floe.security.access;

import io.floe.api.Caller;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.NavigableSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Decides as Kafka's `StandardAuthorizer` does, with one immutable set of ACLs.
///
/// The sorted set of the metadata is the index: the ACLs of one pattern, principal and host are
/// adjacent in it. A decision is a few searches, and a change of the ACLs rebuilds nothing.
///
/// Thread-safety: immutable.
public final class Authorizer {
  private final NavigableSet<Acl> acls;
  private final Set<String> superUsers;

  /// What some ACLs say. The later constant wins.
  private enum Verdict {
    NO_MATCH,
    ALLOWED,
    DENIED;

    Verdict and(Verdict other) {
      return compareTo(other) >= 0 ? this : other;
    }
  }

  /// @param acls in their natural order
  public Authorizer(NavigableSet<Acl> acls, Set<String> superUsers) {
    this.acls = acls;
    this.superUsers = superUsers;
  }

  /// Whether the caller passes every check.
  public boolean isSuperUser(Caller caller) {
    return caller.isTrusted() || superUsers.contains(caller.principal());
  }

  /// Whether an ACL allows the operation and none denies it.
  public boolean allows(Caller caller, AclOperation operation, Resource resource) {
    if (isSuperUser(caller)) {
      return true;
    }
    ResourceType type = resource.type();
    return ofPattern(caller, operation, type, PatternType.LITERAL, resource.name())
            .and(ofPattern(caller, operation, type, PatternType.LITERAL, Acl.WILDCARD))
            .and(ofPrefixes(caller, operation, type, resource.name()))
        == Verdict.ALLOWED;
  }

  /// Whether an ACL allows the operation on resources of this type, and no single ACL denies it on
  /// all of those. Unlike [#allows], this may visit every ACL of the type.
  public boolean allowsAny(Caller caller, AclOperation operation, ResourceType type) {
    if (isSuperUser(caller)) {
      return true;
    }
    Verdict all = ofPattern(caller, operation, type, PatternType.LITERAL, Acl.WILDCARD);
    if (all != Verdict.NO_MATCH) {
      return all == Verdict.ALLOWED;
    }
    for (Acl acl : acls.tailSet(first(type, PatternType.LITERAL, "", "", ""), true)) {
      if (acl.resourceType() != type) {
        break;
      }
      if (namesCaller(acl, caller)
          && verdict(acl, operation) == Verdict.ALLOWED
          && ofPattern(caller, operation, type, acl.patternType(), acl.name()) != Verdict.DENIED
          && ofPrefixes(caller, operation, type, acl.name()) != Verdict.DENIED) {
        return true;
      }
    }
    return false;
  }

  /// Visits the prefixes of `name` that have ACLs, longest first.
  private Verdict ofPrefixes(
      Caller caller, AclOperation operation, ResourceType type, String name) {
    Verdict verdict = Verdict.NO_MATCH;
    Acl acl = lastPrefixedUpTo(type, name);
    while (acl != null && acl.resourceType() == type && acl.patternType() == PatternType.PREFIXED) {
      String prefix = acl.name();
      if (name.startsWith(prefix)) {
        verdict = verdict.and(ofPattern(caller, operation, type, PatternType.PREFIXED, prefix));
        acl = acls.lower(first(type, PatternType.PREFIXED, prefix, "", ""));
      } else {
        // Any remaining prefix of the name sorts before this one, so it is a prefix of both.
        acl = lastPrefixedUpTo(type, commonPrefix(name, prefix));
      }
    }
    return verdict;
  }

  private @Nullable Acl lastPrefixedUpTo(ResourceType type, String name) {
    return acls.lower(first(type, PatternType.PREFIXED, name + '\0', "", ""));
  }

  private static String commonPrefix(String one, String other) {
    int length = 0;
    int limit = Math.min(one.length(), other.length());
    while (length < limit && one.charAt(length) == other.charAt(length)) {
      length++;
    }
    return one.substring(0, length);
  }

  private Verdict ofPattern(
      Caller caller, AclOperation operation, ResourceType type, PatternType pattern, String name) {
    Acl start = first(type, pattern, name, "", "");
    Acl found = acls.ceiling(start);
    if (found == null || !hasSamePattern(found, start)) {
      return Verdict.NO_MATCH;
    }
    return ofRun(first(type, pattern, name, caller.principal(), caller.host()), operation)
        .and(ofRun(first(type, pattern, name, caller.principal(), Acl.WILDCARD), operation))
        .and(ofRun(first(type, pattern, name, Acl.ANY_USER, caller.host()), operation))
        .and(ofRun(first(type, pattern, name, Acl.ANY_USER, Acl.WILDCARD), operation));
  }

  /// Visits the ACLs that differ from `start` only in operation and permission.
  private Verdict ofRun(Acl start, AclOperation operation) {
    Verdict verdict = Verdict.NO_MATCH;
    for (Acl acl = acls.ceiling(start);
        acl != null
            && hasSamePattern(acl, start)
            && acl.principal().equals(start.principal())
            && acl.host().equals(start.host());
        acl = acls.higher(acl)) {
      verdict = verdict.and(verdict(acl, operation));
    }
    return verdict;
  }

  private static Verdict verdict(Acl acl, AclOperation asked) {
    boolean isNamed = acl.operation() == AclOperation.ALL || acl.operation() == asked;
    if (acl.permission() == Permission.DENY) {
      return isNamed ? Verdict.DENIED : Verdict.NO_MATCH;
    }
    return isNamed || implies(acl.operation(), asked) ? Verdict.ALLOWED : Verdict.NO_MATCH;
  }

  private static boolean implies(AclOperation allowed, AclOperation asked) {
    return switch (allowed) {
      case READ, WRITE, DELETE, ALTER -> asked == AclOperation.DESCRIBE;
      case ALTER_CONFIGS -> asked == AclOperation.DESCRIBE_CONFIGS;
      default -> false;
    };
  }

  private static boolean namesCaller(Acl acl, Caller caller) {
    return (acl.principal().equals(caller.principal()) || acl.principal().equals(Acl.ANY_USER))
        && (acl.host().equals(caller.host()) || acl.host().equals(Acl.WILDCARD));
  }

  private static boolean hasSamePattern(Acl one, Acl other) {
    return one.resourceType() == other.resourceType()
        && one.patternType() == other.patternType()
        && one.name().equals(other.name());
  }

  /// The lowest ACL with these components.
  private static Acl first(
      ResourceType type, PatternType pattern, String name, String principal, String host) {
    return new Acl(type, pattern, name, principal, host, AclOperation.ALL, Permission.DENY);
  }
}
