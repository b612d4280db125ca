package io.floe.cli.records;

import io.floe.adminclient.RemoteHeader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A cursor over the records in the input of `floe produce`.
///
/// Thread-safety: none.
interface ProduceInput {
  /// Moves to the next record. False at the end of the input, or at a [#problem()].
  boolean next() throws IOException;

  /// Why reading stopped before the end of the input; null if it did not.
  @Nullable String problem();

  long lineNumber();

  int lineBytes();

  byte @Nullable [] key();

  byte @Nullable [] value();

  default List<RemoteHeader> headers() {
    return List.of();
  }

  /// Milliseconds since 1970, or -1 for the time of sending.
  default long timestamp() {
    return -1;
  }

  /// -1 if the input does not choose it.
  default int partition() {
    return -1;
  }
}
