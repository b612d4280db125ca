package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `floe dev test`.
final class ModuleTestsTest {
  private static final String CLASSES = "target/test-logs/module/storage.classes";

  @TempDir Path directory;
  private FakeCheckout checkout;

  @BeforeEach
  void makeCheckout() throws Exception {
    checkout = new FakeCheckout(directory, "");
    checkout.write("storage/src/test/java/io/TwoTest.java", "");
  }

  @Test
  void buildsTheDependenciesButRunsOnlyTheModulesOwnClasses() throws Exception {
    checkout.floe("dev", "test", "storage").assertEnds(0, "1 passed, 0 failed");

    assertThat(checkout.takeBuilds())
        .satisfiesExactly(
            build -> assertThat(build).contains("-DskipTests -pl storage -am"),
            test -> assertThat(test).contains("-Dsurefire.includesFile=").contains(CLASSES));
    assertThat(checkout.lines(CLASSES)).containsExactly("io/OneTest.java", "io/TwoTest.java");
  }

  @Test
  void failsWithItsTests() throws Exception {
    checkout.write("target/storage.sh", "exit 1");

    checkout.floe("dev", "test", "storage").assertEnds(1, "tests failed");
  }

  @Test
  void runsNamedTestsWhateverTheirTag() throws Exception {
    checkout.floe("dev", "test", "storage", "O*Test#works,io.OneTest").assertEnds(0);

    assertThat(checkout.lines(CLASSES)).containsExactly("io/OneTest.java#works", "io/OneTest.java");
    assertThat(checkout.takeBuilds().getLast()).contains("-Dfloe.test.excluded=none");
  }

  @Test
  void aNameThatMatchesNothingIsNoPass() throws Exception {
    checkout.floe("dev", "test", "model", "TwoTest").assertEnds(1, "no test class 'TwoTest'");
    checkout.floe("dev", "test", "storage", "OneTest", "TwoTest").assertEnds(1, "with commas");
    assertThat(checkout.takeBuilds()).isEmpty();

    checkout
        .floe("dev", "test", "storage", "OneTest#works+work")
        .assertEnds(1, "no test ran of: io.OneTest#work\n");
  }
}
