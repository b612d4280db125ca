package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.CREATE;
import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.DESCRIBE_CONFIGS;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.api.security.AccessDeniedException;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TableConfigs;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ResourceType;
import io.floe.model.table.TableRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lists, creates, grows and deletes topics.
final class TopicRoutes {
  private static final String TOPIC = "/v1/topics/{topic}";

  private final int defaultReplicationFactor;

  TopicRoutes(int defaultReplicationFactor) {
    this.defaultReplicationFactor = defaultReplicationFactor;
  }

  /// @param replicas the replication factor, capped at the number of nodes
  record Topic(
      String name,
      @Nullable String id,
      boolean internal,
      boolean compacted,
      boolean sparse,
      boolean tiered,
      boolean scheduled,
      String keys,
      int partitions,
      int replicationFactor,
      int replicas,
      Map<String, String> configs,
      List<String> authorizedOperations) {

    static Topic of(Call call, MetadataState state, TopicRecord topic) {
      Resource resource = Resource.topic(topic.name());
      return new Topic(
          topic.name(),
          topic.id().toString(),
          topic.isInternal(),
          topic.isCompacted()
              && !topic.isInternal()
              && state.featureLevel().isAtLeast(FeatureLevel.COMPACTION),
          topic.partitions().stream().anyMatch(each -> each.compaction().generation() > 0),
          topic.isTiered(),
          ScheduleConfigs.target(topic) != null,
          topic.config(KeyConfigs.KEYS),
          topic.partitions().size(),
          topic.replicationFactor(),
          topic.copies(state.takerCount()),
          call.may(DESCRIBE_CONFIGS, resource) ? topic.configs() : Map.of(),
          AuthorizedOperations.of(call.access(), call.caller(), resource));
    }

    static Topic planned(Call call, MetadataState state, TopicSpec spec) {
      return new Topic(
          spec.name(),
          null,
          false,
          spec.preview(state).config(TopicConfigs.CLEANUP_POLICY).contains("compact")
              && state.featureLevel().isAtLeast(FeatureLevel.COMPACTION),
          false,
          spec.preview(state).isTiered(),
          ScheduleConfigs.target(spec.preview(state)) != null,
          spec.preview(state).config(KeyConfigs.KEYS),
          spec.partitions(),
          spec.replicationFactor(),
          Math.clamp(state.takerCount(), 1, spec.replicationFactor()),
          new TreeMap<>(spec.configs()),
          AuthorizedOperations.of(call.access(), call.caller(), Resource.topic(spec.name())));
    }
  }

  List<Route> all() {
    return List.of(
        Route.of(
            "GET", "/v1/topics", Rule.ANY_CALLER, TopicRoutes::list, "search", "after", "limit"),
        Route.of("POST", "/v1/topics", TopicRoutes::authorizeCreation, this::create, "dryRun"),
        Route.of(
            "GET",
            TOPIC,
            Rule.topic(DESCRIBE),
            call -> ApiResponse.ok(Topic.of(call, call.metadata(), call.topic()))),
        Route.of("DELETE", TOPIC, Rule.topic(DELETE), TopicRoutes::delete, "dryRun"),
        Route.of(
            "POST",
            TOPIC + "/partitions",
            Rule.topic(ALTER),
            TopicRoutes::addPartitions,
            "dryRun"));
  }

  private static ApiResponse list(Call call) {
    String search = Objects.toString(call.query("search"), "").toLowerCase(Locale.ROOT);
    MetadataState state = call.metadata();
    List<TopicRecord> found =
        state.topics().stream()
            .filter(topic -> topic.name().toLowerCase(Locale.ROOT).contains(search))
            .filter(topic -> call.maySee(topic.name()))
            .toList();
    return ApiResponse.ok(
        Page.byName(call, found, TopicRecord::name).map(topic -> Topic.of(call, state, topic)));
  }

  private static JsonBody newTopic(Call call) {
    return call.json("name", "partitions", "replicationFactor", "configs", "assignment");
  }

  private static void authorizeCreation(Call call) {
    if (!call.access().authorizeCreate(call.caller(), newTopic(call).get("name").string())) {
      throw AccessDeniedException.of(call.caller(), CREATE, ResourceType.TOPIC);
    }
  }

