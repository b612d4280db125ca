package io.floe.multijvm.net;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/// What this process started outside of itself: node processes, namespaces and volumes. It ends all
/// of it when the process ends. What a process could not end because it was killed, the next one
/// does before it begins: a process is only taken for a left-over when its id and its time of start
/// are those that were written down, and nobody's name is guessed.
///
/// Thread-safety: any thread.
public final class RunRegistry {
  private static final Path ROOT =
      Path.of(System.getProperty("java.io.tmpdir"), "floe-runs-" + System.getProperty("user.name"));
  private static final Path NETNS = Path.of("/run/netns");

  private static final RunRegistry CURRENT = begin();

  private final Path directory;
  private final String name;
  private final AtomicInteger numbers = new AtomicInteger();

  private RunRegistry(Path directory) {
    this.directory = directory;
    this.name = directory.getFileName().toString();
  }

  /// That of this process.
  public static RunRegistry current() {
    return CURRENT;
  }

  private static RunRegistry begin() {
    try {
      Files.createDirectories(ROOT);
      endDeadRuns();
      long self = ProcessHandle.current().pid();
      RunRegistry registry = new RunRegistry(ROOT.resolve(self + "-" + startOf(self)));
      Files.createDirectories(registry.directory);
      Runtime.getRuntime().addShutdownHook(new Thread(registry::endEverything, "end-of-run"));
      return registry;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Ends what processes left that are not there any more.
  static void endDeadRuns() throws IOException {
    for (Path run : list(ROOT)) {
      if (!isAlive(run.getFileName().toString())) {
        new RunRegistry(run).endEverything();
      }
    }
  }

  int nextNumber() {
    return numbers.incrementAndGet();
  }

  /// Names of this process's namespaces begin so.
  String namespacePrefix() {
    return "floe-" + name + "-";
  }

  /// Writes down a process that was just started here.
  public void started(long pid) {
    note("processes", pid + "-" + startOf(pid));
  }

  /// Where this process may put a mount point.
  Path directory() {
    return directory;
  }

  /// Writes down a volume that is about to be made here.
  void making(LoopDevice device) {
    note("volumes", device.number() + " " + device.image());
  }

  private synchronized void note(String file, String line) {
    try {
      Files.writeString(
          directory.resolve(file),
          line + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private List<String> noted(String file) throws IOException {
    Path path = directory.resolve(file);
    return Files.exists(path) ? Files.readAllLines(path) : List.of();
  }

  private synchronized void endEverything() {
    List<String> problems = new ArrayList<>();
    try {
      for (String process : noted("processes")) {
        if (isAlive(process)) {
          kill(pidIn(process));
        }
      }
      if (Files.isDirectory(NETNS)) {
        for (Path namespace : list(NETNS)) {
          if (namespace.getFileName().toString().startsWith(namespacePrefix())) {
            endNamespace(problems, namespace.getFileName().toString());
          }
        }
      }
      for (String volume : noted("volumes")) {
        endVolume(problems, volume);
      }
      if (problems.isEmpty() && Files.exists(directory)) {
        for (Path file : list(directory)) {
          Files.delete(file);
        }
        Files.delete(directory);
      }
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
    problems.forEach(
        problem -> System.err.println("NOTE left over of run " + name + ": " + problem));
  }

  private static void endNamespace(List<String> problems, String namespace) throws IOException {
    // A node whose start was not written down any more.
    for (String pid : Programs.run("ip", "netns", "pids", namespace).split("\\s+", -1)) {
      if (!pid.isEmpty()) {
        kill(Long.parseLong(pid));
      }
    }
    attempt(problems, "ip", "netns", "del", namespace);
  }

  private void endVolume(List<String> problems, String line) {
    String[] words = line.split(" ", 2);
    try {
      new LoopDevice(Integer.parseInt(words[0]), Path.of(words[1]), directory).remove();
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  private static void attempt(List<String> problems, String... command) {
    try {
      Programs.run(command);
    } catch (IOException e) {
      problems.add(String.valueOf(e.getMessage()));
    }
  }

  private static void kill(long pid) {
    ProcessHandle.of(pid)
        .ifPresent(
            process -> {
              process.destroyForcibly();
              var _ = process.onExit().completeOnTimeout(process, 5, TimeUnit.SECONDS).join();
            });
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted(Comparator.naturalOrder()).toList();
    }
  }

  private static long pidIn(String process) {
    return Long.parseLong(process.substring(0, process.indexOf('-')));
  }

  private static boolean isAlive(String process) {
    int dash = process.indexOf('-');
    return dash > 0 && startOf(pidIn(process)).equals(process.substring(dash + 1));
  }

  /// When a process started, in ticks since the machine did; empty when there is none.
  private static String startOf(long pid) {
    try {
      String stat = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      // The name, in parentheses, may hold anything; the start is the 20th word behind it.
      return stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1)[19];
    } catch (IOException gone) {
      return "";
    }
  }
}
