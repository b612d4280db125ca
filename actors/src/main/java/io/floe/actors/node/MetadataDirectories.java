package io.floe.actors.node;

import io.floe.storage.io.FileNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The directories of a node's metadata log. Only their owner may enter them, because the log holds
/// the users' password verifiers.
final class MetadataDirectories {
  static final String JOURNAL = "metadata";
  static final String SNAPSHOTS = "metadata-snapshots";
  static final List<String> ALL = List.of(JOURNAL, SNAPSHOTS);

  private static final Logger LOG = LoggerFactory.getLogger(MetadataDirectories.class);
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private MetadataDirectories() {}

  /// Creates them in `parent` if they are missing, and closes them to other users.
  static void prepare(Path parent) throws IOException {
    for (String name : ALL) {
      Path directory = parent.resolve(name);
      FileNames.createDirectories(directory);
      try {
        if (!Files.getPosixFilePermissions(directory).equals(OWNER_ONLY)) {
          Files.setPosixFilePermissions(directory, OWNER_ONLY);
        }
      } catch (IOException | UnsupportedOperationException e) {
        // A mount point may belong to another user, and some file systems have no permissions.
        LOG.atWarn()
            .addKeyValue("cause", e.toString())
            .log(
                "other users of this machine may be able to read {}, which holds password"
                    + " verifiers once the cluster has users: give it mode 0700",
                directory);
      }
    }
  }
}
