package io.floe.actors.node;

import io.floe.actors.tiering.StoreBucket;
import io.floe.api.admin.MetadataBackup;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryCodec;
import io.floe.consensus.recovery.RecoveryInput;
import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.consensus.recovery.RecoveryPlanner;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.TieringException;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.bytes.FileEnvelope;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The recovery of a cluster whose metadata majority is lost, on the stopped nodes of one machine.
/// [#prepare] plans it, or finds the plan that an earlier run left; only [#apply] acts on it. The
/// data directories stay locked until [#close].
///
/// Thread-safety: none; the methods block. Source: `docs/operating/recover.md`.
public final class ClusterRecovery implements AutoCloseable {
  /// What a recovery works with.
  ///
  /// @param dataDirs of the survivors on this machine
  /// @param nodeId of the only directory, which may then be new; or null
  /// @param inventories files that describe the survivors on other machines
  /// @param plan a saved plan, instead of inventories and a backup
  /// @param isVerified whether to read and check every sealed replica
  /// @param isDryRun whether the plan will only be shown, so that no new directory is created
  /// @param tiering the cluster's object store, whose newest restore point counts as a backup
  /// @param isOpenAllowed whether a new directory of a secured cluster may start without security
  public record Request(
      List<Path> dataDirs,
      @Nullable Integer nodeId,
      List<Path> inventories,
      @Nullable Path backup,
      @Nullable Path plan,
      String reason,
      boolean isVerified,
      boolean isDryRun,
      @Nullable ConfiguredStore tiering,
      boolean isOpenAllowed) {
    /// Without an object store.
    public Request(
        List<Path> dataDirs,
        @Nullable Integer nodeId,
        List<Path> inventories,
        @Nullable Path backup,
        @Nullable Path plan,
        String reason,
        boolean isVerified,
        boolean isDryRun) {
      this(dataDirs, nodeId, inventories, backup, plan, reason, isVerified, isDryRun, null, false);
    }
  }

  /// How far the plan has been applied to the directories of a request.
  public enum Stage {
    PLANNED,
    INTERRUPTED,
    APPLIED
  }

  /// What an inventory file lists.
  ///
  /// @param logIndex the last entry of the metadata log, or -1 if the log is empty or missing
  public record InventorySummary(NodeId node, long logIndex, int replicas) {}

  private final List<StoppedNode> nodes;
  private final RecoveryPlan plan;
  private final RecoveryReport report;
  private final Consumer<String> progress;

  private ClusterRecovery(
      List<StoppedNode> nodes,
      RecoveryPlan plan,
      RecoveryReport report,
      Consumer<String> progress) {
    this.nodes = nodes;
    this.report = report;
    this.plan = plan;
    this.progress = progress;
  }

  /// Describes a data directory in a file, for a recovery that is planned on another machine.
  public static InventorySummary saveInventory(
      Path dataDir, Path file, boolean isVerified, Consumer<String> progress)
      throws RecoveryException {
    try (StoppedNode node = StoppedNode.open(dataDir, null)) {
      StoppedNode.requireNoPendingRecovery(dataDir);
      Inventory inventory = node.inventory(isVerified, progress);
      write(file, RecoveryCodec.encode(inventory));
      MetadataCopy log = inventory.log();
      return new InventorySummary(
          node.id(),
          log == null ? -1 : log.index(),
          inventory.replicas().size() + inventory.unreadable().size());
    } catch (NodeStartException pending) {
      throw new RecoveryException(String.valueOf(pending.getMessage()), pending);
    }
  }

  /// Locks the directories and plans their recovery.
  ///
  /// @param progress hears what is about to be done
  public static ClusterRecovery prepare(Request request, Consumer<String> progress)
      throws RecoveryException {
    // The files come first: a wrong one is refused before any directory is read or created.
    RecoveryPlan given = request.plan() == null ? null : readPlan(request.plan());
    MetadataCopy backup = request.backup() == null ? null : readBackup(request.backup());
    List<Inventory> survivors = new ArrayList<>();
    for (Path file : request.inventories()) {
      survivors.add(read(file, RecoveryCodec::decodeInventory));
    }
    List<StoppedNode> nodes = new ArrayList<>();
    ClusterRecovery prepared = null;
    try {
      for (Path dataDir : distinct(request.dataDirs())) {
        Integer nodeId = request.nodeId();
        if (nodeId != null && request.isDryRun() && !StoppedNode.isDataDirectory(dataDir)) {
          ReplicaId store = new ReplicaId(new NodeId(nodeId), new StoreIncarnation(0));
          survivors.add(new Inventory(store, null, null, true, List.of(), List.of()));
        } else {
          nodes.add(StoppedNode.open(dataDir, nodeId));
        }
      }
      RecoveryPlan plan = earlierPlan(nodes, given);
      RestorePoint point = null;
      if (plan == null) {
        for (StoppedNode node : nodes) {
          survivors.add(node.inventory(request.isVerified(), progress));
        }
        if (request.tiering() != null) {
          point = newestPoint(backup, request.tiering(), survivors);
          backup = newerOf(backup, point);
        }
        long nonce = new SecureRandom().nextLong();
        plan = newPlan(nodes, new RecoveryInput(survivors, backup, request.reason(), nonce));
      } else {
        for (StoppedNode node : nodes) {
          requireInPlan(node, plan, progress);
        }
      }
      prepared = new ClusterRecovery(nodes, plan, requireSecurity(request, plan, point), progress);
      return prepared;
    } finally {
      if (prepared == null) {
        nodes.forEach(StoppedNode::close);
      }
    }
  }

