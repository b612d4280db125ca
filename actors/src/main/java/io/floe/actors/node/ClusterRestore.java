package io.floe.actors.node;

import io.floe.actors.tiering.StoreBucket;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryCodec;
import io.floe.consensus.recovery.RecoveryInput;
import io.floe.consensus.recovery.RecoveryPlan;
import io.floe.consensus.recovery.RecoveryPlanner;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.tiering.Catalog;
import io.floe.consensus.tiering.ObjectAudit;
import io.floe.consensus.tiering.RestorePoint;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.TieringRules;
import io.floe.model.NodeId;
import io.floe.model.StoreIncarnation;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.RecoveryReport;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.storage.StoreException;
import io.floe.storage.objects.ObjectStore;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The restore of a cluster from its object store into one new data directory. It is a recovery
/// whose backup is a restore point, and whose only survivor holds nothing but the group offsets.
///
/// Thread-safety: none; the methods block. Source: `docs/operating/tiered-storage.md`.
public final class ClusterRestore {
  private static final int NAMES_MAX = 20;

  /// What is restored, and where.
  ///
  /// @param clusterId null if the store has only one cluster
  /// @param point null for the newest
  public record Request(
      ConfiguredStore tiering,
      Path dataDir,
      int nodeId,
      @Nullable String clusterId,
      @Nullable Long point,
      boolean isDryRun) {}

  private final Request request;
  private final StoreBucket bucket;
  private final Catalog catalog;
  private final Consumer<String> progress;
  private final List<String> damage = new ArrayList<>();

  private ClusterRestore(Request request, ObjectStore store, Consumer<String> progress) {
    this.request = request;
    this.bucket = new StoreBucket(store);
    this.catalog = new Catalog(bucket);
    this.progress = progress;
  }

  /// Plans the restore, and unless it is a dry run, pins its objects and writes the directory.
  ///
  /// @param reports makes the files that the directory keeps, by name
  public static RecoveryReport run(
      Request request,
      Function<RecoveryReport, Map<String, byte[]>> reports,
      Consumer<String> progress)
      throws RecoveryException {
    try (ObjectStore store = request.tiering().settings.openStore()) {
      requireNew(request.dataDir());
      return new ClusterRestore(request, store, progress).restore(reports);
    } catch (TieringException | RecoveryRefused e) {
      throw new RecoveryException(String.valueOf(e.getMessage()), e);
    } catch (IOException | StoreException e) {
      throw new RecoveryException(
          "the restore stopped: "
              + e
              + "; remove the cause, empty "
              + request.dataDir()
              + " and run the command again",
          e);
    }
  }

  private static void requireNew(Path dataDir) throws RecoveryException {
    if (StoppedNode.isDataDirectory(dataDir)) {
      throw new RecoveryException(
          dataDir
              + " is a node's data directory already, and a restore needs a new one. If disks have survived, 'floe cluster recover' keeps more");
    }
  }

  private RecoveryReport restore(Function<RecoveryReport, Map<String, byte[]>> reports)
      throws TieringException, RecoveryException, RecoveryRefused, IOException, StoreException {
    RestorePoint point = choosePoint(chooseCluster());
    progress.accept("checking the objects of restore point " + point.number());
    MetadataCopy backup = audited(point.copy());
    if (request.isDryRun()) {
      ReplicaId store = new ReplicaId(new NodeId(request.nodeId()), new StoreIncarnation(0));
      return report(
          point, plan(point, backup, new Inventory(store, null, null, true, List.of(), List.of())));
    }
    try (StoppedNode node = StoppedNode.open(request.dataDir(), request.nodeId())) {
      // Until the plan replaces it, this keeps a node from founding an empty cluster here.
      node.begin(new byte[0]);
      progress.accept("writing the group offsets");
      try (StoppedStore store = new StoppedStore(StoreConfig.storeIn(request.dataDir()))) {
        RestoredOffsets.write(store, backup.state(), point);
      }
      RecoveryPlan plan = plan(point, backup, node.inventory(false, progress));
      MetadataState restored = plan.metadata().state();
      progress.accept("pinning the objects");
      catalog.pinForRestore(
          point, restored.tiering().ancestors(), restored.clusterId(), TieringRules.SAFE);
      RecoveryReport report = report(point, plan);
      node.begin(RecoveryCodec.encode(plan));
      node.finish(plan, reports.apply(report), progress);
      return report;
    } catch (TieringException e) {
      throw new RecoveryException(
          e.getMessage() + "; empty " + request.dataDir() + " before you run the command again", e);
    }
  }

