package io.floe.multijvm.net;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Caps the bytes a second that this process and its children write to one block device. The rule
/// names the device, and goes into cgroups that this process is already in. So no process changes
/// its cgroup, and no other device is affected.
///
/// Source: the kernel's `cgroup-v1/blkio-controller.rst`, and "IO" in `cgroup-v2.rst`.
///
/// @param files that take the rule; empty if no cgroup of this process controls I/O
record WriteCap(List<Path> files) {
  private static final String V1 = "blkio.throttle.write_bps_device";
  private static final String V2 = "io.max";

  static WriteCap ofThisProcess() throws IOException {
    Path own = Path.of("/proc/self/cgroup");
    return of(Path.of("/sys/fs/cgroup"), Files.exists(own) ? Files.readAllLines(own) : List.of());
  }

  /// @param memberships the lines of `/proc/PID/cgroup`
  static WriteCap of(Path root, List<String> memberships) {
    List<Path> files = List.of();
    for (String line : memberships) {
      String[] fields = line.split(":", 3);
      String group = fields[2].substring(1);
      if (List.of(fields[1].split(",", -1)).contains("blkio")) {
        // A v1 rule is not inherited, and the kernel writes dirty pages back in the root group.
        Path top = root.resolve("blkio");
        return new WriteCap(existing(Stream.of(top, top.resolve(group)), V1));
      }
      if (fields[1].isEmpty()) {
        // A v2 rule covers the groups below it, so the nearest one is enough.
        Stream<Path> upwards =
            Stream.iterate(
                root.resolve(group),
                each -> each != null && each.startsWith(root),
                Path::getParent);
        files = existing(upwards, V2).stream().limit(1).toList();
      }
    }
    return new WriteCap(files);
  }

  private static List<Path> existing(Stream<Path> groups, String name) {
    return groups.distinct().map(each -> each.resolve(name)).filter(Files::isWritable).toList();
  }

  /// @param device as `MAJOR:MINOR`
  void set(String device, long bytesPerSecond) throws IOException {
    if (files.isEmpty()) {
      throw new IOException(
          "no cgroup of this process can limit I/O: mount cgroup v1's blkio, or for v2 run"
              + " 'echo +io +memory >/sys/fs/cgroup/cgroup.subtree_control'");
    }
    for (Path file : files) {
      Files.writeString(file, device + (isV2(file) ? " wbps=" : " ") + bytesPerSecond + "\n");
    }
  }

  /// Does nothing if the device has no cap.
  void lift(String device) throws IOException {
    for (Path file : files) {
      if (Files.readAllLines(file).stream().anyMatch(rule -> rule.startsWith(device + " "))) {
        Files.writeString(file, device + (isV2(file) ? " wbps=max\n" : " 0\n"));
      }
    }
  }

  private static boolean isV2(Path file) {
    return file.endsWith(V2);
  }
}
