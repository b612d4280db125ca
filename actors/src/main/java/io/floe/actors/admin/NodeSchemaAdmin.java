package io.floe.actors.admin;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SchemaAdmin;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.metadata.core.SchemaCommand;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaState;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// The implementation of [SchemaAdmin].
record NodeSchemaAdmin(NodeView node, MetadataQuorum quorum) implements SchemaAdmin {
  @Override
  public CompletionStage<Optional<SchemaState>> latest() {
    return quorum.read().thenApply(read -> read.map(copy -> copy.state().schemas()));
  }

  /// Waits for the live nodes, which answer from their own metadata when it has a version or id.
  @Override
  public CompletionStage<AdminResult> change(
      Caller caller, SchemaChange change, long checkedRevision) {
    SchemaCommand command = new SchemaCommand(change, checkedRevision);
    FeatureLevel needed = CommandCodec.levelOf(command);
    String what =
        needed == FeatureLevel.SCHEMAS
            ? "the schema registry"
            : change instanceof SchemaChange.ImportGuid
                ? "importing a GUID"
                : "the config validateNewSchemas";
    String tooEarly = node.metadata().get().featureLevel().problem(needed, what);
    if (tooEarly != null) {
      return CompletableFuture.completedStage(
          new AdminResult.Refused(AdminResult.Reason.INVALID_CONFIG, tooEarly));
    }
    return quorum.submit(command).thenCompose(this::result);
  }

  private CompletionStage<AdminResult> result(CommandResult result) {
    return switch (result) {
      case CommandResult.Applied(long version) ->
          quorum.awaitApplied(version, node.liveness().live()).handle((_, _) -> AdminResult.DONE);
      case CommandResult.Refused(Refusal refusal) ->
          CompletableFuture.completedStage(
              new AdminResult.Refused(MetadataChanges.reason(refusal), refusal.message()));
    };
  }
}
