package io.floe.adminclient;

import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.PatternType;
import io.floe.model.security.Permission;
import io.floe.model.security.ResourceType;
import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.ResourcePattern;

/// Adds, lists and removes ACLs.
///
/// Thread-safety: any thread. Errors: every method throws [RemoteException] and nothing else.
public final class AclAdmin {
  private final Admin admin;

  AclAdmin(Admin admin) {
    this.admin = admin;
  }

  /// Every ACL, in order.
  public List<Acl> list() {
    return acls(
        RemoteFailures.await("list ACLs", admin.describeAcls(AclBindingFilter.ANY).values()));
  }

  /// An ACL that exists is no error.
  public void add(List<Acl> acls) {
    RemoteFailures.await(
        "add ACLs", admin.createAcls(acls.stream().map(AclAdmin::binding).toList()).all());
  }

  /// Removes exactly these ACLs, and returns those that existed.
  public List<Acl> remove(List<Acl> acls) {
    List<AclBindingFilter> filters = acls.stream().map(acl -> binding(acl).toFilter()).toList();
    return acls(RemoteFailures.await("remove ACLs", admin.deleteAcls(filters).all()));
  }

  private static AclBinding binding(Acl acl) {
    return new AclBinding(
        new ResourcePattern(
            org.apache.kafka.common.resource.ResourceType.fromCode(acl.resourceType().code()),
            acl.name(),
            org.apache.kafka.common.resource.PatternType.fromCode(acl.patternType().code())),
        new AccessControlEntry(
            acl.principal(),
            acl.host(),
            org.apache.kafka.common.acl.AclOperation.fromCode(acl.operation().code()),
            AclPermissionType.fromCode(acl.permission().code())));
  }

  private static List<Acl> acls(Collection<AclBinding> bindings) {
    return bindings.stream().map(AclAdmin::acl).sorted().toList();
  }

  private static Acl acl(AclBinding binding) {
    String action = "read " + binding;
    ResourcePattern pattern = binding.pattern();
    AccessControlEntry entry = binding.entry();
    return new Acl(
        RemoteFailures.present(action, ResourceType.of(pattern.resourceType().code())),
        RemoteFailures.present(action, PatternType.of(pattern.patternType().code())),
        pattern.name(),
        entry.principal(),
        entry.host(),
        RemoteFailures.present(action, AclOperation.of(entry.operation().code())),
        RemoteFailures.present(action, Permission.of(entry.permissionType().code())));
  }
}
