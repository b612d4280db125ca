package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.Launcher;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The first command of the README.
final class DemoMultiJvmTest {
  @Test
  void killsANodeAndFindsEveryRecord() throws Exception {
    StartupCache.await();
    List<String> demo = List.of(Launcher.find().toString(), "demo", "--seconds", "2");
    Commands.Result result = Commands.run("", demo, Duration.ofMinutes(4)).ok();
    assertThat(result.err()).contains("kill -9 ");
    assertThat(result.out())
        .containsPattern("^[1-9][0-9,]* acknowledged records")
        .endsWith(" 0 lost, 0 duplicated, 0 out of order\n");
  }

  @Test
  @Tag("full")
  void keepReturnsAndLeavesTheClusterRunningWithTraffic(@TempDir Path dir) throws Exception {
    StartupCache.await();
    List<String> demo = List.of(Launcher.find().toString(), "demo", "--seconds", "2", "--keep");
    Commands.Result result = Commands.run("", demo, Duration.ofMinutes(4)).ok();
    ProcessHandle background =
        ProcessHandle.of(Long.parseLong(find("stop the cluster: kill (\\d+)", result.err())))
            .orElseThrow();
    List<ProcessHandle> nodes = background.children().toList();
    Path kept = Path.of(find("Kept: (/.*)", result.err()));
    try {
      assertThat(result.out()).contains(" 0 lost, 0 duplicated, 0 out of order\n");
      assertThat(nodes).hasSize(3);
      String groups = find("Console: http://(127.0.0.1:\\d+/)\n", result.out()) + "v1/groups/";
      HttpProbe.await(groups + "billing", reply -> reply.body().contains("\"payments\""));
      HttpProbe.await(
          groups + "analytics",
          reply -> reply.status() == 200 && reply.json().path("lagRecords").asLong() > 0);

      background.destroy();
      for (ProcessHandle node : nodes) {
        node.onExit().get(2, TimeUnit.MINUTES);
      }
      assertThat(kept).isNotEmptyDirectory();
    } finally {
      nodes.forEach(ProcessHandle::destroyForcibly);
      background.destroyForcibly();
      // Deleted with the test's directory.
      Commands.run("", List.of("mv", kept.toString(), dir.toString()), Duration.ofMinutes(1)).ok();
    }
  }

  private static String find(String pattern, String text) {
    assertThat(text).containsPattern(pattern);
    return Pattern.compile(pattern).matcher(text).results().findFirst().orElseThrow().group(1);
  }
}
