package io.floe.storage;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Where a store places segments. It empties the directories that it has used and that are not
/// listed.
///
/// @param listed absolute paths; empty for [StoreSettings#directory()] alone
/// @param moveBytesPerSecond the most that emptying a directory may copy
/// @param journals where each directory's journal gets a subdirectory; null to keep the journals
///   with the segments. Opening the store moves them
public record StoreDirectories(
    List<Path> listed, long moveBytesPerSecond, @Nullable Path journals) {
  public StoreDirectories(List<Path> listed, long moveBytesPerSecond) {
    this(listed, moveBytesPerSecond, null);
  }

  public StoreDirectories {
    listed = List.copyOf(listed);
  }
}
