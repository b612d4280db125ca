package io.floe.actors.node;

import static io.floe.actors.node.MetadataDirectories.JOURNAL;
import static io.floe.actors.node.MetadataDirectories.SNAPSHOTS;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.actors.metadata.OfflineLog;
import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.UnsupportedLevel;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.ReplicaId;
import io.floe.storage.StoreDirectories;
import io.floe.storage.StoreException;
import io.floe.storage.engine.SegmentStores;
import io.floe.storage.io.FileNames;
import io.floe.storage.log.DirectoryLock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The locked data directory of a stopped node, during a cluster recovery.
///
/// ```
/// recovery/pending             the plan, while it is being applied; the node does not start.
///                              Empty while a restore has no plan yet
/// recovery/<cluster id>/plan   the same file afterwards
///                      /previous/     the metadata log that was replaced
///                      /quarantine/   replicas that the recovered cluster does not use
///                      /report.*
/// ```
///
/// Every step of [#finish] can be repeated, so a crash is handled by running it again.
///
/// Thread-safety: none.
final class StoppedNode implements AutoCloseable {
  private static final String RECOVERY = "recovery";
  private static final String PENDING = "pending";
  private static final String PLAN = "plan";

  private final Path dataDir;
  private final DirectoryLock lock;
  private final NodeIdentity identity;

  private StoppedNode(Path dataDir, DirectoryLock lock, NodeIdentity identity) {
    this.dataDir = dataDir;
    this.lock = lock;
    this.identity = identity;
  }

  /// Keeps a node from starting on a directory that is half recovered.
  static void requireNoPendingRecovery(Path dataDir) throws NodeStartException {
    Path pending = dataDir.resolve(RECOVERY).resolve(PENDING);
    if (Files.exists(pending) && pending.toFile().length() == 0) {
      throw new NodeStartException(
          "the restore into "
              + dataDir
              + " did not finish: empty the directory and run 'floe cluster restore' again");
    }
    if (Files.exists(pending)) {
      throw new NodeStartException(
          "the recovery of data directory "
              + dataDir
              + " was interrupted: run the same 'floe cluster recover' command again to finish it");
    }
  }

  static boolean isDataDirectory(Path dataDir) {
    return Files.exists(dataDir.resolve("identity"));
  }

  /// Locks a directory.
  ///
  /// @param nodeId if not null, the directory must belong to this node, or is created for it
  static StoppedNode open(Path dataDir, @Nullable Integer nodeId) throws RecoveryException {
    if (nodeId == null && !isDataDirectory(dataDir)) {
      throw new RecoveryException(
          dataDir
              + " is not a node's data directory: it has no readable file 'identity'. To restore a"
              + " backup into a new directory, add --node-id");
    }
    DirectoryLock lock = null;
    try {
      NodeIdentity.createDirectory(dataDir);
      lock = DirectoryLock.acquire(dataDir);
      return new StoppedNode(dataDir, lock, NodeIdentity.loadOrMake(dataDir, nodeId));
    } catch (StoreException | NodeStartException e) {
      if (lock != null) {
        lock.close();
      }
      throw new RecoveryException(
          e instanceof StoreException store && store.category() == StoreException.Category.LOCKED
              ? "data directory " + dataDir + " is in use: stop its node first"
              : String.valueOf(e.getMessage()),
          e);
    }
  }

  Path dataDir() {
    return dataDir;
  }

  NodeId id() {
    return identity.nodeId();
  }

  /// The file of a plan whose application was interrupted, or null.
  @Nullable Path pendingPlan() {
    Path file = dataDir.resolve(RECOVERY).resolve(PENDING);
    return Files.exists(file) ? file : null;
  }

  /// The file of the plan that made this directory's present cluster, or null.
  @Nullable Path appliedPlan() {
    Path file = archive(identity.clusterId()).resolve(PLAN);
    return Files.exists(file) ? file : null;
  }

  boolean hasApplied(RecoveryPlan plan) {
    return pendingPlan() == null && Files.exists(archive(plan.report().clusterId()).resolve(PLAN));
  }

  Path archive(String clusterId) {
    return dataDir.resolve(RECOVERY).resolve(clusterId);
  }

