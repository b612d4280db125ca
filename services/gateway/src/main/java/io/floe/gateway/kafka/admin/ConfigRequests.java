package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.ConfigOperations.isDelete;
import static io.floe.gateway.kafka.admin.ConfigOperations.isSet;
import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.ConfigUpdate;
import io.floe.api.admin.TopicChange;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.log.MetadataView;
import io.floe.api.security.AccessDeniedException;
import io.floe.gateway.group.GroupConfigs;
import io.floe.gateway.kafka.admin.ConfigEntries.Described;
import io.floe.gateway.kafka.admin.TopicStatusConfigs.Entry;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.KafkaErrors;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNames;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigSource;
import org.apache.kafka.common.requests.DescribeConfigsResponse.ConfigType;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.jspecify.annotations.Nullable;

/// DescribeConfigs and IncrementalAlterConfigs: settings of topics, consumer groups, this node and
/// the cluster.
///
/// Thread-safety: stateless.
public final class ConfigRequests {
  private final MetadataView log;
  private final Admin admin;
  private final BrokerConfigs brokerConfigs;
  private final AdminTunnel tunnel;
  private final BrokerConfigChanges brokers;
  private final GroupConfigRequests groups;
  private final LoggerRequests loggers;

  public ConfigRequests(
      MetadataView log,
      Admin admin,
      BrokerConfigs brokerConfigs,
      GroupConfigs groups,
      LoggerRequests loggers) {
    this.loggers = loggers;
    this.log = log;
    this.admin = admin;
    this.brokerConfigs = brokerConfigs;
    tunnel = new AdminTunnel(log, admin);
    brokers = new BrokerConfigChanges(log, admin, brokerConfigs, tunnel);
    this.groups = new GroupConfigRequests(log, admin, groups);
  }

  private TopicConfigRules rules() {
    return TopicConfigRules.at(log.metadata().featureLevel());
  }

  // DescribeConfigs

  public void describe(Call<DescribeConfigsRequest> call) {
    // In turn, and each resource once: the response can be a thousand times as long as the request.
    call.inTurn(
        () -> {
          Set<ConfigResource> seen = new HashSet<>();
          List<CompletableFuture<DescribeConfigsResult>> results = new ArrayList<>();
          for (DescribeConfigsResource resource : call.request().data().resources()) {
            ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
            if (seen.add(new ConfigResource(type, resource.resourceName()))) {
              results.add(describeIfAllowed(call, type, resource));
            }
          }
          call.answerWhenAll(
              results,
              all ->
                  new DescribeConfigsResponse(new DescribeConfigsResponseData().setResults(all)));
        });
  }

  private CompletableFuture<DescribeConfigsResult> describeIfAllowed(
      Call<DescribeConfigsRequest> call,
      ConfigResource.Type type,
      DescribeConfigsResource resource) {
    AccessDeniedException denial = call.rights().describeConfigs(type, resource.resourceName());
    CompletableFuture<DescribeConfigsResult> described =
        denial == null ? describe(call, resource) : CompletableFuture.failedFuture(denial);
    return described.exceptionallyCompose(
        failure -> {
          ApiError error = KafkaErrors.denial(failure);
          return error == null
              ? described
              : CompletableFuture.completedFuture(
                  fail(result(resource), error.error(), error.message()));
        });
  }

  private static DescribeConfigsResult result(DescribeConfigsResource resource) {
    return new DescribeConfigsResult()
        .setResourceType(resource.resourceType())
        .setResourceName(resource.resourceName());
  }

