package io.floe.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.floe.actors.node.FreePorts;
import io.floe.actors.node.HostPort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// What `floe start` makes of its command line, in this process.
@Timeout(120)
final class RunningNodeTest {
  private static final HostPort ANY_PORT = new HostPort("127.0.0.1", 0);

  @TempDir Path dir;

  private RunningNode start(String... arguments) {
    CommandLine floe = Floe.commandLine();
    floe.parseArgs(arguments);
    StartCommand start = Objects.requireNonNull(floe.getSubcommands().get("start")).getCommand();
    return RunningNode.start(
        dir,
        start.nodeId,
        ANY_PORT,
        start.seeds,
        start.foundCluster,
        ANY_PORT,
        start.kafka,
        start.walrus,
        start.nativeClients,
        ConfigOverrides.apply(start.overrides));
  }

  @Test
  void hasWhatTheUserSetThenWhatANodeWantsThenTheDefaults() throws Exception {
    int port = FreePorts.next();
    try (RunningNode running =
        start(
            "start",
            "--set",
            "floe.gateway.listen-port=" + port,
            "--set",
            "floe.store.io=file_channel")) {
      assertThat(running.ready().kafka()).isEqualTo("127.0.0.1:" + port);
      Config config = running.node().system().settings().config();
      // Not the 8 MiB of programs that use the journal alone.
      assertThat(config.getBytes("floe.journal.write-bytes-max")).isEqualTo(96L << 20);
      assertThat(config.getString("pekko.actor.provider")).isEqualTo("cluster");
      for (String reader : List.of("floe.store", "floe.journal", "floe.snapshot-store")) {
        assertThat(config.getString(reader + ".io")).as(reader).isEqualTo("file_channel");
      }
      // However large a write of the journal may be.
      assertThat(sizeBytes(dir.resolve("metadata"))).isLessThan(2 << 20);
    }
  }

  private static long sizeBytes(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(Files::isRegularFile).mapToLong(RunningNodeTest::size).sum();
    }
  }

  private static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
