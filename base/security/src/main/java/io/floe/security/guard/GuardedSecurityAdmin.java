package io.floe.security.guard;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SecurityAdmin;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.security.ScramMechanism;
import io.floe.security.audit.AuditEvent.Outcome;
import io.floe.security.guard.Guard.Change;
import io.floe.security.guard.Guard.Check;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// A [SecurityAdmin] that checks rights and audits changes.
final class GuardedSecurityAdmin implements SecurityAdmin {
  private final SecurityAdmin admin;
  private final Guard guard;

  GuardedSecurityAdmin(SecurityAdmin admin, Guard guard) {
    this.admin = admin;
    this.guard = guard;
  }

  @Override
  public CompletionStage<List<UserDescription>> users(Caller caller) {
    return guard.needOnCluster(caller, DESCRIBE).then(() -> admin.users(caller));
  }

  @Override
  public CompletionStage<AdminResult> alterUser(
      Caller caller, UserChange change, boolean validateOnly) {
    // Whoever sets a superuser's password can log in as that user.
    Check check =
        guard
            .needOnCluster(caller, ALTER)
            .and(
                () ->
                    guard.isSuperUser(Caller.USER_PREFIX + change.name())
                        ? guard.needSuperUser(caller, "alter-superuser")
                        : Check.PASSED);
    String detail =
        "set=%s removed=%s"
            .formatted(
                change.set().stream().map(each -> each.mechanism().saslName()).toList(),
                change.removed().stream().map(ScramMechanism::saslName).sorted().toList());
    Resource user = new Resource(ResourceType.USER, change.name());
    return check.then(
        () ->
            guard.audited(
                new Change(caller, "alter-user", user, validateOnly, detail),
                () -> admin.alterUser(caller, change, validateOnly)));
  }

  @Override
  public CompletionStage<List<Acl>> acls(Caller caller, AclFilter filter) {
    return guard.needOnCluster(caller, DESCRIBE).then(() -> admin.acls(caller, filter));
  }

  @Override
  public CompletionStage<AdminResult> createAcls(
      Caller caller, List<Acl> acls, boolean validateOnly) {
    return guard
        .needOnCluster(caller, ALTER)
        .then(
            () ->
                guard.audited(
                    new Change(
                        caller,
                        "create-acls",
                        Resource.CLUSTER,
                        validateOnly,
                        "count=" + acls.size()),
                    () -> admin.createAcls(caller, acls, validateOnly)))
        .thenApply(
            result -> {
              if (!validateOnly && result instanceof AdminResult.Done) {
                recordEach(caller, "create-acl", acls);
              }
              return result;
            });
  }

  @Override
  public CompletionStage<AclDeletion> deleteAcls(
      Caller caller, AclFilter filter, boolean validateOnly) {
    return guard
        .needOnCluster(caller, ALTER)
        .then(
            () ->
                guard.audited(
                    new Change(
                        caller, "delete-acls", Resource.CLUSTER, validateOnly, filter.toString()),
                    () -> admin.deleteAcls(caller, filter, validateOnly),
                    AclDeletion::result))
        .thenApply(
            deletion -> {
              if (!validateOnly && deletion.result() instanceof AdminResult.Done) {
                recordEach(caller, "delete-acl", deletion.deleted());
              }
              return deletion;
            });
  }

  /// An event for each ACL, so that the log can be searched by resource and no list is cut off.
  private void recordEach(Caller caller, String operation, List<Acl> acls) {
    for (Acl acl : acls) {
      String detail =
          "permission=%s operation=%s pattern=%s host=%s principal=%s"
              .formatted(
                  acl.permission(),
                  acl.operation(),
                  acl.patternType(),
                  acl.host(),
                  acl.principal());
      Resource resource = new Resource(acl.resourceType(), acl.name());
      guard.record(
          new Change(caller, operation, resource, false, detail), Outcome.SUCCEEDED, detail);
    }
  }

  @Override
  public CompletionStage<Map<QuotaEntity, Map<QuotaKind, Double>>> quotas(Caller caller) {
    return guard.needOnCluster(caller, DESCRIBE_CONFIGS).then(() -> admin.quotas(caller));
  }

  @Override
  public CompletionStage<AdminResult> alterQuotas(
      Caller caller,
      QuotaEntity entity,
      Map<QuotaKind, Double> set,
      Set<QuotaKind> removed,
      boolean validateOnly) {
    Map<String, String> values = new TreeMap<>();
    set.forEach((kind, value) -> values.put(kind.key(), value.toString()));
    removed.forEach(kind -> values.put(kind.key(), "(removed)"));
    String detail =
        part("user", entity.user())
            + part("clientId", entity.clientId())
            + part("ip", entity.ip())
            + "quotas="
            + values;
    return guard
        .needOnCluster(caller, ALTER_CONFIGS)
        .then(
            () ->
                guard.audited(
                    new Change(caller, "alter-quotas", Resource.CLUSTER, validateOnly, detail),
                    () -> admin.alterQuotas(caller, entity, set, removed, validateOnly)));
  }

  private static String part(String key, @Nullable String name) {
    return name == null
        ? ""
        : key + "=" + (name.equals(QuotaEntity.DEFAULT) ? "(default)" : name) + " ";
  }
}
