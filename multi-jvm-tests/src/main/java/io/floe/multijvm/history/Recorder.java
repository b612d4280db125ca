package io.floe.multijvm.history;

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Gives events their times and numbers, and keeps them for a [History] and its parts.
///
/// Thread-safety: any thread.
final class Recorder implements AutoCloseable {
  private final long beganNanos = System.nanoTime();
  private final List<Event> events = new ArrayList<>();
  private final Map<Long, Event> open = new HashMap<>();
  private final @Nullable BufferedWriter out;
  private long operations;

  Recorder(@Nullable BufferedWriter out) {
    this.out = out;
  }

  synchronized long invoke(String process, int node, String function, String key, String value) {
    long operation = ++operations;
    Event event = add(process, node, Event.Type.INVOKE, operation, function, key, value, "");
    open.put(operation, event);
    return operation;
  }

  synchronized void end(long operation, Event.Type type, String value, String note) {
    Event began = open.remove(operation);
    if (began == null) {
      throw new IllegalStateException("operation " + operation + " is not open");
    }
    add(began.process(), began.node(), type, operation, began.function(), began.key(), value, note);
  }

  synchronized void nemesis(String function, int node, String note) {
    add(History.NEMESIS, node, Event.Type.INFO, 0, function, "", "", note);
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

  long timeOf(long systemNanos) {
    return systemNanos - beganNanos;
  }

  synchronized List<Event> events() {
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
