package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.checks.FakeCheckout.Result;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `floe test --shard`, `--resume` and `--status`, and their record.
final class ShardsTest {
  private static final String SHARDS =
      """
      [lint]
      model .*

      [disk]
      storage OneTest
      may-skip no netem
      """;
  private static final String CHECKED_COMMIT = "tooling/checks/checked-commit";

  @TempDir Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void makeCheckout() throws Exception {
    checkout = new FakeCheckout(directory, SHARDS);
  }

  private static void assertEnds(Result result, int exitCode, String... patterns) {
    result.assertEnds(exitCode, patterns);
  }

  private long calls(String text) throws Exception {
    return checkout.lines("target/builds").stream().filter(call -> call.contains(text)).count();
  }

  @Test
  void everyTestClassOfThisProjectIsInAShard() throws Exception {
    assertEnds(
        FakeCheckout.run(FakeCheckout.REAL, "./floe", "dev", "shards"),
        0,
        "lint checks io/floe/checks/ShardsTest.java");
  }

  @Test
  void refusesAClassWithoutAShardAndAPatternWithoutAClass() throws Exception {
    checkout.write("storage/src/test/java/io/NewOneTest.java", "");
    checkout.write("tooling/checks/shards.txt", SHARDS + "storage GoneTest\n");

    for (Result result :
        new Result[] {checkout.floe("dev", "shards"), checkout.floe("test", "--status")}) {
      assertEnds(
          result,
          1,
          "NewOneTest of storage is in no shard",
          "GoneTest of the shard disk takes no class");
    }
  }

  @Test
  void refusesAnUnknownShardAndOptionsThatCouldLeaveTestsOut() throws Exception {
    assertEnds(checkout.floe("test", "--shard", "d.sk"), 1, "no shard 'd.sk'", "lint disk");
    assertEnds(checkout.floe("test", "--shard"), 1, "needs a name");
    assertEnds(checkout.floe("test", "--full", "-DskipTests"), 1, "takes no Maven options");
    assertThat(calls("")).isZero();
  }

  @Test
  void resumesWithTheShardsThatHaveNoPassAndBuildsOnce() throws Exception {
    assertEnds(checkout.floe("test", "--shard", "disk"), 0, "disk +passed +\\d+ s +1 ");
    assertEnds(checkout.floe("test", "--status"), 1, "lint +missing", "1 of 2 shards");

    assertEnds(checkout.floe("test", "--resume"), 0, "2 of 2 shards");

    assertEnds(checkout.floe("test", "--status"), 0);
    assertThat(calls("-pl storage")).isEqualTo(1);
    assertThat(calls("-Pfull")).isEqualTo(2);
    assertThat(calls("verify -T")).isEqualTo(1);
  }

  @Test
  void aPassOutlivesChangesOfTheDocsButNotOfTheSources() throws Exception {
    assertEnds(checkout.floe("test", "--full"), 0);
    checkout.write("README.md", "new");
    checkout.write("docs/images/console.png", "new");
    var _ = checkout.commit();
    assertEnds(checkout.floe("test", "--status"), 0);

    checkout.write("storage/src/main/java/New.java", "");

    assertEnds(checkout.floe("test", "--status"), 1, "disk +stale \\(passed\\)", "1 of 2");
    assertEnds(checkout.floe("test", "--resume"), 0, "disk +passed .* [0-9a-f]{10}\\+ ");
    assertThat(calls("verify -T")).isEqualTo(2);
  }

  @Test
  void aFailureStaysListedAfterAPass() throws Exception {
    checkout.report("storage", "<failure message=\"wrong\"/>");
    assertEnds(checkout.floe("test", "--full"), 1, "disk +failed", "lint +passed");
    checkout.report("storage", "");

    assertEnds(checkout.floe("test", "--resume"), 0, "disk +passed", "disk, .*: OneTest#works");

    assertThat(checkout.lines("tooling/checks/results.tsv")).hasSize(4);
  }

  @Test
  void aJobThatFailsWithoutAFailedTestFailsItsShard() throws Exception {
    checkout.write("target/storage.sh", "exit 1");

    assertEnds(checkout.floe("test", "--shard=disk"), 1, "disk +failed", "the job storage");
  }

  @ParameterizedTest
  @CsvSource({
    "'<skipped message=\"&quot;helm&quot; is missing\"/>', 1, incomplete, '\"helm\" is missing'",
    "'<skipped><![CDATA[a.Aborted: Assumption failed: no kcat\n at a]]></skipped>', 1, incomplete, no kcat",
    "'<skipped><![CDATA[a.Aborted: \nno gcc \n at a]]></skipped>', 1, incomplete, no gcc",
    "'<skipped/>', 1, incomplete, no reason is given",
    "'<skipped message=\"there is no netem\"/>', 0, passed, there is no netem"
  })
  void listsASkipAndPassesOnlyIfItIsAllowed(
      String element, int exitCode, String state, String reason) throws Exception {
    checkout.report("storage", element);

    assertEnds(
        checkout.floe("test", "--shard", "disk"),
        exitCode,
        "disk +" + state,
        "disk: OneTest#works: " + reason + "\n");
  }

  @ParameterizedTest
  @CsvSource({
    "'rm storage/target/surefire-reports/*', 'OneTest: no test ran'",
    "'echo SKIPPED a step: no kcat', 'a step: no kcat'",
    "'touch storage/New.java', the sources changed during the run"
  })
  void aRunThatLeftSomethingOutIsNoPass(String duringTheRun, String reason) throws Exception {
    checkout.write("target/storage.sh", duringTheRun);

    assertEnds(checkout.floe("test", "--shard", "disk"), 1, "shard disk: incomplete");

    assertThat(checkout.lines("tooling/checks/results.tsv").getLast()).contains(reason);
  }

  @Test
  void whatATestPrintsIsNoPartOfItsReport() throws Exception {
    checkout.report("storage", "<system-out><![CDATA[a page:\n<error>\n]]></system-out>");

    assertEnds(checkout.floe("test", "--shard", "disk"), 0);
  }

  @Test
  void onlyAPassOfLintOnACommitMovesTheCheckedCommit() throws Exception {
    assertEnds(checkout.floe("test", "--shard", "disk"), 0);
    checkout.report("model", "<error/>");
    assertEnds(checkout.floe("test", "--shard", "lint"), 1);
    checkout.report("model", "");
    checkout.write("model/New.java", "");
    assertEnds(checkout.floe("test", "--shard", "lint"), 0);
    assertThat(checkout.lines(CHECKED_COMMIT)).isEmpty();
    String commit = checkout.commit();

    assertEnds(checkout.floe("test", "--shard", "lint"), 0);

    assertThat(checkout.lines(CHECKED_COMMIT)).containsExactly(commit);
  }
}
