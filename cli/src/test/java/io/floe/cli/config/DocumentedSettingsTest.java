package io.floe.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.floe.actors.node.HostPort;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.cli.UserPage;
import io.floe.gateway.share.QueueConfig;
import io.floe.model.keys.Versions;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.schedule.ScheduleHeaders;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/// The settings and variables that the user manual names exist.
final class DocumentedSettingsTest {
  private static final Pattern KEY =
      Pattern.compile("(?:(?<![\\w./-])|(?<=-D))floe(\\.[a-z][\\w-]*)+");
  private static final Pattern FILE_OR_HOST =
      Pattern.compile("floe\\.(conf|env|service|bash|example\\.com|\\w+\\.svc.*)");

  /// The tables of the examples, and the properties of a catalog's profile.
  private static final List<String> OF_ICEBERG =
      List.of(
          "floe.clicks",
          "floe.orders",
          "floe.shop",
          "floe.shop.orders",
          "floe.namespace",
          "floe.maintenance");

  private static final List<String> HEADERS =
      List.of(
          ScheduleHeaders.AFTER,
          ScheduleHeaders.AT,
          ScheduleHeaders.ORIGIN,
          ScheduleHeaders.PROGRESS,
          Versions.VERSION,
          Versions.PREVIOUS,
          Versions.APPEND_ID,
          "floe.replayed.from");

  private static final Pattern VARIABLE = Pattern.compile("FLOE_SET_[A-Z][A-Z0-9_]*");

  private static final String CLIENT_ID_TAG = "floe.rack";
  private static final KnownKeys KNOWN = new KnownKeys();

  @Test
  void everySettingAndVariableExists() throws IOException {
    List<String> adminConfigs =
        UserPage.named("docs/reference/kafka-compatibility.md").names("| Resource | Config |", 1);
    List<String> unknown = new ArrayList<>();
    for (UserPage page : UserPage.all()) {
      // PageTablesTest checks the table of admin operations.
      unknownNames(page)
          .filter(name -> !adminConfigs.contains(name))
          .filter(name -> !name.equals(CLIENT_ID_TAG))
          .forEach(name -> unknown.add(page.name() + ": " + name));
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void reportsUnknownSettingsAndVariables() {
    String text =
        """
        Set `floe.node.rack`, `floe.store`, `floe.durability` and `floe.node.zone` in floe.conf.
        Or use FLOE_SET_NODE_RACK, FLOE_SET_NODE_ZONE or -Dfloe.node.region=a.
        ```hocon
        include required("other.conf")
        floe { cluster.listen = ${HOST}":1", store { io = auto, cache = 1 } }
        ```
        """;

    assertThat(unknownNames(new UserPage("a.md", text)))
        .containsExactlyInAnyOrder(
            "floe.node.zone", "floe.node.region", "floe.store.cache", "FLOE_SET_NODE_ZONE");
  }

  @Test
  void theTableOfOptionsHasEveryOptionWithItsKeys() throws IOException {
    List<String> options = new ArrayList<>();
    for (OptionSpec option :
        new CommandLine(new ConfigCommand.Check()).getCommandSpec().options()) {
      List<String> keys = keysOf(option);
      if (!keys.isEmpty()) {
        options.add(option.longestName() + " " + keys);
      }
    }

    assertThat(
            UserPage.named("docs/operating/configure.md").table("| Option | Key |").stream()
                .map(row -> row.getFirst().replace("`", "") + " " + UserPage.spans(row.get(1))))
        .containsExactlyInAnyOrderElementsOf(options);
  }

  private static List<String> keysOf(OptionSpec option) {
    String value =
        option.paramLabel().startsWith("HOST:PORT")
            ? "=a:1"
            : option.type() == Map.class ? "=a=1" : "=1";
    ConfigCommand.Check command = new ConfigCommand.Check();
    new CommandLine(command)
        .registerConverter(HostPort.class, HostPort::parse)
        .parseArgs(option.longestName() + (option.type() == boolean.class ? "" : value));
    return command.node.settings().stream().map(Setting::key).toList();
  }

  private static Stream<String> unknownNames(UserPage page) {
    Stream<String> keys =
        Stream.concat(
            // In these, "floe" is a variable, or MirrorMaker's name for the cluster.
            page.withoutBlocks("java", "properties").matches(KEY).stream(),
            page.blocks("hocon").stream().flatMap(DocumentedSettingsTest::keysIn));
    return Stream.concat(
        keys.filter(key -> !isKnown(key)),
        page.matches(VARIABLE).stream().filter(variable -> !isKnownVariable(variable)));
  }

  private static Stream<String> keysIn(String hocon) {
    String resolved = hocon.replaceAll("(?m)^ *include .*", "").replaceAll("\\$\\{[^}]*}", "x");
    return ConfigFactory.parseString(resolved).withOnlyPath("floe").entrySet().stream()
        .map(Map.Entry::getKey);
  }

  private static boolean isKnown(String key) {
    return KNOWN.floe().containsKey(key)
        || KNOWN.isSection(key)
        || KNOWN.isInOpenSection(key)
        || TopicConfigRules.highest().named(key) != null
        || List.of(
                AdminConfigs.REPLICATION_FACTOR,
                AdminConfigs.REPLICAS_WISHED,
                AdminConfigs.DAMAGED_SEGMENTS,
                QueueConfig.ORDER,
                QueueConfig.BACKOFF,
                QueueConfig.BACKOFF_MAX)
            .contains(key)
        || OF_ICEBERG.contains(key)
        || HEADERS.contains(key)
        || FILE_OR_HOST.matcher(key).matches();
  }

  private static boolean isKnownVariable(String variable) {
    return !new TextSources(KNOWN, new Findings()).variables(Map.of(variable, "1")).isEmpty();
  }
}
