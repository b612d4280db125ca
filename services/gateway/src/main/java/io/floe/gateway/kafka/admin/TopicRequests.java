package io.floe.gateway.kafka.admin;

import static io.floe.gateway.kafka.admin.Outcomes.refused;

import io.floe.api.Caller;
import io.floe.api.admin.Admin;
import io.floe.api.admin.TopicSpec;
import io.floe.api.admin.tunnel.AdminConfigs;
import io.floe.api.limits.Limit;
import io.floe.api.log.Log;
import io.floe.api.security.Quotas;
import io.floe.gateway.group.ConsumerGroups;
import io.floe.gateway.kafka.protocol.Call;
import io.floe.gateway.kafka.protocol.Topology;
import io.floe.gateway.settings.GatewaySettings;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.ConfigLayer;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicNames;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicConfig;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicConfigs;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreatePartitionsResponse;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.CreateTopicsResponse;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DeleteTopicsResponse;
import org.jspecify.annotations.Nullable;

/// CreateTopics, DeleteTopics, CreatePartitions, and topics that are created by being used.
///
/// Thread-safety: any thread.
public final class TopicRequests {
  /// A number of partitions or replicas that the client leaves to us.
  private static final int DEFAULT = -1;

  /// First version in which topics are given as a list of names or ids.
  private static final short DELETE_BY_ID_SINCE = 6;

  /// How long a metadata request waits for the topics that it creates.
  private static final int CREATE_BY_USE_TIMEOUT_MILLIS = 5_000;

  private final Log log;
  private final Admin admin;
  private final GatewaySettings settings;
  private final ConsumerGroups groups;
  private final PartitionQuota quota;
  private final ConcurrentHashMap<String, CompletableFuture<ApiError>> beingCreated =
      new ConcurrentHashMap<>();

  public TopicRequests(
      Log log, Admin admin, GatewaySettings settings, ConsumerGroups groups, Quotas quotas) {
    this.quota = new PartitionQuota(quotas, log.refusals());
    this.log = log;
    this.admin = admin;
    this.groups = groups;
    this.settings = settings;
  }

  /// Creates a topic because a client used its name. Clients that do it at the same time share one
  /// creation. Completes when the topic can be used, cannot be made, or after a few seconds.
  CompletableFuture<ApiError> createByUse(Caller caller, String name) {
    if (name.equals(TopicNames.GROUP_OFFSETS)) {
      return groups.ensureTopic().thenApply(_ -> ApiError.NONE);
    }
    String reserved = log.metadata().mirrors().reservation(name);
    if (reserved != null) {
      return refused(Errors.POLICY_VIOLATION, reserved);
    }
    CompletableFuture<ApiError> mine = new CompletableFuture<>();
    CompletableFuture<ApiError> others = beingCreated.putIfAbsent(name, mine);
    if (others != null) {
      return others;
    }
    TopicSpec topic =
        TopicSpec.of(
            name, settings.defaultPartitions(), settings.defaultReplicationFactor(), Map.of());
    return createWithinQuota(caller, topic)
        .handle(
            (result, failure) -> {
              ApiError outcome = failure == null ? result : ApiError.fromThrowable(failure);
              beingCreated.remove(name, mine);
              mine.complete(outcome);
              return outcome;
            });
  }

  /// Starts to create the internal topics of a Kafka Streams application, which asks until they
  /// exist.
  ///
  /// @return the topics that cannot be created, each with its reason
  public CompletableFuture<List<String>> createForStreams(
      Call<?> call, Collection<CreatableTopic> topics) {
    CompletableFuture<List<String>> refusals = CompletableFuture.completedFuture(new ArrayList<>());
    for (CreatableTopic topic : topics) {
      refusals =
          refusals.thenCombine(
              call.rights().mayCreateTopic(topic.name())
                  ? createForStreams(call.caller(), topic)
                  : refused(Errors.TOPIC_AUTHORIZATION_FAILED, "not authorized to create it"),
              (all, problem) -> {
                if (problem.isFailure()) {
                  all.add(topic.name() + " (" + problem.messageWithFallback() + ")");
                }
                return all;
              });
    }
    return refusals;
  }

  private CompletableFuture<ApiError> createForStreams(Caller caller, CreatableTopic topic) {
    if (log.metadata().topic(topic.name()) != null) {
      return Outcomes.done();
    }
    String reserved = log.metadata().mirrors().reservation(topic.name());
    if (reserved != null) {
      return refused(Errors.POLICY_VIOLATION, reserved);
    }
    ApiError problem = statusConfigProblem(topic);
    if (problem != null) {
      return CompletableFuture.completedFuture(problem);
    }
    TopicSpec spec = spec(topic);
    return create(caller, spec, true, CREATE_BY_USE_TIMEOUT_MILLIS)
        .thenApply(
            validation -> {
              if (validation.isSuccess()) {
                var _ = createWithinQuota(caller, spec);
              }
              return validation;
            });
  }

