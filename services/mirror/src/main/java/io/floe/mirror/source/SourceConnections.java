package io.floe.mirror.source;

import io.floe.api.jobs.Jobs;
import io.floe.api.mirror.MirrorException;
import io.floe.model.mirror.MirrorSpec;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;

/// Opens the connections to sources for one owner, and closes them when the owner stops. That ends
/// the waits of its jobs for a source that does not answer.
///
/// Thread-safety: any thread; only [#close] does not block. Errors: [MirrorException].
public final class SourceConnections {
  private final SourceProfiles profiles;
  private final Jobs jobs;
  private final Set<Closeable> inUse = ConcurrentHashMap.newKeySet();
  private volatile boolean isClosed;

  public SourceConnections(SourceProfiles profiles, Jobs jobs) {
    this.profiles = profiles;
    this.jobs = jobs;
  }

  /// Probes the source, and returns the settings for a client of it.
  public Map<String, Object> settings(MirrorSpec spec) {
    List<Closeable> probes = new ArrayList<>();
    try {
      return profiles.connect(
          spec,
          socket -> {
            probes.add(socket);
            register(socket);
          });
    } finally {
      probes.forEach(inUse::remove);
    }
  }

  public Source open(MirrorSpec spec) {
    Source source = Source.open(settings(spec));
    source.onClose(() -> inUse.remove(source));
    register(source);
    return source;
  }

  private void register(Closeable connection) {
    // Added first, so that a concurrent close either sees it or is seen.
    inUse.add(connection);
    if (isClosed) {
      closeQuietly(connection);
      throw new MirrorException(MirrorException.Reason.UNAVAILABLE, "the node is stopping");
    }
  }

  public void close() {
    isClosed = true;
    for (Closeable connection : inUse) {
      try {
        // Kafka's client waits for its own thread, which may be stuck in a login.
        jobs.run("mirror-close").execute(() -> closeQuietly(connection));
      } catch (RejectedExecutionException _) {
        closeQuietly(connection);
      }
    }
  }

  private static void closeQuietly(Closeable connection) {
    try {
      connection.close();
    } catch (IOException _) {
      // Nothing more can be done for this socket.
    }
  }
}
