package io.floe.actors.metrics;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.storage.SegmentStore;
import io.floe.storage.StoreDisk;
import io.floe.storage.VolumeLoad;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The finding that a volume limits this node's writes.
public record VolumeFindings(SegmentStore store) implements FindingSource {
  private static final double QUEUED_SHARE_MIN = 0.5;

  /// A volume does not say which limit it has reached. Rented ones allow about 40 KiB for each
  /// operation, and a sync takes several.
  private static final int LARGE_OPERATION_BYTES = 16 << 10;

  @Override
  public List<Finding> findings() {
    return store.disks().stream()
        .map(StoreDisk::store)
        .flatMap(part -> finding(part.directory(), part.statistics().volume()).stream())
        .toList();
  }

  static Optional<Finding> finding(Path directory, VolumeLoad load) {
    if (load.queuedShare() < QUEUED_SHARE_MIN) {
      return Optional.empty();
    }
    boolean areLarge = load.bytesPerSecond() >= load.operationsPerSecond() * LARGE_OPERATION_BYTES;
    String what =
        String.format(
            Locale.ROOT,
            "the writes of %s queue %.0f%% of the time, at %.1f MB and %d writes and syncs a second",
            directory,
            100 * load.queuedShare(),
            load.bytesPerSecond() / 1e6,
            load.operationsPerSecond());
    String advice =
        areLarge
            ? "the volume's bandwidth is probably the limit: raise it, or give the journal a volume"
                + " of its own with floe.store.journal-dir"
            : "the volume's operations a second are probably the limit: raise them, or raise the"
                + " producers' linger.ms";
    return Optional.of(
        new Finding(
            Severity.INFO,
            "VOLUME_SATURATED",
            List.of(),
            0,
            List.of(),
            what,
            advice + "; a node that lacks CPU time can look the same"));
  }
}
