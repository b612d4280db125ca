package io.floe.api.admin;

import io.floe.api.Caller;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/// Admin operations on users, ACLs and quotas. The rules of [Admin] apply. A change is all or
/// nothing, and completes when the live nodes have applied it.
///
/// `SecurityRules` and `MetadataLimits` say what is valid. An invalid user name is refused with
/// `INVALID_NAME`; any other invalid value, and any change below feature level 3, with
/// `INVALID_CONFIG`. An IPv6 address may have any notation, and is listed in its long one.
public interface SecurityAdmin {
  /// Lists the users, in name order.
  CompletionStage<List<UserDescription>> users(Caller caller);

  /// Sets and removes credentials of a user. A user without any is deleted.
  CompletionStage<AdminResult> alterUser(Caller caller, UserChange change, boolean validateOnly);

  /// Lists the matching ACLs, in order.
  CompletionStage<List<Acl>> acls(Caller caller, AclFilter filter);

  /// Adds up to `MetadataLimits.ACLS_PER_CHANGE_MAX` ACLs. One that exists is no error.
  CompletionStage<AdminResult> createAcls(Caller caller, List<Acl> acls, boolean validateOnly);

  CompletionStage<AclDeletion> deleteAcls(Caller caller, AclFilter filter, boolean validateOnly);

  /// Lists the quotas, in the order of their entities.
  CompletionStage<Map<QuotaEntity, Map<QuotaKind, Double>>> quotas(Caller caller);

  CompletionStage<AdminResult> alterQuotas(
      Caller caller,
      QuotaEntity entity,
      Map<QuotaKind, Double> set,
      Set<QuotaKind> removed,
      boolean validateOnly);

  /// A user without secrets.
  record UserDescription(String name, Map<ScramMechanism, Integer> iterations) {}

  /// A change to one user.
  record UserChange(
      String name,
      Precondition precondition,
      List<ScramCredential> set,
      Set<ScramMechanism> removed) {}

  /// What must hold for a [UserChange] to apply.
  enum Precondition {
    /// Kafka's rule: each removed credential exists.
    NONE,
    USER_IS_NEW,
    /// A removed credential need not exist.
    USER_EXISTS,
    /// The cluster never had a user.
    FIRST_USER
  }

  /// The outcome of [SecurityAdmin#deleteAcls].
  record AclDeletion(AdminResult result, List<Acl> deleted) {}
}