  private CompletableFuture<ApiError> createWithinQuota(Caller caller, TopicSpec topic) {
    return quota.admit(caller, topic.partitions())
        ? create(caller, topic, false, CREATE_BY_USE_TIMEOUT_MILLIS)
        : CompletableFuture.completedFuture(PartitionQuota.EXCEEDED);
  }

  private CompletableFuture<ApiError> create(
      Caller caller, TopicSpec topic, boolean validateOnly, int timeoutMillis) {
    return Outcomes.await(timeoutMillis, () -> admin.createTopic(caller, topic, validateOnly));
  }

  // CreateTopics

  public void create(Call<CreateTopicsRequest> call) {
    List<CompletableFuture<CreatableTopicResult>> results = new ArrayList<>();
    Set<String> duplicates = duplicates(call.request().data().topics(), CreatableTopic::name);
    Set<String> answered = new HashSet<>();
    for (CreatableTopic topic : call.request().data().topics()) {
      if (answered.add(topic.name())) {
        results.add(
            duplicates.contains(topic.name())
                ? CompletableFuture.completedFuture(
                    result(
                        topic,
                        new ApiError(Errors.INVALID_REQUEST, "the topic is twice in the request")))
                : create(call, topic));
      }
    }
    call.answerWhenAll(
        results,
        all -> {
          CreateTopicsResponseData data = new CreateTopicsResponseData();
          all.forEach(data.topics()::add);
          return new CreateTopicsResponse(data);
        });
  }

  private CompletableFuture<CreatableTopicResult> create(
      Call<CreateTopicsRequest> call, CreatableTopic topic) {
    ApiError problem =
        call.rights().mayUseTopic(topic.name())
            ? problem(call.caller(), topic)
            : Outcomes.TOPIC_DENIED;
    if (problem != null) {
      return CompletableFuture.completedFuture(result(topic, problem));
    }
    TopicSpec spec = spec(topic);
    boolean validateOnly = call.request().data().validateOnly();
    if (!validateOnly && log.metadata().topic(topic.name()) == null) {
      ApiError throttled = quota.admit(call, spec.partitions());
      if (throttled != null) {
        return CompletableFuture.completedFuture(result(topic, throttled));
      }
    }
    return create(call.caller(), spec, validateOnly, call.request().data().timeoutMs())
        .thenApply(
            error -> {
              if (error.isFailure()) {
                return result(topic, error);
              }
              CreatableTopicResult result =
                  validateOnly ? wouldBe(topic, spec) : created(topic, spec);
              return call.rights().has(AclOperation.DESCRIBE_CONFIGS, Resource.topic(topic.name()))
                  ? result
                  : withoutConfigs(result);
            });
  }

  /// Reports and returns the error for the name of a new topic that is too long; null if it is not.
  @Nullable ApiError refuseLongName(Caller caller, String name) {
    if (name.length() <= settings.topicNameLengthMax()) {
      return null;
    }
    String cause =
        "topic name has %d characters, at most %d are allowed"
            .formatted(name.length(), settings.topicNameLengthMax());
    log.refusals().record(Limit.KAFKA_TOPIC_NAME, cause, caller);
    return new ApiError(Errors.INVALID_TOPIC_EXCEPTION, cause);
  }

  private @Nullable ApiError problem(Caller caller, CreatableTopic topic) {
    ApiError tooLong = refuseLongName(caller, topic.name());
    if (tooLong != null) {
      return tooLong;
    }
    ApiError assignment = ManualAssignments.problem(log.metadata(), topic);
    if (assignment != null) {
      return assignment;
    }
    for (CreatableTopicConfig config : topic.configs()) {
      if (config.value() == null) {
        return new ApiError(Errors.INVALID_CONFIG, config.name() + " has no value");
      }
    }
    return statusConfigProblem(topic);
  }

  private @Nullable ApiError statusConfigProblem(CreatableTopic topic) {
    Map<String, @Nullable String> values = values(topic);
    ApiError problem = TopicStatusConfigs.problem(values, null);
    Integer factor = TopicStatusConfigs.replicationFactor(values);
    if (problem != null || factor == null) {
      return problem;
    }
    // Metadata shows the lowered factor of the topic that is copied.
    int requested = replicationFactor(topic);
    return requested == DEFAULT || requested == factor || requested == lowered(factor)
        ? null
        : new ApiError(
            Errors.INVALID_CONFIG,
            AdminConfigs.REPLICATION_FACTOR
                + "="
                + factor
                + " contradicts the replication factor "
                + requested);
  }

