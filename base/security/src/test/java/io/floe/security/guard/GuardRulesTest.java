package io.floe.security.guard;

import static io.floe.model.security.AclOperation.ALL;
import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.ALTER_CONFIGS;
import static io.floe.model.security.AclOperation.CLUSTER_ACTION;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;
import static io.floe.model.security.AclOperation.IDEMPOTENT_WRITE;
import static io.floe.model.security.AclOperation.READ;
import static io.floe.model.security.AclOperation.WRITE;
import static io.floe.model.security.Resource.CLUSTER;
import static io.floe.security.guard.RecordingNode.ALICE;
import static io.floe.security.guard.RecordingNode.NODE;
import static io.floe.security.guard.RecordingNode.ORDERS;
import static io.floe.security.guard.RecordingNode.PARTITION;
import static io.floe.security.guard.RecordingNode.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.actors.node.HostPort;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ClusterChange;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.SchemaAdmin;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.TopicSpec;
import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupHeartbeat;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.Groups;
import io.floe.api.group.OffsetCommit;
import io.floe.api.group.OffsetQuery;
import io.floe.api.group.OffsetReset;
import io.floe.api.group.ShareGroups;
import io.floe.api.log.AppendResult;
import io.floe.api.log.Log;
import io.floe.api.log.LogRead;
import io.floe.api.log.PartitionLog;
import io.floe.api.metrics.Metric;
import io.floe.api.mirror.Mirrors;
import io.floe.api.security.AccessDeniedException;
import io.floe.api.share.ShareSession;
import io.floe.api.table.Tables;
import io.floe.api.transaction.TransactionalWrite;
import io.floe.api.transaction.Transactions;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.keys.KeyQuery;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.schema.Fingerprint;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaChange;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaText;
import io.floe.model.schema.StoredSchema;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Permission;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.Resource;
import io.floe.model.transaction.Isolation;
import io.floe.model.transaction.Marker;
import io.floe.model.transaction.ProducerIdentity;
import io.floe.security.ReportedValues;
import io.floe.security.SecuredNode;
import io.floe.security.audit.AuditLog;
import io.floe.security.settings.ListenerSecurity;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The right that each method of the node API needs, and the audit event that it makes.
class GuardRulesTest {
  private static final Resource TOPIC = Resource.topic("orders");
  private static final Resource GROUP = Resource.group("billing");
  private static final Resource TRANSFER = Resource.transactionalId("transfer");
  private static final ProducerIdentity PRODUCER = new ProducerIdentity(7, (short) 0);
  private static final TopicId ID = ORDERS.id();
  private static final SegmentId SEGMENT = RecordingNode.segment(ORDERS);
  private static final GroupPartition OFFSET = new GroupPartition("orders", 0);
  private static final OffsetCommit COMMIT =
      OffsetCommit.plain("billing", Map.of(OFFSET, new CommittedOffset(1, 1, "")));
  private static final List<ConfigUpdate> CONFIGS = List.of(new ConfigUpdate("retention.ms", "1"));
  private static final StoredSchema SCHEMA =
      new StoredSchema(SchemaFormat.JSON, SchemaText.of("{}"), List.of(), new Fingerprint(1, 2));
  private static final MirrorSpec SPEC = MirrorSpec.of("kafka:9092", ".*");
  private static final ByteBuffer BATCH = ByteBuffer.allocate(0);
  private static final List<Acl> EVERYTHING =
      Stream.of(Resource.topic("*"), Resource.group("*"), Resource.transactionalId("*"), CLUSTER)
          .map(each -> right(ALL, each))
          .toList();

  private static final List<Class<?>> INTERFACES =
      List.of(
          Admin.class,
          SecurityAdmin.class,
          CompactionAdmin.class,
          TieringAdmin.class,
          SchemaAdmin.class,
          Mirrors.class,
          Tables.class,
          Log.class,
          PartitionLog.class,
          Groups.class,
          GroupAdmin.class,
          ShareGroups.class,
          ShareSession.class,
          Transactions.class);

  /// These leave out what the caller may not see; [GuardFiltersTest] has their tests.
  private static final Set<String> FILTERED =
      Set.of("Admin.replicas", "GroupAdmin.list", "Transactions.list", "Tables.list");

  /// These deny without an error or an audit event; [GuardedShareGroupsTest] has their tests.
  private static final Set<String> SILENT = Set.of("ShareSession.await", "ShareSession.holdsUp");

  /// No ACL grants these.
  private static final Set<String> NODE_ONLY =
      Set.of(
          "PartitionLog.appendMarker",
          "PartitionLog.appendMirrored",
          "Groups.exportOffsets",
          "Groups.commitMirrored");

