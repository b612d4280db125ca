package io.floe.cli.start;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.ProduceOptions;
import io.floe.adminclient.RemoteProducer;
import io.floe.cli.Floe;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.ReadyLine;
import io.floe.model.EssentialThreads;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Scanner;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The exit codes of `floe start`, and its memory in a small JVM.
@SuppressWarnings("NullAway.Init")
final class NodeExitTest {
  @TempDir Path dir;
  private Process process;

  /// `floe`, which causes the faults that standard input names, and confirms each.
  public static final class Program {
    private static final List<ByteBuffer> HELD = new ArrayList<>();

    private Program() {}

    public static void main(String[] arguments) {
      Thread.ofPlatform().daemon().start(Program::obey);
      Floe.main(arguments);
    }

    private static void obey() {
      Scanner faults = new Scanner(System.in, StandardCharsets.UTF_8);
      while (faults.hasNextLine()) {
        switch (faults.nextLine()) {
          case "exit" -> System.exit(0);
          case "error" -> fail(Thread.ofVirtual(), new NoClassDefFoundError("planted"));
          case "overflow" -> fail(Thread.ofVirtual(), new StackOverflowError("planted"));
          case "exception" -> fail(Thread.ofPlatform(), new IllegalStateException("planted"));
          case "essential" ->
              fail(
                  Thread.ofVirtual().uncaughtExceptionHandler(EssentialThreads::escalate),
                  new IllegalStateException("planted"));
          default -> takeDirectMemory();
        }
        System.out.println("done");
      }
      Runtime.getRuntime().halt(99); // The test is gone.
    }

    private static void fail(Thread.Builder thread, Throwable failure) {
      Runnable task =
          () -> {
            if (failure instanceof Error error) {
              throw error;
            }
            throw (RuntimeException) failure;
          };
      try {
        thread.start(task).join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    /// Leaves enough for some requests, but not for the tail cache.
    private static void takeDirectMemory() {
      try {
        while (true) {
          HELD.add(ByteBuffer.allocateDirect(4 << 20));
        }
      } catch (OutOfMemoryError _) {
        HELD.removeLast();
      }
    }
  }

  private void launch(String... more) throws IOException {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "start",
                "--data-dir=" + dir.resolve("data"),
                "--kafka=127.0.0.1:0",
                "--cluster=127.0.0.1:0",
                "--http=off"));
    arguments.addAll(List.of(more));
    floe(arguments);
  }

  private void floe(List<String> arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "@" + Launcher.home().resolve("config/jvm.options"),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-Dlogback.configurationFile=" + Floe.class.getResource("/logback.xml"),
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName()));
    command.addAll(arguments);
    process = new ProcessBuilder(command).redirectError(dir.resolve("log").toFile()).start();
  }

  /// Returns the address of the Kafka listener.
  private String start() throws IOException {
    launch();
    String line = process.inputReader().readLine();
    assertThat(line).as(log()).isNotNull();
    return ReadyLine.parse(Objects.requireNonNull(line)).kafka();
  }

  private void cause(String fault) throws IOException {
    process.outputWriter().append(fault).append('\n').flush();
    var _ = process.inputReader().readLine();
  }

  private String log() throws IOException {
    return Files.readString(dir.resolve("log"));
  }

  private int signal(String name) throws Exception {
    new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor();
    return process.waitFor();
  }

  @AfterEach
  void kill() throws InterruptedException {
    process.destroyForcibly().waitFor();
  }

  /// Produces 300 MB, or until a record fails or the node is gone. Returns whether all was taken.
  private boolean fillTailCache(String address) {
    try (ClusterConnection node = ClusterConnection.connect(address);
        RemoteProducer producer =
            node.producer(
                ProduceOptions.defaults()
                    .withAcks(ProduceOptions.Acks.WRITER)
                    .withTimeout(Duration.ofSeconds(20)))) {
      node.topics().create("bulk", 1, 1, Map.of());
      for (int i = 0; i < 600; i++) {
        var sent = producer.send("bulk", 0, null, new byte[500_000], List.of(), -1);
        if (!sent.handle((_, failure) -> failure == null).join()) {
          return false;
        }
      }
      return true;
    }
  }

  @Test
  @Tag("full")
  void takesMoreThanItsDirectMemoryInASmallHeap() throws Exception {
    assertThat(fillTailCache(start())).as(log()).isTrue();

    assertThat(signal("TERM")).isZero();
    assertThat(log())
        .containsOnlyOnce("lowers floe.store.tail-cache-bytes to")
        .contains("floe.gateway.response-memory to", "floe.native.request-memory to");
  }

  @Test
  @Tag("full")
  void refusesATailCacheBeyondItsDirectMemory() throws Exception {
    launch("--set=floe.store.tail-cache-bytes=1GiB");

    assertThat(process.waitFor()).isEqualTo(2);
    assertThat(log()).contains("floe.store.tail-cache-bytes is 1024 MiB", "MaxDirectMemorySize");
  }

  @Test
  @Tag("full")
  void exitsWithOneWhenAnActorRunsOutOfDirectMemory() throws Exception {
    String address = start();
    cause("memory");

    assertThat(fillTailCache(address)).isFalse();
    assertThat(process.waitFor()).isEqualTo(1);
    assertThat(log()).contains("direct buffer memory");
  }

  @Test
  void exitsWithOneAfterAnErrorInAnyThread() throws Exception {
    start();
    cause("error");

    assertThat(process.waitFor()).isEqualTo(1);
    assertThat(log()).contains("planted", "the node stops after a fatal error");
  }

  @ParameterizedTest
  @Tag("full")
  @ValueSource(strings = {"exit", "essential"})
  void exitsWithOneWhenALibraryExitsOrAnEssentialThreadFails(String fault) throws Exception {
    start();
    cause(fault);

    assertThat(process.waitFor()).isEqualTo(1);
  }

  @Test
  @Tag("full")
  void survivesTheFailureOfOneTaskAndExitsWithZeroOnASignal() throws Exception {
    String address = start();
    cause("exception");
    cause("overflow");
    ClusterConnection.connect(address).close();

    assertThat(signal("TERM")).isZero();
    assertThat(log()).contains("planted").doesNotContain("fatal");
  }

  @Test
  @Tag("full")
  void aClientCommandExitsWithOneAfterAnErrorInAnyThread() throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      floe(List.of("topic", "list", "--bootstrap=127.0.0.1:" + silent.getLocalPort()));
      try (var _ = silent.accept()) {
        cause("error");

        assertThat(process.waitFor()).isEqualTo(1);
      }
    }
    assertThat(log())
        .contains("floe: unexpected error in thread", "planted")
        .containsOnlyOnce("floe: ");
  }
}
