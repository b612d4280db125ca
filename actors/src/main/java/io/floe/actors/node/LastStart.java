package io.floe.actors.node;

import io.floe.model.ProcessIncarnation;
import io.floe.storage.StoreException;
import io.floe.storage.format.ChecksummedFile;
import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The file `last-start` in a data directory: the last process incarnation, in 8 bytes, that may
/// have registered from it. If the cluster knows a later one, the directory is an older copy.
///
/// Thread-safety: stateless; the methods block. Source: ADR 63.
final class LastStart {
  static final String FILE = "last-start";

  private static final Logger LOG = LoggerFactory.getLogger(LastStart.class);

  private LastStart() {}

  /// Null if the file is missing or damaged.
  ///
  /// @throws StoreException if it is of a later release
  static @Nullable ProcessIncarnation read(Path dataDir) throws StoreException, IOException {
    Path file = dataDir.resolve(FILE);
    try {
      return new ProcessIncarnation(
          ChecksummedFile.decode(ChecksummedFile.Kind.LAST_START, ChecksummedFile.read(file), file)
              .getLong());
    } catch (NoSuchFileException _) {
      return null;
    } catch (StoreException e) {
      e.throwIfUnsupported();
      LOG.atWarn()
          .addKeyValue("cause", e.getMessage())
          .log("cannot check whether {} is an older copy", dataDir);
      return null;
    }
  }

  /// Call it before the incarnation registers.
  static void write(Path dataDir, ProcessIncarnation process) throws IOException {
    Path file = dataDir.resolve(FILE);
    byte[] payload = ByteBuffer.allocate(Long.BYTES).putLong(process.value()).array();
    try {
      DurableFiles.write(file, ChecksummedFile.encode(ChecksummedFile.Kind.LAST_START, payload));
    } catch (IOException e) {
      // A node with a full disk must still start, and the previous number would refuse it later.
      Files.deleteIfExists(file);
      FileNames.syncDirectory(dataDir);
      LOG.atWarn()
          .addKeyValue("cause", DurableFiles.reason(e))
          .log("cannot write {}; an older copy of the directory would go unnoticed", file);
    }
  }
}