  /// A survivor still has its security settings, and a new directory may not. Returns the report.
  private static RecoveryReport requireSecurity(
      Request request, RecoveryPlan plan, @Nullable RestorePoint point) throws RecoveryException {
    Integer nodeId = request.nodeId();
    Inventory node = nodeId == null ? null : plan.input().survivor(new NodeId(nodeId));
    String cause = SecurityRequirement.cause(plan.metadata().state(), point);
    if (node == null || node.clusterId() != null || cause == null) {
      return plan.report();
    }
    if (!request.isDryRun() && !request.isOpenAllowed()) {
      Path dataDir = request.dataDirs().getFirst();
      try {
        SecurityRequirement.impose(dataDir);
      } catch (IOException e) {
        throw new RecoveryException(
            "cannot write to " + dataDir + ": " + DurableFiles.reason(e), e);
      }
    }
    return plan.report().withWarning(SecurityRequirement.warning(cause, request.isOpenAllowed()));
  }

  /// The newest restore point lists objects that the survivors' metadata may not know.
  private static @Nullable MetadataCopy newerOf(
      @Nullable MetadataCopy backup, @Nullable RestorePoint point) throws RecoveryException {
    try {
      return point == null || (backup != null && backup.index() >= point.index())
          ? backup
          : point.copy();
    } catch (TieringException e) {
      throw unreadablePoint(e);
    }
  }

  private static RecoveryException unreadablePoint(TieringException cause) {
    return new RecoveryException(
        "the newest restore point cannot be read: " + cause.getMessage(), cause);
  }

  private static @Nullable RestorePoint newestPoint(
      @Nullable MetadataCopy backup, ConfiguredStore tiering, List<Inventory> survivors)
      throws RecoveryException {
    String clusterId =
        survivors.stream()
            .map(Inventory::clusterId)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(backup == null ? null : backup.state().clusterId());
    if (clusterId == null) {
      throw new RecoveryException(
          "no directory belongs to a cluster: run 'floe cluster restore' instead");
    }
    try (ObjectStore store = tiering.settings.openStore()) {
      Catalog catalog = new Catalog(new StoreBucket(store));
      catalog.requireUsedBy(clusterId);
      return catalog.newest(clusterId);
    } catch (TieringException e) {
      throw unreadablePoint(e);
    }
  }

  private static List<Path> distinct(List<Path> dataDirs) throws RecoveryException {
    Set<Path> seen = new HashSet<>();
    for (Path dataDir : dataDirs) {
      if (!seen.add(dataDir.toAbsolutePath().normalize())) {
        throw new RecoveryException("data directory " + dataDir + " is named twice");
      }
    }
    return dataDirs;
  }

  /// The plan that the directories must follow: the given one, or one that was interrupted.
  private static @Nullable RecoveryPlan earlierPlan(
      List<StoppedNode> nodes, @Nullable RecoveryPlan given) throws RecoveryException {
    RecoveryPlan plan = given;
    for (StoppedNode node : nodes) {
      Path file = node.pendingPlan();
      if (file != null) {
        RecoveryPlan pending = readPlan(file);
        if (plan != null && !plan.report().clusterId().equals(pending.report().clusterId())) {
          throw new RecoveryException(
              "another recovery of %s was interrupted; finish that one, whose plan is %s"
                  .formatted(node.dataDir(), file));
        }
        plan = pending;
      }
    }
    return plan;
  }

  private static RecoveryPlan newPlan(List<StoppedNode> nodes, RecoveryInput input)
      throws RecoveryException {
    try {
      return RecoveryPlanner.plan(input);
    } catch (RecoveryRefused refused) {
      // A command that is run twice finds its own result, which needs no recovery.
      Path file = nodes.isEmpty() ? null : nodes.getFirst().appliedPlan();
      RecoveryPlan applied = file == null ? null : readPlan(file);
      if (applied != null
          && nodes.stream()
              .allMatch(node -> node.hasApplied(applied) && isUnused(node, applied, input))) {
        return applied;
      }
      throw new RecoveryException(String.valueOf(refused.getMessage()), refused);
    }
  }

