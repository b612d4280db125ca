package io.floe.api.security;

import io.floe.api.Caller;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.SubjectNames;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;

/// Who may do what in the schema registry. A subject has the ACLs of its topic, and ALTER on the
/// cluster allows everything, since it can grant any ACL.
public record SchemaRights(Access access, Caller caller) {
  /// The resource whose ACLs apply to a subject.
  public static Resource resource(String subject) {
    return subject.equals(SubjectNames.GLOBAL)
        ? Resource.CLUSTER
        : Resource.topic(SubjectNames.topic(subject));
  }

  /// Whether a response may show a subject.
  public boolean maySee(String subject) {
    return access.allows(caller, AclOperation.DESCRIBE, resource(subject)) || isAdministrator();
  }

  /// Whether a response may show the schema of an id, which needs one of its subjects.
  public boolean mayRead(SchemaState state, int id) {
    return state.uses(id).stream().anyMatch(use -> maySee(use.subject()));
  }

  /// Errors: [AccessDeniedException].
  public void require(AclOperation operation, String subject) {
    if (subject.equals(SubjectNames.GLOBAL)) {
      requireAdministrator();
    } else if (!isAdministrator()) {
      access.require(caller, operation, resource(subject));
    }
  }

  /// Errors: [AccessDeniedException].
  public void requireAdministrator() {
    access.require(caller, AclOperation.ALTER, Resource.CLUSTER);
  }

  /// Errors: [AccessDeniedException].
  public void require(SchemaChange change, SchemaState state) {
    String subject = change.subject();
    if (change instanceof SchemaChange.Register register && register.id() == 0) {
      require(AclOperation.WRITE, subject);
      register
          .schema()
          .references()
          .forEach(each -> require(AclOperation.DESCRIBE, each.subject()));
    } else if (change instanceof SchemaChange.Delete) {
      require(AclOperation.DELETE, subject);
    } else if (change instanceof SchemaChange.Configure configure
        && !beginsImport(configure, state)) {
      require(AclOperation.ALTER_CONFIGS, subject);
    } else {
      requireAdministrator();
    }
  }

  private static boolean beginsImport(SchemaChange.Configure change, SchemaState state) {
    return change.settings().mode() == RegistryMode.IMPORT
        && state.settings(change.subject()).mode() != RegistryMode.IMPORT;
  }

  private boolean isAdministrator() {
    return access.grants(caller, AclOperation.ALTER, Resource.CLUSTER);
  }
}
