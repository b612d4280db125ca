package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterView;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.UpgradeStatus;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The cluster as a whole: its summary, health, feature level and metadata backup.
final class ClusterRoutes {
  /// As in `floe doctor --json`.
  private static final int FINDING_PARTITIONS_MAX = 100;

  private ClusterRoutes() {}

  record Cluster(
      String id,
      int node,
      String version,
      int featureLevel,
      @Nullable Integer metadataLeader,
      @Nullable Long metadataTerm,
      int nodes,
      long liveNodes,
      int topics,
      int partitions,
      int segments) {}

  private record Counts(int topics, int partitions, int segments) {
    /// Of the topics that the caller may see.
    static Counts visible(Call call, MetadataState state) {
      if (!call.access().isOn()) {
        return new Counts(state.topicCount(), state.partitionCount(), state.segmentCount());
      }
      List<TopicRecord> topics =
          state.topics().stream().filter(topic -> call.maySee(topic.name())).toList();
      return new Counts(
          topics.size(),
          topics.stream().mapToInt(topic -> topic.partitions().size()).sum(),
          topics.stream()
              .flatMap(topic -> topic.partitions().stream())
              .mapToInt(partition -> partition.chain().size())
              .sum());
    }
  }

  record Health(boolean healthy, List<Integer> safeToStop, List<Finding> findings) {}

  record Finding(
      String severity,
      String kind,
      List<Integer> nodes,
      int partitionCount,
      List<String> partitions,
      String what,
      String advice) {}

  record Features(
      int level,
      int targetLevel,
      boolean finalized,
      boolean canFinalize,
      List<String> changes,
      List<String> topicsToCompact,
      List<NodeFeatures> nodes) {}

  record NodeFeatures(
      int node,
      @Nullable Integer lowestLevel,
      @Nullable Integer highestLevel,
      @Nullable String obstacle) {}

  static List<Route> all() {
    return List.of(
        Route.of("GET", "/v1/cluster", Rule.ANY_CALLER, ClusterRoutes::cluster),
        Route.of("GET", "/v1/health", Rule.cluster(DESCRIBE), ClusterRoutes::health),
        Route.of("GET", "/v1/features", Rule.cluster(DESCRIBE), ClusterRoutes::features),
        Route.of(
            "POST",
            "/v1/features/finalize",
            Rule.cluster(ALTER),
            ClusterRoutes::finalizeUpgrade,
            "dryRun"),
        Route.of(
            "GET",
            "/v1/metadata/backup",
            Rule.superUser("backup-metadata"),
            ClusterRoutes::backup));
  }

  /// Asks for the metadata quorum. The result is null if it does not come soon.
  static CompletableFuture<@Nullable ClusterView> quorum(Call call) {
    return call.admin()
        .cluster(call.caller())
        .toCompletableFuture()
        .orTimeout(3, TimeUnit.SECONDS)
        .<@Nullable ClusterView>handle((view, _) -> view);
  }

  private static ApiResponse cluster(Call call) {
    ClusterView quorum = call.may(DESCRIBE, Resource.CLUSTER) ? quorum(call).join() : null;
    NodeId leader = quorum == null ? null : quorum.leader();
    MetadataState state = call.metadata();
    Counts counts = Counts.visible(call, state);
    return ApiResponse.ok(
        new Cluster(
            state.clusterId(),
            call.self().value(),
            Objects.toString(
                ClusterRoutes.class.getPackage().getImplementationVersion(), "(not packaged)"),
            state.featureLevel().number(),
            leader == null ? null : leader.value(),
            quorum == null ? null : quorum.term(),
            state.nodes().size(),
            state.nodes().stream().map(NodeRecord::id).filter(call.node().log()::isLive).count(),
            counts.topics(),
            counts.partitions(),
            counts.segments()));
  }

  private static ApiResponse health(Call call) {
    ClusterHealth health = Await.read(call.admin().health(call.caller()));
    return ApiResponse.ok(
        new Health(
            health.isHealthy(),
            Values.ids(health.safeToStop()),
            health.findings().stream().map(ClusterRoutes::finding).toList()));
  }

  private static Finding finding(ClusterHealth.Finding finding) {
    return new Finding(
        finding.severity().name(),
        finding.kind(),
        Values.ids(finding.nodes()),
        finding.partitionCount(),
        finding.partitions().stream()
            .limit(FINDING_PARTITIONS_MAX)
            .map(PartitionName::toString)
            .toList(),
        finding.what(),
        finding.advice());
  }

  private static ApiResponse features(Call call) {
    UpgradeStatus status = Await.read(call.admin().upgradeStatus(call.caller()));
    return ApiResponse.ok(
        new Features(
            status.level(),
            status.targetLevel(),
            status.isFinalized(),
            status.canFinalize(),
            status.changes(),
            status.topicsToCompact(),
            status.nodes().stream().map(ClusterRoutes::nodeFeatures).toList()));
  }

  private static NodeFeatures nodeFeatures(UpgradeStatus.Node node) {
    return new NodeFeatures(
        node.id().value(),
        node.hasAnswered() ? node.lowestLevel() : null,
        node.hasAnswered() ? node.highestLevel() : null,
        node.obstacle().isEmpty() ? null : node.obstacle());
  }

  private static ApiResponse finalizeUpgrade(Call call) {
    int level = call.json("level").get("level").integer(1, Integer.MAX_VALUE);
    List<String> compacted = call.metadata().topicsToCompactAt(level);
    return Change.of(
        call,
        call.admin().finalizeUpgrade(call.caller(), level, call.isDryRun()),
        "the cluster",
        "at feature level "
            + level
            + (compacted.isEmpty()
                ? ""
                : ", which starts to compact " + String.join(", ", compacted)));
  }

  private static ApiResponse backup(Call call) {
    MetadataBackup backup =
        Await.read(call.admin().backupMetadata(call.caller()))
            .orElseThrow(
                () ->
                    Problem.unavailable(
                        "no metadata leader confirms that this node is up to date"));
    return ApiResponse.of(200, "application/octet-stream", backup.encode())
        .withHeader(
            "Content-Disposition",
            "attachment; filename=\"floe-metadata-" + backup.index() + ".backup\"");
  }
}
