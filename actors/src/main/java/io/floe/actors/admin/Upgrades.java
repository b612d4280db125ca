package io.floe.actors.admin;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.concurrent.CompletableFuture.failedStage;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.UpgradeStatus;
import io.floe.consensus.metadata.core.FeatureLevelDecision;
import io.floe.consensus.metadata.core.MetadataCommand.RaiseFeatureLevel;
import io.floe.consensus.metadata.quorum.LevelChanges;
import io.floe.consensus.metadata.quorum.LevelRange;
import io.floe.consensus.metadata.quorum.NodeSupport;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The admin operations on the cluster's feature level.
final class Upgrades {
  private static final Logger LOG = LoggerFactory.getLogger(Upgrades.class);
  private static final FeatureLevel TARGET = FeatureLevel.HIGHEST;
  private static final int NAMED_TOPICS_MAX = 10;

  private final NodeView node;
  private final MetadataQuorum quorum;

  Upgrades(NodeView node, MetadataQuorum quorum) {
    this.node = node;
    this.quorum = quorum;
  }

  private FeatureLevel level() {
    return node.metadata().get().featureLevel();
  }

  CompletionStage<UpgradeStatus> status() {
    return quorum.surveyLevels().thenApply(nodes -> status(node.metadata().get(), nodes));
  }

  private static UpgradeStatus status(MetadataState state, List<NodeSupport> nodes) {
    FeatureLevel level = state.featureLevel();
    String ofCluster = FeatureLevelDecision.topicObstacle(state, TARGET);
    List<String> changes =
        Stream.concat(
                Arrays.stream(FeatureLevel.values())
                    .filter(later -> !level.isAtLeast(later))
                    .flatMap(later -> later.changes().stream()),
                state.topicsToCompactAt(TARGET.number()).stream().map(UpgradeStatus::compactionOf))
            .toList();
    return new UpgradeStatus(
        level.number(),
        TARGET.number(),
        changes,
        nodes.stream().map(support -> nodeStatus(level, support, ofCluster)).toList());
  }

  /// @param ofCluster an obstacle that every node reports unless it has one of its own
  private static UpgradeStatus.Node nodeStatus(
      FeatureLevel level, NodeSupport support, String ofCluster) {
    String own = level.isAtLeast(TARGET) ? "" : support.obstacle(TARGET.number());
    LevelRange levels = support.levels();
    return new UpgradeStatus.Node(
        support.node(),
        levels == null ? 0 : levels.lowest(),
        levels == null ? 0 : levels.highest(),
        own.isEmpty() ? ofCluster : own);
  }

  CompletionStage<AdminResult> raise(int number, boolean validateOnly) {
    FeatureLevel target;
    try {
      target = FeatureLevel.of(number);
    } catch (IllegalArgumentException unsupported) {
      return refused(String.valueOf(unsupported.getMessage()));
    }
    FeatureLevel level = level();
    if (!target.isAtLeast(level)) {
      return refused(
          "the cluster is at feature level " + level.number() + ", which cannot be lowered");
    }
    AdminResult done = new AdminResult.Done("the cluster is at feature level " + number);
    if (target == level) {
      return completedStage(done);
    }
    String taken = FeatureLevelDecision.topicObstacle(node.metadata().get(), target);
    if (!taken.isEmpty()) {
      return refused(taken);
    }
    if (validateOnly) {
      return quorum
          .surveyLevels()
          .thenApply(nodes -> LevelChanges.obstacles(nodes, number))
          .thenCompose(
              obstacles ->
                  obstacles.isEmpty() ? completedStage(AdminResult.DONE) : refused(obstacles));
    }
    // An application that embeds a node can finalize without an operator reading the status.
    List<String> compacted = node.metadata().get().topicsToCompactAt(number);
    if (!compacted.isEmpty()) {
      LOG.atWarn()
          .addKeyValue("level", number)
          .addKeyValue("topics", String.join(",", compacted))
          .log("raising the feature level will start to compact these topics");
    }
    return quorum
        .raiseLevel(number)
        .thenCompose(
            result ->
                switch (result) {
                  case LevelChanges.Result.Raised _ -> awaitVisible(target).handle((_, _) -> done);
                  case LevelChanges.Result.Refused(String reason) -> refused(reason);
                  case LevelChanges.Result.Unknown _ ->
                      failedStage(new TimeoutException("the feature level may still rise"));
                });
  }

  /// Waits until the live nodes accept what needs the level, because the client may ask any of them
  /// next. The command changes nothing any more, but its reply comes after this node shows the
  /// level.
  private CompletionStage<?> awaitVisible(FeatureLevel level) {
    return quorum
        .submit(new RaiseFeatureLevel(level, List.of()))
        .thenCompose(
            _ -> quorum.awaitApplied(node.metadata().get().version(), node.liveness().live()));
  }

  /// Adds a note if the level can be raised. A node that is down would only delay the report.
  CompletionStage<ClusterHealth> withNote(ClusterHealth health) {
    if (level().isAtLeast(TARGET)
        || !node.metadata().get().nodes().stream().allMatch(n -> node.isLive().test(n.id()))) {
      return completedStage(health);
    }
    return status()
        .handle(
            (status, _) -> status != null && status.canFinalize() ? noted(health, status) : health);
  }

  private static ClusterHealth noted(ClusterHealth health, UpgradeStatus status) {
    List<ClusterHealth.Finding> findings = new ArrayList<>(health.findings());
    findings.add(
        new ClusterHealth.Finding(
            ClusterHealth.Severity.INFO,
            "UPGRADE_NOT_FINALIZED",
            List.of(),
            0,
            List.of(),
            "the cluster is at feature level "
                + status.level()
                + ", and every node supports level "
                + status.targetLevel(),
            "when you no longer need to roll back, run 'floe cluster upgrade finalize'"
                + compactionNote(status.topicsToCompact())));
    return new ClusterHealth(findings, health.safeToStop());
  }

  private static String compactionNote(List<String> topics) {
    if (topics.isEmpty()) {
      return "";
    }
    int named = Math.min(topics.size(), NAMED_TOPICS_MAX);
    return ", which starts to compact "
        + String.join(", ", topics.subList(0, named))
        + (named < topics.size() ? " and " + (topics.size() - named) + " more topics" : "");
  }

  private static CompletionStage<AdminResult> refused(String message) {
    return completedStage(new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, message));
  }
}
