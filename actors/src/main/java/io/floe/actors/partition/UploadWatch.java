package io.floe.actors.partition;

import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.ClusterHealth.Severity;
import io.floe.api.health.FindingSource;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Reports running uploads that get no further, whether they wait for a replica or for the object
/// store. Such an upload has not failed yet, so nothing else would show it.
///
/// Thread-safety: any thread.
public final class UploadWatch implements FindingSource, MetricSource {
  /// Longer than one attempt on S3 may be silent, so that a single lost connection is no finding.
  private static final long STALLED_SECONDS = 60;

  private final LongSupplier nanoTime;
  private final Set<Upload> running = ConcurrentHashMap.newKeySet();

  public UploadWatch(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  Upload begin() {
    Upload upload = new Upload();
    running.add(upload);
    return upload;
  }

  /// One upload. It reads its segment once for the checksum, and once for each attempt to send it.
  final class Upload implements AutoCloseable {
    private volatile long advancedNanos = nanoTime.getAsLong();
    private long lastOffset = -1;
    private long furthestOffset = -1;
    private boolean isSending;

    /// An attempt that repeats what an earlier one has sent is no progress.
    synchronized void hasRead(long offset) {
      if (offset <= lastOffset && !isSending) {
        isSending = true;
        furthestOffset = -1;
      }
      lastOffset = offset;
      if (offset > furthestOffset) {
        furthestOffset = offset;
        advancedNanos = nanoTime.getAsLong();
      }
    }

    @Override
    public void close() {
      running.remove(this);
    }
  }

  private long stallSeconds() {
    long now = nanoTime.getAsLong();
    return TimeUnit.NANOSECONDS.toSeconds(
        running.stream().mapToLong(upload -> now - upload.advancedNanos).reduce(0, Math::max));
  }

  @Override
  public List<Finding> findings() {
    return stallSeconds() < STALLED_SECONDS
        ? List.of()
        : List.of(
            new Finding(
                Severity.WARN,
                "TIERING_BLOCKED",
                List.of(),
                0,
                List.of(),
                "an upload has made no progress for more than a minute",
                "check the object store, any proxy before it, and the segment's replicas; the segment stays on the disks meanwhile"));
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(Metric.TIERING_UPLOAD_STALL_SECONDS, (double) stallSeconds());
  }
}
