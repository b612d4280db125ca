package io.floe.storage.io;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/// What is known about the file system of a directory. An unknown one gets the cautious answer.
///
/// Thread-safety: any thread. The methods read the table of mounts, and may block.
public final class Volumes {
  /// XFS is not among them: `cp` shares a file's blocks with its copy, also while the file is open.
  private static final Set<String> IN_PLACE = Set.of("ext4", "tmpfs");

  static final String UNKNOWN = "unknown";

  private static final Path SYS_FS = Path.of("/sys/fs");

  private Volumes() {}

  /// Whether overwriting a written block never needs free space.
  public static boolean overwritesInPlace(Path directory) {
    return IN_PLACE.contains(type(directory));
  }

  /// Names the mounted instance of the file system, within one boot. The name changes when the
  /// volume is unmounted everywhere and mounted again, but not with a container's bind mount. If
  /// that cannot be told, every call returns a new name.
  ///
  /// The kernel creates a directory in `/sys/fs` for each instance, and does not reuse the inode
  /// numbers of sysfs. Mount ids would not do: they are reused, and differ in each container.
  static String mountId(Path directory) {
    String type = type(directory);
    try {
      return switch (type) {
        // Its files do not outlive the instance.
        case "tmpfs" -> type;
        case "ext4", "xfs" -> type + ":" + inode(SYS_FS.resolve(type).resolve(device(directory)));
        // A file's device number does not lead to its instance, so all of them count.
        case "btrfs" -> type + ":" + inodes(SYS_FS.resolve(type));
        default -> UUID.randomUUID().toString();
      };
    } catch (IOException e) {
      return UUID.randomUUID().toString();
    }
  }

  static String type(Path directory) {
    try {
      return Files.getFileStore(directory).type();
    } catch (IOException e) {
      return UNKNOWN;
    }
  }

  /// The kernel's name of the block device. Source: makedev(3), sysfs(5).
  static String device(Path directory) throws IOException {
    long device = (Long) Files.getAttribute(directory, "unix:dev");
    long major = ((device >>> 8) & 0xFFF) | ((device >>> 32) & 0xFFFFF000L);
    long minor = (device & 0xFF) | ((device >>> 12) & 0xFFFFFF00L);
    Path link = Path.of("/sys/dev/block", major + ":" + minor);
    return String.valueOf(Files.readSymbolicLink(link).getFileName());
  }

  private static Object inode(Path path) throws IOException {
    return Files.getAttribute(path, "unix:ino");
  }

  private static List<Object> inodes(Path parent) throws IOException {
    List<Object> inodes = new ArrayList<>();
    try (Stream<Path> children = Files.list(parent)) {
      for (Path child : children.sorted().toList()) {
        inodes.add(inode(child));
      }
    }
    if (inodes.isEmpty()) {
      throw new IOException(parent + " is empty");
    }
    return inodes;
  }
}
