package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.checks.FakeCheckout.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe test --changed`, and the record of the default suite's times.
final class ChangedSuiteTest {
  private static final String TESTS_FILE = "tooling/checks/changed-tests.txt";
  private static final String SOURCE = "storage/src/main/java/New.java";
  private static final Pattern TESTED = Pattern.compile("surefire:test -pl (\\w+)");

  @TempDir Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void makeCheckout() throws Exception {
    checkout = new FakeCheckout(directory, "");
    for (String module : List.of("checks", "smoke", "pages")) {
      checkout.addModule(module, "");
    }
    checkout.write("smoke/src/test/java/io/SlowTest.java", "");
    checkout.write("checks/src/test/java/io/ErrorProneTest.java", "");
    checkout.write(
        "target/checks.xml", "<testcase name=\"findsNothingIn\" classname=\"io.ErrorProneTest\">");
    checkout.write(TESTS_FILE, "[always]\nsmoke OneTest#works\n\n[*.md]\npages OneTest\n");
    checkout.write("tooling/checks/required-tests.txt", "");
    var _ = checkout.commit();
  }

  private Result changed() throws Exception {
    return checkout.floe("test", "--changed");
  }

  /// Leaves out `model`, whose job is a part of every build.
  private List<String> testedModules() throws Exception {
    return checkout.takeBuilds().stream()
        .map(TESTED::matcher)
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .filter(module -> !module.equals("model"))
        .toList();
  }

  @Test
  void runsTheChangedModuleItsLintAndTheSmokeSet() throws Exception {
    checkout.write(SOURCE, "");

    changed().assertEnds(0, "differ from the last commit: storage\n");

    assertThat(checkout.lines("target/builds"))
        .anyMatch(build -> build.contains("spotless:check"))
        .anyMatch(build -> build.matches(".*-pl checks .*-Dfloe.checks.module=storage"));
    assertThat(testedModules()).containsExactlyInAnyOrder("storage", "checks", "smoke");
    assertThat(checkout.lines("target/test-logs/changed/smoke.classes"))
        .containsExactly("io/OneTest.java#works");
    assertThat(checkout.git("status", "--porcelain")).startsWith("?? storage/src/main/");
  }

  @Test
  void aChangedModuleOfTheSmokeSetRunsWhole() throws Exception {
    checkout.git("rm", "-q", "smoke/pom.xml");

    changed().assertEnds(0);

    assertThat(checkout.lines("target/test-logs/changed/smoke.classes"))
        .containsExactly("io/OneTest.java", "io/SlowTest.java");
  }

  @Test
  void aCommittedChangeIsTestedUntilItHasPassed() throws Exception {
    changed().assertEnds(0, ": none\n");
    checkout.write(SOURCE, "");
    var _ = checkout.commit();
    checkout.write("target/storage.sh", "exit 1");

    changed().assertEnds(1, "the last pass: storage\n", "storage +FAILED");
    checkout.write("target/storage.sh", "");
    checkout.floe("test", "--changed", "-DskipTests").assertEnds(0, "the last pass: storage\n");
    changed().assertEnds(0, "the last pass: storage\n");

    changed().assertEnds(0, "the last pass: none\n");
  }

  @Test
  void whatTheUpstreamBranchChangedIsNotTestedAgain() throws Exception {
    changed().assertEnds(0);
    checkout.write("pages/src/main/java/New.java", "");
    checkout.git("update-ref", "refs/remotes/origin/main", checkout.commit());
    checkout.write(SOURCE, "");
    var _ = checkout.commit();

    changed().assertEnds(0, "the last pass and origin/main: storage\n");
  }

  @Test
  void testsPagesAndNamesTheChangesThatItHasNoTestFor() throws Exception {
    checkout.write("storage/README.md", "");
    checkout.write("config/a setting", "");

    changed().assertEnds(0, ": none\n", "Only the smoke set ran for .*: config/a setting\n");

    assertThat(testedModules()).containsExactlyInAnyOrder("pages", "smoke");
  }

  @Test
  void failsIfATestOfTheSmokeSetDidNotRun() throws Exception {
    checkout.write(TESTS_FILE, "[always]\nsmoke OneTest#renamed\n");

    changed().assertEnds(1, "no test ran of: io.OneTest#renamed");
  }

  @Test
  void isNoOptionOfTheFullSuite() throws Exception {
    checkout.floe("test", "--changed", "--full").assertEnds(1, "--resume runs the shards");
  }

  @Test
  void aPassOfTheDefaultSuiteCountsAndItsTimesCanBeRecorded() throws Exception {
    checkout.floe("dev", "times").assertEnds(1, "no times to record");
    checkout.write(SOURCE, "");
    checkout.floe("test").assertEnds(0);

    checkout.floe("dev", "times").assertEnds(0);

    assertThat(checkout.lines("tooling/checks/job-times.tsv"))
        .anyMatch(line -> line.matches("storage\t\\d+\t\\d+"))
        .anyMatch(line -> line.matches("all\t\\d+\t\\d+"));
    changed().assertEnds(0, "the last pass: none\n");
  }

  /// Otherwise a renamed test would pass the gate, and break the loop of the next contributor.
  @Test
  void everyTestThatThisProjectNamesExists() throws Exception {
    String classes = FakeCheckout.run(FakeCheckout.REAL, "./floe", "dev", "shards").output();
    List<String> modules = Files.readAllLines(FakeCheckout.REAL.resolve("pom.xml"));
    for (String line : Files.readAllLines(FakeCheckout.REAL.resolve(TESTS_FILE))) {
      List<String> words = List.of(line.split(" ", -1));
      if (!line.matches("[a-z].* .*")) {
        continue;
      }
      String module = find("<module>(.*\\b%s)<", words.getFirst(), String.join("\n", modules));
      for (String test : words.subList(1, words.size())) {
        List<String> names = List.of(test.split("#", -1));
        String file = find(" " + words.getFirst() + " (.*/%s.java)", names.getFirst(), classes);
        assertThat(FakeCheckout.REAL.resolve(Path.of(module, "src/test/java", file)))
            .content()
            .contains(names.size() == 1 ? "class " : " void " + names.getLast() + "(");
      }
    }
  }

  private static String find(String pattern, String name, String text) {
    Stream<String> found =
        Pattern.compile(pattern.formatted(name)).matcher(text).results().map(one -> one.group(1));
    return found.findFirst().orElseThrow(() -> new AssertionError(name + " does not exist"));
  }
}
