package io.floe.model.security;

import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/// The users, ACLs and quotas of a cluster. A component that does not change keeps its identity, so
/// that `==` tells whether what was derived from it is current.
///
/// @param hasHadUsers whether a user was ever created; the first user can be added only before
public record SecurityState(
    PSortedMap<String, UserRecord> users,
    PSortedSet<Acl> acls,
    PSortedMap<QuotaEntity, PSortedMap<QuotaKind, Double>> quotas,
    boolean hasHadUsers) {
  public static final SecurityState EMPTY =
      new SecurityState(TreePMap.empty(), TreePSet.empty(), TreePMap.empty(), false);

  public SecurityState withUsers(PSortedMap<String, UserRecord> changed) {
    return new SecurityState(changed, acls, quotas, hasHadUsers || !changed.isEmpty());
  }

  public SecurityState withAcls(PSortedSet<Acl> changed) {
    return new SecurityState(users, changed, quotas, hasHadUsers);
  }

  public SecurityState withQuotas(PSortedMap<QuotaEntity, PSortedMap<QuotaKind, Double>> changed) {
    return new SecurityState(users, acls, changed, hasHadUsers);
  }
}
