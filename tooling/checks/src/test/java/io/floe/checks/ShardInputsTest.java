package io.floe.checks;

import static io.floe.checks.FakeCheckout.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which changes make which shards stale.
final class ShardInputsTest {
  private static final String SHARDS_FILE = "tooling/checks/shards.txt";
  private static final String SHARDS =
      """
      [lint]
      model .*
      kit .*
      reads .

      [disk]
      storage OneTest

      [rest]
      storage .*
      reads docs/read.md

      [program]
      cli .*
      """;

  @TempDir static Path directory;
  private static FakeCheckout checkout;

  @BeforeAll
  static void passEveryShard() throws Exception {
    checkout = new FakeCheckout(directory, SHARDS);
    checkout.addModule("kit", "");
    checkout.addModule("cli", dependency("storage", "runtime"));
    checkout.write("storage/pom.xml", dependency("model", "compile") + dependency("kit", "test"));
    checkout.write("storage/src/test/java/io/TwoTest.java", "class TwoTest { SharedTest uses; }");
    checkout.write("storage/src/test/java/io/SharedTest.java", "class SharedTest {}");
    checkout.write("docs/read.md", "");
    checkout.write(
        "target/storage.sh",
        "for each in One Two Shared; do sed s/One/$each/ target/storage.xml; done"
            + " >storage/target/surefire-reports/TEST-all.xml");
    checkout.floe("test", "--full").assertEnds(0, "4 of 4 shards");
    var _ = checkout.commit();
  }

  @BeforeEach
  void undoChanges() throws Exception {
    checkout.git("reset", "-q", "--hard");
    checkout.git("clean", "-qfd");
  }

  private static String staleShards() throws Exception {
    List<String> names =
        checkout
            .floe("test", "--status")
            .output()
            .lines()
            .filter(line -> line.contains(" stale "))
            .map(line -> line.substring(0, line.indexOf(' ')))
            .toList();
    return String.join(" ", names);
  }

  @ParameterizedTest
  @CsvSource({
    "model/src/main/java/New.java, lint disk rest program",
    "model/src/test/java/io/OneTest.java, lint",
    "kit/src/main/java/New.java, lint disk rest",
    "storage/src/test/java/io/OneTest.java, lint disk",
    "storage/src/test/java/io/TwoTest.java, lint rest",
    "storage/src/test/java/io/SharedTest.java, lint disk rest",
    "storage/src/test/resources/a name.txt, lint disk rest",
    "cli/src/main/java/New.java, lint program",
    "docker/Dockerfile, lint program",
    "docs/read.md, rest",
    "docs/other.md, ''",
    "unknown/file, lint disk rest program"
  })
  void aChangeMakesOnlyTheShardsStaleThatRunIt(String file, String expected) throws Exception {
    checkout.write(file, "SharedTest");

    assertThat(staleShards()).isEqualTo(expected);
  }

  @Test
  void aShardIsStaleWhenItsOwnDefinitionChanges() throws Exception {
    checkout.write(SHARDS_FILE, SHARDS + "may-skip anything\n");
    assertThat(staleShards()).isEqualTo("lint program");

    checkout.write(SHARDS_FILE, SHARDS.replace("storage OneTest", "storage OneTest SharedTest"));
    assertThat(staleShards()).isEqualTo("lint disk rest");
  }

  @Test
  void refusesToReadAMissingPath() throws Exception {
    checkout.write(SHARDS_FILE, SHARDS + "reads docs/gone.md\n");

    checkout.floe("test", "--status").assertEnds(1, "reads docs/gone.md, which does not exist");
  }
}
