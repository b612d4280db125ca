package io.floe.multijvm;

import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/// A real Kafka broker, which is also its own controller, in a process of its own on loopback.
final class KafkaBroker implements AutoCloseable {
  private static final int START_LIMIT_MILLIS = 120_000;

  private final Process process;
  private final String bootstrap;

  private KafkaBroker(Process process, String bootstrap) {
    this.process = process;
    this.bootstrap = bootstrap;
  }

  /// Formats the directory and returns when the broker answers. Its output goes to `kafka.log`
  /// there.
  static KafkaBroker start(Path directory) throws IOException, InterruptedException {
    return start(directory, "", "");
  }

  /// Starts a broker with more listeners, each after a comma, and more lines of settings.
  static KafkaBroker start(Path directory, String listeners, String settings)
      throws IOException, InterruptedException {
    int port = FreePorts.next();
    Path config =
        Files.writeString(
            Files.createDirectories(directory).resolve("server.properties"),
            """
            process.roles=broker,controller
            node.id=1
            controller.quorum.voters=1@127.0.0.1:%2$d
            listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d%4$s
            controller.listener.names=CONTROLLER
            log.dirs=%3$s
            log.cleaner.dedupe.buffer.size=4194304
            offsets.topic.replication.factor=1
            offsets.topic.num.partitions=1
            %5$s
            """
                .formatted(port, FreePorts.next(), directory.resolve("data"), listeners, settings));
    String clusterId = Uuid.randomUuid().toString();
    Commands.kafkaTool(
            "", "kafka.tools.StorageTool", "format", "-t", clusterId, "-c", config.toString())
        .ok();
    Path log = directory.resolve("kafka.log");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx512m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                "kafka.Kafka",
                config.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    KafkaBroker broker = new KafkaBroker(process, "127.0.0.1:" + port);
    boolean isStarted = false;
    try (Admin admin =
        Admin.create(
            Map.of(
                "bootstrap.servers",
                broker.bootstrap,
                "default.api.timeout.ms",
                START_LIMIT_MILLIS))) {
      admin.listTopics().names().get();
      isStarted = true;
      return broker;
    } catch (ExecutionException e) {
      throw new AssertionError("Kafka did not start:\n" + Files.readString(log), e);
    } finally {
      if (!isStarted) {
        broker.close();
      }
    }
  }

  String bootstrap() {
    return bootstrap;
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
