package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.Launcher;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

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
}
