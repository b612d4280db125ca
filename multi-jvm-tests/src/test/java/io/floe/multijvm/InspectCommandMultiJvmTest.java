package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import io.floe.multijvm.Commands.Result;
import io.floe.testsupport.Waits;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `floe inspect` on the files that a real node wrote.
@Tag("full")
final class InspectCommandMultiJvmTest {
  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path dataDir;

  private static void awaitFooter(Path segments) throws Exception {
    // A temporary file may be renamed during the walk.
    Waits.awaitSlowly(Duration.ofMinutes(1))
        .alias("a footer is written")
        .ignoreException(UncheckedIOException.class)
        .until(
            () -> {
              try (Stream<Path> files = Files.walk(segments)) {
                return files.anyMatch(file -> file.toString().endsWith(".footer"));
              }
            });
  }

  @Test
  void inspectsTheFilesOfAStoppedNode() throws Exception {
    NodeProcess node = nodes.start(dataDir);
    Commands.floe("", "topic", "create", "t", "-b", nodes.bootstrap()).ok();
    Commands.floe(
            "alice:1\nbob:2\n", "produce", "t", "--key-separator", ":", "-b", nodes.bootstrap())
        .ok();
    Commands.floe("carol:3\n", "produce", "t", "--key-separator", ":", "-b", nodes.bootstrap())
        .ok();
    assertThat(node.terminate(Nodes.STOP_LIMIT)).isZero();
    // Started again, the node seals what the stopped one left, in the background; kill it then.
    node = nodes.start(dataDir);
    awaitFooter(dataDir.resolve("store").resolve("segments"));
    node.kill();

    Result whole = Commands.floe("", "inspect", "segment", dataDir.toString()).ok();
    assertThat(whole.out()).contains("sound", "sealed").doesNotContain("DAMAGE");
    Path log = Path.of(whole.lines().getFirst().replaceFirst(": topic .*", ""));
    Result records =
        Commands.floe("", "inspect", "segment", log.toString(), "--records", "--json").ok();
    assertThat(records.lines()).hasSize(4);
    assertThat(records.lines().getFirst())
        .startsWith("{\"type\":\"record\",\"offset\":0,")
        .contains("\"key\":\"alice\",\"value\":\"1\"");
    assertThat(records.lines().getLast()).contains("\"sound\":true", "\"endOffset\":3");

    try (RandomAccessFile file = new RandomAccessFile(log.toFile(), "rw")) {
      file.seek(65);
      int value = file.read();
      file.seek(65);
      file.write(value ^ 4);
    }
    Result damaged = Commands.floe("", "inspect", "segment", dataDir.toString());
    assertThat(damaged.exitCode()).isEqualTo(1);
    assertThat(damaged.out()).contains("DAMAGE crc at bytes 0 to ", ": offsets from 0 to ");
    assertThat(Commands.floe("", "inspect", "segment", "/nowhere").exitCode()).isEqualTo(1);
  }
}