  private CompletableFuture<DescribeConfigsResult> describe(
      Call<DescribeConfigsRequest> call, DescribeConfigsResource resource) {
    DescribeConfigsRequest request = call.request();
    String name = resource.resourceName();
    DescribeConfigsResult result = result(resource);
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    if (type == ConfigResource.Type.TOPIC && name.startsWith(AdminConfigs.REPORT_PREFIX)) {
      return tunnel
          .report(call.caller(), name)
          .thenApply(report -> describeReport(request, result, report))
          .toCompletableFuture();
    }
    if (type == ConfigResource.Type.BROKER
        && name.equals(AdminConfigs.UPGRADE_STATUS_OF + log.nodeId())) {
      return tunnel
          .upgradeReport(call.caller())
          .thenApply(report -> describeReport(request, result, Optional.of(report)))
          .toCompletableFuture();
    }
    if (type == ConfigResource.Type.BROKER
        && name.equals(log.nodeId().toString())
        && isWanted(resource, AdminConfigs.VERIFY_REPORT)
        && call.rights().has(AclOperation.DESCRIBE, Resource.CLUSTER)) {
      return tunnel
          .verifyReport(call.caller())
          .thenApply(report -> describeBroker(request, resource, result, report));
    }
    return CompletableFuture.completedFuture(
        switch (type) {
          case TOPIC -> describeTopic(request, resource, result);
          case BROKER -> describeBroker(request, resource, result, "");
          case BROKER_LOGGER -> loggers.describe(resource, result);
          case GROUP -> result.setConfigs(groups.describe(request, resource));
          default ->
              fail(
                  result,
                  Errors.INVALID_REQUEST,
                  "only topics, brokers, broker loggers and consumer groups have configs here");
        });
  }

