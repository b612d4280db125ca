package io.floe.cli;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.cli.process.Launcher;
import io.floe.consensus.health.Finding;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.security.QuotaKind;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The tables of the user manual that mirror a list in the code are complete.
final class PageTablesTest {
  private static final String COMPATIBILITY = "docs/reference/kafka-compatibility.md";

  @Test
  void everyKindOfFindingIsListed() throws IOException {
    Map<String, String> listed = new HashMap<>();
    for (List<String> row :
        UserPage.named("docs/operating/monitor.md").table("| Severity | Kind |")) {
      UserPage.spans(row.get(1)).forEach(kind -> listed.put(kind, row.getFirst()));
    }
    Map<String, String> ofTheDoctor =
        Stream.of(Finding.Kind.values()).collect(toMap(Enum::name, kind -> kind.severity().name()));
    Set<String> kinds = kindsOfComponents();
    kinds.addAll(ofTheDoctor.keySet());

    assertThat(listed).containsAllEntriesOf(ofTheDoctor).containsOnlyKeys(kinds);
  }

  /// Components name their kinds with string literals, in the files that make or define findings.
  private static Set<String> kindsOfComponents() throws IOException {
    Pattern literal = Pattern.compile("\"([A-Z]+(?:_[A-Z]+)*)\"");
    Pattern makesFindings = Pattern.compile("(new|record) (ClusterHealth\\.)?Finding\\(");
    Set<String> kinds = new HashSet<>();
    for (String module :
        List.of(
            "actors",
            "base/api",
            "base/security",
            "cli",
            "services/gateway",
            "services/mirror",
            "services/tables")) {
      try (Stream<Path> files = Files.walk(Launcher.home().resolve(module + "/src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          String source = Files.readString(file);
          if (source.contains("Finding(") && makesFindings.matcher(source).find()) {
            literal.matcher(source).results().forEach(each -> kinds.add(each.group(1)));
          }
        }
      }
    }
    return kinds;
  }

  @Test
  void everyFeatureLevelIsListed() throws IOException {
    assertThat(UserPage.named("docs/operating/upgrade.md").table("| Level |"))
        .map(List::getFirst)
        .isEqualTo(Stream.of(FeatureLevel.values()).map(level -> "" + level.number()).toList());
  }

  @Test
  void everyQuotaIsListed() throws IOException {
    assertThat(UserPage.named("docs/operating/quotas.md").names("| Option | Kafka's name |", 1))
        .containsExactlyInAnyOrderElementsOf(
            Stream.of(QuotaKind.values()).map(QuotaKind::key).toList());
  }

  @Test
  void everyTopicSettingIsListedByWhetherItHasAnEffect() throws IOException {
    UserPage page = UserPage.named(COMPATIBILITY);
    List<String> effective = new ArrayList<>(effectiveSettings().map(TopicConfig::name).toList());
    effective.addAll(List.of(AdminConfigs.REPLICATION_FACTOR, AdminConfigs.DAMAGED_SEGMENTS));

    assertThat(page.names("| Config | Default |", 0))
        .containsExactlyInAnyOrderElementsOf(effective);
    assertThat(page.names("| Config | Why it has no effect |", 0))
        .containsExactlyInAnyOrderElementsOf(
            TopicConfigRules.highest().all().stream()
                .filter(config -> !config.hasEffect())
                .map(TopicConfig::name)
                .toList());
  }

  @Test
  void everyTopicDefaultThatKafkaNamesDifferentlyIsListed() throws IOException {
    assertThat(UserPage.named("docs/operating/topic-defaults.md").table("| Topic setting |"))
        .map(row -> UserPage.spans(row.getFirst()) + " " + UserPage.spans(row.get(1)))
        .containsExactlyInAnyOrderElementsOf(
            effectiveSettings()
                .filter(config -> !TopicDefaultNames.brokerName(config).equals(config.name()))
                .map(
                    config ->
                        List.of(config.name())
                            + " "
                            + TopicDefaultNames.synonyms(config).stream()
                                .map(TopicDefaultNames.Synonym::name)
                                .toList())
                .toList());
  }

  /// Without the setting that accepts only its default.
  private static Stream<TopicConfig> effectiveSettings() {
    return TopicConfigRules.highest().all().stream()
        .filter(TopicConfig::hasEffect)
        .filter(config -> !config.equals(TopicConfigs.UNCLEAN_LEADER_ELECTION_ENABLE));
  }

  @Test
  void everyAdminOperationThatTravelsAsAConfigIsListed() throws Exception {
    UserPage page = UserPage.named(COMPATIBILITY);
    List<String> names = new ArrayList<>(List.of("value"));
    for (Field field : AdminConfigs.class.getFields()) {
      names.add(String.valueOf(field.get(null)));
    }
    names.removeAll(
        List.of(
            AdminConfigs.REPORT_PREFIX,
            AdminConfigs.REPLICATION_FACTOR,
            AdminConfigs.REPLICAS_WISHED,
            AdminConfigs.DAMAGED_SEGMENTS));

    assertThat(
            Stream.of(0, 1)
                .flatMap(column -> page.names("| Resource | Config |", column).stream())
                .map(name -> name.replaceFirst("TOPIC|NODE", "")))
        .hasSameElementsAs(names);
  }
}
