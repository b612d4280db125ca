package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.api.admin.AdminConfigs;
import io.floe.api.admin.ClusterView;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.gateway.group.GroupConfigs;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.model.NodeId;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigNames;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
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

/// DescribeConfigs and IncrementalAlterConfigs: settings of topics and consumer groups, and of this
/// node to look at.
///
/// Thread-safety: stateless.
public final class ConfigRequests {
  private static final int ALTER_TIMEOUT_MILLIS = 30_000;

  private final LogService log;
  private final BrokerConfigs brokerConfigs;
  private final TopicRequests topics;
  private final ClusterConfigs cluster;
  private final NodeOrders orders;
  private final GroupConfigRequests groups;

  public ConfigRequests(
      LogService log, BrokerConfigs brokerConfigs, TopicRequests topics, GroupConfigs groups) {
    this.log = log;
    this.brokerConfigs = brokerConfigs;
    this.topics = topics;
    cluster = new ClusterConfigs(log);
    orders = new NodeOrders(log);
    this.groups = new GroupConfigRequests(log, topics, groups);
  }

  static ConfigSource source(boolean isSet) {
    return isSet ? ConfigSource.TOPIC_CONFIG : ConfigSource.DEFAULT_CONFIG;
  }

  // DescribeConfigs

  public void describe(Call<DescribeConfigsRequest> call) {
    boolean isDoctorWanted =
        call.request().data().resources().stream()
            .anyMatch(resource -> resource.resourceName().equals(AdminConfigs.DOCTOR));
    boolean isThisNodeWanted =
        call.request().data().resources().stream().anyMatch(this::isThisNode);
    if (!isDoctorWanted && !isThisNodeWanted) {
      call.answerInTurn(() -> described(call.request(), new Asked(List.of(), "")));
      return;
    }
    CompletionStage<List<NodeId>> voters =
        isDoctorWanted
            ? log.admin()
                .cluster()
                .handle((view, failure) -> view == null ? List.of() : voters(view))
            : CompletableFuture.completedStage(List.of());
    CompletionStage<String> report =
        isThisNodeWanted ? orders.report() : CompletableFuture.completedStage("");
    call.answerWhen(
        voters.thenCombine(report, Asked::new), asked -> described(call.request(), asked));
  }

  /// What had to be asked for before an answer can be written.
  private record Asked(List<NodeId> voters, String verifyReport) {
    private Asked {
      voters = List.copyOf(voters);
    }
  }

  private boolean isThisNode(DescribeConfigsResource resource) {
    return ConfigResource.Type.forId(resource.resourceType()) == ConfigResource.Type.BROKER
        && resource.resourceName().equals(log.nodeId().toString())
        && isWanted(resource, AdminConfigs.VERIFY_REPORT);
  }

  private static List<NodeId> voters(ClusterView view) {
    return view.members().stream()
        .filter(ClusterView.Member::isVoter)
        .map(ClusterView.Member::node)
        .toList();
  }

  private DescribeConfigsResponse described(DescribeConfigsRequest request, Asked asked) {
    DescribeConfigsResponseData data = new DescribeConfigsResponseData();
    // Each once: the answer is a thousand times as long as the question.
    Set<ConfigResource> described = new HashSet<>();
    for (DescribeConfigsResource resource : request.data().resources()) {
      ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
      if (described.add(new ConfigResource(type, resource.resourceName()))) {
        data.results().add(describe(request, resource, asked));
      }
    }
    return new DescribeConfigsResponse(data);
  }

  private DescribeConfigsResult describe(
      DescribeConfigsRequest request, DescribeConfigsResource resource, Asked asked) {
    DescribeConfigsResult result =
        new DescribeConfigsResult()
            .setResourceType(resource.resourceType())
            .setResourceName(resource.resourceName());
    return switch (ConfigResource.Type.forId(resource.resourceType())) {
      case TOPIC ->
          ClusterFacts.isFact(resource.resourceName())
              ? describeFact(request, resource, result, asked.voters())
              : describeTopic(request, resource, result);
      case BROKER -> describeBroker(request, resource, result, asked.verifyReport());
      case GROUP -> result.setConfigs(groups.describe(request, resource));
      default ->
          fail(
              result,
              Errors.INVALID_REQUEST,
              "only topics, brokers and consumer groups have configs here");
    };
  }

