package io.floe.checks;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/// The program with which `scripts/bugs.sh` runs one test method, unless the default suite excludes
/// it. It runs on the class path of any module, so it may use only JUnit.
public final class DefaultSuiteRun {
  private static final int STACK_LINES_MAX = 30;
  private static final int CAUSES_MAX = 20;

  /// How a run ended. A JVM that dies uses neither of the first two exit codes.
  enum Outcome {
    PASSED(0),
    FAILED(10),
    /// The test is missing, excluded or skipped, or its class could not be set up or linked.
    NO_VERDICT(11);

    final int exitCode;

    Outcome(int exitCode) {
      this.exitCode = exitCode;
    }
  }

  private DefaultSuiteRun() {}

  /// Takes the qualified name of a class, and the name of a method.
  public static void main(String[] arguments) {
    PrintWriter report = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
    Outcome outcome = Outcome.NO_VERDICT;
    try {
      outcome = run(arguments[0], arguments[1], report);
    } catch (RuntimeException | LinkageError e) {
      e.printStackTrace(report);
    }
    report.println(arguments[0] + "#" + arguments[1] + ": " + outcome);
    // A failed test can leave threads running.
    System.exit(outcome.exitCode);
  }

  static Outcome run(String className, String method, PrintWriter report) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create()
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(className))
                .filters(TagFilter.excludeTags("full"), named(method))
                .build(),
            listener);
    TestExecutionSummary summary = listener.getSummary();
    summary.printFailuresTo(report, STACK_LINES_MAX);
    if (summary.getFailures().stream().anyMatch(each -> isLinkageError(each.getException()))) {
      return Outcome.NO_VERDICT;
    }
    if (summary.getTestsFailedCount() > 0) {
      return Outcome.FAILED;
    }
    boolean hasPassed = summary.getTestsSucceededCount() > 0 && summary.getFailures().isEmpty();
    return hasPassed ? Outcome.PASSED : Outcome.NO_VERDICT;
  }

  /// JUnit's own selector of a method would need its parameter types.
  private static PostDiscoveryFilter named(String method) {
    return test ->
        FilterResult.includedIf(
            test.getSource().orElse(null) instanceof MethodSource source
                && source.getMethodName().equals(method));
  }

  /// A patched class that does not fit its callers fails every test, whatever the test checks.
  private static boolean isLinkageError(Throwable failure) {
    return Stream.iterate(failure, cause -> cause != null, Throwable::getCause)
        .limit(CAUSES_MAX)
        .anyMatch(LinkageError.class::isInstance);
  }
}
