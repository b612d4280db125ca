package io.floe.cli.start;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The stacks of this JVM's threads.
final class ThreadDump {
  /// Half of what one node can forward to another.
  private static final int BYTES_MAX = 8 << 20;

  private ThreadDump() {}

  /// The JDK lists virtual threads only into a file. If none of `directories` is writable, the dump
  /// has the platform threads and says so.
  static String take(List<Path> directories) {
    String failure = "";
    for (Path directory : directories) {
      try {
        return throughFileIn(directory);
      } catch (IOException e) {
        failure = e.toString();
      }
    }
    StringBuilder dump = new StringBuilder("Virtual threads are missing: " + failure + "\n");
    for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
      dump.append(
          "\n#%d \"%s\" %s\n"
              .formatted(thread.getThreadId(), thread.getThreadName(), thread.getThreadState()));
      for (StackTraceElement frame : thread.getStackTrace()) {
        dump.append("    at ").append(frame).append('\n');
      }
    }
    return dump.toString();
  }

  private static String throughFileIn(Path parent) throws IOException {
    Path directory = Files.createTempDirectory(parent, "floe-threads").toAbsolutePath();
    Path file = directory.resolve("dump");
    try {
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(file.toString(), HotSpotDiagnosticMXBean.ThreadDumpFormat.TEXT_PLAIN);
      try (InputStream in = Files.newInputStream(file)) {
        String dump = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
        return in.read() < 0 ? dump : dump + "\nThe dump is cut off at " + BYTES_MAX + " bytes.\n";
      }
    } finally {
      Files.deleteIfExists(file);
      Files.delete(directory);
    }
  }
}
