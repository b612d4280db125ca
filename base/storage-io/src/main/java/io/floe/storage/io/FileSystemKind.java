package io.floe.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// The file system of a directory, and whether a sync on it is known to survive a power loss.
///
/// Thread-safety: immutable. [#of] reads the table of mounts, and may block.
///
/// @param name for people, such as `ext4 without a journal`
/// @param objection why it is not supported, or not known to be; empty if it is supported
public record FileSystemKind(String name, Optional<String> objection) {
  /// The file systems to which there is no objection.
  public static final String SUPPORTED = "ext4 with a journal, XFS or btrfs";

  public static FileSystemKind of(Path directory) {
    String type = Volumes.type(directory);
    return of(type, type.equals("ext4") ? journalTask(directory) : "");
  }

  /// @param journalTask ext4's `journal_task` in sysfs: the id of the thread that commits its
  ///   journal (0 in another PID namespace), or `<none>`; empty if it cannot be read
  static FileSystemKind of(String type, String journalTask) {
    return switch (type) {
      case "xfs", "btrfs" -> new FileSystemKind(type, Optional.empty());
      case "ext4" -> ext4(journalTask);
      case "tmpfs", "ramfs" -> objected(type, "a restart of the machine loses all records");
      case Volumes.UNKNOWN -> objected("an unknown file system", "the table of mounts lacks it");
      default -> objected(type, "Floe's syncs are not tested on it");
    };
  }

  private static FileSystemKind ext4(String journalTask) {
    if (journalTask.matches("\\d+")) {
      return new FileSystemKind("ext4 with a journal", Optional.empty());
    }
    return journalTask.equals("<none>")
        ? objected("ext4 without a journal", "a power loss can lose acknowledged records")
        : objected("ext4", "/sys/fs/ext4 does not show whether it has a journal");
  }

  private static FileSystemKind objected(String name, String objection) {
    return new FileSystemKind(name, Optional.of(objection));
  }

  private static String journalTask(Path directory) {
    try {
      return Files.readString(Path.of("/sys/fs/ext4", Volumes.device(directory), "journal_task"))
          .strip();
    } catch (IOException e) {
      return "";
    }
  }
}
