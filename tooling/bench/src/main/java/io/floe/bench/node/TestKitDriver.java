package io.floe.bench.node;

import io.floe.client.testkit.FloeTestKit;

/// Starts the node of a user's test, twice: the first start of a JVM loads all classes. Runs in a
/// JVM of its own.
public final class TestKitDriver {
  static final String RESULT = "STARTED ";

  private TestKitDriver() {}

  public static void main(String[] arguments) {
    long first = startNanos();
    System.out.println(RESULT + first + " " + startNanos());
  }

  private static long startNanos() {
    long beganNanos = System.nanoTime();
    try (FloeTestKit kit = FloeTestKit.start()) {
      kit.createTopic("t", 1);
      return System.nanoTime() - beganNanos;
    }
  }
}
