package io.floe.storage.engine;

import io.floe.model.StoreIncarnation;
import io.floe.storage.format.StoreLayout;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Where the journal of a store's directory is to be once the directory is open.
sealed interface JournalPlace {
  JournalPlace RECORDED = new Recorded();

  /// Where it is now. For callers that have no setting.
  record Recorded() implements JournalPlace {}

  /// Where the node's setting says. It is moved there if necessary.
  ///
  /// @param root the directory of all the node's journals; null to keep each with its segments
  record Configured(@Nullable Path root) implements JournalPlace {
    Path directoryOf(Path store, StoreIncarnation incarnation) {
      return root == null ? store : StoreLayout.journalIn(root.toAbsolutePath(), incarnation);
    }
  }

  /// As [Recorded], but a journal that the operator has given up is rebuilt from the data files.
  ///
  /// @param isKept whether the rebuilt journal becomes the store's, which lets a node open it
  record Salvaged(boolean isKept) implements JournalPlace {}
}
