package io.floe.security.access;

import io.floe.api.Caller;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// An [Authorizer] with its recent decisions. It is replaced when the ACLs change.
///
/// Thread-safety: any thread.
final class CachedDecisions {
  static final int ENTRIES_MAX = 32_768;

  /// Clients choose the names, so a long one is not kept.
  private static final int KEY_CHARS_MAX = 512;

  private final NavigableSet<Acl> acls;
  private final Authorizer authorizer;
  private final Map<Question, Boolean> answers = new ConcurrentHashMap<>();

  /// @param name null for any resource of the type
  private record Question(
      String principal,
      String host,
      AclOperation operation,
      ResourceType type,
      @Nullable String name)
      implements Comparable<Question> {

    /// Lets the map keep names whose hashes collide in a tree.
    @Override
    public int compareTo(Question other) {
      return String.valueOf(name).compareTo(String.valueOf(other.name));
    }
  }

  CachedDecisions(NavigableSet<Acl> acls, Set<String> superUsers) {
    this.acls = acls;
    authorizer = new Authorizer(acls, superUsers);
  }

  @SuppressWarnings("ReferenceEquality") // The metadata keeps the identity of unchanged ACLs.
  boolean isFor(NavigableSet<Acl> current) {
    return acls == current;
  }

  boolean isSuperUser(Caller caller) {
    return authorizer.isSuperUser(caller);
  }

  /// @param name null for any resource of the type
  boolean allows(Caller caller, AclOperation operation, ResourceType type, @Nullable String name) {
    if (isSuperUser(caller)) {
      return true;
    }
    Question question = new Question(caller.principal(), caller.host(), operation, type, name);
    Boolean known = answers.get(question);
    if (known != null) {
      return known;
    }
    boolean isAllowed =
        name == null
            ? authorizer.allowsAny(caller, operation, type)
            : authorizer.allows(caller, operation, new Resource(type, name));
    if (name == null || name.length() + caller.principal().length() <= KEY_CHARS_MAX) {
      if (answers.size() >= ENTRIES_MAX) {
        answers.clear();
      }
      answers.put(question, isAllowed);
    }
    return isAllowed;
  }

  int size() {
    return answers.size();
  }
}
