package io.floe.api.admin;

import io.floe.api.Caller;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaState;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// The schema registry's state. The caller parses schemas and checks their compatibility.
///
/// Thread-safety and errors are those of [Admin].
public interface SchemaAdmin {
  /// The registry with every change that completed before the call. Empty if no leader of the
  /// metadata quorum confirms that. Like `Log#metadata`, it is not filtered: a listener shows only
  /// what `SchemaRights` allows.
  CompletionStage<Optional<SchemaState>> latest();

  /// Makes a change, and completes when the live nodes have applied it. It is refused with
  /// `CONFLICT` if the registry's rules refuse it, or if it was checked against outdated versions.
  CompletionStage<AdminResult> change(Caller caller, SchemaChange change, long checkedRevision);
}