  private DescribeConfigsResult describeFact(
      DescribeConfigsRequest request,
      DescribeConfigsResource resource,
      DescribeConfigsResult result,
      List<NodeId> voters) {
    String value = ClusterFacts.of(log, resource.resourceName(), voters);
    if (value == null) {
      return fail(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    List<String> parts = ClusterFacts.parts(value);
    for (int i = 0; i < parts.size(); i++) {
      TopicFacts part = new TopicFacts(AdminConfigs.part(i), parts.get(i), "Lines.");
      result.configs().add(entry(request, part));
    }
    return result;
  }

  private DescribeConfigsResult describeTopic(
      DescribeConfigsRequest request,
      DescribeConfigsResource resource,
      DescribeConfigsResult result) {
    TopicRecord topic = log.metadata().topic(resource.resourceName());
    if (topic == null) {
      return fail(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    for (TopicConfig config : TopicConfigs.all()) {
      if (isWanted(resource, config.name())) {
        String set = topic.configs().get(config.name());
        result.configs().add(entry(request, config, set));
      }
    }
    for (TopicFacts fact : TopicFacts.of(topic)) {
      if (isWanted(resource, fact.name())) {
        result.configs().add(entry(request, fact));
      }
    }
    return result;
  }

  private static DescribeConfigsResourceResult entry(
      DescribeConfigsRequest request, TopicFacts fact) {
    return new DescribeConfigsResourceResult()
        .setName(fact.name())
        .setValue(fact.value())
        .setReadOnly(fact.isReadOnly())
        .setIsSensitive(false)
        .setConfigSource(ConfigSource.DEFAULT_CONFIG.id())
        .setConfigType(ConfigType.STRING.id())
        .setDocumentation(request.data().includeDocumentation() ? fact.describe() : null);
  }

  private static DescribeConfigsResourceResult entry(
      DescribeConfigsRequest request, TopicConfig config, @Nullable String set) {
    DescribeConfigsResourceResult entry =
        new DescribeConfigsResourceResult()
            .setName(config.name())
            .setValue(set == null ? config.defaultValue() : set)
            .setReadOnly(false)
            .setIsSensitive(false)
            .setConfigSource(source(set != null).id())
            .setConfigType(type(config.type()).id());
    if (request.data().includeSynonyms()) {
      if (set != null) {
        entry.synonyms().add(synonym(config.name(), set, ConfigSource.TOPIC_CONFIG));
      }
      entry
          .synonyms()
          .add(synonym(config.name(), config.defaultValue(), ConfigSource.DEFAULT_CONFIG));
    }
    return request.data().includeDocumentation()
        ? entry.setDocumentation(config.describe())
        : entry.setDocumentation(null);
  }

  private DescribeConfigsResult describeBroker(
      DescribeConfigsRequest request,
      DescribeConfigsResource resource,
      DescribeConfigsResult result,
      String verifyReport) {
    String name = resource.resourceName();
    if (name.isEmpty()) {
      result.configs().addAll(cluster.describe(resource));
      return result;
    }
    if (!name.equals(log.nodeId().toString())) {
      return fail(result, Errors.INVALID_REQUEST, "this is node " + log.nodeId() + ", not " + name);
    }
    for (BrokerConfigs.Entry config : brokerConfigs.all()) {
      if (isWanted(resource, config.name())) {
        DescribeConfigsResourceResult entry =
            new DescribeConfigsResourceResult()
                .setName(config.name())
                .setValue(config.value())
                .setReadOnly(true)
                .setIsSensitive(false)
                .setConfigSource(ConfigSource.STATIC_BROKER_CONFIG.id())
                .setConfigType(config.type().id())
                .setDocumentation(request.data().includeDocumentation() ? config.describe() : null);
        if (request.data().includeSynonyms()) {
          entry
              .synonyms()
              .add(synonym(config.name(), config.value(), ConfigSource.STATIC_BROKER_CONFIG));
        }
        result.configs().add(entry);
      }
    }
    if (!verifyReport.isEmpty() && isWanted(resource, AdminConfigs.VERIFY_REPORT)) {
      result
          .configs()
          .add(
              entry(
                  request,
                  new TopicFacts(
                      AdminConfigs.VERIFY_REPORT,
                      verifyReport,
                      "What 'floe segment verify' found.")));
    }
    return result;
  }

  private static DescribeConfigsSynonym synonym(String name, String value, ConfigSource source) {
    return new DescribeConfigsSynonym().setName(name).setValue(value).setSource(source.id());
  }

  static ConfigType type(TopicConfig.ValueType type) {
    return switch (type) {
      case BOOLEAN -> ConfigType.BOOLEAN;
      case INT -> ConfigType.INT;
      case LONG -> ConfigType.LONG;
      case DOUBLE -> ConfigType.DOUBLE;
      case STRING -> ConfigType.STRING;
      case LIST -> ConfigType.LIST;
    };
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
          alter(resource, call.request().data().validateOnly())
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
  public CompletableFuture<ApiError> alter(AlterConfigsResource resource, boolean validateOnly) {
    ConfigResource.Type type = ConfigResource.Type.forId(resource.resourceType());
    if (type == ConfigResource.Type.BROKER && resource.resourceName().isEmpty()) {
      return cluster.alter(List.copyOf(resource.configs()), validateOnly);
    }
    if (type == ConfigResource.Type.BROKER) {
      return alterThisNode(resource, validateOnly);
    }
    if (type == ConfigResource.Type.GROUP) {
      return groups.alter(resource, validateOnly);
    }
    if (type != ConfigResource.Type.TOPIC) {
      return refused(
          Errors.INVALID_REQUEST, "only topics, brokers and consumer groups have configs here");
    }
    TopicRecord topic = log.metadata().topic(resource.resourceName());
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    List<ConfigChange> changes = new ArrayList<>();
    Integer replicationFactor = null;
    Set<String> seen = new HashSet<>();
    for (AlterableConfig config : resource.configs()) {
      if (!seen.add(config.name())) {
        return refused(Errors.INVALID_REQUEST, config.name() + " is twice in the request");
      }
      if (isDelete(config) && TopicConfigs.named(config.name()) == null) {
        continue;
      }
      if (config.name().equals(AdminConfigs.REPLICAS_WISHED)) {
        replicationFactor = TopicFacts.replicas(config.value());
        if (replicationFactor == null || !isSet(config)) {
          return refused(Errors.INVALID_CONFIG, TopicFacts.REPLICAS_NOT_A_NUMBER);
        }
        continue;
      }
      if (config.name().equals(AdminConfigs.DAMAGED_SEGMENTS)) {
        if (!isSet(config) || !TopicFacts.damagedSegments(topic).equals(config.value())) {
          return refused(Errors.INVALID_CONFIG, TopicFacts.DAMAGE_IS_READ_ONLY);
        }
        continue;
      }
      ApiError problem = add(changes, topic, config);
      if (problem != null) {
        return CompletableFuture.completedFuture(problem);
      }
    }
    // A list is changed from what this node has seen of it; all else may cross other changes.
    long expectedVersion =
        resource.configs().stream().anyMatch(ConfigRequests::isOfAList) ? topic.version() : -1;
    return topics.alter(
        new MetadataCommand.AlterTopicConfigs(
            topic.id(), expectedVersion, changes, replicationFactor),
        validateOnly,
        ALTER_TIMEOUT_MILLIS);
  }

  private CompletableFuture<ApiError> alterThisNode(
      AlterConfigsResource resource, boolean validateOnly) {
    // No config of a node is ever set dynamically, so there is nothing to delete.
    List<AlterableConfig> configs =
        resource.configs().stream().filter(config -> !isDelete(config)).toList();
    if (!resource.resourceName().equals(log.nodeId().toString())) {
      return refused(
          Errors.INVALID_REQUEST,
          "this is node " + log.nodeId() + ", not " + resource.resourceName());
    }
    if (configs.stream().anyMatch(config -> NodeOrders.isOrder(config.name()))) {
      return orders.alter(configs, validateOnly);
    }
    CompletableFuture<String> report =
        configs.stream().anyMatch(config -> config.name().equals(AdminConfigs.VERIFY_REPORT))
            ? orders.report()
            : CompletableFuture.completedFuture("");
    return report.thenApply(verifyReport -> requireUnchanged(configs, verifyReport));
  }

  /// A node's configs are read-only: they can only be set to the values that they have.
  private ApiError requireUnchanged(List<AlterableConfig> configs, String verifyReport) {
    Map<String, String> current = new HashMap<>();
    brokerConfigs.all().forEach(entry -> current.put(entry.name(), entry.value()));
    current.put(AdminConfigs.VERIFY_REPORT, verifyReport);
    for (AlterableConfig config : configs) {
      String value = current.get(config.name());
      if (!isSet(config) || value == null || !value.equals(config.value())) {
        return new ApiError(
            Errors.INVALID_REQUEST,
            config.name()
                + " cannot be changed: a node's own settings are given at its start: floe start"
                + " --set KEY=VALUE");
      }
    }
    return ApiError.NONE;
  }

  private static boolean isSet(AlterableConfig config) {
    return OpType.forId(config.configOperation()) == OpType.SET;
  }

  static boolean isDelete(AlterableConfig config) {
    return OpType.forId(config.configOperation()) == OpType.DELETE;
  }

  private static boolean isOfAList(AlterableConfig config) {
    OpType operation = OpType.forId(config.configOperation());
    return operation == OpType.APPEND || operation == OpType.SUBTRACT;
  }

  private static @Nullable ApiError add(
      List<ConfigChange> changes, TopicRecord topic, AlterableConfig change) {
    TopicConfig config = TopicConfigs.named(change.name());
    if (config == null) {
      return new ApiError(
          Errors.INVALID_CONFIG,
          TopicConfigNames.withSuggestion(String.valueOf(TopicConfigs.problem(change.name(), ""))));
    }
    OpType operation = OpType.forId(change.configOperation());
    if (operation == null) {
      return new ApiError(
          Errors.INVALID_REQUEST, "operation " + change.configOperation() + " is unknown");
    }
    String value = change.value();
    if (value == null && operation != OpType.DELETE) {
      return new ApiError(Errors.INVALID_CONFIG, change.name() + " has no value");
    }
    switch (operation) {
      case SET -> changes.add(new ConfigChange(config.name(), value));
      case DELETE -> changes.add(new ConfigChange(config.name(), null));
      case APPEND, SUBTRACT -> {
        if (config.type() != TopicConfig.ValueType.LIST) {
          return new ApiError(
              Errors.INVALID_CONFIG,
              operation + " needs a list, " + config.name() + " is " + config.type());
        }
        Set<String> words = words(topic.config(config));
        if (operation == OpType.APPEND) {
          words.addAll(words(String.valueOf(value)));
        } else {
          words.removeAll(words(String.valueOf(value)));
        }
        changes.add(new ConfigChange(config.name(), String.join(",", words)));
      }
    }
    return null;
  }

  private static Set<String> words(String list) {
    Set<String> words = new LinkedHashSet<>();
    for (String word : list.split(",", -1)) {
      if (!word.isBlank()) {
        words.add(word.strip());
      }
    }
    return words;
  }

  private static CompletableFuture<ApiError> refused(Errors error, String message) {
    return CompletableFuture.completedFuture(new ApiError(error, message));
  }
}