  private static Map<String, @Nullable String> values(CreatableTopic topic) {
    Map<String, @Nullable String> values = new HashMap<>();
    topic.configs().forEach(config -> values.put(config.name(), config.value()));
    return values;
  }

  /// The replication factor that a request gives, as a number or by its assignment.
  private static int replicationFactor(CreatableTopic topic) {
    return topic.assignments().isEmpty()
        ? topic.replicationFactor()
        : topic.assignments().iterator().next().brokerIds().size();
  }

  private int lowered(int replicationFactor) {
    return Math.max(1, Math.min(replicationFactor, log.metadata().takerCount()));
  }

  private TopicSpec spec(CreatableTopic topic) {
    Map<String, String> configs = new HashMap<>();
    topic.configs().forEach(config -> configs.put(config.name(), config.value()));
    configs.keySet().removeIf(TopicStatusConfigs::contains);
    List<List<NodeId>> assignment = ManualAssignments.of(topic);
    int requested = assignment.isEmpty() ? topic.numPartitions() : assignment.size();
    int partitions = requested == DEFAULT ? settings.defaultPartitions() : requested;
    TopicSpec spec =
        TopicSpec.of(topic.name(), partitions, settings.defaultReplicationFactor(), configs)
            .withAssignment(assignment);
    Integer factor = TopicStatusConfigs.replicationFactor(values(topic));
    if (factor != null) {
      return spec.withExplicitFactor(factor);
    }
    return replicationFactor(topic) == DEFAULT
        ? spec
        : spec.withExplicitFactor(replicationFactor(topic));
  }

  private static CreatableTopicResult result(CreatableTopic topic, ApiError error) {
    return new CreatableTopicResult()
        .setName(topic.name())
        .setErrorCode(error.error().code())
        .setErrorMessage(error.message());
  }

  private CreatableTopicResult wouldBe(CreatableTopic topic, TopicSpec spec) {
    int replicas = lowered(spec.replicationFactor());
    MetadataState state = log.metadata();
    return described(result(topic, ApiError.NONE), spec.partitions(), replicas)
        .setConfigs(configs(state, spec.preview(state)));
  }

  private CreatableTopicResult created(CreatableTopic topic, TopicSpec spec) {
    CreatableTopicResult result = result(topic, ApiError.NONE);
    MetadataState state = log.metadata();
    TopicRecord made = state.topic(spec.id());
    if (made == null) {
      // Deleted again in between.
      return result;
    }
    // How many replicas there really are, which may be fewer than was asked for.
    int replicas = made.partitions().get(0).last().replicas().size();
    return described(result, made.partitions().size(), replicas)
        .setTopicId(Topology.uuid(made.id()))
        .setConfigs(configs(state, made));
  }

