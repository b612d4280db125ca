package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.floe.cli.process.Launcher;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// A checkout works without its startup caches, so nothing else notices if their training fails.
final class StartupCacheMultiJvmTest {
  @BeforeAll
  static void train() {
    assumeFalse("1".equals(System.getenv("FLOE_NO_AOT")), "FLOE_NO_AOT=1");
    StartupCache.await();
  }

  /// With `-XX:AOTMode=on`, the JVM fails unless it can use its cache.
  private static String classesLoadedBy(String command) throws Exception {
    String options = "FLOE_JAVA_OPTS=-XX:AOTMode=on -Xlog:class+load";
    Commands.Result result =
        Commands.run("", List.of("env", options, Launcher.find().toString(), command, "--help"));
    assertThat(result.exitCode())
        .as(() -> "after the training of %s".formatted(Launcher.home().resolve("target/aot.log")))
        .isZero();
    return result.out();
  }

  @Test
  void aNodesCacheHasTheClassesOfReplicationAndOfAFailover() throws Exception {
    List<String> cached =
        classesLoadedBy("start")
            .lines()
            .filter(line -> line.endsWith(" source: shared objects file"))
            .map(line -> line.replaceFirst(".*\\.(\\S+) source: .*", "$1"))
            .toList();

    for (String name : List.of("FollowerSender", "SealerCore", "JournalReplay", "FetchResponse")) {
      assertThat(cached.contains(name)).as(name + " is cached").isTrue();
    }
  }

  @Test
  void theOtherCommandsHaveASmallerCache() throws Exception {
    String loaded = classesLoadedBy("topic");

    assertThat(loaded.contains("KafkaAdminClient source: shared objects file")).isTrue();
    assertThat(loaded.contains("SealerCore")).isFalse();
  }
}