  private static DescribeConfigsResult describeReport(
      DescribeConfigsRequest request, DescribeConfigsResult result, Optional<String> report) {
    if (report.isEmpty()) {
      return fail(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    AdminConfigs.split(report.get())
        .forEach(
            (name, part) ->
                result.configs().add(entry(request, new Entry(name, part, true, "Lines."))));
    return result;
  }

  private DescribeConfigsResult describeTopic(
      DescribeConfigsRequest request,
      DescribeConfigsResource resource,
      DescribeConfigsResult result) {
    MetadataState state = log.metadata();
    TopicRecord topic = state.topic(resource.resourceName());
    if (topic == null) {
      return fail(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    for (TopicConfig config : rules().shown(topic)) {
      if (isWanted(resource, config.name())) {
        Described described =
            new Described(
                config.name(),
                topic.config(config),
                ConfigEntries.typeOf(config),
                false,
                state.brokerSettings().layers(topic, config),
                config.describe());
        result.configs().add(described.entry(request));
      }
    }
    for (Entry status : TopicStatusConfigs.of(topic)) {
      if (isWanted(resource, status.name())) {
        result.configs().add(entry(request, status));
      }
    }
    return result;
  }

  private static DescribeConfigsResourceResult entry(DescribeConfigsRequest request, Entry status) {
    return new DescribeConfigsResourceResult()
        .setName(status.name())
        .setValue(status.value())
        .setReadOnly(status.isReadOnly())
        .setIsSensitive(false)
        .setConfigSource(ConfigSource.DEFAULT_CONFIG.id())
        .setConfigType(ConfigType.STRING.id())
        .setDocumentation(request.data().includeDocumentation() ? status.documentation() : null);
  }

  private DescribeConfigsResult describeBroker(
      DescribeConfigsRequest request,
      DescribeConfigsResource resource,
      DescribeConfigsResult result,
      String verifyReport) {
    String name = resource.resourceName();
    if (name.isEmpty()) {
      result.configs().addAll(tunnel.describeCluster(resource));
    } else if (!name.equals(log.nodeId().toString())) {
      return fail(result, Errors.INVALID_REQUEST, "this is node " + log.nodeId() + ", not " + name);
    }
    for (Described config :
        name.isEmpty() ? brokerConfigs.ofCluster() : brokerConfigs.ofThisNode()) {
      if (isWanted(resource, config.name())) {
        result.configs().add(config.entry(request));
      }
    }
    if (!verifyReport.isEmpty()) {
      result
          .configs()
          .add(
              entry(
                  request,
                  new Entry(
                      AdminConfigs.VERIFY_REPORT,
                      verifyReport,
                      true,
                      "What 'floe segment verify' found.")));
    }
    return result;
  }

  /// No list of names means all.
  static boolean isWanted(DescribeConfigsResource resource, String name) {
    return resource.configurationKeys() == null
        || resource.configurationKeys().isEmpty()
        || resource.configurationKeys().contains(name);
  }

  private static DescribeConfigsResult fail(
      DescribeConfigsResult result, Errors error, String message) {
    return result.setErrorCode(error.code()).setErrorMessage(message);
  }

  // IncrementalAlterConfigs

  public void alter(Call<IncrementalAlterConfigsRequest> call) {
    List<CompletableFuture<AlterConfigsResourceResponse>> results = new ArrayList<>();
    for (AlterConfigsResource resource : call.request().data().resources()) {
      results.add(
          alter(call, resource, call.request().data().validateOnly())
              .thenApply(
                  error ->
                      new AlterConfigsResourceResponse()
                          .setResourceType(resource.resourceType())
                          .setResourceName(resource.resourceName())
                          .setErrorCode(error.error().code())
                          .setErrorMessage(error.message())));
    }
    call.answerWhenAll(
        results,
        all ->
            new IncrementalAlterConfigsResponse(
                new IncrementalAlterConfigsResponseData().setResponses(all)));
  }

  /// Applies the changes to one resource, all or none. As in Kafka, deleting a config that is not
  /// set succeeds whatever its name: tools delete every config that they see at its default.
  CompletableFuture<ApiError> alter(
      Call<?> call, AlterConfigsResource resource, boolean validateOnly) {
    AccessDeniedException denial = call.rights().alterConfigs(resource);
    if (denial != null) {
      return CompletableFuture.completedFuture(KafkaErrors.of(denial));
    }
    Caller caller = call.caller();
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    if (type == ConfigResource.Type.BROKER) {
      return brokers.alter(caller, resource, validateOnly);
    }
    if (type == ConfigResource.Type.BROKER_LOGGER) {
      return CompletableFuture.completedFuture(loggers.alter(caller, resource, validateOnly));
    }
    if (type == ConfigResource.Type.GROUP) {
      return groups.alter(caller, resource, validateOnly);
    }
    if (type != ConfigResource.Type.TOPIC) {
      return refused(
          Errors.INVALID_REQUEST,
          "only topics, brokers, broker loggers and consumer groups have configs here");
    }
    if (resource.resourceName().startsWith(AdminConfigs.COMPACTION_OF)) {
      String name = resource.resourceName().substring(AdminConfigs.COMPACTION_OF.length());
      return tunnel.compaction().start(caller, name, List.copyOf(resource.configs()), validateOnly);
    }
    TopicRecord topic = log.metadata().topic(resource.resourceName());
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    List<ConfigUpdate> changes = new ArrayList<>();
    Map<String, @Nullable String> status = new HashMap<>();
    Set<String> seen = new HashSet<>();
    for (AlterableConfig config : resource.configs()) {
      if (!seen.add(config.name())) {
        return refused(Errors.INVALID_REQUEST, config.name() + " is twice in the request");
      }
      if (isDelete(config) && rules().named(config.name()) == null) {
        continue;
      }
      if (TopicStatusConfigs.contains(config.name())) {
        status.put(config.name(), isSet(config) ? config.value() : null);
        continue;
      }
      ApiError problem = add(changes, topic, config);
      if (problem != null) {
        return CompletableFuture.completedFuture(problem);
      }
    }
    ApiError problem = TopicStatusConfigs.problem(status, topic);
    if (problem != null) {
      return CompletableFuture.completedFuture(problem);
    }
    // A list is changed from what this node has seen of it; all else may cross other changes.
    long expectedVersion =
        resource.configs().stream().anyMatch(ConfigOperations::isOfAList)
            ? topic.version()
            : TopicChange.ANY_VERSION;
    TopicChange change =
        new TopicChange(
            topic.id(), expectedVersion, changes, TopicStatusConfigs.replicationFactor(status));
    return Outcomes.await(
        Outcomes.ALTER_TIMEOUT_MILLIS, () -> admin.alterTopic(caller, change, validateOnly));
  }

  private static @Nullable ApiError add(
      List<ConfigUpdate> changes, TopicRecord topic, AlterableConfig change) {
    // The node says if a setting needs a higher feature level.
    TopicConfigRules rules = TopicConfigRules.highest();
    TopicConfig config = rules.named(change.name());
    if (config == null) {
      return new ApiError(
          Errors.INVALID_CONFIG,
          TopicConfigNames.withSuggestion(String.valueOf(rules.problem(change.name(), ""))));
    }
    return ConfigOperations.add(changes, change, config, topic.config(config));
  }
}
