package io.floe.cli.start;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Facts about this machine that help to explain a fault. Memory and processors are those of the
/// container, if there is one.
final class SystemFacts {
  private static final List<String> KERNEL_SETTINGS =
      List.of(
          "kernel.io_uring_disabled", "net.core.rmem_max", "net.core.wmem_max", "vm.max_map_count");

  private SystemFacts() {}

  static Map<String, String> read(Path dataDir) {
    OperatingSystemMXBean os = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    Map<String, String> facts = new LinkedHashMap<>();
    facts.put("os", String.join(" ", os.getName(), os.getVersion(), os.getArch()));
    facts.put(
        "jvm", System.getProperty("java.vm.vendor") + " " + System.getProperty("java.vm.name"));
    facts.put("timeZone", ZoneId.systemDefault().toString());
    facts.put("processors", String.valueOf(os.getAvailableProcessors()));
    facts.put("loadAverage", String.valueOf(os.getSystemLoadAverage()));
    facts.put("memoryBytes", String.valueOf(os.getTotalMemorySize()));
    facts.put("swapBytes", String.valueOf(os.getTotalSwapSpaceSize()));
    facts.put("heapBytesMax", String.valueOf(Runtime.getRuntime().maxMemory()));
    if (os instanceof UnixOperatingSystemMXBean unix) {
      facts.put(
          "openFiles",
          unix.getOpenFileDescriptorCount() + " of " + unix.getMaxFileDescriptorCount());
    }
    facts.put("dataDir", fileSystem(dataDir));
    facts.put("sharedMemory", fileSystem(Path.of("/dev/shm")));
    for (String name : KERNEL_SETTINGS) {
      facts.put(name, kernelSetting(name));
    }
    return facts;
  }

  private static String fileSystem(Path directory) {
    try {
      FileStore store = Files.getFileStore(directory);
      return "%s on %s, %d of %d bytes free"
          .formatted(directory, store.type(), store.getUsableSpace(), store.getTotalSpace());
    } catch (IOException e) {
      return "unknown: " + e;
    }
  }

  private static String kernelSetting(String name) {
    // These files answer only the first read, which must therefore take more than one byte.
    try {
      return String.join(" ", Files.readAllLines(Path.of("/proc/sys", name.replace('.', '/'))));
    } catch (IOException _) {
      return "unknown";
    }
  }
}
