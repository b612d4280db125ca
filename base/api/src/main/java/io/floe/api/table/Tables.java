package io.floe.api.table;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// The operations on tables. Any node serves them. A table has the name of its topic.
///
/// Thread-safety: any thread; nothing blocks. Errors: a stage fails with [TableException] if
/// nothing was changed, with `AccessDeniedException`, or otherwise if its outcome is unknown.
public interface Tables {
  /// In name order.
  CompletionStage<List<TableStatus>> list(Caller caller);

  CompletionStage<TableStatus> status(Caller caller, String name);

  /// Starts a round now, without waiting for it. The table has all earlier records once its offsets
  /// reach the end offsets of the result. Refused for a table that is off or being dropped.
  CompletionStage<TableStatus> flush(Caller caller, String name);

  /// Starts to compare the table with the log, on this node.
  CompletionStage<TableVerification> startVerification(Caller caller, String name);

  /// One of this node's recent runs.
  CompletionStage<TableVerification> verification(Caller caller, String name, long run);

  /// Continues a stopped table. Without `acceptsLoss` it is refused while the cause lasts.
  CompletionStage<AdminResult> resume(
      Caller caller, String name, boolean acceptsLoss, boolean validateOnly);

  /// Removes a table whose topic is gone or has `floe.table=off`. Its files and its entry in an
  /// external catalog are deleted in the background, unless it `keepsFiles`.
  CompletionStage<AdminResult> drop(
      Caller caller, String name, boolean keepsFiles, boolean validateOnly);

  /// The current metadata file of a table in the built-in catalog. A table of another catalog, one
  /// without a commit and one that is being dropped are unknown.
  CompletionStage<MetadataFile> load(Caller caller, String name);

  /// An Iceberg metadata file, as it is stored.
  record MetadataFile(String location, String json) {}
}