  /// Makes a change that creates or deletes partitions, within the caller's quota for that.
  private static void mutate(
      Call call, int partitions, Supplier<CompletionStage<AdminResult>> operation) {
    if (call.isDryRun()) {
      Change.await(call, operation.get());
      return;
    }
    call.requireWithin(QuotaKind.PARTITION_MUTATIONS);
    Change.await(call, operation.get());
    call.charge(QuotaKind.PARTITION_MUTATIONS, partitions);
  }

  private ApiResponse create(Call call) {
    TopicSpec spec = spec(newTopic(call));
    mutate(
        call,
        spec.partitions(),
        () -> call.admin().createTopic(call.caller(), spec, call.isDryRun()));
    MetadataState state = call.metadata();
    // Absent after a dry run, or if another client has deleted it already.
    TopicRecord created = state.topic(spec.id());
    Topic topic =
        created == null ? Topic.planned(call, state, spec) : Topic.of(call, state, created);
    return call.isDryRun()
        ? ApiResponse.ok(topic)
        : ApiResponse.json(201, topic).withHeader("Location", "/v1/topics/" + spec.name());
  }

  private TopicSpec spec(JsonBody body) {
    String name = body.get("name").string();
    Map<String, String> configs = new HashMap<>();
    if (body.get("configs").isPresent()) {
      body.get("configs")
          .entries()
          .forEach(
              (key, value) -> configs.put(key, ConfigUpdates.withoutUnit(key, value.string())));
    }
    JsonBody count = body.get("partitions");
    int partitions = count.isPresent() ? count.integer(1, MetadataLimits.TOPIC_PARTITIONS_MAX) : 1;
    Integer factor = Values.optionalFactor(body.get("replicationFactor"));
    List<List<NodeId>> assignment = assignment(body.get("assignment"));
    if (assignment.isEmpty()) {
      TopicSpec spec = TopicSpec.of(name, partitions, defaultReplicationFactor, configs);
      return factor == null ? spec : spec.withExplicitFactor(factor);
    }
    if (count.isPresent() || factor != null) {
      throw body.get("assignment")
          .invalid("cannot be combined with partitions or replicationFactor");
    }
    return TopicSpec.of(name, assignment.size(), defaultReplicationFactor, configs)
        .withExplicitFactor(assignment.getFirst().size())
        .withAssignment(assignment);
  }

  /// Empty if it is absent.
  private static List<List<NodeId>> assignment(JsonBody value) {
    if (!value.isPresent()) {
      return List.of();
    }
    List<List<NodeId>> assignment = new ArrayList<>();
    for (JsonBody partition : value.elements(MetadataLimits.TOPIC_PARTITIONS_MAX)) {
      List<NodeId> nodes =
          partition.elements(MetadataLimits.REPLICATION_FACTOR_MAX).stream()
              .map(Values::node)
              .toList();
      if (nodes.isEmpty()) {
        throw partition.invalid("must name at least one node");
      }
      assignment.add(nodes);
    }
    if (assignment.isEmpty()) {
      throw value.invalid("must list at least one partition");
    }
    return assignment;
  }

  private static ApiResponse delete(Call call) {
    TopicRecord topic = call.topic();
    String table = tableAfterDeletion(call, topic);
    mutate(
        call,
        topic.partitions().size(),
        () -> call.admin().deleteTopic(call.caller(), topic.id(), call.isDryRun()));
    return Change.done(
        call,
        "topic " + topic.name(),
        "deleted, with all records of its "
            + Values.counted(topic.partitions().size(), "partition")
            + table);
  }

  private static String tableAfterDeletion(Call call, TopicRecord topic) {
    TableRecord table = call.metadata().tables().of(topic);
    if (table == null || table.isDropping()) {
      return "";
    }
    String effect = "; its table stays, without the records that it has not committed";
    return call.isDryRun() && TableConfigs.mode(topic) != null
        ? effect + ". Run 'floe table flush " + topic.name() + "' first"
        : effect;
  }

  private static ApiResponse addPartitions(Call call) {
    TopicRecord topic = call.topic();
    JsonBody body = call.json("total", "assignment");
    int total = body.get("total").integer(1, MetadataLimits.TOPIC_PARTITIONS_MAX);
    List<List<NodeId>> assignment = assignment(body.get("assignment"));
    mutate(
        call,
        total - topic.partitions().size(),
        () ->
            call.admin()
                .addPartitions(call.caller(), topic.id(), total, assignment, call.isDryRun()));
    return Change.done(
        call,
        "topic " + topic.name(),
        "extended from " + topic.partitions().size() + " to " + total + " partitions");
  }
}
