package io.floe.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;

/// What the positions, lengths and addresses of direct transfers must be multiples of: the block
/// size of the file system. It is found once for each directory, because the JDK reads the whole
/// table of mounts for it.
///
/// Thread-safety: any thread.
public final class DirectAlignment {
  private static final int BYTES_MAX = 64 << 10;

  private final Map<Path, OptionalInt> byDirectory = new ConcurrentHashMap<>();

  /// Empty if the block is no power of two, or so large (NFS says a megabyte) that direct transfers
  /// make no sense.
  public OptionalInt of(Path file) throws IOException {
    Path directory = file.toAbsolutePath().resolveSibling("");
    OptionalInt known = byDirectory.get(directory);
    if (known == null) {
      long blockBytes = Files.getFileStore(file).getBlockSize();
      boolean isUsable =
          blockBytes >= 512 && blockBytes <= BYTES_MAX && Long.bitCount(blockBytes) == 1;
      known = isUsable ? OptionalInt.of((int) blockBytes) : OptionalInt.empty();
      byDirectory.put(directory, known);
    }
    return known;
  }
}
