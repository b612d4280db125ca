package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.admin.tunnel.ReportCodec;
import io.floe.api.log.MetadataView;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.jspecify.annotations.Nullable;

/// The adapter from Kafka configs to the operations of [Admin] that Kafka's protocol has no request
/// for. Any Kafka admin client can reach them this way.
///
/// | resource | config | carries |
/// |---|---|---|
/// | topics `floe:…` | `value`, `value.1`, … | a report, see [ReportCodec] |
/// | topics `floe:compaction:…` | `start` | a request for a pass, see [CompactionFormats] |
/// | one broker | `floe.verify` and others | a [NodeOperation], appended alone |
/// | one broker | `floe.verify.report` | its verification runs |
/// | the broker `+NODE` | `value`, `value.1`, … | the upgrade report |
/// | the broker without a name | `floe.draining.nodes` | a list of nodes |
///
/// Thread-safety: stateless.
final class AdminTunnel {
  private static final int OPERATION_TIMEOUT_MILLIS = 10_000;

  private final MetadataView log;
  private final Admin admin;
  private final CompactionTunnel compaction;

  AdminTunnel(MetadataView log, Admin admin) {
    this.log = log;
    this.admin = admin;
    compaction = new CompactionTunnel(log, admin);
  }

  CompactionTunnel compaction() {
    return compaction;
  }

  // Reports

  /// Returns the text of a report; empty if there is none of this name.
  CompletionStage<Optional<String>> report(Caller caller, String name) {
    if (name.startsWith(AdminConfigs.SEGMENTS_OF)) {
      return admin
          .segments(caller, name.substring(AdminConfigs.SEGMENTS_OF.length()))
          .thenApply(segments -> segments.map(ReportCodec::encodeSegments));
    }
    if (name.startsWith(AdminConfigs.CHAIN_OF)) {
      return admin
          .segments(caller, name.substring(AdminConfigs.CHAIN_OF.length()))
          .thenApply(segments -> segments.map(ReportCodec::encodeChain));
    }
    if (name.startsWith(AdminConfigs.COMPACTION_OF)) {
      return compaction.report(caller, name.substring(AdminConfigs.COMPACTION_OF.length()));
    }
    if (name.startsWith(AdminConfigs.ASSIGNMENT_OF)) {
      TopicRecord topic = log.metadata().topic(name.substring(AdminConfigs.ASSIGNMENT_OF.length()));
      return CompletableFuture.completedStage(
          Optional.ofNullable(topic).map(ReportCodec::encodeAssignments));
    }
    return switch (name) {
      case AdminConfigs.DOCTOR ->
          admin.health(caller).thenApply(ReportCodec::encodeHealth).thenApply(Optional::of);
      case AdminConfigs.BACKUP ->
          admin.backupMetadata(caller).thenApply(ReportCodec::encodeBackup).thenApply(Optional::of);
      case AdminConfigs.REBALANCE ->
          admin.planRebalance(caller).thenApply(ReportCodec::encodeMoves).thenApply(Optional::of);
      default -> CompletableFuture.completedStage(Optional.empty());
    };
  }

  CompletionStage<String> upgradeReport(Caller caller) {
    return admin.upgradeStatus(caller).thenApply(ReportCodec::encodeUpgrade);
  }

  /// The value of `floe.verify.report`; empty if there was no run, or the node does not answer.
  CompletableFuture<String> verifyReport(Caller caller) {
    return admin
        .verifications(caller)
        .thenApply(ReportCodec::encodeVerifications)
        .exceptionally(_ -> "")
        .toCompletableFuture();
  }

  // Operations on this node

