package io.floe.actors.node;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.log.PartitionLog;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableMode;
import io.floe.testsupport.Waits;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What a node does for a topic with a table. The test plays the table service.
final class TableTopicsTest {
  private static final Set<String> TRIED = ConcurrentHashMap.newKeySet();
  private static FloeNode node;

  @BeforeAll
  static void start(@TempDir Path dir) throws Exception {
    node = FloeNode.start(TestNode.settings(dir, "floe.retention.check-interval = 50 ms"));
    assertRefused(create("early", Map.of("floe.table", "append"), false), "no table service");
    node.log()
        .tableMetadata()
        .providePreflight(
            (topic, catalog) -> {
              TRIED.add(topic);
              return completedStage(
                  catalog.isEmpty() ? Optional.empty() : Optional.of(catalog + " is down"));
            });
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static AdminResult create(
      String name, Map<String, String> configs, boolean validateOnly) {
    return node.log()
        .admin()
        .createTopic(Caller.NODE, TopicSpec.of(name, 1, 1, configs), validateOnly)
        .toCompletableFuture()
        .join();
  }

  private static AdminResult alter(String topic, String name, String value, boolean validateOnly) {
    var change =
        new TopicChange(
            TestNode.topic(node, topic).id(),
            TopicChange.ANY_VERSION,
            List.of(new ConfigUpdate(name, value)),
            null);
    return node.log()
        .admin()
        .alterTopic(Caller.NODE, change, validateOnly)
        .toCompletableFuture()
        .join();
  }

  private static void change(TableChange change) {
    assertThat(node.log().tableMetadata().change(change, false).toCompletableFuture().join())
        .isEqualTo(AdminResult.DONE);
  }

  private static void assertRefused(AdminResult result, String why) {
    assertThat(result)
        .isInstanceOfSatisfying(
            AdminResult.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(AdminResult.Reason.INVALID_CONFIG);
              assertThat(refused.message()).contains(why);
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFailedPreflightRefusesTheTable(boolean validateOnly) {
    String name = "lake-" + validateOnly;
    assertRefused(
        create(name, Map.of("floe.table", " append", "floe.table.catalog", "lake"), validateOnly),
        "lake is down");
    assertThat(create(name, Map.of("floe.table.catalog", "lake"), false))
        .isEqualTo(AdminResult.DONE);
    assertRefused(alter(name, "floe.table", "append", validateOnly), "lake is down");
  }

  @Test
  void invalidNamesAndOtherChangesNeedNoPreflight() throws Exception {
    assertRefused(
        create("quiet", Map.of("floe.table", "append", "floe.table.catalog", "../x"), false),
        "must name a profile");
    TestNode.createTopic(
        node, "quiet", 1, Map.of("floe.table", "append", "floe.table.catalog", "lake"));
    assertThat(alter("quiet", "floe.table", "append", false)).isEqualTo(AdminResult.DONE);
    assertThat(alter("quiet", "floe.table", "off", false)).isEqualTo(AdminResult.DONE);
    assertThat(TRIED).doesNotContain("quiet");
  }

  @Test
  void retentionFollowsTheTablesCommits() throws Exception {
    TopicRecord topic =
        TestNode.createTopic(
            node,
            "held",
            1,
            Map.of("floe.table", "append", "retention.bytes", "0", "floe.segment.records", "1"));
    PartitionLog log = TestNode.partition(node, "held", 0);
    for (int i = 0; i < 4; i++) {
      TestNode.acked(TestNode.append(log, "r" + i));
    }
    change(new TableChange.Create(topic.id(), TableMode.APPEND, "", "s3://b/held"));
    change(
        new TableChange.Commit(
            "held", node.log().log().metadata().tables().of(topic).version(), "m", List.of(2L)));
    Waits.await().until(() -> log.logStartOffset() >= 2);
    assertThat(log.logStartOffset()).isEqualTo(2);

    alter("held", "floe.table", "off", false);
    Waits.await().until(() -> log.logStartOffset() == 4);
  }

  @Test
  void aTableEndsASegmentThatStillAcknowledgesBeforeTheSync() throws Exception {
    create("hasty", Map.of("floe.durability", "written"), false);
    PartitionLog log = TestNode.partition(node, "hasty", 0);
    TestNode.acked(TestNode.append(log, "a"));
    alter("hasty", "floe.durability", "synced", false);
    alter("hasty", "floe.table", "append", false);
    Waits.await()
        .until(
            () -> {
              TestNode.acked(TestNode.append(log, "b"));
              return TestNode.topic(node, "hasty").partition(0).last().baseOffset() > 0;
            });
  }
}
