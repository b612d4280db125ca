package io.floe.gateway.kafka;

import io.floe.actors.log.LogService;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.TopicConfig;
import io.floe.consensus.metadata.core.TopicConfigs;
import io.floe.consensus.metadata.core.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.AlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterConfigsResponse;
import org.apache.kafka.common.requests.ApiError;

/// AlterConfigs: the older request, which gives all settings of a topic that are to be set; every
/// other one goes back to its default. The number of copies has none, and stays unless it is given.
///
/// Thread-safety: stateless.
final class ReplaceConfigsRequests {
  private static final int TIMEOUT_MILLIS = 30_000;

  private final LogService log;
  private final TopicRequests topics;

  ReplaceConfigsRequests(LogService log, TopicRequests topics) {
    this.log = log;
    this.topics = topics;
  }

  void replace(Call<AlterConfigsRequest> call) {
    List<CompletableFuture<AlterConfigsResourceResponse>> results = new ArrayList<>();
    for (AlterConfigsResource resource : call.request().data().resources()) {
      results.add(
          replace(resource, call.request().data().validateOnly())
              .thenApply(
                  error ->
                      new AlterConfigsResourceResponse()
                          .setResourceType(resource.resourceType())
                          .setResourceName(resource.resourceName())
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message())));
    }
    var _ =
        CompletableFuture.allOf(results.toArray(CompletableFuture[]::new))
            .thenRun(
                () ->
                    call.answerInTurn(
                        () ->
                            new AlterConfigsResponse(
                                new AlterConfigsResponseData()
                                    .setResponses(
                                        results.stream().map(CompletableFuture::join).toList()))));
  }

  private CompletableFuture<ApiError> replace(AlterConfigsResource resource, boolean validateOnly) {
    if (ConfigResource.Type.forId(resource.resourceType()) != ConfigResource.Type.TOPIC) {
      return refused(
          Errors.INVALID_REQUEST,
          "only the configs of topics can be replaced; those of a node are given at its start:"
              + " floe start --set KEY=VALUE");
    }
    TopicRecord topic = log.metadata().topic(resource.resourceName());
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    TreeMap<String, ConfigChange> changes = new TreeMap<>();
    // All, not only what this node has seen set: another change may be on its way.
    for (TopicConfig config : TopicConfigs.all()) {
      changes.put(config.name(), new ConfigChange(config.name(), null));
    }
    Integer replicationFactor = null;
    for (AlterableConfig config : resource.configs()) {
      if (config.value() == null) {
        return refused(Errors.INVALID_REQUEST, config.name() + " has no value");
      }
      if (config.name().equals(TopicFacts.REPLICAS_WISHED)) {
        replicationFactor = TopicFacts.replicas(config.value());
        if (replicationFactor == null) {
          return refused(Errors.INVALID_CONFIG, config.name() + " is set to a whole number");
        }
      } else {
        changes.put(config.name(), new ConfigChange(config.name(), config.value()));
      }
    }
    return topics.alter(
        new MetadataCommand.AlterTopicConfigs(
            topic.id(), -1, List.copyOf(changes.values()), replicationFactor),
        validateOnly,
        TIMEOUT_MILLIS);
  }

  private static CompletableFuture<ApiError> refused(Errors error, String message) {
    return CompletableFuture.completedFuture(new ApiError(error, message));
  }
}
