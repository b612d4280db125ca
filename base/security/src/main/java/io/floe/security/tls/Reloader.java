package io.floe.security.tls;

import io.floe.api.jobs.Job;
import io.floe.api.jobs.Jobs;
import io.floe.api.jobs.Pace;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a task when the contents of some files change. Modification times are not used, because
/// copies and Kubernetes' symbolic links do not keep them in order.
///
/// A task that fails is tried again at each check, since a certificate can become valid with time.
/// Its failure is logged once.
///
/// Thread-safety: [#close] on any thread. The task runs in a job.
public final class Reloader implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Reloader.class);
  private static final int BYTES_MAX = 4 << 20;

  private final String what;
  private final List<Path> files;
  private volatile @Nullable Job job;
  private List<ByteBuffer> loaded;
  private @Nullable String lastFailure;

  /// Notes the present contents. Call it before the first load, so that no change is missed.
  ///
  /// @param what the files are, for the log
  public Reloader(String what, List<Path> files) {
    this.what = what;
    this.files = List.copyOf(files);
    this.loaded = contents();
  }

  /// Starts the checks.
  ///
  /// @param load throws `IllegalArgumentException` for invalid files, and then changes nothing
  public void start(Jobs jobs, Duration interval, Runnable load) {
    job = jobs.repeat("reload", Pace.every(interval).delayed(), () -> check(load));
  }

  void check(Runnable load) {
    try {
      List<ByteBuffer> now = contents();
      if (!now.equals(loaded)) {
        load.run();
        loaded = now;
        LOG.atInfo().addKeyValue("files", files).log("Reloaded {}", what);
      }
      lastFailure = null;
    } catch (RuntimeException e) {
      String failure = e instanceof IllegalArgumentException ? "" + e.getMessage() : e.toString();
      if (!failure.equals(lastFailure)) {
        LOG.atWarn()
            .addKeyValue("cause", failure)
            .log("Cannot reload {}; the previous contents stay in use", what);
      }
      lastFailure = failure;
    }
  }

  private List<ByteBuffer> contents() {
    return files.stream().map(Reloader::contents).toList();
  }

  private static ByteBuffer contents(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return ByteBuffer.wrap(in.readNBytes(BYTES_MAX));
    } catch (IOException e) {
      return ByteBuffer.allocate(0); // The task meets the same failure, and explains it.
    }
  }

  @Override
  public void close() {
    Job started = job;
    if (started != null) {
      started.close();
    }
  }
}
