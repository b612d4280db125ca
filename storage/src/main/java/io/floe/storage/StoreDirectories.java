package io.floe.storage;

import java.nio.file.Path;
import java.util.List;

/// Where a store places segments. It empties the directories that it has used and that are not
/// listed.
///
/// @param listed absolute paths; empty for [StoreSettings#directory()] alone
/// @param moveBytesPerSecond the most that emptying a directory may copy
public record StoreDirectories(List<Path> listed, long moveBytesPerSecond) {
  public StoreDirectories {
    listed = List.copyOf(listed);
  }
}
