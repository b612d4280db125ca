package io.floe.security.guard;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.CompactionAdmin;
import io.floe.api.admin.SchemaAdmin;
import io.floe.api.admin.SecurityAdmin;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TrimResult;
import io.floe.api.admin.VerificationReport;
import io.floe.api.group.GroupAdmin;
import io.floe.api.group.GroupDescription;
import io.floe.api.group.GroupListing;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Groups;
import io.floe.api.group.Membership;
import io.floe.api.group.ShareGroups;
import io.floe.api.jobs.Jobs;
import io.floe.api.limits.LimitRefusals;
import io.floe.api.log.KeyIndexStatus;
import io.floe.api.log.Log;
import io.floe.api.log.PartitionLog;
import io.floe.api.log.PartitionReplica;
import io.floe.api.log.ScheduleStatus;
import io.floe.api.metrics.Metrics;
import io.floe.api.mirror.Cutover;
import io.floe.api.mirror.MirrorPlan;
import io.floe.api.mirror.MirrorVerification;
import io.floe.api.mirror.Mirrors;
import io.floe.api.peer.PeerRpc;
import io.floe.api.security.Security;
import io.floe.api.share.AcquiredRecords;
import io.floe.api.share.Backlog;
import io.floe.api.share.ShareSession;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableVerification;
import io.floe.api.table.Tables;
import io.floe.api.transaction.Transactions;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.model.table.TableMode;
import io.floe.security.AuditFiles;
import io.floe.security.SecuredNode;
import java.lang.reflect.Array;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/// A [SecuredNode] around a node that only records which of its methods are called. It has the
/// topics `orders` and `secret`, each with one segment.
final class RecordingNode implements LogService, AutoCloseable {
  static final Caller ALICE = new Caller("User:alice", "10.0.0.1", "kafka", "app");
  static final Caller ROOT = ALICE.withPrincipal("User:root");
  static final NodeId NODE = new NodeId(1);
  static final TopicRecord ORDERS = topic("orders", 1);
  static final TopicRecord SECRET = topic("secret", 2);
  static final PartitionId PARTITION = new PartitionId(ORDERS.id(), 0);

  /// Such as `Admin.createTopic`.
  final List<String> calls = new CopyOnWriteArrayList<>();

  /// What a method returns, or what its stage completes or fails with.
  final Map<String, Object> results = new HashMap<>();

  final Map<String, List<Object>> arguments = new ConcurrentHashMap<>();
  final PartitionLog partition = recording(PartitionLog.class);
  final SecuredNode secured;

  private final Log log = recording(Log.class);
  private final Admin admin = recording(Admin.class);
  private final Jobs jobs = new Jobs(Thread.ofVirtual().factory());
  private final Metrics metrics = new Metrics();
  private final Path dataDir;

  /// @param settings of `floe.security`
  RecordingNode(Path dataDir, String settings) {
    this.dataDir = dataDir;
    MetadataState.Draft draft = MetadataState.EMPTY.draft();
    draft.addTopic(ORDERS);
    draft.addTopic(SECRET);
    results.put("Log.metadata", draft.done());
    results.put("Log.nodeId", NODE);
    results.put("Log.refusals", LimitRefusals.LOG_ONLY);
    results.put("Log.partition", partition);
    results.put("Log.relay", partition);
    results.put("Log.replica", new PartitionReplica(partition, 7));
    results.put(
        "Log.schedule",
        new ScheduleStatus(
            ScheduleStatus.State.RUNNING, null, 0, 0, true, List.of(), 0, 0, 0, 0, 0));
    results.put("Log.keyIndex", new KeyIndexStatus(0, 0, 0, 0, false, 0, null));
    results.put("Admin.security", recording(SecurityAdmin.class));
    results.put("Admin.compaction", recording(CompactionAdmin.class));
    results.put("CompactionAdmin.start", AdminResult.DONE);
    results.put("Admin.schemas", recording(SchemaAdmin.class));
    results.put("SchemaAdmin.change", AdminResult.DONE);
    results.put("Admin.tiering", recording(TieringAdmin.class));
    for (String change : List.of("startVerification", "unpin", "retire")) {
      results.put("TieringAdmin." + change, AdminResult.DONE);
    }
    results.put("Admin.deleteRecords", Map.of(PARTITION, new TrimResult.Trimmed(5)));
    results.put(
        "Admin.verifyReplicas", new VerificationReport("run", true, 0, 0, 0, 0, List.of(), 0));
    results.put("Admin.backupMetadata", Optional.empty());
    results.put(
        "SecurityAdmin.deleteAcls", new SecurityAdmin.AclDeletion(AdminResult.DONE, List.of()));
    results.put("Groups.admin", recording(GroupAdmin.class));
    results.put("Transactions.local", recording(Transactions.class));
    results.put("Transactions.describe", Optional.empty());
    results.put("Groups.shareGroups", recording(ShareGroups.class));
    results.put("ShareGroups.heartbeat", new Membership("m", 1, 1, null));
    results.put("ShareGroups.open", recording(ShareSession.class));
    results.put("ShareSession.acquire", AcquiredRecords.NONE);
    results.put("ShareSession.backlog", Backlog.NONE);
    results.put("ShareSession.await", recording(PartitionLog.Wait.class));
    results.put("Groups.committed", Map.of());
    results.put("Groups.heartbeat", new Membership("m", 1, 1, null));
    GroupSummary group = new GroupSummary("billing", "consumer", "Empty", 0, new TreeMap<>());
    results.put("GroupAdmin.describe", new GroupDescription(group, null, List.of(), List.of()));
    results.put("GroupAdmin.queues", Map.of());
    results.put("GroupAdmin.fetchedTopics", new TreeSet<String>());
    results.put("GroupAdmin.configs", List.of());
    results.put("GroupAdmin.list", new GroupListing(new TreeSet<>(), List.of()));
    for (String change : List.of("resetOffsets", "resetShareOffsets", "deleteOffsets", "delete")) {
      results.put("GroupAdmin." + change, List.of());
    }
    Config config =
        ConfigFactory.parseString("authorization.super-users = [\"User:root\"], " + settings)
            .atPath("floe.security")
            .withFallback(ConfigFactory.parseResources("reference.conf"))
            .resolve();
    secured = SecuredNode.start(this, config, dataDir, UnaryOperator.identity());
    secured.provideMirrors(recording(Mirrors.class));
    Cutover cutover = new Cutover(true, List.of(), List.of(), false, List.of(), List.of());
    results.put("Mirrors.promote", cutover);
    results.put("Mirrors.failover", cutover);
    MirrorPlan plan = new MirrorPlan(false, "source", List.of(), List.of(), null, List.of());
    results.put("Mirrors.create", plan);
    results.put("Mirrors.alter", plan);
    results.put(
        "Mirrors.startVerification",
        new MirrorVerification("1-1", MirrorVerification.RUNNING, 0, 0, 0, null, List.of()));
    secured.provideTables(recording(Tables.class));
    results.put("Tables.list", List.of(table("orders"), table("secret")));
    results.put("Tables.flush", table("orders"));
    results.put(
        "Tables.startVerification",
        new TableVerification(
            "orders", 1, TableVerification.State.RUNNING, 0, List.of(), List.of()));
  }