  /// @param configs all changes to this broker, of which at least one is an operation
  CompletableFuture<ApiError> operate(
      Caller caller, List<AlterableConfig> configs, boolean validateOnly) {
    AlterableConfig config = configs.getFirst();
    String value = config.value();
    if (configs.size() > 1 || OpType.forId(config.configOperation()) != OpType.APPEND) {
      return refused(
          Errors.INVALID_REQUEST, config.name() + " is an admin operation: append it, alone");
    }
    if (value == null || value.isBlank()) {
      return refused(Errors.INVALID_REQUEST, config.name() + " has no value");
    }
    NodeOperation operation;
    try {
      operation = NodeOperation.decode(config.name(), value);
    } catch (IllegalArgumentException malformed) {
      return refused(Errors.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
    }
    return Outcomes.await(OPERATION_TIMEOUT_MILLIS, () -> run(caller, operation, validateOnly));
  }

  private CompletionStage<AdminResult> run(
      Caller caller, NodeOperation operation, boolean validateOnly) {
    // The first release validates little more than the form of these, and clients may rely on it.
    CompletionStage<AdminResult> valid = CompletableFuture.completedStage(AdminResult.DONE);
    return switch (operation) {
      case NodeOperation.Verify(var token, var topic) ->
          topic == null
              ? verify(caller, token, null, validateOnly)
              : onTopic(topic, id -> verify(caller, token, id, validateOnly));
      case NodeOperation.Move(var partition, var segment, var writer, var from, var to) ->
          onPartition(
              partition,
              id ->
                  validateOnly && isWrittenHere(id)
                      ? valid
                      : from == null || to == null
                          ? admin.moveLeader(caller, id, segment, writer, validateOnly)
                          : admin.moveReplica(caller, id, segment, from, to, validateOnly));
      case NodeOperation.Unassign(var topic, var partitions) ->
          onTopic(topic, id -> unassign(caller, id, partitions, validateOnly));
      case NodeOperation.ForceSeal(var partition, var reason) ->
          onPartition(
              partition,
              id -> validateOnly ? valid : admin.forceSeal(caller, id, null, reason, false));
      case NodeOperation.FinalizeUpgrade(int level) ->
          admin.finalizeUpgrade(caller, level, validateOnly);
      case NodeOperation.GiveUp(var partition, var lost, var reason) ->
          onPartition(
              partition,
              id ->
                  validateOnly
                      ? valid
                      : admin.giveUp(caller, id, Set.copyOf(lost), null, reason, false));
    };
  }

  private boolean isWrittenHere(PartitionId id) {
    PartitionRecord partition = log.metadata().partition(id);
    return partition != null && partition.last().writer().node().equals(log.nodeId());
  }

  /// @param partitions empty for all
  private CompletionStage<AdminResult> unassign(
      Caller caller, TopicId id, List<Integer> partitions, boolean validateOnly) {
    TopicRecord topic = log.metadata().topic(id);
    Map<Integer, List<NodeId>> automatic = new LinkedHashMap<>();
    partitions.forEach(index -> automatic.put(index, List.of()));
    if (partitions.isEmpty() && topic != null) {
      topic.partitions().forEach(partition -> automatic.put(partition.index(), List.of()));
    }
    return admin.assignReplicas(caller, id, automatic, null, validateOnly);
  }

  private CompletionStage<AdminResult> verify(
      Caller caller, String token, @Nullable TopicId topic, boolean validateOnly) {
    return validateOnly
        ? CompletableFuture.completedStage(AdminResult.DONE)
        : admin.verifyReplicas(caller, token, topic).thenApply(_ -> AdminResult.DONE);
  }

  private CompletionStage<AdminResult> onPartition(
      PartitionName name, Function<PartitionId, CompletionStage<AdminResult>> operation) {
    return onTopic(name.topic(), topic -> operation.apply(new PartitionId(topic, name.index())));
  }

  private CompletionStage<AdminResult> onTopic(
      String name, Function<TopicId, CompletionStage<AdminResult>> operation) {
    TopicRecord topic = log.metadata().topic(name);
    return topic == null
        ? CompletableFuture.completedStage(
            new AdminResult.Refused(AdminResult.Reason.UNKNOWN_TOPIC, "there is no topic " + name))
        : operation.apply(topic.id());
  }

  // Draining

  List<DescribeConfigsResourceResult> describeCluster(DescribeConfigsResource resource) {
    String draining =
        drainingNodes().stream().map(NodeId::toString).collect(Collectors.joining(","));
    return ConfigRequests.isWanted(resource, AdminConfigs.DRAINING_NODES)
        ? List.of(
            new DescribeConfigsResourceResult()
                .setName(AdminConfigs.DRAINING_NODES)
                .setValue(draining)
                .setReadOnly(false)
                .setIsSensitive(false)
                .setConfigSource(
                    (draining.isEmpty()
                            ? ConfigSource.DEFAULT_CONFIG
                            : ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG)
                        .id())
                .setConfigType(ConfigType.LIST.id())
                .setDocumentation(null))
        : List.of();
  }

  private List<NodeId> drainingNodes() {
    return log.metadata().nodes().stream()
        .filter(NodeRecord::isDraining)
        .map(NodeRecord::id)
        .toList();
  }

  /// Starts or stops draining nodes, one at a time, up to the first refusal.
  ///
  /// @param configs changes of `floe.draining.nodes`
  CompletableFuture<ApiError> alterDraining(
      Caller caller, List<AlterableConfig> configs, boolean validateOnly) {
    Map<NodeId, Boolean> changes = null;
    for (AlterableConfig config : configs) {
      if (changes != null) {
        return refused(Errors.INVALID_REQUEST, config.name() + " is twice in the request");
      }
      OpType operation = OpType.forId(config.configOperation());
      List<NodeId> named = operation == OpType.DELETE ? List.of() : nodes(config.value());
      if (operation == null || named == null) {
        return refused(
            Errors.INVALID_CONFIG,
            config.name() + "=" + config.value() + " is not a list of node ids");
      }
      changes = drainingChanges(operation, new TreeSet<>(named));
    }
    return changes == null ? Outcomes.done() : setDraining(caller, changes, validateOnly);
  }

  /// Nodes stop draining before others start, so that enough nodes remain at each step.
  private Map<NodeId, Boolean> drainingChanges(OpType operation, Set<NodeId> named) {
    Map<NodeId, Boolean> changes = new LinkedHashMap<>();
    if (operation == OpType.SET || operation == OpType.DELETE) {
      // All others, not only those that this node has seen draining: its metadata may be behind.
      log.metadata().nodes().stream()
          .map(NodeRecord::id)
          .filter(node -> !named.contains(node))
          .forEach(node -> changes.put(node, false));
    }
    named.forEach(node -> changes.put(node, operation != OpType.SUBTRACT));
    return changes;
  }

  private CompletableFuture<ApiError> setDraining(
      Caller caller, Map<NodeId, Boolean> changes, boolean validateOnly) {
    for (NodeId node : changes.keySet()) {
      if (log.metadata().node(node) == null) {
        return refused(Errors.INVALID_CONFIG, "there is no node " + node);
      }
    }
    return validateOnly
        ? Outcomes.done()
        : Outcomes.await(
            Outcomes.ALTER_TIMEOUT_MILLIS,
            () -> setDraining(caller, changes.entrySet().iterator()));
  }

  private CompletionStage<AdminResult> setDraining(
      Caller caller, Iterator<Map.Entry<NodeId, Boolean>> changes) {
    if (!changes.hasNext()) {
      return CompletableFuture.completedStage(AdminResult.DONE);
    }
    Map.Entry<NodeId, Boolean> change = changes.next();
    return admin
        .setDraining(caller, change.getKey(), change.getValue(), false)
        .thenCompose(
            result ->
                switch (result) {
                  case AdminResult.Done _ -> setDraining(caller, changes);
                  // Never as a conflict, which clients would retry until they time out.
                  case AdminResult.Refused refused ->
                      CompletableFuture.completedStage(
                          new AdminResult.Refused(
                              AdminResult.Reason.INVALID_REQUEST, refused.message()));
                });
  }

  private static @Nullable List<NodeId> nodes(@Nullable String text) {
    List<NodeId> nodes = new ArrayList<>();
    for (String word : text == null ? new String[0] : text.split(",", -1)) {
      if (!word.isBlank()) {
        try {
          nodes.add(new NodeId(Integer.parseInt(word.strip())));
        } catch (IllegalArgumentException notANodeId) {
          return null;
        }
      }
    }
    return nodes;
  }
}
