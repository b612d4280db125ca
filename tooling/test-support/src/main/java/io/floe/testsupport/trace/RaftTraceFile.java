package io.floe.testsupport.trace;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.consensus.raft.core.MemberId;
import io.floe.consensus.raft.core.RaftCore;
import io.floe.consensus.raft.core.RaftTrace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes the Raft trace of a real node to a file in the directory `-Dfloe.test.raft-trace=DIR`.
/// The Raft actor finds this class through `ServiceLoader`; without the property it does nothing.
///
/// The lines are those of `spec/README.md`, each starting with `nanos`, a time that all processes
/// of a machine share. A line is written before any effect of its step leaves the node.
///
/// Thread-safety: none.
public final class RaftTraceFile implements RaftTrace {
  public static final String DIRECTORY = "floe.test.raft-trace";

  private final @Nullable String directory = System.getProperty(DIRECTORY);

  /// The last line before each write started, by batch id.
  private final Map<Long, Long> writes = new HashMap<>();

  private @Nullable RaftTraceWriter writer;

  public RaftTraceFile() {}

  private static RaftTraceWriter open(String directory, MemberId self) {
    // The time separates the files of a node that rejoins within its process.
    String name = self.node() + "-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
    Path file = Path.of(directory, name + ".ndjson");
    try {
      Writer out = Files.newBufferedWriter(file, StandardCharsets.UTF_8);
      return new RaftTraceWriter(line -> write(out, line));
    } catch (IOException e) {
      throw new UncheckedIOException("-D" + DIRECTORY + "=" + directory, e);
    }
  }

  private static void write(Writer out, ObjectNode line) {
    try {
      out.write(line.objectNode().put("nanos", System.nanoTime()).setAll(line) + "\n");
      out.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void happened(Action action, RaftCore core, String detail) {
    if (writer != null) {
      writer.happened(action, core);
    }
  }

  @Override
  public void restarted(RaftCore core) {
    if (writer == null && directory != null) {
      writer = open(directory, core.self());
    }
    if (writer != null) {
      writes.clear();
      writer.restarted(core);
    }
  }

  @Override
  public void writing(long batchId) {
    if (writer != null) {
      writes.put(batchId, writer.lastLine());
    }
  }

  @Override
  public void written(RaftCore core, long batchId) {
    if (writer != null) {
      Long upTo = writes.remove(batchId);
      if (upTo != null) {
        writer.persisted(core, upTo);
      }
    }
  }
}
