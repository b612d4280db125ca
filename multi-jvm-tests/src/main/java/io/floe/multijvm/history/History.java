package io.floe.multijvm.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Records what clients and the nemesis do while they do it, in memory and as NDJSON in a file.
///
/// Thread-safety: any thread. The lines are in the order of their times.
public final class History implements AutoCloseable {
  /// Process of the one who makes the faults.
  public static final String NEMESIS = "nemesis";

  private final long beganNanos = System.nanoTime();
  private final List<Event> events = new ArrayList<>();
  private final Map<Long, Event> open = new HashMap<>();
  private final @Nullable BufferedWriter out;
  private long operations;

  private History(@Nullable BufferedWriter out) {
    this.out = out;
  }

  /// A history that is also written to a file, which is replaced.
  public static History to(Path file) throws IOException {
    return new History(Files.newBufferedWriter(file, StandardCharsets.UTF_8));
  }

  /// A history in memory only.
  public static History inMemory() {
    return new History(null);
  }

  /// Begins an operation.
  ///
  /// @return its number
  public synchronized long invoke(
      String process, int node, String function, String key, String value) {
    long operation = ++operations;
    Event event = add(process, node, Event.Type.INVOKE, operation, function, key, value, "");
    open.put(operation, event);
    return operation;
  }

  /// It did what it should.
  ///
  /// @param value what came of it: what was read, or what was written
  public void ok(long operation, String value) {
    end(operation, Event.Type.OK, value, "");
  }

  /// It certainly changed nothing.
  public void fail(long operation, String note) {
    end(operation, Event.Type.FAIL, "", note);
  }

  /// Nobody knows what came of it.
  public void info(long operation, String note) {
    end(operation, Event.Type.INFO, "", note);
  }

  private synchronized void end(long operation, Event.Type type, String value, String note) {
    Event began = open.remove(operation);
    if (began == null) {
      throw new IllegalStateException("operation " + operation + " is not open");
    }
    add(began.process(), began.node(), type, operation, began.function(), began.key(), value, note);
  }

  /// What the nemesis does to a node, or to none in particular (0).
  public synchronized void nemesis(String function, int node, String note) {
    add(NEMESIS, node, Event.Type.INFO, 0, function, "", "", note);
    flush();
  }

  private Event add(
      String process,
      int node,
      Event.Type type,
      long operation,
      String function,
      String key,
      String value,
      String note) {
    Event event =
        new Event(
            System.nanoTime() - beganNanos,
            process,
            node,
            type,
            operation,
            function,
            key,
            value,
            note);
    events.add(event);
    if (out != null) {
      try {
        out.write(HistoryFile.line(event));
        out.newLine();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return event;
  }

  /// The time that an event would have had at a `System.nanoTime()`. On Linux that is
  /// `CLOCK_MONOTONIC`, so it may come from another process of this machine.
  public long timeOf(long systemNanos) {
    return systemNanos - beganNanos;
  }

  /// What was recorded so far.
  public synchronized List<Event> events() {
    return List.copyOf(events);
  }

  private void flush() {
    if (out != null) {
      try {
        out.flush();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public synchronized void close() throws IOException {
    if (out != null) {
      out.close();
    }
  }
}