  /// Whether a node has not been started since a plan was applied to it.
  private static boolean isUnused(StoppedNode node, RecoveryPlan applied, RecoveryInput now) {
    MetadataCopy log = Objects.requireNonNull(now.survivor(node.id())).log();
    return log != null && log.index() == applied.metadata().index();
  }

  /// A replica that the plan does not know would be deleted at the node's next start.
  private static void requireInPlan(StoppedNode node, RecoveryPlan plan, Consumer<String> progress)
      throws RecoveryException {
    if (node.pendingPlan() != null || node.hasApplied(plan)) {
      return;
    }
    Inventory planned = plan.input().survivor(node.id());
    if (planned == null) {
      throw new RecoveryException(
          "%s belongs to node %s, but the plan is for nodes %s"
              .formatted(node.dataDir(), node.id(), plan.report().survivors()));
    }
    if (!planned.isUnchangedIn(node.inventory(false, progress))) {
      throw new RecoveryException(
          "%s is not the directory of node %s that the plan was made for, or has changed since"
              .formatted(node.dataDir(), node.id()));
    }
  }

  public RecoveryReport report() {
    return report;
  }

  public Stage stage() {
    if (nodes.stream().anyMatch(node -> node.pendingPlan() != null)) {
      return Stage.INTERRUPTED;
    }
    return !nodes.isEmpty() && nodes.stream().allMatch(node -> node.hasApplied(plan))
        ? Stage.APPLIED
        : Stage.PLANNED;
  }

  /// Where each node on this machine keeps the plan, the report and its quarantined replicas.
  public SortedMap<NodeId, Path> archives() {
    SortedMap<NodeId, Path> archives = new TreeMap<>();
    nodes.forEach(node -> archives.put(node.id(), node.archive(plan.report().clusterId())));
    return archives;
  }

  /// Saves the plan, to be applied on each machine.
  public void savePlan(Path file) throws RecoveryException {
    write(file, RecoveryCodec.encode(plan));
  }

  /// Applies the plan to the directories that do not have it yet.
  ///
  /// @param reports the files to keep in each directory, by name
  public void apply(Map<String, byte[]> reports) throws RecoveryException {
    List<StoppedNode> left = nodes.stream().filter(node -> !node.hasApplied(plan)).toList();
    byte[] planFile = RecoveryCodec.encode(plan);
    try {
      // All get the plan before any finishes, so that a repeated command always finds it pending.
      for (StoppedNode node : left) {
        progress.accept("saving the plan on node " + node.id());
        node.begin(planFile);
      }
      for (StoppedNode node : left) {
        node.finish(plan, reports, progress);
      }
    } catch (IOException | StoreException e) {
      throw new RecoveryException(
          "the recovery stopped: " + e + "; remove the cause and run the same command again", e);
    }
  }

  private static RecoveryPlan readPlan(Path file) throws RecoveryException {
    return read(file, RecoveryCodec::decodePlan);
  }

  private static MetadataCopy readBackup(Path file) throws RecoveryException {
    return read(
        file,
        bytes -> {
          MetadataBackup backup = MetadataBackup.decode(bytes);
          return MetadataCopy.decode(
              backup.index(), backup.term(), Membership.NONE, backup.state());
        });
  }

  private interface Decoder<T> {
    T decode(byte[] bytes) throws RecoveryRefused;
  }

  private static <T> T read(Path file, Decoder<T> decoder) throws RecoveryException {
    try {
      return decoder.decode(contents(file));
    } catch (IOException e) {
      throw new RecoveryException("cannot read " + file + ": " + DurableFiles.reason(e), e);
    } catch (MalformedBytes | RecoveryRefused e) {
      throw new RecoveryException(file + ": " + e.getMessage(), e);
    }
  }

  /// Of a wrong file, which may be huge, only the start is read; the decoder then refuses that.
  private static byte[] contents(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] start = in.readNBytes(FileEnvelope.MAGIC_BYTES);
      if (!FileEnvelope.isEnvelope(start)) {
        return start;
      }
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      all.write(start);
      in.transferTo(all);
      return all.toByteArray();
    }
  }

  private static void write(Path file, byte[] contents) throws RecoveryException {
    try {
      DurableFiles.write(file, contents);
    } catch (IOException e) {
      throw new RecoveryException("cannot write " + file + ": " + DurableFiles.reason(e), e);
    }
  }

  @Override
  public void close() {
    nodes.forEach(StoppedNode::close);
  }
}
