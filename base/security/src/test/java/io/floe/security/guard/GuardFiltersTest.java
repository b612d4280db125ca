package io.floe.security.guard;

import static io.floe.model.security.AclOperation.ALL;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.security.guard.RecordingNode.ALICE;
import static io.floe.security.guard.RecordingNode.ORDERS;
import static io.floe.security.guard.RecordingNode.PARTITION;
import static io.floe.security.guard.RecordingNode.ROOT;
import static io.floe.security.guard.RecordingNode.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.admin.TopicSpec;
import io.floe.api.admin.TrimResult;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupAdminException;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupListing;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import io.floe.api.group.Membership;
import io.floe.api.group.OffsetChange;
import io.floe.api.group.OffsetQuery;
import io.floe.api.group.OffsetReset;
import io.floe.api.log.AppendResult;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.share.QueueStatus;
import io.floe.api.table.TableException;
import io.floe.api.table.TableStatus;
import io.floe.api.table.Tables;
import io.floe.api.transaction.Transactions;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.security.Acl;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramCredential;
import io.floe.model.security.ScramMechanism;
import io.floe.model.share.ShareStatus;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.model.transaction.TransactionDescription;
import io.floe.model.transaction.TransactionState;
import io.floe.security.audit.AuditLog;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What the guards leave out of results and of the audit log.
class GuardFiltersTest {
  private static final Resource TOPIC = Resource.topic("orders");
  private static final Resource GROUP = Resource.group("billing");
  private static final List<GroupPartition> BOTH =
      List.of(new GroupPartition("orders", 0), new GroupPartition("secret", 0));

  @TempDir Path dataDir;
  private RecordingNode node;

