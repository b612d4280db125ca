package io.floe.bench.node;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// What the drivers that read a topic have in common: the whole topic is read twice in one JVM, and
/// the second time counts.
final class Streams {
  static final String RESULT = "STREAMED ";

  /// How often a topic is read.
  static final int READS = 2;

  private Streams() {}

  /// Reads so many records from the beginning, and tells how many bytes their values had.
  @FunctionalInterface
  interface Reader {
    long read(long records) throws Exception;
  }

  /// Prints bytes, nanoseconds, and the processor time of this JVM in nanoseconds.
  static void measure(Reader reader, long records) throws Exception {
    reader.read(records);
    long cpuNanos = cpuNanos();
    long beganNanos = System.nanoTime();
    long bytes = reader.read(records);
    long nanos = System.nanoTime() - beganNanos;
    System.out.println(RESULT + bytes + " " + nanos + " " + (cpuNanos() - cpuNanos));
  }

  private static long cpuNanos() {
    return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean())
        .getProcessCpuTime();
  }

  /// For streams of an application that is no node.
  static ActorSystem<Void> system() {
    return ActorSystem.create(
        Behaviors.empty(),
        "application",
        ConfigFactory.parseString(
                """
                pekko.actor.provider = local
                # JDK 25's fork-join pool starves actors otherwise.
                pekko.actor.default-dispatcher.fork-join-executor.minimum-runnable = -1
                pekko.actor.internal-dispatcher.fork-join-executor.minimum-runnable = -1
                """)
            .withFallback(ConfigFactory.load()));
  }
}
