package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.ConfigOperations.isDelete;
import static io.floe.gateway.kafka.admin.ConfigOperations.isSet;
import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.admin.tunnel.NodeOperation;
import io.floe.api.log.MetadataView;
import io.floe.model.NodeId;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// IncrementalAlterConfigs of this node, and of the broker without a name, which is the cluster.
///
/// Thread-safety: stateless.
final class BrokerConfigChanges {
  private final MetadataView log;
  private final Admin admin;
  private final BrokerConfigs described;
  private final AdminTunnel tunnel;

  BrokerConfigChanges(MetadataView log, Admin admin, BrokerConfigs described, AdminTunnel tunnel) {
    this.log = log;
    this.admin = admin;
    this.described = described;
    this.tunnel = tunnel;
  }

  CompletableFuture<ApiError> alter(
      Caller caller, AlterConfigsResource resource, boolean validateOnly) {
    String name = resource.resourceName();
    List<AlterableConfig> configs = List.copyOf(resource.configs());
    if (name.isEmpty()) {
      return alterCluster(caller, configs, validateOnly);
    }
    return name.equals(log.nodeId().toString())
        ? alterThisNode(caller, configs, validateOnly)
        : refused(Errors.INVALID_REQUEST, "this is node " + log.nodeId() + ", not " + name);
  }

  private CompletableFuture<ApiError> alterCluster(
      Caller caller, List<AlterableConfig> configs, boolean validateOnly) {
    List<AlterableConfig> draining =
        configs.stream().filter(BrokerConfigChanges::isDraining).toList();
    List<AlterableConfig> settings = configs.stream().filter(each -> !isDraining(each)).toList();
    // These are separate metadata entries, so the second is validated before the first is stored.
    return then(
        tunnel.alterDraining(caller, draining, true),
        () ->
            then(
                store(caller, null, settings, validateOnly),
                () -> tunnel.alterDraining(caller, draining, validateOnly)));
  }

  private static boolean isDraining(AlterableConfig config) {
    return config.name().equals(AdminConfigs.DRAINING_NODES);
  }

  private CompletableFuture<ApiError> alterThisNode(
      Caller caller, List<AlterableConfig> configs, boolean validateOnly) {
    List<AlterableConfig> given = configs.stream().filter(each -> !isDelete(each)).toList();
    if (given.stream().anyMatch(config -> NodeOperation.CONFIGS.contains(config.name()))) {
      return tunnel.operate(
          caller,
          configs.stream().filter(each -> !isDelete(each) || isPerNode(each)).toList(),
          validateOnly);
    }
    List<AlterableConfig> fixed = given.stream().filter(each -> !isPerNode(each)).toList();
    List<AlterableConfig> settings =
        configs.stream().filter(BrokerConfigChanges::isPerNode).toList();
    CompletableFuture<String> report =
        fixed.stream().anyMatch(config -> config.name().equals(AdminConfigs.VERIFY_REPORT))
            ? tunnel.verifyReport(caller)
            : CompletableFuture.completedFuture("");
    return then(
        report.thenApply(verifyReport -> requireUnchanged(fixed, verifyReport)),
        () -> store(caller, log.nodeId(), settings, validateOnly));
  }

  private static boolean isPerNode(AlterableConfig config) {
    return BrokerSettingRules.nameProblem(config.name(), true) == null;
  }

  /// Tools write back what they were shown, so any config can be set to the value that it has.
  private ApiError requireUnchanged(List<AlterableConfig> configs, String verifyReport) {
    Map<String, String> current = new HashMap<>();
    described.ofThisNode().forEach(entry -> current.put(entry.name(), entry.value()));
    current.put(AdminConfigs.VERIFY_REPORT, verifyReport);
    for (AlterableConfig config : configs) {
      String value = current.get(config.name());
      if (!isSet(config) || value == null || !value.equals(config.value())) {
        return new ApiError(
            Errors.INVALID_REQUEST,
            BrokerSettingRules.definition(config.name()) != null
                ? BrokerSettingRules.nameProblem(config.name(), true)
                : config.name()
                    + " cannot be changed: a node's own settings are given at its start: floe start"
                    + " --set KEY=VALUE");
      }
    }
    return ApiError.NONE;
  }

  /// @param node null for the cluster
  private CompletableFuture<ApiError> store(
      Caller caller, @Nullable NodeId node, List<AlterableConfig> configs, boolean validateOnly) {
    MetadataState state = log.metadata();
    boolean canBeSet = state.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS);
    List<ConfigUpdate> updates = new ArrayList<>();
    Set<String> seen = new HashSet<>();
    for (AlterableConfig change : configs) {
      String name = change.name();
      String nameProblem = BrokerSettingRules.nameProblem(name, node != null);
      if (isDelete(change) && (nameProblem != null || !canBeSet)) {
        continue;
      }
      TopicConfig config = BrokerSettingRules.definition(name);
      if (config == null || nameProblem != null) {
        return refused(Errors.INVALID_REQUEST, nameProblem + BrokerSettingRules.suggestion(name));
      }
      ApiError problem =
          seen.add(name)
              ? ConfigOperations.add(updates, change, config, config.valueIn(state.topicDefaults()))
              : new ApiError(Errors.INVALID_REQUEST, name + " is twice in the request");
      if (problem != null) {
        return CompletableFuture.completedFuture(problem);
      }
    }
    return updates.isEmpty()
        ? Outcomes.done()
        : Outcomes.await(
            Outcomes.ALTER_TIMEOUT_MILLIS,
            () -> admin.alterBrokerSettings(caller, node, updates, validateOnly));
  }

  private static CompletableFuture<ApiError> then(
      CompletableFuture<ApiError> first, Supplier<CompletableFuture<ApiError>> second) {
    return first.thenCompose(error -> error.isSuccess() ? second.get() : first);
  }
}
