package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.Launcher;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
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
  void keepsTheClusterRunningWithTrafficUntilItIsInterrupted(@TempDir Path dir) throws Exception {
    StartupCache.await();
    Path log = dir.resolve("err");
    ProcessBuilder builder =
        new ProcessBuilder(Launcher.find().toString(), "demo", "--seconds", "2", "--keep")
            .redirectError(log.toFile());
    builder.environment().put("FLOE_NO_BUILD", "1");
    Process demo = builder.start();
    List<ProcessHandle> nodes = List.of();
    try (BufferedReader out = demo.inputReader(StandardCharsets.UTF_8)) {
      String verdict = out.readLine();
      String console = out.readLine();
      nodes = demo.children().toList();
      assertThat(console).as(Files.readString(log)).matches("Console: http://127.0.0.1:\\d+/");
      assertThat(verdict).endsWith(" 0 lost, 0 duplicated, 0 out of order");
      assertThat(nodes).hasSize(3);
      String groups = console.substring("Console: http://".length()) + "v1/groups/";
      HttpProbe.await(groups + "billing", reply -> reply.body().contains("\"payments\""));
      HttpProbe.await(
          groups + "analytics",
          reply -> reply.status() == 200 && reply.json().path("lagRecords").asLong() > 0);

      demo.toHandle().destroy();
      assertThat(demo.waitFor()).as(Files.readString(log)).isZero();
      assertThat(nodes).noneMatch(ProcessHandle::isAlive);
      String first = Files.readAllLines(log).getFirst();
      assertThat(Path.of(first.replaceFirst("1. Three nodes start in (/.*)\\.", "$1")))
          .isAbsolute()
          .doesNotExist();
    } finally {
      demo.children().forEach(ProcessHandle::destroyForcibly);
      nodes.forEach(ProcessHandle::destroyForcibly);
      demo.destroyForcibly();
    }
  }
}
