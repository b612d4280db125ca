package io.floe.storage.files;

import com.sun.management.UnixOperatingSystemMXBean;
import io.floe.storage.StoreSettings;
import java.lang.management.ManagementFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How many files a store keeps open, fitted to the process's limit of descriptors.
///
/// The store leaves alone what is open when it starts (jars, listeners) and a quarter of the limit
/// for connections, the metadata journal and short-lived files.
///
/// @param writtenMax segment files that are open for appends: [StoreSettings#openFilesMax()]
public record OpenFileBudget(int writtenMax) {
  private static final Logger LOG = LoggerFactory.getLogger(OpenFileBudget.class);

  private static final int WRITTEN_MIN = 8;
  private static final int READ_MIN = 16;
  private static final int RESERVED_MIN = 64;

  /// Segment files that are open for reads.
  public int readMax() {
    return Math.max(READ_MIN, writtenMax / 2);
  }

  /// Segments that are created or sealed together, each with a second file open for a moment.
  public int createdMax() {
    return Math.max(1, writtenMax / 8);
  }

  long descriptors() {
    return (long) writtenMax + readMax() + createdMax();
  }

  /// This budget, or the largest smaller one that fits.
  ///
  /// @param limit of descriptors in the process
  /// @param open descriptors that are in use already
  OpenFileBudget within(long limit, long open) {
    long available = limit - open - Math.max(RESERVED_MIN, limit / 4);
    if (descriptors() <= available) {
      return this;
    }
    // Each written file comes with 1/2 for reads and 1/8 for creation.
    long fitting = Math.max(WRITTEN_MIN, available * 8 / 13);
    return new OpenFileBudget((int) Math.min(writtenMax, fitting));
  }

  /// The settings with a budget that fits this process; logs a warning if that is a lower one.
  public static StoreSettings fit(StoreSettings settings) {
    // A runtime image may lack the module, and then also the class.
    if (ModuleLayer.boot().findModule("jdk.management").isEmpty()
        || !(ManagementFactory.getOperatingSystemMXBean()
            instanceof UnixOperatingSystemMXBean os)) {
      return settings;
    }
    long limit = os.getMaxFileDescriptorCount();
    if (limit <= 0) {
      // Unlimited.
      return settings;
    }
    int wanted = settings.openFilesMax();
    int fitting =
        new OpenFileBudget(wanted).within(limit, os.getOpenFileDescriptorCount()).writtenMax;
    if (fitting == wanted) {
      return settings;
    }
    LOG.warn(
        "floe.store.open-files-max is lowered from {} to {} because this process may open only {}"
            + " files; raise that limit (ulimit -n, LimitNOFILE) if more segments are in use",
        wanted,
        fitting,
        limit);
    return settings.withOpenFilesMax(fitting);
  }
}
