package io.floe.bench.compaction;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// One pass over the store in the given directory, in a JVM of its own. Prints [#RESULT], the
/// survivors, the seconds, the most live heap in MiB and the most resident memory in MiB.
public final class CleanerMemoryDriver {
  public static final String RESULT = "RESULT ";

  private long liveBytesMax;

  private CleanerMemoryDriver() {}

  public static void main(String[] arguments) throws IOException {
    CleanerMemoryDriver driver = new CleanerMemoryDriver();
    try (FloeCleaning floe = new FloeCleaning(Path.of(arguments[0]))) {
      long beganNanos = System.nanoTime();
      long survivors = floe.clean(driver::sampleHeap);
      double seconds = (System.nanoTime() - beganNanos) / 1e9;
      System.out.println(
          RESULT
              + survivors
              + " "
              + seconds
              + " "
              + driver.liveBytesMax / 1048576.0
              + " "
              + peakResidentMiB());
    }
  }

  private void sampleHeap() {
    var memory = ManagementFactory.getMemoryMXBean();
    memory.gc();
    liveBytesMax = Math.max(liveBytesMax, memory.getHeapMemoryUsage().getUsed());
  }

  private static double peakResidentMiB() throws IOException {
    Path status = Path.of("/proc/self/status");
    for (String line : Files.isReadable(status) ? Files.readAllLines(status) : List.<String>of()) {
      if (line.startsWith("VmHWM:")) {
        return Long.parseLong(line.replaceAll("\\D", "")) / 1024.0;
      }
    }
    return Double.NaN;
  }
}
