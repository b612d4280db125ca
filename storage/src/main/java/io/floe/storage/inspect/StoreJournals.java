package io.floe.storage.inspect;

import io.floe.storage.StoreException;
import io.floe.storage.format.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The tail journals of the stores whose files are inspected.
///
/// Thread-safety: none.
final class StoreJournals {
  /// A store's tail journal, or why it cannot be read.
  record Store(@Nullable JournalContents journal, @Nullable String problem) {}

  private final Map<Path, Store> stores = new HashMap<>();

  /// The store of a file `<store>/segments/<2 hex>/<id>.log`, read once.
  @Nullable Store storeOf(Path log) throws IOException {
    Path directory = log.toAbsolutePath().normalize();
    for (int i = 0; i < 3; i++) {
      directory = directory.getParent();
      if (directory == null) {
        return null;
      }
    }
    Store known = stores.get(directory);
    StoreLayout layout = new StoreLayout(directory);
    if (known == null && Files.exists(layout.meta())) {
      known = read(layout);
      stores.put(directory, known);
    }
    return known;
  }

  private static Store read(StoreLayout layout) throws IOException {
    try {
      return new Store(JournalContents.read(layout), null);
    } catch (StoreException | NoSuchFileException e) {
      return new Store(null, "the tail journal cannot be read: " + e.getMessage());
    }
  }
}
