package io.floe.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.fail;
import static org.junit.jupiter.api.Assumptions.abort;

import io.floe.checks.DefaultSuiteRun.Outcome;
import java.io.PrintWriter;
import java.io.Writer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Only a test of the default suite that ran and failed counts as having caught a bug.
final class DefaultSuiteRunTest {
  @ParameterizedTest
  @CsvSource({
    "Samples, passes, PASSED",
    "Samples, fails, FAILED",
    "Samples, failsForOneArgument, FAILED",
    "Samples, failsInTheFullSuite, NO_VERDICT",
    "Samples, isSkipped, NO_VERDICT",
    "Samples, cannotBeLinked, NO_VERDICT",
    "Samples, isMissing, NO_VERDICT",
    "FullSamples, fails, NO_VERDICT",
    "BrokenSamples, fails, NO_VERDICT"
  })
  void judgesATest(String samples, String method, Outcome expected) {
    String className = DefaultSuiteRunTest.class.getName() + "$" + samples;

    assertThat(DefaultSuiteRun.run(className, method, new PrintWriter(Writer.nullWriter())))
        .isEqualTo(expected);
  }

  /// Input for the test above. No suite runs static nested classes.
  static class Samples {
    @Test
    void passes() {}

    @Test
    void fails() {
      fail("planted");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void failsForOneArgument(int argument) {
      assertThat(argument).isOne();
    }

    @Test
    @Tag("full")
    void failsInTheFullSuite() {
      fail("planted");
    }

    @Test
    void isSkipped() {
      abort("planted");
    }

    @Test
    void cannotBeLinked() {
      throw new IllegalStateException(new NoSuchMethodError("planted"));
    }
  }

  @Tag("full")
  static final class FullSamples extends Samples {}

  static final class BrokenSamples extends Samples {
    @BeforeAll
    static void start() {
      fail("planted");
    }
  }
}