  /// These need no right. They return another guarded interface, or what a listener routes by, or
  /// the positions of a partition that the caller was allowed to obtain.
  private static final Map<String, String> OPEN =
      Map.of(
          "Admin", "security compaction tiering schemas isLagging",
          "SchemaAdmin", "latest",
          "TieringAdmin", "isConfigured",
          "Log",
              "nodeId metadata onMetadataChange awaitMetadata isLive leader nativeAddress refusals"
                  + " schemaValidation clock isServing isSilent isCutOff relay rackBytes",
          "PartitionLog",
              "id epoch logStartOffset highWatermark logEndOffset confirmLeadership holders"
                  + " readableBytes awaitBeyond endOf keptEnd countInvalid countDelivered"
                  + " lastStableOffset exactLastStableOffset awaitStableBeyond countByRack",
          "Transactions", "local config verifier provideOffsets",
          "Groups", "admin shareGroups",
          "ShareSession", "lockMillis close",
          "GroupAdmin", "coordinators coordinator offsetMetadataLengthMax");

  @TempDir Path dataDir;

  /// What one caller has of a node. It got the partition and the session while it had every right.
  private record Api(Caller me, SecuredNode node, PartitionLog partition, ShareSession session) {
    Admin admin() {
      return node.admin();
    }

    SecurityAdmin security() {
      return node.admin().security();
    }

    Transactions transactions() {
      return node.transactions().local();
    }

    GroupAdmin groups() {
      return node.groups().admin();
    }
  }

  private static final class Rule {
    final String method;
    final Function<Api, Object> call;
    final List<Acl> needed = new ArrayList<>();
    final List<Acl> alternatives = new ArrayList<>();
    boolean needsSuperUser;
    String event;

    Rule(String method, Function<Api, Object> call) {
      this.method = method;
      this.call = call;
    }

    @Override
    public String toString() {
      return method;
    }

    Rule needs(AclOperation operation, Resource resource) {
      needed.add(right(operation, resource));
      return this;
    }

    Rule or(AclOperation operation, Resource resource) {
      alternatives.add(right(operation, resource));
      return this;
    }

    Rule superUser() {
      needsSuperUser = true;
      return this;
    }

