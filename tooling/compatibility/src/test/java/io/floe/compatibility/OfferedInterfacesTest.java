package io.floe.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// Every fact that was recorded about a release's command line, settings and output still holds.
@Order(1) // The longest class must not be left to run alone at the end.
final class OfferedInterfacesTest {
  @TempDir private Path directory;

  @Test
  void keepsCommandsAndOptions() throws Exception {
    SortedSet<String> today = CommandLineSyntax.observe();
    for (Release release : Release.withInterfaces()) {
      assertThat(syntaxBreaks(release, today)).as("since %s", release).isEmpty();
    }
  }

  @Test
  void keepsConfigurationKeysPluginIdsAndTheMemberFile() throws IOException {
    assertKept(ConfigurationKeys.observe(), RecordRelease.CONFIGURATION);
  }

  @Test
  void keepsTheLaunchersVariables() throws Exception {
    assertKept(LauncherVariables.observe(directory), RecordRelease.LAUNCHER);
  }

  @Test
  void keepsJsonFieldsExitCodesAndAdminOperations() throws Exception {
    assertKept(OperatorSession.observe(directory), RecordRelease.SESSION);
  }

  @Test
  void keepsSchemasQueuesMirrorsAndRestoresWorkingFromTheCommandLine() throws Exception {
    assertKept(FeatureSession.observe(directory), RecordRelease.FEATURE_SESSION);
  }

  @Test
  @Tag("full")
  void keepsTheJsonFieldsOfTheDemoAndOfLongSegmentLists() throws Exception {
    assertKept(OperatorSession.observeSlow(directory), RecordRelease.SLOW_SESSION);
  }

  @Test
  void keepsMetricsAlertsAndFindings() throws IOException {
    assertKept(MonitoringNames.observe(), RecordRelease.MONITORING);
  }

  @Test
  @Tag("full")
  void keepsRightsProblemTypesLogFieldsAndProtocolVersions() throws Exception {
    assertKept(SecuredSession.observe(directory), RecordRelease.SECURED_SESSION);
  }

  @Test
  @Tag("full")
  void keepsThePathsOfTheArchiveTheImageAndSecurityFiles() throws Exception {
    assertKept(Packaging.observe(directory), RecordRelease.PACKAGING);
  }

  @Test
  void allowsNewJsonFieldsButNoRenamingOrNewType() throws IOException {
    Release release = recording(json("{'nodes': [{'id': 1}]}"));

    assertThat(missing(release, json("{'nodes': [{'id': 2, 'rack': 'a'}], 'ok': true}"))).isEmpty();
    for (String node : List.of("{}", "{'node': 1}", "{'id': '1'}", "{'id': 1.5}")) {
      assertThat(missing(release, json("{'nodes': [" + node + "]}")))
          .containsExactly("status .nodes[].id integer");
    }
  }

  @Test
  void allowsNewSettingsButNoRenamingOrNewType() throws IOException {
    Release release = recording(settings("timeout = 1 s"));

    assertThat(missing(release, settings("timeout = 2 m, retries = 1"))).isEmpty();
    for (String changed : List.of("timeout-max = 1 s", "timeout = 1000", "timeout = 1 MiB")) {
      assertThat(missing(release, settings(changed))).containsExactly("floe.timeout duration");
    }
  }

  @Test
  void allowsNewOptionsButNoRenamingAndNoNewRequirement() throws IOException {
    Release release = recording(syntax(OptionSpec.builder("--to").arity("1")));

    assertThat(syntaxBreaks(release, syntax(OptionSpec.builder("-t", "--to").arity("1"))))
        .isEmpty();
    assertThat(syntaxBreaks(release, syntax(OptionSpec.builder("--target").arity("1"))))
        .containsExactly("reset --to VALUE");
    assertThat(syntaxBreaks(release, syntax(OptionSpec.builder("--to").arity("0"))))
        .containsExactly("reset --to VALUE");
    assertThat(syntaxBreaks(release, syntax(OptionSpec.builder("--to").arity("1").required(true))))
        .containsExactly("reset requires --to");
  }

  private static void assertKept(Collection<String> today, String name) throws IOException {
    for (Release release : Release.with(name)) {
      List<String> missing = release.missingFrom(today, name);
      // In the description, because Maven's summary keeps only the first line of a failure.
      assertThat(missing)
          .as("lines of %s/%s that no longer hold: %s", release, name, missing)
          .isEmpty();
    }
  }

  /// The recorded syntax that is gone, and the options that an old command newly requires.
  private static List<String> syntaxBreaks(Release release, Collection<String> today)
      throws IOException {
    List<String> recorded = release.lines(RecordRelease.COMMAND_LINE);
    String requires = CommandLineSyntax.REQUIRES;
    return Stream.concat(
            missing(release, today).stream().filter(fact -> !fact.contains(requires)),
            today.stream()
                .filter(fact -> fact.contains(requires) && !recorded.contains(fact))
                .filter(fact -> recorded.contains(fact.substring(0, fact.indexOf(requires)))))
        .toList();
  }

  private Release recording(Collection<String> facts) throws IOException {
    Files.write(directory.resolve(RecordRelease.COMMAND_LINE), facts);
    return new Release(directory);
  }

  private static List<String> missing(Release release, Collection<String> today)
      throws IOException {
    return release.missingFrom(today, RecordRelease.COMMAND_LINE);
  }

  private static SortedSet<String> json(String text) throws IOException {
    return JsonFields.of("status", new ObjectMapper().readTree(text.replace('\'', '"')));
  }

  private static SortedSet<String> settings(String text) {
    return ConfigurationKeys.of(ConfigFactory.parseString("floe {" + text + "}"));
  }

  private static SortedSet<String> syntax(OptionSpec.Builder option) {
    return CommandLineSyntax.of(
        new CommandLine(CommandSpec.create().name("reset").addOption(option.build())));
  }
}