  private String chooseCluster() throws TieringException {
    SortedSet<String> clusters = catalog.clusters();
    String wanted = request.clusterId();
    if (wanted != null && clusters.contains(wanted)) {
      return wanted;
    }
    SortedMap<String, Instant> newest = new TreeMap<>();
    for (String id : clusters) {
      RestorePoint point = catalog.newest(id);
      if (point != null) {
        newest.put(id, takenAt(point));
      }
    }
    if (wanted == null && newest.size() == 1) {
      return newest.firstKey();
    }
    throw new TieringException(
        newest.isEmpty()
            ? request.tiering().settings.url() + " has no restore point"
            : newest.entrySet().stream()
                .map(each -> each.getKey() + " (newest point " + each.getValue() + ")")
                .collect(
                    Collectors.joining(
                        ", ",
                        "choose with --cluster-id among the clusters in "
                            + request.tiering().settings.url()
                            + ": ",
                        "")));
  }

  private RestorePoint choosePoint(String clusterId) throws TieringException {
    List<Catalog.Listed> points = catalog.points(clusterId);
    if (points.isEmpty()) {
      throw new TieringException("cluster " + clusterId + " has no restore point");
    }
    RestorePoint newest = catalog.read(points.getLast());
    Long wanted = request.point();
    if (wanted == null) {
      return newest;
    }
    for (Catalog.Listed point : points) {
      if (point.number() == wanted && newest.retained().contains(wanted)) {
        return catalog.read(point);
      }
    }
    throw new TieringException(
        "cluster "
            + clusterId
            + " retains the restore points "
            + newest.retained()
            + ", not "
            + wanted);
  }

  /// The point's metadata, in which the objects that the store lacks are marked.
  private MetadataCopy audited(MetadataCopy copy) throws TieringException {
    ObjectAudit.Listener listener =
        new ObjectAudit.Listener() {
          @Override
          public void present(SegmentRecord segment, RemoteSegment.Uploaded object)
              throws TieringException {
            if (object.isDamaged()) {
              bucket.check(segment, true);
            }
          }

          @Override
          public void damaged(SegmentRecord entry, String problem) {
            damage.add(Objects.requireNonNull(entry.remote()).key().toString());
          }
        };
    MetadataState state = copy.state();
    for (TieringCommand command : ObjectAudit.run(bucket, state, copy::state, listener)) {
      if (MetadataMachine.decide(state, command)
          instanceof Decision.Accepted(List<MetadataEvent> events)) {
        for (MetadataEvent event : events) {
          state = MetadataMachine.apply(state, event);
        }
      }
    }
    return new MetadataCopy(copy.index(), copy.term(), copy.membership(), state);
  }

  private static RecoveryPlan plan(RestorePoint point, MetadataCopy backup, Inventory node)
      throws RecoveryRefused {
    String reason = "restored from point " + point.number() + " of cluster " + point.clusterId();
    return RecoveryPlanner.plan(
        new RecoveryInput(List.of(node), backup, reason, new SecureRandom().nextLong()));
  }

  /// The recovery's report, in the terms of a restore.
  private RecoveryReport report(RestorePoint point, RecoveryPlan plan) {
    RecoveryReport report = plan.report();
    MetadataState state = plan.metadata().state();
    List<String> warnings = new ArrayList<>();
    warnings.add(
        "Records, group offsets, topics, settings, users and ACLs that changed after "
            + takenAt(point)
            + " may be lost or as they were before. Transactions that were open then count as aborted, or are whole in some partitions only.");
    if (!point.behind().isEmpty()) {
      warnings.add(
          "These partitions also lack earlier records or group offsets: "
              + abridged(point.behind())
              + ".");
    }
    List<String> untiered =
        state.topics().stream()
            .filter(topic -> !topic.isInternal() && !topic.isTiered())
            .map(TopicRecord::name)
            .toList();
    if (!untiered.isEmpty()) {
      warnings.add("These topics are not tiered, and start empty: " + abridged(untiered) + ".");
    }
    if (!damage.isEmpty()) {
      warnings.add(
          "These objects are missing or corrupt, so their records cannot be read: "
              + abridged(damage)
              + ".");
    }
    warnings.add(
        "Until more nodes join, new records are acknowledged with 1 replica, whatever min.insync.replicas says.");
    return new RecoveryReport(
        report.previousClusterId(),
        report.clusterId(),
        report.reason(),
        "restore point %s of %s (retained: %s)"
            .formatted(
                point.number(),
                takenAt(point),
                point.retained().stream().map(String::valueOf).collect(Collectors.joining(", "))),
        report.sourceIndex(),
        report.featureLevel(),
        report.voter(),
        report.survivors(),
        report.lostNodes(),
        report.partitions().stream()
            .filter(each -> !Objects.requireNonNull(state.topic(each.id().topic())).isInternal())
            .toList(),
        List.of(),
        warnings);
  }

  private static Instant takenAt(RestorePoint point) {
    return Instant.ofEpochSecond(point.takenMillis() / 1000);
  }

  private static String abridged(List<String> names) {
    int more = names.size() - NAMES_MAX;
    return String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)))
        + (more > 0 ? " and " + more + " more" : "");
  }
}
