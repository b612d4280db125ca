package io.floe.security.audit;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import io.floe.api.metrics.Metric;
import io.floe.api.metrics.MetricSink;
import io.floe.api.metrics.MetricSource;
import io.floe.model.EssentialThreads;
import io.floe.model.NodeId;
import io.floe.security.settings.AuditSettings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes audit events in a job. Changes have their own file, so that no flood of logins or denials
/// rotates them away. What cannot be written is dropped and counted.
///
/// Thread-safety: any thread; only [#close] blocks.
public final class AuditLog implements MetricSource, AutoCloseable {
  public static final String CHANGES_FILE = "changes.jsonl";
  public static final String ACCESS_FILE = "access.jsonl";

  private static final Logger LOG = LoggerFactory.getLogger(AuditLog.class);

  /// Limits the syncs, which compete with those of the store.
  private static final Duration WRITE_INTERVAL = Duration.ofMillis(250);

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private final NodeId node;
  private final Output changes;
  private final Output access;
  private final Job writer;

  private static final class Output {
    final AuditQueue queue;
    final RotatingFile file;

    /// The drops for which the file has a line.
    long markedDrops;

    boolean isFailing;

    Output(AuditSettings settings, Path path) {
      queue = new AuditQueue(settings.repeatInterval());
      file = new RotatingFile(path, settings.fileBytesMax(), settings.rotatedFilesMax());
    }
  }

  private AuditLog(Jobs jobs, NodeId node, AuditSettings settings, Path directory) {
    this.node = node;
    changes = new Output(settings, directory.resolve(CHANGES_FILE));
    access = new Output(settings, directory.resolve(ACCESS_FILE));
    writer = jobs.repeat("audit", Pace.every(WRITE_INTERVAL).delayed(), () -> write(false));
  }

  public static AuditLog start(Jobs jobs, NodeId node, AuditSettings settings, Path dataDir) {
    Path directory = Objects.requireNonNullElse(settings.directory(), dataDir.resolve("audit"));
    return new AuditLog(jobs, node, settings, directory);
  }

  public void record(AuditEvent event) {
    Output output = event.kind() == AuditEvent.Kind.CHANGE ? changes : access;
    output.queue.offer(event.shortened(), System.currentTimeMillis(), System.nanoTime());
  }

  @Override
  public void collect(MetricSink sink) {
    sink.value(
        Metric.AUDIT_DROPPED_TOTAL, (double) (changes.queue.dropped() + access.queue.dropped()));
  }

  private synchronized void write(boolean isLast) {
    try {
      write(changes, isLast);
      write(access, isLast);
    } catch (RuntimeException e) {
      // A repetition would go on losing events without counting them.
      EssentialThreads.escalate(Thread.currentThread(), e);
    }
  }

  private void write(Output output, boolean isLast) {
    List<AuditQueue.Entry> entries = output.queue.take(System.nanoTime(), isLast);
    List<byte[]> lines = new ArrayList<>();
    entries.forEach(entry -> lines.add(bytes(AuditLines.of(node, entry))));
    long drops = output.queue.dropped();
    if (drops > output.markedDrops) {
      lines.add(
          bytes(AuditLines.dropped(node, System.currentTimeMillis(), drops - output.markedDrops)));
    }
    int written = 0;
    try {
      while (written < lines.size()) {
        written += output.file.append(lines.subList(written, lines.size()));
      }
      output.markedDrops = drops;
      if (output.isFailing) {
        output.isFailing = false;
        LOG.atInfo().addKeyValue("file", output.file.path()).log("The audit log is written again");
      }
    } catch (IOException e) {
      output.queue.countDropped(
          entries.stream().skip(written).mapToLong(AuditQueue.Entry::count).sum());
      if (!output.isFailing) {
        output.isFailing = true;
        LOG.atError()
            .addKeyValue("file", output.file.path())
            .addKeyValue("cause", e.toString())
            .log("The audit log cannot be written, and its events are dropped");
      }
    }
  }

  private static byte[] bytes(String line) {
    return line.getBytes(StandardCharsets.UTF_8);
  }

  /// Writes what is queued, also if the node's jobs are already closed.
  @Override
  public void close() {
    writer.close();
    Jobs.runLast("audit", CLOSE_TIMEOUT, () -> write(true));
  }
}
