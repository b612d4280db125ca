package io.floe.multijvm.history;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Records what clients and the nemesis do while they do it, in memory and as NDJSON in a file.
///
/// Thread-safety: any thread. The lines are in the order of their times.
public final class History implements AutoCloseable {
  /// Process of the one who makes the faults.
  public static final String NEMESIS = "nemesis";

  private final Recorder recorder;
  private final String prefix;

  private History(Recorder recorder, String prefix) {
    this.recorder = recorder;
    this.prefix = prefix;
  }

  /// A history that is also written to a file, which is replaced.
  public static History to(Path file) throws IOException {
    return new History(new Recorder(Files.newBufferedWriter(file, StandardCharsets.UTF_8)), "");
  }

  /// A history in memory only.
  public static History inMemory() {
    return new History(new Recorder(null), "");
  }

  /// This history as one of several workloads writes it: its processes are named `name/process`.
  public History part(String name) {
    return new History(recorder, prefix + name + "/");
  }

  /// The events of the nemesis and of one [#part], as if no other workload had run.
  public static List<Event> ofPart(List<Event> history, String name) {
    String start = name + "/";
    List<Event> events = new ArrayList<>();
    for (Event event : history) {
      if (event.process().equals(NEMESIS)) {
        events.add(event);
      } else if (event.process().startsWith(start)) {
        events.add(event.withProcess(event.process().substring(start.length())));
      }
    }
    return events;
  }

  /// Begins an operation.
  ///
  /// @return its number
  public long invoke(String process, int node, String function, String key, String value) {
    return recorder.invoke(prefix + process, node, function, key, value);
  }

  /// It did what it should.
  ///
  /// @param value what came of it: what was read, or what was written
  public void ok(long operation, String value) {
    recorder.end(operation, Event.Type.OK, value, "");
  }

  /// It certainly changed nothing.
  public void fail(long operation, String note) {
    recorder.end(operation, Event.Type.FAIL, "", note);
  }

  /// Nobody knows what came of it.
  public void info(long operation, String note) {
    recorder.end(operation, Event.Type.INFO, "", note);
  }

  /// What the nemesis does to a node, or to none in particular (0).
  public void nemesis(String function, int node, String note) {
    recorder.nemesis(function, node, note);
  }

  /// The time that an event would have had at a `System.nanoTime()`. On Linux that is
  /// `CLOCK_MONOTONIC`, so it may come from another process of this machine.
  public long timeOf(long systemNanos) {
    return recorder.timeOf(systemNanos);
  }

  /// What was recorded so far, by all parts.
  public List<Event> events() {
    return recorder.events();
  }

  @Override
  public void close() throws IOException {
    recorder.close();
  }
}
