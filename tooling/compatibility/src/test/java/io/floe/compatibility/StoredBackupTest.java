package io.floe.compatibility;

import static io.floe.compatibility.Fixture.select;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.model.metadata.TopicNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A cluster can be recovered from nothing but a metadata backup that a release took.
@Tag("full")
final class StoredBackupTest {
  private static final List<String> INTERNAL_TOPICS =
      List.of(TopicNames.GROUP_OFFSETS, TopicNames.TRANSACTION_STATE, TopicNames.SHARE_GROUP_STATE);

  @TempDir private Path directory;

  /// The first release took no backups.
  static List<Release> releases() throws IOException {
    return Release.all().stream().filter(each -> !each.toString().equals(Release.FIRST)).toList();
  }

  @ParameterizedTest
  @MethodSource("releases")
  void recoversEveryPartition(Release release) throws Exception {
    List<String> stored = Fixture.unpack(release.file(RecordRelease.THREE_STOPPED), directory);

    List<String> recover = new ArrayList<>(List.of("cluster", "recover", "--node-id", "1"));
    recover.addAll(List.of("--data-dir", directory.resolve("new").toString()));
    recover.addAll(List.of("--backup", directory.resolve(ClusterFixtureWriter.BACKUP).toString()));
    recover.addAll(List.of("--accept-loss", "--reason", "a test", "--json"));
    JsonNode report = new ObjectMapper().readTree(FloeProcess.run(recover).getFirst());

    assertThat(report.path("previousClusterId").asText())
        .isEqualTo(select(stored, "cluster").getFirst().get(1));
    assertThat(report.path("featureLevel").asInt()).isEqualTo(FeatureLevels.of(stored));
    if (FeatureLevels.of(stored) >= 9) {
      // Two runs have registered five schemas each, or nine each from level 11 on.
      int nextId = FeatureLevels.of(stored) >= 11 ? 19 : 11;
      assertThat(report.path("warnings").toString())
          .contains("schema id jumps from %s to %s".formatted(nextId, nextId + 1_000_000));
    }
    List<String> partitions = new ArrayList<>();
    select(stored, "start").forEach(words -> partitions.add(words.get(1)));
    if (stored.contains(ScheduleContents.LINE)) {
      partitions.addAll(ScheduleContents.PARTITIONS);
    }
    if (stored.contains(KeyContents.LINE)) {
      partitions.add(KeyContents.TOPIC + "-0");
    }
    assertThat(report.path("partitions"))
        .filteredOn(each -> !INTERNAL_TOPICS.contains(each.path("topic").asText()))
        .map(each -> each.path("topic").asText() + "-" + each.path("partition").asInt())
        .containsExactlyInAnyOrderElementsOf(partitions);
  }
}