    Rule audits(String operation) {
      event = operation;
      return this;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored") // isAllowed awaits what a call returns.
  private static final List<Rule> RULES =
      List.of(
          new Rule(
                  "Admin.createTopic",
                  a -> a.admin().createTopic(a.me, TopicSpec.of("orders", 1, 1, Map.of()), false))
              .needs(CREATE, TOPIC)
              .or(CREATE, CLUSTER)
              .audits("create-topic"),
          new Rule("Admin.deleteTopic", a -> a.admin().deleteTopic(a.me, ID, false))
              .needs(DELETE, TOPIC)
              .or(DELETE, CLUSTER)
              .audits("delete-topic"),
          new Rule(
                  "Admin.addPartitions",
                  a -> a.admin().addPartitions(a.me, ID, 2, List.of(), false))
              .needs(ALTER, TOPIC)
              .audits("add-partitions"),
          alterTopic(CONFIGS, null).needs(ALTER_CONFIGS, TOPIC),
          alterTopic(List.of(), 1).needs(ALTER_CONFIGS, TOPIC),
          alterTopic(List.of(), 3).needs(ALTER, CLUSTER),
          alterTopic(CONFIGS, 3).needs(ALTER_CONFIGS, TOPIC).needs(ALTER, CLUSTER),
          new Rule(
                  "Admin.alterGroupConfigs",
                  a -> a.admin().alterGroupConfigs(a.me, "billing", CONFIGS, false))
              .needs(ALTER_CONFIGS, GROUP)
              .audits("alter-group"),
          new Rule(
                  "Admin.alterBrokerSettings",
                  a -> a.admin().alterBrokerSettings(a.me, null, CONFIGS, false))
              .needs(ALTER_CONFIGS, CLUSTER)
              .audits("alter-broker-settings"),
          new Rule("Admin.deleteRecords", a -> a.admin().deleteRecords(a.me, Map.of(PARTITION, 5L)))
              .needs(DELETE, TOPIC)
              .audits("delete-records"),
          new Rule("CompactionAdmin.status", a -> a.admin().compaction().status(a.me, ID))
              .needs(DESCRIBE, TOPIC),
          new Rule(
                  "CompactionAdmin.start",
                  a -> a.admin().compaction().start(a.me, ID, Set.of(), 1, false))
              .needs(DELETE, TOPIC)
              .audits("compact-topic"),
          report("TieringAdmin.status", a -> a.admin().tiering().status(a.me)),
          report("TieringAdmin.verification", a -> a.admin().tiering().verification(a.me)),
          new Rule(
                  "TieringAdmin.startVerification",
                  a -> a.admin().tiering().startVerification(a.me, true, false))
              .needs(ALTER, CLUSTER)
              .audits("verify-objects"),
          new Rule("TieringAdmin.unpin", a -> a.admin().tiering().unpin(a.me, "other", false))
              .superUser()
              .audits("unpin-cluster"),
          new Rule("TieringAdmin.retire", a -> a.admin().tiering().retire(a.me, "other", false))
              .superUser()
              .audits("retire-cluster"),
          changeSchemas(new SchemaChange.Delete("orders-value", 1, false))
              .needs(DELETE, TOPIC)
              .or(ALTER, CLUSTER)
              .audits("delete-schema"),
          changeSchemas(new SchemaChange.Register("orders-key", SCHEMA, 0, 0))
              .needs(WRITE, TOPIC)
              .or(ALTER, CLUSTER)
              .audits("register-schema"),
          changeSchemas(new SchemaChange.Register("orders-key", SCHEMA, 5, 1))
              .needs(ALTER, CLUSTER)
              .audits("register-schema"),
          changeSchemas(new SchemaChange.Configure("orders", RegistrySettings.NONE))
              .needs(ALTER_CONFIGS, TOPIC)
              .or(ALTER, CLUSTER)
              .audits("alter-registry"),
          changeSchemas(
                  new SchemaChange.Configure(
                      "orders", RegistrySettings.NONE.withMode(RegistryMode.IMPORT)))
              .needs(ALTER, CLUSTER)
              .audits("alter-registry"),
          changeSchemas(new SchemaChange.Configure("", RegistrySettings.NONE))
              .needs(ALTER, CLUSTER)
              .audits("alter-registry"),
          changeSchemas(new SchemaChange.ImportGuid(1, new UUID(1, 2)))
              .needs(ALTER, CLUSTER)
              .audits("alter-registry"),
          changeSchemas(new SchemaChange.SkipIds(9)).needs(ALTER, CLUSTER).audits("alter-registry"),
          new Rule("Mirrors.create", a -> a.node.mirrors().create(a.me, "old", SPEC, false))
              .superUser()
              .audits("create-mirror"),
          new Rule("Mirrors.alter", a -> a.node.mirrors().alter(a.me, "old", SPEC, false))
              .superUser()
              .audits("alter-mirror"),
          new Rule(
                  "Mirrors.setPaused",
                  a -> a.node.mirrors().setPaused(a.me, "old", List.of(), true, false))
              .superUser()
              .audits("pause-mirror"),
          new Rule(
                  "Mirrors.setPaused",
                  a -> a.node.mirrors().setPaused(a.me, "old", List.of(), false, false))
              .superUser()
              .audits("resume-mirror"),
          new Rule("Mirrors.delete", a -> a.node.mirrors().delete(a.me, "old", false))
              .superUser()
              .audits("delete-mirror"),
          new Rule("Mirrors.promote", a -> a.node.mirrors().promote(a.me, "old", List.of(), false))
              .superUser()
              .audits("promote-mirror"),
          new Rule(
                  "Mirrors.failover", a -> a.node.mirrors().failover(a.me, "old", List.of(), false))
              .superUser()
              .audits("failover-mirror"),
          new Rule(
                  "Mirrors.startVerification",
                  a -> a.node.mirrors().startVerification(a.me, "old", List.of(), false))
              .superUser()
              .audits("verify-mirror"),
          new Rule("Mirrors.verification", a -> a.node.mirrors().verification(a.me, "old", 1))
              .superUser(),
          report("Mirrors.list", a -> a.node.mirrors().list(a.me)),
          report("Mirrors.status", a -> a.node.mirrors().status(a.me, "old")),
          new Rule("Tables.status", a -> a.node.tables().status(a.me, "orders"))
              .needs(DESCRIBE, TOPIC),
          new Rule("Tables.load", a -> a.node.tables().load(a.me, "orders")).needs(READ, TOPIC),
          new Rule("Tables.flush", a -> a.node.tables().flush(a.me, "orders"))
              .needs(ALTER, TOPIC)
              .audits("flush-table"),
          new Rule(
                  "Tables.startVerification",
                  a -> a.node.tables().startVerification(a.me, "orders"))
              .needs(READ, TOPIC)
              .audits("verify-table"),
          new Rule("Tables.verification", a -> a.node.tables().verification(a.me, "orders", 1))
              .needs(READ, TOPIC),
          new Rule("Tables.resume", a -> a.node.tables().resume(a.me, "orders", true, false))
              .needs(ALTER, CLUSTER)
              .audits("resume-table"),
          new Rule("Tables.drop", a -> a.node.tables().drop(a.me, "orders", true, false))
              .needs(ALTER, CLUSTER)
              .audits("drop-table"),
          report("Admin.cluster", a -> a.admin().cluster(a.me)),
          report("Admin.health", a -> a.admin().health(a.me)),
          report("Admin.upgradeStatus", a -> a.admin().upgradeStatus(a.me)),
          report("Admin.storeUsage", a -> a.admin().storeUsage(a.me)),
          report("Admin.reassignments", a -> a.admin().reassignments(a.me)),
          report("Admin.planRebalance", a -> a.admin().planRebalance(a.me)),
          report("Admin.verifications", a -> a.admin().verifications(a.me)),
          new Rule("Admin.segments", a -> a.admin().segments(a.me, "orders"))
              .needs(DESCRIBE, TOPIC),
          alter(
              "Admin.changeCluster",
              "change-quorum",
              a -> a.admin().changeCluster(a.me, ClusterChange.ADD_VOTER, NODE, false)),
          alter(
              "Admin.setDraining",
              "start-draining",
              a -> a.admin().setDraining(a.me, NODE, true, false)),
          alter(
              "Admin.finalizeUpgrade",
              "finalize-upgrade",
              a -> a.admin().finalizeUpgrade(a.me, 3, false)),
          alter(
              "Admin.assignReplicas",
              "assign-replicas",
              a -> a.admin().assignReplicas(a.me, ID, Map.of(), null, false)),
          alter(
              "Admin.cancelReassignments",
              "cancel-reassignments",
              a -> a.admin().cancelReassignments(a.me, ID, Set.of(0), false)),
          alter(
              "Admin.electPreferredLeaders",
              "elect-leaders",
              a -> a.admin().electPreferredLeaders(a.me, ID, Set.of(0), false)),
          alter(
              "Admin.moveLeader",
              "move-leader",
              a -> a.admin().moveLeader(a.me, PARTITION, SEGMENT, NODE, false)),
          alter(
              "Admin.moveReplica",
              "move-replica",
              a -> a.admin().moveReplica(a.me, PARTITION, SEGMENT, NODE, NODE, false)),
          alter(
              "Admin.verifyReplicas",
              "verify-replicas",
              a -> a.admin().verifyReplicas(a.me, "run", ID)),
          new Rule("Admin.backupMetadata", a -> a.admin().backupMetadata(a.me))
              .superUser()
              .audits("backup-metadata"),
          new Rule("Admin.forceSeal", a -> a.admin().forceSeal(a.me, PARTITION, null, "why", false))
              .superUser()
              .audits("force-seal"),
          new Rule(
                  "Admin.giveUp",
                  a -> a.admin().giveUp(a.me, PARTITION, Set.of(NODE), null, "why", false))
              .superUser()
              .audits("give-up"),
          report("SecurityAdmin.users", a -> a.security().users(a.me)),
          report("SecurityAdmin.acls", a -> a.security().acls(a.me, AclFilter.ANY)),
          alterUser("bob").needs(ALTER, CLUSTER),
          alterUser("root").superUser(),
          alter(
              "SecurityAdmin.createAcls",
              "create-acls",
              a -> a.security().createAcls(a.me, List.of(), false)),
          alter(
              "SecurityAdmin.deleteAcls",
              "delete-acls",
              a -> a.security().deleteAcls(a.me, AclFilter.ANY, false)),
          new Rule("SecurityAdmin.quotas", a -> a.security().quotas(a.me))
              .needs(DESCRIBE_CONFIGS, CLUSTER),
          new Rule(
                  "SecurityAdmin.alterQuotas",
                  a ->
                      a.security()
                          .alterQuotas(
                              a.me, new QuotaEntity("bob", null, null), Map.of(), Set.of(), false))
              .needs(ALTER_CONFIGS, CLUSTER)
              .audits("alter-quotas"),
          new Rule("Log.nextProducerId", a -> a.node.log().nextProducerId(a.me))
              .needs(WRITE, Resource.topic("*"))
              .or(IDEMPOTENT_WRITE, CLUSTER),
          new Rule("Log.partition", a -> a.node.log().partition(a.me, PARTITION))
              .needs(DESCRIBE, TOPIC)
              .or(READ, TOPIC)
              .or(WRITE, TOPIC),
          new Rule("Log.schedule", a -> a.node.log().schedule(a.me, PARTITION))
              .needs(DESCRIBE, TOPIC),
          new Rule("Log.keyIndex", a -> a.node.log().keyIndex(a.me, PARTITION))
              .needs(DESCRIBE, TOPIC),
          new Rule(
                  "Log.readKey",
                  a -> a.node.log().readKey(a.me, PARTITION, KeyQuery.latest(new byte[1])))
              .needs(READ, TOPIC),
          new Rule("Log.replica", a -> a.node.log().replica(a.me, PARTITION))
              .needs(DESCRIBE, TOPIC)
              .or(READ, TOPIC)
              .or(WRITE, TOPIC),
          new Rule(
                  "PartitionLog.append",
                  a -> appended(result -> a.partition.append(BATCH, null, result)))
              .needs(WRITE, TOPIC),
          new Rule(
                  "PartitionLog.append",
                  a -> appended(result -> a.partition.append(BATCH, null, 1, () -> {}, result)))
              .needs(WRITE, TOPIC),
          new Rule(
                  "PartitionLog.append",
                  a ->
                      appended(
                          result ->
                              a.node
                                  .log()
                                  .relay(a.me, PARTITION)
                                  .append(BATCH, null, 1, () -> {}, result)))
              .needs(WRITE, TOPIC),
          new Rule("PartitionLog.refused", GuardRulesTest::refused).needs(WRITE, TOPIC),
          new Rule("PartitionLog.read", a -> a.partition.read(0, 1)).needs(READ, TOPIC),
          new Rule("PartitionLog.read", a -> a.partition.read(0, 1, Isolation.READ_COMMITTED))
              .needs(READ, TOPIC),
          new Rule("PartitionLog.appendTransactional", GuardRulesTest::appendTransactional)
              .needs(WRITE, TRANSFER)
              .needs(WRITE, TOPIC),
          new Rule("PartitionLog.producers", a -> a.partition.producers()).needs(READ, TOPIC),
          new Rule("PartitionLog.resolveTransaction", a -> a.partition.resolveTransaction(7))
              .needs(ALTER, CLUSTER)
              .or(CLUSTER_ACTION, CLUSTER),
          new Rule(
                  "Transactions.findCoordinator",
                  a -> a.transactions().findCoordinator(a.me, "transfer"))
              .needs(DESCRIBE, TRANSFER),
          new Rule(
                  "Transactions.initProducer",
                  a -> a.transactions().initProducer(a.me, "transfer", 1, null))
              .needs(WRITE, TRANSFER),
          new Rule(
                  "Transactions.addPartitions",
                  a ->
                      a.transactions()
                          .addPartitions(a.me, "transfer", PRODUCER, 1, Set.of(PARTITION)))
              .needs(WRITE, TRANSFER)
              .needs(WRITE, TOPIC),
          new Rule(
                  "Transactions.addGroup",
                  a -> a.transactions().addGroup(a.me, "transfer", PRODUCER, 1, "billing"))
              .needs(WRITE, TRANSFER)
              .needs(READ, GROUP),
          new Rule(
                  "Transactions.end",
                  a -> a.transactions().end(a.me, "transfer", PRODUCER, 1, true, true))
              .needs(WRITE, TRANSFER),
          new Rule("Transactions.describe", a -> a.transactions().describe(a.me, "transfer"))
              .needs(DESCRIBE, TRANSFER),
          new Rule(
                  "Groups.commitInTransaction",
                  a -> a.node.groups().commitInTransaction(a.me, "transfer", PRODUCER, COMMIT))
              .needs(WRITE, TRANSFER)
              .needs(READ, GROUP)
              .needs(READ, TOPIC),
          new Rule("PartitionLog.firstAtOrAfter", a -> a.partition.firstAtOrAfter(0))
              .needs(DESCRIBE, TOPIC),
          new Rule("PartitionLog.maxTimestamp", a -> a.partition.maxTimestamp())
              .needs(DESCRIBE, TOPIC),
          new Rule("Groups.commit", a -> a.node.groups().commit(a.me, COMMIT))
              .needs(READ, GROUP)
              .needs(READ, TOPIC),
          new Rule(
                  "Groups.committed",
                  a -> a.node.groups().committed(a.me, OffsetQuery.of("billing", List.of(OFFSET))))
              .needs(DESCRIBE, GROUP)
              .needs(DESCRIBE, TOPIC),
          new Rule(
                  "Groups.heartbeat",
                  a ->
                      a.node
                          .groups()
                          .heartbeat(
                              a.me, GroupHeartbeat.join("billing", "m", List.of("orders"), 1)))
              .needs(READ, GROUP)
              .needs(DESCRIBE, TOPIC),
          new Rule(
                  "ShareGroups.heartbeat",
                  a ->
                      a.node
                          .groups()
                          .shareGroups()
                          .heartbeat(
                              a.me, GroupHeartbeat.join("billing", "m", List.of("orders"), 1)))
              .needs(READ, GROUP)
              .needs(DESCRIBE, TOPIC),
          new Rule("ShareGroups.open", GuardRulesTest::openSession).needs(READ, GROUP),
          new Rule("ShareSession.acquire", a -> a.session.acquire(PARTITION, 1, false, 1))
              .needs(READ, GROUP)
              .needs(READ, TOPIC),
          new Rule("ShareSession.backlog", a -> a.session.backlog(PARTITION, 1, 1))
              .needs(READ, GROUP)
              .needs(READ, TOPIC),
          new Rule("ShareSession.acknowledge", a -> a.session.acknowledge(PARTITION, List.of()))
              .needs(READ, GROUP)
              .needs(READ, TOPIC),
          new Rule("GroupAdmin.describe", a -> a.groups().describe(a.me, "billing"))
              .needs(DESCRIBE, GROUP),
          new Rule(
                  "GroupAdmin.resetOffsets",
                  a ->
                      a.groups()
                          .resetOffsets(
                              a.me,
                              "billing",
                              List.of(new OffsetReset("orders", null, new OffsetReset.Latest())),
                              false))
              .needs(READ, GROUP)
              .needs(READ, TOPIC)
              .audits("reset-offsets"),
          new Rule(
                  "GroupAdmin.resetShareOffsets",
                  a ->
                      a.groups()
                          .resetShareOffsets(
                              a.me,
                              "billing",
                              List.of(new OffsetReset("orders", null, new OffsetReset.Latest())),
                              false))
              .needs(READ, GROUP)
              .needs(READ, TOPIC)
              .audits("reset-offsets"),
          new Rule("GroupAdmin.fetchedTopics", a -> a.groups().fetchedTopics(a.me, "billing"))
              .needs(DESCRIBE, GROUP),
          new Rule("GroupAdmin.queues", a -> a.groups().queues(a.me, "billing", List.of()))
              .needs(DESCRIBE, GROUP),
          new Rule("GroupAdmin.configs", a -> a.groups().configs(a.me, "billing"))
              .needs(DESCRIBE_CONFIGS, GROUP),
          new Rule(
                  "GroupAdmin.alterConfigs",
                  a -> a.groups().alterConfigs(a.me, "billing", List.of(), false))
              .needs(ALTER_CONFIGS, GROUP),
          new Rule(
                  "GroupAdmin.deleteOffsets",
                  a -> a.groups().deleteOffsets(a.me, "billing", "orders", null, false))
              .needs(DELETE, GROUP)
              .needs(READ, TOPIC)
              .audits("delete-offsets"),
          new Rule("GroupAdmin.delete", a -> a.groups().delete(a.me, "billing", false))
              .needs(DELETE, GROUP)
              .audits("delete-group"));

  private static Rule changeSchemas(SchemaChange change) {
    return new Rule("SchemaAdmin.change", a -> a.admin().schemas().change(a.me, change, 0));
  }

  private static Rule report(String method, Function<Api, Object> call) {
    return new Rule(method, call).needs(DESCRIBE, CLUSTER);
  }

  private static Rule alter(String method, String event, Function<Api, Object> call) {
    return new Rule(method, call).needs(ALTER, CLUSTER).audits(event);
  }

  private static Rule alterTopic(List<ConfigUpdate> configs, Integer factor) {
    TopicChange change = new TopicChange(ID, TopicChange.ANY_VERSION, configs, factor);
    return new Rule("Admin.alterTopic", a -> a.admin().alterTopic(a.me, change, false))
        .audits("alter-topic");
  }

  private static Rule alterUser(String name) {
    var change =
        new SecurityAdmin.UserChange(name, SecurityAdmin.Precondition.NONE, List.of(), Set.of());
    return new Rule("SecurityAdmin.alterUser", a -> a.security().alterUser(a.me, change, false))
        .audits("alter-user");
  }

  private static Object appended(Consumer<Consumer<AppendResult>> append) {
    AtomicReference<Object> result = new AtomicReference<>("passed on");
    append.accept(result::set);
    return result.get();
  }

  private static Object openSession(Api api) {
    try {
      return api.node.groups().shareGroups().open(api.me, "billing", "m");
    } catch (AccessDeniedException e) {
      return e;
    }
  }

  private static Object appendTransactional(Api api) {
    TransactionalWrite write = new TransactionalWrite("transfer", true);
    return appended(
        result -> api.partition.appendTransactional(BATCH, null, write, 1, () -> {}, result));
  }

  /// The recording node never calls back, so only a denial gives null.
  private static Object refused(Api api) {
    AtomicReference<Object> result = new AtomicReference<>("passed on");
    api.partition.refused(null, () -> result.set(null));
    return result.get();
  }

  private static Acl right(AclOperation operation, Resource resource) {
    return Acl.allow(ALICE.principal(), operation, resource);
  }

  private static Acl denial(Acl acl) {
    return new Acl(
        acl.resourceType(),
        acl.patternType(),
        acl.name(),
        acl.principal(),
        acl.host(),
        acl.operation(),
        Permission.DENY);
  }

  /// Calls the rule's method, and checks that a denial is clean.
  private static boolean isAllowed(RecordingNode node, Rule rule, Caller caller, List<Acl> acls) {
    node.setAcls(EVERYTHING);
    Api api =
        new Api(
            caller,
            node.secured,
            node.secured.log().partition(caller, PARTITION),
            node.secured.groups().shareGroups().open(caller, "billing", "m"));
    node.setAcls(acls);
    Object result = rule.call.apply(api);
    if (result instanceof CompletionStage<?> stage) {
      result =
          stage
              .handle((value, failure) -> failure == null ? value : failure)
              .toCompletableFuture()
              .join();
    }
    while (result instanceof Throwable failure && failure.getCause() != null) {
      result = failure.getCause();
    }
    if (result == null && rule.method.startsWith("Log.")) {
      return false;
    }
    boolean isDenied =
        result == null
            || result instanceof AccessDeniedException
            || result instanceof LogRead.Failed
            || result instanceof AppendResult.Refused;
    assertThat(node.calls.contains(rule.method))
        .as("%s: %s", rule.method, result)
        .isNotEqualTo(isDenied);
    if (isDenied) {
      assertThat(String.valueOf(result)).doesNotContain("orders", "billing", "transfer");
    } else {
      assertThat(result).as(rule.method).isNotInstanceOf(Throwable.class);
    }
    return !isDenied;
  }

  private static List<String> methods(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .map(method -> type.getSimpleName() + "." + method.getName())
        .toList();
  }

  @Test
  void everyMethodHasARule() {
    Set<String> ruled = new HashSet<>(FILTERED);
    RULES.forEach(rule -> ruled.add(rule.method));
    ruled.addAll(SILENT);
    ruled.addAll(NODE_ONLY);
    OPEN.forEach(
        (type, names) ->
            Stream.of(names.split(" ", -1)).forEach(name -> ruled.add(type + "." + name)));
    List<String> all = INTERFACES.stream().flatMap(type -> methods(type).stream()).toList();

    assertThat(all).hasSameElementsAs(ruled);
    // An overload needs a rule of its own.
    assertThat(all.stream().filter(name -> Collections.frequency(all, name) > 1))
        .containsExactlyInAnyOrder(
            "PartitionLog.append", "PartitionLog.append", "PartitionLog.read", "PartitionLog.read");
    assertThat(methods(LogService.class).stream().map(name -> name.replace("LogService.", "")))
        .containsExactlyInAnyOrder(
            "log",
            "admin",
            "groups",
            "provideGroups",
            "transactions",
            "peers",
            "metrics",
            "jobs",
            "findings",
            "security",
            "mirrors",
            "mirrorMetadata",
            "tables",
            "tableMetadata",
            // The Kafka listener authorizes logger requests, like other requests for broker
            // configs.
            "loggers",
            // Each route has a rule, and calls the guarded API.
            "routes",
            "provideRoutes",
            "clusterTls");
  }

  @Test
  void noGuardInheritsADefaultMethod() {
    assertThat(
            Stream.of(
                    GuardedAdmin.class,
                    GuardedSecurityAdmin.class,
                    GuardedCompactionAdmin.class,
                    GuardedTieringAdmin.class,
                    GuardedSchemaAdmin.class,
                    GuardedMirrors.class,
                    GuardedLog.class,
                    GuardedPartition.class,
                    GuardedAppends.Relay.class,
                    GuardedGroups.class,
                    GuardedGroupAdmin.class,
                    GuardedShareGroups.class,
                    GuardedTransactions.class)
                .flatMap(guard -> Stream.of(guard.getMethods()))
                .filter(
                    method ->
                        method.isDefault() && method.getDeclaringClass() != GuardedAppends.class))
        .isEmpty();
  }

  @Test
  void theRightsOfARuleAreEnough() {
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = enforce")) {
      assertThat(RULES)
          .allSatisfy(
              rule -> {
                assertThat(isAllowed(node, rule, ALICE, rule.needed))
                    .as(rule.method)
                    .isNotEqualTo(rule.needsSuperUser);
                for (Acl other : rule.alternatives) {
                  List<Acl> acls = List.of(other, denial(rule.needed.getFirst()));
                  assertThat(isAllowed(node, rule, ALICE, acls)).as(rule.method).isTrue();
                }
                for (Caller exempt : List.of(ROOT, Caller.NODE, Caller.MEMBER)) {
                  assertThat(isAllowed(node, rule, exempt, List.of())).as(rule.method).isTrue();
                }
              });
    }
  }