  Inventory inventory(boolean isVerified, Consumer<String> progress) throws RecoveryException {
    progress.accept("reading the metadata log of node " + id());
    MetadataCopy log = null;
    try {
      if (Files.isDirectory(dataDir.resolve(JOURNAL))) {
        log = MetadataCopy.replay(OfflineLog.read(logConfig()));
      }
    } catch (UnsupportedLevel tooOld) {
      throw new RecoveryException("node " + id() + ": " + tooOld.getMessage(), tooOld);
    } catch (IOException | BrokenInvariant unreadable) {
      throw new RecoveryException(
          ("the metadata log of node %s cannot be read: %s. To recover without it, move '%s' and"
                  + " '%s' out of %s")
              .formatted(id(), unreadable.getMessage(), JOURNAL, SNAPSHOTS, dataDir),
          unreadable);
    }
    try (StoppedStore store = new StoppedStore(StoreConfig.storeIn(dataDir))) {
      if (log != null && hasOutdatedDirectory()) {
        log = new MetadataCopy(log.index(), log.term(), Membership.NONE, log.state());
      }
      StoppedStore.Contents contents =
          store.list(isVerified, step -> progress.accept(step + " of node " + id()));
      return new Inventory(
          new ReplicaId(id(), store.incarnation()),
          identity.clusterId().isEmpty() ? null : identity.clusterId(),
          log,
          isVerified,
          contents.replicas(),
          contents.unreadable());
    } catch (StoreException | IOException e) {
      throw new RecoveryException(
          "the store in " + dataDir + " cannot be read: " + e.getMessage(), e);
    }
  }

  /// Such a node does not start, and so is no voter.
  private boolean hasOutdatedDirectory() throws StoreException, IOException {
    StoreDirectories recorded = new StoreDirectories(List.of(), Long.MAX_VALUE);
    return new DirectoryGenerations(dataDir, recorded).load(identity.clusterId()) != null
        || SegmentStores.hasLostJournal(StoreConfig.storeIn(dataDir));
  }

  /// Commits this directory to a plan.
  void begin(byte[] planFile) throws IOException {
    FileNames.createDirectories(dataDir.resolve(RECOVERY));
    DurableFiles.write(dataDir.resolve(RECOVERY).resolve(PENDING), planFile);
  }

  /// Applies the plan that [#begin] saved.
  ///
  /// @param reports the files to keep with it, by name
  /// @param progress hears of each step before it starts
  void finish(RecoveryPlan plan, Map<String, byte[]> reports, Consumer<String> progress)
      throws IOException, StoreException {
    Path archive = archive(plan.report().clusterId());
    progress.accept("saving the previous metadata log of node " + id());
    Path previous = archive.resolve("previous");
    if (!Files.exists(previous)) {
      Path partial = archive.resolve("previous.partial");
      MetadataDirectories.prepare(partial);
      for (String part : MetadataDirectories.ALL) {
        DurableFiles.copyContents(dataDir.resolve(part), partial.resolve(part));
      }
      DurableFiles.move(partial, previous);
    }
    // Before anything else changes: a release without the pending check refuses an empty log.
    progress.accept("removing the previous metadata log of node " + id());
    DurableFiles.deleteContents(dataDir.resolve(JOURNAL));
    DurableFiles.deleteContents(dataDir.resolve(SNAPSHOTS));
    progress.accept("quarantining replicas of node " + id());
    StoreIncarnation incarnation;
    try (StoppedStore store = StoppedStore.acceptingLoss(StoreConfig.storeIn(dataDir))) {
      store.quarantine(plan.quarantinedOn(id()), archive.resolve("quarantine"));
      incarnation = store.incarnation();
    }
    progress.accept("writing the identity of node " + id());
    new NodeIdentity(
            id(), plan.report().clusterId(), incarnation.toString(), plan.metadata().index())
        .write(dataDir);
    progress.accept("writing the new metadata log of node " + id());
    MetadataDirectories.prepare(dataDir);
    OfflineLog.write(logConfig(), plan.metadata().asNewLog());
    progress.accept("writing the report of node " + id());
    for (Map.Entry<String, byte[]> report : reports.entrySet()) {
      DurableFiles.write(archive.resolve(report.getKey()), report.getValue());
    }
    DurableFiles.move(dataDir.resolve(RECOVERY).resolve(PENDING), archive.resolve(PLAN));
  }

  private Config logConfig() {
    return NodeConfig.of(
        ConfigFactory.parseMap(
            Map.of(
                "floe.store.io", "file_channel",
                "floe.journal.dir", dataDir.resolve(JOURNAL).toString(),
                "floe.snapshot-store.dir", dataDir.resolve(SNAPSHOTS).toString())));
  }

  @Override
  public void close() {
    lock.close();
  }
}
