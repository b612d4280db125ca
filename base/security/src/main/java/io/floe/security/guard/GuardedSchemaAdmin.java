package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SchemaAdmin;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.security.SchemaRights;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A [SchemaAdmin] that checks rights and audits changes.
record GuardedSchemaAdmin(SchemaAdmin admin, Guard guard) implements SchemaAdmin {
  @Override
  public CompletionStage<Optional<SchemaState>> latest() {
    return admin.latest();
  }

  @Override
  public CompletionStage<AdminResult> change(
      Caller caller, SchemaChange change, long checkedRevision) {
    try {
      new SchemaRights(guard.access(), caller).require(change, guard.metadata().schemas());
    } catch (AccessDeniedException denial) {
      return CompletableFuture.failedStage(denial);
    }
    Guard.Change audited =
        new Guard.Change(
            caller,
            operation(change),
            SchemaRights.resource(change.subject()),
            false,
            detail(change));
    return guard.audited(audited, () -> admin.change(caller, change, checkedRevision));
  }

  private static String operation(SchemaChange change) {
    return switch (change) {
      case SchemaChange.Register _ -> "register-schema";
      case SchemaChange.Delete _ -> "delete-schema";
      case SchemaChange.Configure _, SchemaChange.SkipIds _, SchemaChange.ImportGuid _ ->
          "alter-registry";
    };
  }

  private static String detail(SchemaChange change) {
    String subject = change.subject().isEmpty() ? "" : "subject=" + change.subject() + " ";
    return subject
        + switch (change) {
          case SchemaChange.Register(_, StoredSchema schema, int id, _) ->
              "format=%s fingerprint=%s%s"
                  .formatted(
                      schema.format(), schema.fingerprint().hex(), id == 0 ? "" : " id=" + id);
          case SchemaChange.Delete(_, int version, boolean isPermanent) ->
              "version=%s permanent=%s".formatted(version == 0 ? "all" : version, isPermanent);
          case SchemaChange.Configure(_, RegistrySettings set) ->
              "compatibility=%s normalize=%s mode=%s validateNewSchemas=%s"
                  .formatted(
                      set.compatibility(), set.normalize(), set.mode(), set.validateNewSchemas());
          case SchemaChange.SkipIds(int nextId) -> "nextId=" + nextId;
          case SchemaChange.ImportGuid(int id, UUID guid) -> "id=" + id + " guid=" + guid;
        };
  }
}
