package io.floe.client.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Loads and links the classes that a node's start is about to need, on other threads.
///
/// A start is one thing after the other, and the first one in a JVM is mostly class loading. The
/// JVM's own archives of classes do not take class paths with directories, as tests have them.
///
/// No class is initialised, so nothing runs earlier than it would, and a wrong list costs only
/// time. `ClassesAheadTest` in `cli` says when the list has aged, and writes a new one.
///
/// Thread-safety: any thread.
final class ClassesAhead {
  private static final String LIST = "classes-ahead.txt";
  private static final int THREADS_MAX = 4;

  private ClassesAhead() {}

  /// Begins, and does not wait.
  static void begin() {
    ClassLoader loader = ClassesAhead.class.getClassLoader();
    if (!loader.isRegisteredAsParallelCapable()) {
      return; // It takes one class at a time.
    }
    List<String> names = names();
    AtomicInteger next = new AtomicInteger();
    int threads = Math.min(Runtime.getRuntime().availableProcessors(), THREADS_MAX);
    for (int i = 0; i < threads; i++) {
      Thread.ofPlatform()
          .daemon()
          .name("floe-classes-ahead-" + i)
          .start(() -> load(names, next, loader));
    }
  }

  private static List<String> names() {
    try (InputStream list = ClassesAhead.class.getResourceAsStream(LIST)) {
      return list == null ? List.of() : List.of(new String(list.readAllBytes(), UTF_8).split("\n"));
    } catch (IOException e) {
      return List.of();
    }
  }

  private static void load(List<String> names, AtomicInteger next, ClassLoader loader) {
    for (int i = next.getAndIncrement(); i < names.size(); i = next.getAndIncrement()) {
      try {
        // To tell its fields the JVM links a class, which verifies it.
        var _ = Class.forName(names.get(i), false, loader).getFields();
      } catch (ClassNotFoundException | LinkageError e) {
        // Of a module or a version that this program does not have.
      }
    }
  }
}
