package io.floe.api.table;

import io.floe.api.admin.AdminResult;
import io.floe.model.table.TableChange;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/// How a node's table service changes the metadata. No listener gets it.
public interface TableMetadataLog {
  /// Completes when the change is refused, or applied on this node; fails if that is unknown.
  CompletionStage<AdminResult> change(TableChange change, boolean validateOnly);

  /// Installs the check that runs before this node enables a table. Without one it enables none.
  void providePreflight(Preflight preflight);

  /// Tries the object store and a catalog.
  @FunctionalInterface
  interface Preflight {
    /// Why the topic's table would not work. Does not block, and completes within 20 s.
    ///
    /// @param catalog the value of `floe.table.catalog`
    CompletionStage<Optional<String>> problem(String topic, String catalog);
  }
}
