package io.floe.security.guard;

import static io.floe.security.guard.RecordingNode.ALICE;
import static io.floe.security.guard.RecordingNode.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.security.AccessDeniedException;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.security.audit.AuditLog;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pcollections.TreePMap;

/// Alice has every right on the topic, and none on the cluster.
final class TableSettingRightsTest {
  private static final Resource TOPIC = Resource.topic("orders");
  private RecordingNode node;

  @BeforeEach
  void start(@TempDir Path dir) {
    node = new RecordingNode(dir, "authorization.mode = enforce");
    node.allowOnly(AclOperation.ALL, TOPIC);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CompletionStage<AdminResult> create(String name, String value, boolean validateOnly) {
    return node.secured
        .admin()
        .createTopic(ALICE, TopicSpec.of("orders", 1, 1, Map.of(name, value)), validateOnly);
  }

  private CompletionStage<AdminResult> alter(
      String name, @Nullable String value, boolean validateOnly) {
    return node.secured
        .admin()
        .alterTopic(
            ALICE,
            new TopicChange(
                ORDERS.id(), TopicChange.ANY_VERSION, List.of(new ConfigUpdate(name, value)), null),
            validateOnly);
  }

  private static void assertDenied(CompletionStage<AdminResult> result) {
    assertThatThrownBy(result.toCompletableFuture()::join)
        .hasCauseInstanceOf(AccessDeniedException.class);
  }

  private static void assertDone(CompletionStage<AdminResult> result) {
    assertThat(result.toCompletableFuture().join()).isEqualTo(AdminResult.DONE);
  }

  @ParameterizedTest
  @CsvSource({"floe.table, append", "floe.table, ' upsert'", "floe.table.catalog, lake"})
  void enablingNeedsAlterOnTheClusterAndIsAudited(String name, String value) {
    for (boolean validateOnly : List.of(true, false)) {
      assertDenied(create(name, value, validateOnly));
      assertDenied(alter(name, value, validateOnly));
    }
    node.setAcls(
        List.of(
            Acl.allow(ALICE.principal(), AclOperation.ALL, TOPIC),
            Acl.allow(ALICE.principal(), AclOperation.ALTER, Resource.CLUSTER)));
    assertDone(create(name, value, false));
    assertDone(alter(name, value, false));
    assertThat(node.audit(AuditLog.CHANGES_FILE))
        .filteredOn(event -> String.valueOf(event.get("detail")).contains(name + "=" + value))
        .extracting(event -> event.get("operation"))
        .contains("create-topic", "alter-topic");
  }

  @Test
  void theTopicsOwnerMayRepeatOrEndItsTable() {
    MetadataState.Draft draft = node.log().metadata().draft();
    draft.replaceTopic(
        new TopicRecord(
            ORDERS.id(),
            "orders",
            1,
            TreePMap.singleton("floe.table", "append"),
            ORDERS.partitions(),
            7),
        0);
    node.results.put("Log.metadata", draft.done());

    assertDone(alter("floe.table", "append", false));
    assertThat(((TopicChange) node.arguments.get("Admin.alterTopic").get(1)).expectedVersion())
        .isEqualTo(7);
    assertDenied(alter("floe.table", "upsert", false));
    assertDone(alter("floe.table", "off", false));
    assertDone(alter("floe.table", null, false));
    assertDone(alter("floe.schema.validation", "id", false));
  }
}
