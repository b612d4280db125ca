package io.floe.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A long-running program of Apache Kafka in a JVM of its own, with its log in a directory of the
/// test. The system property `floe.test.kafka.classpath` selects the jars of another Kafka version.
final class KafkaProgram implements AutoCloseable {
  private static final String OTHER_KAFKA = "floe.test.kafka.classpath";
  private static final int STOP_SECONDS = 60;

  private final Process process;
  private final Path log;

  private KafkaProgram(String classPath, Path directory, String name, String... mainAndArguments)
      throws IOException {
    Path logging = directory.resolve(name + "-logback.xml");
    Files.writeString(
        logging,
        """
        <configuration>
          <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
            <encoder><pattern>%d %level %logger{0} %msg%n</pattern></encoder>
          </appender>
          <logger name="org.apache.kafka.connect.mirror" level="INFO"/>
          <root level="WARN"><appender-ref ref="out"/></root>
        </configuration>
        """);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("-Dlogback.configurationFile=" + logging);
    command.addAll(List.of("-cp", classPath));
    command.addAll(List.of(mainAndArguments));
    log = directory.resolve(name + ".log");
    process =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    // A test that times out is abandoned before it closes its resources.
    Runtime.getRuntime().addShutdownHook(new Thread(process::destroyForcibly));
  }

  /// The jars of the selected Kafka version, for a broker.
  static String selectedJars() {
    return System.getProperty(OTHER_KAFKA, Commands.jars());
  }

  /// Starts what `connect-mirror-maker.sh` starts, from a directory of jars.
  static KafkaProgram mirrorMaker(Path jars, Path directory, String properties) throws IOException {
    Path config = Files.writeString(directory.resolve("mm2.properties"), properties);
    return new KafkaProgram(
        System.getProperty(OTHER_KAFKA, jars.resolve("*").toString()),
        directory,
        "mirror-maker",
        "org.apache.kafka.connect.mirror.MirrorMaker",
        config.toString());
  }

  /// Starts a class of Kafka's tools or of these tests.
  static KafkaProgram application(Path directory, String name, String... mainAndArguments)
      throws IOException {
    return new KafkaProgram(
        System.getProperty("java.class.path"), directory, name, mainAndArguments);
  }

  /// Starts a class that needs other jars than these tests have.
  static KafkaProgram onClassPath(
      String classPath, Path directory, String name, String... mainAndArguments)
      throws IOException {
    return new KafkaProgram(classPath, directory, name, mainAndArguments);
  }

  boolean isAlive() {
    return process.isAlive();
  }

  String log() throws IOException {
    return Files.readString(log);
  }

  /// Sends SIGTERM and waits for the end.
  void stop() throws InterruptedException {
    process.destroy();
    if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
      throw new AssertionError("still running " + STOP_SECONDS + " s after SIGTERM; see " + log);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
