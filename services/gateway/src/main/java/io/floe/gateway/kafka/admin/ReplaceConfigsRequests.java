package io.floe.gateway.kafka.admin;

import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.gateway.group.GroupConfigs;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.metadata.BrokerSettingRules;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// AlterConfigs, the older request that replaces all configs of a resource.
///
/// It is translated into an incremental change that sets the named configs and deletes the others.
/// A topic's replication factor and the cluster's draining nodes stay unless they are named.
///
/// Thread-safety: stateless.
public final class ReplaceConfigsRequests {
  private final ConfigRequests configs;
  private final GroupConfigs groups;

  public ReplaceConfigsRequests(ConfigRequests configs, GroupConfigs groups) {
    this.configs = configs;
    this.groups = groups;
  }

  public void replace(Call<AlterConfigsRequest> call) {
    List<CompletableFuture<AlterConfigsResourceResponse>> results = new ArrayList<>();
    for (AlterConfigsResource resource : call.request().data().resources()) {
      results.add(
          replace(call, resource, call.request().data().validateOnly())
              .thenApply(
                  error ->
                      new AlterConfigsResourceResponse()
                          .setResourceType(resource.resourceType())
                          .setResourceName(resource.resourceName())
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message())));
    }
    call.answerWhenAll(
        results, all -> new AlterConfigsResponse(new AlterConfigsResponseData().setResponses(all)));
  }

  private CompletableFuture<ApiError> replace(
      Call<?> call, AlterConfigsResource resource, boolean validateOnly) {
    if (resource.resourceType() == ConfigResource.Type.BROKER_LOGGER.id()) {
      // As in Kafka.
      return Outcomes.refused(
          Errors.INVALID_REQUEST, "log levels can be changed only with IncrementalAlterConfigs");
    }
    var changes =
        new IncrementalAlterConfigsRequestData.AlterConfigsResource()
            .setResourceType(resource.resourceType())
            .setResourceName(resource.resourceName());
    // All, not only those that this node has seen set: another change may be on its way.
    Set<String> unnamed = new TreeSet<>(resettable(resource));
    for (AlterableConfig config : resource.configs()) {
      if (config.value() == null) {
        return CompletableFuture.completedFuture(
            new ApiError(Errors.INVALID_REQUEST, config.name() + " has no value"));
      }
      unnamed.remove(config.name());
      changes.configs().add(change(OpType.SET, config.name(), config.value()));
    }
    unnamed.forEach(name -> changes.configs().add(change(OpType.DELETE, name, null)));
    return configs.alter(call, changes, validateOnly);
  }

  private Collection<String> resettable(AlterConfigsResource resource) {
    return switch (ConfigResource.Type.forId(resource.resourceType())) {
      case TOPIC -> TopicConfigRules.highest().all().stream().map(TopicConfig::name).toList();
      case GROUP -> groups.all().keySet();
      case BROKER ->
          isOnlyDraining(resource)
              ? List.of()
              : BrokerSettingRules.names(!resource.resourceName().isEmpty());
      default -> List.of();
    };
  }

  /// Draining is an operation. A tool that starts it must not reset the default retention.
  private static boolean isOnlyDraining(AlterConfigsResource resource) {
    return !resource.configs().isEmpty()
        && resource.configs().stream()
            .allMatch(config -> config.name().equals(AdminConfigs.DRAINING_NODES));
  }

  private static IncrementalAlterConfigsRequestData.AlterableConfig change(
      OpType operation, String name, @Nullable String value) {
    return new IncrementalAlterConfigsRequestData.AlterableConfig()
        .setConfigOperation(operation.id())
        .setName(name)
        .setValue(value);
  }
}