  private static CreatableTopicResult withoutConfigs(CreatableTopicResult result) {
    return new CreatableTopicResult()
        .setName(result.name())
        .setTopicId(result.topicId())
        .setErrorMessage(null)
        .setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code());
  }

  private static CreatableTopicResult described(
      CreatableTopicResult result, int partitions, int replicas) {
    return result.setNumPartitions(partitions).setReplicationFactor((short) replicas);
  }

  private static List<CreatableTopicConfigs> configs(MetadataState state, TopicRecord topic) {
    List<CreatableTopicConfigs> configs = new ArrayList<>();
    for (TopicConfig config : TopicConfigRules.at(state.featureLevel()).shown(topic)) {
      ConfigLayer inForce = state.brokerSettings().layers(topic, config).getFirst();
      configs.add(
          new CreatableTopicConfigs()
              .setName(config.name())
              .setValue(topic.config(config))
              .setReadOnly(false)
              .setConfigSource(ConfigEntries.source(inForce).id())
              .setIsSensitive(false));
    }
    return configs;
  }

  // DeleteTopics

  public void delete(Call<DeleteTopicsRequest> call) {
    List<DeleteTopicState> wanted = new ArrayList<>();
    if (call.version() >= DELETE_BY_ID_SINCE) {
      wanted.addAll(call.request().data().topics());
    } else {
      call.request()
          .data()
          .topicNames()
          .forEach(name -> wanted.add(new DeleteTopicState().setName(name)));
    }
    List<CompletableFuture<DeletableTopicResult>> results = new ArrayList<>();
    MetadataState state = log.metadata();
    Set<TopicId> seen = new HashSet<>();
    for (DeleteTopicState topic : wanted) {
      results.add(delete(call, state, topic, seen));
    }
    call.answerWhenAll(
        results,
        all -> {
          DeleteTopicsResponseData data = new DeleteTopicsResponseData();
          all.forEach(data.responses()::add);
          return new DeleteTopicsResponse(data);
        });
  }

  private CompletableFuture<DeletableTopicResult> delete(
      Call<DeleteTopicsRequest> call,
      MetadataState state,
      DeleteTopicState wanted,
      Set<TopicId> seen) {
    DeletableTopicResult result =
        new DeletableTopicResult().setName(wanted.name()).setTopicId(wanted.topicId());
    boolean isById = wanted.name() == null;
    if (isById == wanted.topicId().equals(Uuid.ZERO_UUID)) {
      return completed(
          result, new ApiError(Errors.INVALID_REQUEST, "exactly one of name and id must be given"));
    }
    TopicRecord topic =
        isById ? state.topic(Topology.topicId(wanted.topicId())) : state.topic(wanted.name());
    String name = topic == null ? wanted.name() : topic.name();
    if (name != null && !call.rights().mayUseTopic(name)) {
      // Only who may describe a topic learns its name, or that it does not exist.
      if (!call.rights().seesTopic(name)) {
        return completed(result, Outcomes.TOPIC_DENIED);
      }
      if (topic != null) {
        return completed(result.setName(name), Outcomes.TOPIC_DENIED);
      }
    }
    if (topic == null) {
      return completed(
          result,
          new ApiError(
              isById ? Errors.UNKNOWN_TOPIC_ID : Errors.UNKNOWN_TOPIC_OR_PARTITION,
              "there is no such topic"));
    }
    result.setName(topic.name()).setTopicId(Topology.uuid(topic.id()));
    if (!seen.add(topic.id())) {
      return completed(
          result, new ApiError(Errors.INVALID_REQUEST, "the topic is twice in the request"));
    }
    ApiError throttled = quota.admit(call, topic.partitions().size());
    if (throttled != null) {
      return completed(result, throttled);
    }
    return Outcomes.await(
            call.request().data().timeoutMs(),
            () -> admin.deleteTopic(call.caller(), topic.id(), false))
        .thenCompose(error -> completed(result, error));
  }

  private static CompletableFuture<DeletableTopicResult> completed(
      DeletableTopicResult result, ApiError error) {
    return CompletableFuture.completedFuture(
        result.setErrorCode(error.error().code()).setErrorMessage(error.message()));
  }

  // CreatePartitions

  public void createPartitions(Call<CreatePartitionsRequest> call) {
    List<CompletableFuture<CreatePartitionsTopicResult>> results = new ArrayList<>();
    Set<String> duplicates =
        duplicates(call.request().data().topics(), CreatePartitionsTopic::name);
    Set<String> answered = new HashSet<>();
    for (CreatePartitionsTopic topic : call.request().data().topics()) {
      if (answered.add(topic.name())) {
        CompletableFuture<ApiError> outcome =
            duplicates.contains(topic.name())
                ? refused(Errors.INVALID_REQUEST, "the topic is twice in the request")
                : createPartitions(call, topic);
        results.add(
            outcome.thenApply(
                error ->
                    new CreatePartitionsTopicResult()
                        .setName(topic.name())
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message())));
      }
    }
    call.answerWhenAll(
        results,
        all -> new CreatePartitionsResponse(new CreatePartitionsResponseData().setResults(all)));
  }

  private CompletableFuture<ApiError> createPartitions(
      Call<CreatePartitionsRequest> call, CreatePartitionsTopic wanted) {
    if (!call.rights().mayUseTopic(wanted.name())) {
      return CompletableFuture.completedFuture(Outcomes.TOPIC_DENIED);
    }
    TopicRecord topic = log.metadata().topic(wanted.name());
    if (topic == null) {
      return refused(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no such topic");
    }
    ApiError problem = ManualAssignments.problem(log.metadata(), wanted, topic.partitions().size());
    var request = call.request().data();
    if (problem == null && !request.validateOnly()) {
      problem = quota.admit(call, wanted.count() - topic.partitions().size());
    }
    if (problem != null) {
      return CompletableFuture.completedFuture(problem);
    }
    return Outcomes.await(
        request.timeoutMs(),
        () ->
            admin.addPartitions(
                call.caller(),
                topic.id(),
                wanted.count(),
                ManualAssignments.of(wanted),
                request.validateOnly()));
  }

  private static <T> Set<String> duplicates(Iterable<T> items, Function<T, String> name) {
    Map<String, Integer> counts = new HashMap<>();
    items.forEach(item -> counts.merge(name.apply(item), 1, Integer::sum));
    counts.values().removeIf(count -> count == 1);
    return counts.keySet();
  }
}
