package io.floe.storage.keys;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Index entries in their order.
@FunctionalInterface
public interface Entries {
  /// The next entry; null at the end.
  @Nullable IndexEntry next() throws IOException;
}