  @Test
  void noOtherRightStandsInForAMissingOne() {
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = enforce")) {
      assertThat(RULES)
          .allSatisfy(
              rule -> {
                assertThat(isAllowed(node, rule, ALICE, List.of())).as(rule.method).isFalse();
                if (rule.needsSuperUser) {
                  assertThat(isAllowed(node, rule, ALICE, EVERYTHING)).as(rule.method).isFalse();
                }
                for (Acl missing : rule.needed) {
                  List<Acl> acls = new ArrayList<>(EVERYTHING);
                  acls.add(denial(missing));
                  rule.alternatives.forEach(other -> acls.add(denial(other)));
                  assertThat(isAllowed(node, rule, ALICE, acls))
                      .as("%s without %s", rule.method, missing)
                      .isFalse();
                }
              });
      assertThat(node.audit(AuditLog.CHANGES_FILE)).isEmpty();
      assertThat(node.audit(AuditLog.ACCESS_FILE))
          .isNotEmpty()
          .allMatch(event -> event.get("outcome").equals("denied"));
    }
  }

  @Test
  void onlyTheNodeAppendsMarkers() {
    Marker marker = new Marker(PRODUCER, 0, true, 0);
    Rule rule =
        new Rule(
            "PartitionLog.appendMarker",
            a -> appended(result -> a.partition.appendMarker(marker, result)));
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = enforce")) {
      assertThat(isAllowed(node, rule, ALICE, EVERYTHING)).isFalse();
      assertThat(isAllowed(node, rule, ROOT, EVERYTHING)).isFalse();
      assertThat(isAllowed(node, rule, Caller.NODE, List.of())).isTrue();
    }
  }

  @Test
  void modeLogDeniesNothingAndCountsEveryRule() {
    try (RecordingNode node = new RecordingNode(dataDir, "authorization.mode = log")) {
      node.secured.addListener(
          "kafka",
          new HostPort("127.0.0.1", 1),
          new ListenerSecurity(null, ListenerSecurity.Method.NONE, "", null));
      for (Rule rule : RULES) {
        double before = denials(node);
        assertThat(isAllowed(node, rule, ALICE, List.of())).as(rule.method).isTrue();
        assertThat(denials(node)).as(rule.method).isGreaterThan(before);
      }
      assertThat(node.audit(AuditLog.ACCESS_FILE))
          .extracting(event -> event.get("outcome"))
          .contains("would-deny")
          .doesNotContain("denied");
    }
  }

  private static double denials(RecordingNode node) {
    return ReportedValues.of(node.metrics(), Metric.AUTHORIZATION_DENIALS_TOTAL, "kafka");
  }

  @Test
  void modeOffAuditsChangesAndLeavesTheDataPathAlone() {
    try (RecordingNode node = new RecordingNode(dataDir, "audit.enabled = true")) {
      assertThat(RULES).allMatch(rule -> isAllowed(node, rule, ALICE, List.of()));

      assertThat(node.secured.log()).isSameAs(node.log());
      assertThat(node.audit(AuditLog.ACCESS_FILE)).isEmpty();
      assertThat(node.audit(AuditLog.CHANGES_FILE))
          .allMatch(event -> event.get("principal").equals("User:alice"))
          .extracting(event -> event.get("operation"))
          .containsExactlyElementsOf(
              RULES.stream().map(rule -> rule.event).filter(Objects::nonNull).toList());
    }
  }

  @Test
  void withoutSecurityNothingIsWrappedOrWritten() {
    try (RecordingNode node = new RecordingNode(dataDir, "")) {
      assertThat(node.secured.log()).isSameAs(node.log());
      assertThat(node.secured.admin()).isSameAs(node.admin());
      assertThat(node.secured.groups()).isNotInstanceOf(GuardedGroups.class);
      assertThat(node.secured.transactions()).isNotInstanceOf(GuardedTransactions.class);
      node.secured.security().audit().login(ALICE, "none");
    }
    assertThat(dataDir).isEmptyDirectory();
  }
}