  private void start(String mode) {
    node = new RecordingNode(dataDir, "authorization.mode = " + mode);
    CommittedOffset offset = new CommittedOffset(1, 1, "");
    node.results.put("Groups.committed", Map.of(BOTH.get(0), offset, BOTH.get(1), offset));
    node.results.put(
        "GroupAdmin.list",
        new GroupListing(new TreeSet<>(), List.of(summary("billing"), summary("payroll"))));
    node.results.put(
        "GroupAdmin.delete", BOTH.stream().map(each -> OffsetChange.deletion(each, 1)).toList());
    node.results.put(
        "GroupAdmin.describe",
        new GroupDescription(
            summary("billing"),
            null,
            List.of(new GroupDescription.Member("m", null, "c", "h", new TreeSet<>(BOTH))),
            BOTH.stream()
                .map(
                    each ->
                        new GroupDescription.PartitionLag(each, 1L, 0L, 1L, Lag.NONE, "m", false))
                .toList()));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static GroupSummary summary(String id) {
    return new GroupSummary(
        id, "consumer", "Stable", 1, new TreeMap<>(Map.of("orders", Lag.NONE, "secret", Lag.NONE)));
  }

  private static <T> T get(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private List<String> groupReports() {
    GroupAdmin groups = node.secured.groups().admin();
    return Stream.of(
            groups.list(ALICE),
            groups.describe(ALICE, "billing"),
            groups.delete(ALICE, "billing", true),
            node.secured.groups().committed(ALICE, OffsetQuery.all("billing")))
        .map(stage -> get(stage).toString())
        .toList();
  }

  @Test
  void listsOnlyTheTablesOfVisibleTopics() {
    start("enforce");
    node.allowOnly(DESCRIBE, TOPIC);
    assertThat(get(node.secured.tables().list(ALICE)))
        .map(TableStatus::name)
        .containsExactly("orders");
  }

  @Test
  void auditsATablesAcceptedLossAndRefusedDropButNoDryRun() {
    start("enforce");
    Tables tables = node.secured.tables();
    get(tables.drop(RecordingNode.ROOT, "orders", false, true));
    get(tables.resume(RecordingNode.ROOT, "orders", true, true));
    get(tables.resume(RecordingNode.ROOT, "orders", true, false));
    node.results.put("Tables.drop", new TableException(TableException.Reason.CONFLICT, "it is on"));
    assertThat(tables.drop(RecordingNode.ROOT, "orders", false, false)).isCompletedExceptionally();

    assertThat(node.audit(AuditLog.CHANGES_FILE))
        .map(
            event -> event.get("resource") + " " + event.get("outcome") + " " + event.get("detail"))
        .containsExactly("orders succeeded accept-loss=true", "orders failed CONFLICT");
  }

  @Test
  void theKeysOfBlockersNeedReadOnTheirTopic() {
    start("enforce");
    ShareStatus records = new ShareStatus(0, 0, 1, 0, 1, 0, false, List.of());
    Optional<QueueStatus> queue =
        Optional.of(new QueueStatus(records, Map.of(0L, new byte[1]), null));
    node.results.put("GroupAdmin.queues", Map.of(BOTH.get(0), queue, BOTH.get(1), queue));
    GroupAdmin groups = node.secured.groups().admin();

    node.allowOnly(DESCRIBE, GROUP, TOPIC);
    assertThat(get(groups.queues(ALICE, "billing", BOTH)))
        .isEqualTo(Map.of(BOTH.get(0), Optional.of(new QueueStatus(records, Map.of(), null))));

    node.allowOnly(READ, GROUP, TOPIC);
    assertThat(get(groups.queues(ALICE, "billing", BOTH))).isEqualTo(Map.of(BOTH.get(0), queue));
  }

  @Test
  void resettingAllOfAShareGroupNeedsReadOnTopicsWithoutAStartOffsetToo() {
    start("enforce");
    node.results.put(
        "GroupAdmin.describe",
        new GroupDescription(
            new GroupSummary("billing", GroupSummary.SHARE, "Empty", 0, new TreeMap<>()),
            null,
            List.of(),
            List.of(
                new GroupDescription.PartitionLag(
                    BOTH.get(1), null, 0L, 1L, Lag.NONE, null, false))));
    node.allowOnly(READ, GROUP, TOPIC);
    List<OffsetReset> all = List.of(new OffsetReset(null, null, new OffsetReset.Earliest()));

    assertThat(node.secured.groups().admin().resetOffsets(ALICE, "billing", all, true))
        .failsWithin(Duration.ZERO)
        .withThrowableThat()
        .withCauseInstanceOf(AccessDeniedException.class);
  }

  @Test
  void groupReportsShowOnlyWhatTheCallerMayDescribe() {
    start("enforce");
    node.allowOnly(ALL, GROUP, TOPIC);
    assertThat(groupReports())
        .allSatisfy(
            text -> assertThat(text).contains("orders").doesNotContain("secret", "payroll"));

    node.allowOnly(DESCRIBE, Resource.CLUSTER);
    assertThat(get(node.secured.groups().admin().list(ALICE)).toString())
        .contains("billing", "payroll")
        .doesNotContain("orders", "secret");
    assertThat(node.audit(AuditLog.ACCESS_FILE)).isEmpty();
  }

  @Test
  void modeLogHidesNothingAndSaysWhatItWould() {
    start("log");
    node.allowOnly(ALL, GROUP, TOPIC);

    assertThat(groupReports())
        .allMatch(text -> text.contains("secret"))
        .anyMatch(text -> text.contains("payroll"));
    assertThat(node.audit(AuditLog.ACCESS_FILE))
        .extracting(event -> event.get("outcome") + " " + event.get("resourceType"))
        .containsOnly("would-hide topic", "would-hide group");
  }

  @Test
  void aResetOfAllTopicsNeedsReadOnEach() {
    start("enforce");
    List<OffsetReset> all = List.of(new OffsetReset(null, null, new OffsetReset.Earliest()));
    GroupAdmin groups = node.secured.groups().admin();

    node.allowOnly(READ, GROUP, TOPIC);
    assertThatThrownBy(() -> get(groups.resetOffsets(ALICE, "billing", all, false)))
        .hasCauseInstanceOf(AccessDeniedException.class)
        .hasMessageNotContaining("secret");
    assertThat(node.calls).doesNotContain("GroupAdmin.resetOffsets");

    node.allowOnly(READ, GROUP, Resource.topic("*"));
    assertThat(get(groups.resetOffsets(ALICE, "billing", all, false))).isEmpty();
  }

  @Test
  void aHeartbeatRevealsNoAssignmentOfAHiddenTopic() {
    start("enforce");
    node.allowOnly(READ, GROUP, TOPIC);
    node.results.put("Groups.heartbeat", new Membership("m", 1, 1, new TreeSet<>(BOTH)));

    assertThatThrownBy(
            () ->
                get(
                    node.secured
                        .groups()
                        .heartbeat(ALICE, GroupHeartbeat.beat("billing", "m", 1, null))))
        .hasCauseInstanceOf(AccessDeniedException.class);
  }

  @Test
  void replicasAreThoseOfTopicsThatTheCallerMayDescribe() {
    start("enforce");
    List<SegmentId> both = List.of(RecordingNode.segment(ORDERS), RecordingNode.segment(SECRET));
    node.results.put("Admin.replicas", List.of());

    node.allowOnly(DESCRIBE, TOPIC);
    assertThat(get(node.secured.admin().replicas(ALICE, both))).isEmpty();
    assertThat(node.arguments.get("Admin.replicas")).containsExactly(ALICE, both.subList(0, 1));

    node.allowOnly(DESCRIBE, Resource.CLUSTER);
    assertThat(get(node.secured.admin().replicas(ALICE, both))).isEmpty();
    assertThat(node.arguments.get("Admin.replicas")).containsExactly(ALICE, both);
  }

  @Test
  void aTopicWhoseNameIsUnknownHereIsNotChanged() {
    start("enforce");
    node.allowOnly(ALL, Resource.topic("*"));
    TopicId unknown = new TopicId(new UUID(9, 9));
    PartitionId partition = new PartitionId(unknown, 0);

    assertThat(get(node.secured.admin().deleteTopic(ALICE, unknown, false)))
        .isInstanceOf(AdminResult.Refused.class);
    assertThat(node.calls).doesNotContain("Admin.deleteTopic");
    assertThat(get(node.secured.admin().deleteRecords(ALICE, Map.of(partition, 1L, PARTITION, 5L))))
        .containsEntry(partition, new TrimResult.NotWriter());
    assertThat(node.arguments.get("Admin.deleteRecords"))
        .containsExactly(ALICE, Map.of(PARTITION, 5L));
    assertThat(node.secured.log().partition(ALICE, partition)).isNull();
  }

  @Test
  void aKeptReplicaFollowsTheAclsAndADeniedBatchIsGivenBack() {
    start("enforce");
    node.results.put("PartitionLog.read", new LogRead.AtEnd(0));
    node.allowOnly(READ, TOPIC);
    PartitionLog replica = node.secured.log().replica(ALICE, PARTITION).log();
    assertThat(get(replica.read(0, 1))).isInstanceOf(LogRead.AtEnd.class);

    node.allowOnly(READ);
    List<Object> callbacks = new ArrayList<>();
    replica.append(ByteBuffer.allocate(0), null, 1, () -> callbacks.add("taken"), callbacks::add);

    assertThat(get(replica.read(0, 1))).isInstanceOf(LogRead.Failed.class);
    assertThat(callbacks)
        .containsExactly(
            "taken",
            new AppendResult.Refused(
                AppendResult.Reason.NOT_AUTHORIZED,
                "User:alice is not authorized to write this topic"));
    assertThat(node.secured.log().partition(Caller.MEMBER, PARTITION)).isSameAs(node.partition);
  }

  @Test
  void changesAreAuditedWithTheirOutcomeAndWithoutSecrets() {
    start("enforce");
    Admin admin = node.secured.admin();
    TopicSpec mistaken = TopicSpec.of("t", 1, 1, Map.of("ssl.key.password", "hunter2"));
    byte[] key = "hunter2".getBytes(StandardCharsets.UTF_8);
    var user =
        new SecurityAdmin.UserChange(
            "bob",
            SecurityAdmin.Precondition.NONE,
            List.of(new ScramCredential(ScramMechanism.SHA_512, 4096, key, key, key)),
            Set.of());
    node.results.put(
        "Admin.createTopic", new AdminResult.Refused(AdminResult.Reason.INVALID_CONFIG, "hunter2"));
    node.results.put("Admin.deleteTopic", new TimeoutException());
    node.results.put(
        "GroupAdmin.delete",
        new GroupAdminException(GroupAdminException.Reason.GROUP_HAS_MEMBERS, ""));

    var _ = admin.createTopic(ROOT, mistaken, true);
    var _ = admin.createTopic(ROOT, mistaken, false);
    var _ = admin.deleteTopic(ROOT, ORDERS.id(), false);
    var _ = admin.deleteRecords(Caller.NODE, Map.of(PARTITION, 5L));
    var _ = admin.security().alterUser(ROOT, user, false);
    var _ = admin.security().createAcls(ROOT, List.of(Acl.allow("User:bob", READ, TOPIC)), false);
    var _ = node.secured.groups().admin().delete(ROOT, "billing", false);

    assertThat(node.audit(AuditLog.CHANGES_FILE))
        .extracting(
            event ->
                Stream.of("operation", "resource", "outcome", "detail")
                    .map(field -> event.getOrDefault(field, "").toString())
                    .collect(Collectors.joining("|")))
        .containsExactly(
            "create-topic|t|failed|INVALID_CONFIG",
            "delete-topic|orders|unknown|",
            "alter-user|bob|succeeded|set=[SCRAM-SHA-512] removed=[]",
            "create-acls|kafka-cluster|succeeded|count=1",
            "create-acl|orders|succeeded|permission=ALLOW operation=READ pattern=LITERAL host=* principal=User:bob",
            "delete-group|billing|failed|GROUP_HAS_MEMBERS");
  }

  @Test
  void transactionsShowOnlyTheIdsAndTopicsThatTheCallerMayDescribe() {
    start("enforce");
    PartitionId secret = new PartitionId(SECRET.id(), 0);
    TransactionDescription transfer = transaction("transfer", PARTITION, secret);
    List<TransactionDescription> all = List.of(transaction("payroll", PARTITION), transfer);
    node.results.put("Transactions.list", all);
    node.results.put("Transactions.describe", Optional.of(transfer));
    node.allowOnly(DESCRIBE, TOPIC, Resource.transactionalId("transfer"));
    Transactions transactions = node.secured.transactions();

    TransactionDescription visible = transaction("transfer", PARTITION);
    assertThat(transactions.list(ALICE)).isCompletedWithValue(List.of(visible));
    assertThat(transactions.describe(ALICE, "transfer")).isCompletedWithValue(Optional.of(visible));
    assertThat(transactions.list(ROOT)).isCompletedWithValue(all);
  }

  private static TransactionDescription transaction(String id, PartitionId... partitions) {
    ProducerIdentity producer = new ProducerIdentity(7, (short) 0);
    return new TransactionDescription(
        id, producer, TransactionState.ONGOING, 1, 1, List.of(partitions));
  }
}