  private static TableStatus table(String name) {
    return new TableStatus(
        name, TableMode.APPEND, "", "", TableStatus.State.OFF, null, null, 0, null, List.of());
  }

  private static TopicRecord topic(String name, int number) {
    SegmentRecord segment =
        new SegmentRecord(
            new SegmentId(number),
            1,
            0,
            new WriterId(NODE, new ProcessIncarnation(1)),
            List.of(new ReplicaId(NODE, new StoreIncarnation(1))),
            1,
            new SegmentState.Open());
    PartitionRecord only = new PartitionRecord(0, 0, TreePVector.singleton(segment));
    return new TopicRecord(
        new TopicId(new UUID(1, number)),
        name,
        1,
        TreePMap.empty(),
        TreePVector.singleton(only),
        0);
  }

  static SegmentId segment(TopicRecord topic) {
    return topic.partitions().getFirst().last().id();
  }

  @SuppressWarnings("ReferenceEquality") // A proxy equals only itself.
  private <T> T recording(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, given) -> {
              if (method.getDeclaringClass() == Object.class) {
                return method.getName().equals("equals") ? proxy == given[0] : method.invoke(type);
              }
              String name = type.getSimpleName() + "." + method.getName();
              calls.add(name);
              arguments.put(name, given == null ? List.of() : Arrays.asList(given));
              return result(name, method.getReturnType());
            }));
  }

  private Object result(String name, Class<?> type) {
    if (CompletionStage.class.isAssignableFrom(type)) {
      Object result = results.getOrDefault(name, AdminResult.DONE);
      return result instanceof Throwable failure
          ? CompletableFuture.failedFuture(failure)
          : CompletableFuture.completedFuture(result);
    }
    return type.isPrimitive() && type != void.class
        ? Array.get(Array.newInstance(type, 1), 0)
        : results.get(name);
  }

  void setAcls(Collection<Acl> acls) {
    MetadataState.Draft draft = log.metadata().draft();
    draft.security = draft.security.withAcls(TreePSet.from(acls));
    results.put("Log.metadata", draft.done());
    calls.clear();
  }

  /// Replaces all ACLs by some that allow Alice one operation.
  void allowOnly(AclOperation operation, Resource... resources) {
    setAcls(
        Stream.of(resources).map(each -> Acl.allow(ALICE.principal(), operation, each)).toList());
  }

  /// Stops the node, and reads a file of its audit log.
  List<Map<String, Object>> audit(String file) {
    close();
    return AuditFiles.read(dataDir.resolve("audit").resolve(file));
  }

  @Override
  public Log log() {
    return log;
  }

  @Override
  public Admin admin() {
    return admin;
  }

  @Override
  public Groups groups() {
    return recording(Groups.class);
  }

  @Override
  public void provideGroups(Groups groups) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Transactions transactions() {
    return recording(Transactions.class);
  }

  @Override
  public PeerRpc peers() {
    return recording(PeerRpc.class);
  }

  @Override
  public Jobs jobs() {
    return jobs;
  }

  @Override
  public Metrics metrics() {
    return metrics;
  }

  @Override
  public Security security() {
    return Security.TRUSTED;
  }

  @Override
  public void close() {
    secured.close();
  }
}
