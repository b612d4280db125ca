package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.AdminResult;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.Reassignment;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Where leaders and replicas are: assignments, elections and single moves.
final class PlacementRoutes {
  private static final String TOPIC = "/v1/topics/{topic}";

  private PlacementRoutes() {}

  record Assignment(int partition, List<Integer> replicas, boolean reassigning) {}

  static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/reassignments",
            Rule.cluster(DESCRIBE),
            PlacementRoutes::reassignments,
            "after",
            "limit"),
        Route.of(
            "GET",
            TOPIC + "/assignment",
            Rule.topic(DESCRIBE),
            PlacementRoutes::assignment,
            "after",
            "limit"),
        Route.of(
            "PATCH", TOPIC + "/assignment", Rule.cluster(ALTER), PlacementRoutes::assign, "dryRun"),
        Route.of(
            "POST",
            TOPIC + "/assignment/cancel",
            Rule.cluster(ALTER),
            PlacementRoutes::cancel,
            "dryRun"),
        Route.of(
            "POST",
            TOPIC + "/leader-election",
            Rule.cluster(ALTER),
            PlacementRoutes::elect,
            "dryRun"),
        Route.of(
            "POST",
            TOPIC + "/partitions/{partition}/move",
            Rule.cluster(ALTER),
            PlacementRoutes::move,
            "dryRun"));
  }

  private static ApiResponse reassignments(Call call) {
    List<MovingPartition> all = new ArrayList<>();
    for (Reassignment each : Await.read(call.admin().reassignments(call.caller()))) {
      TopicRecord topic = call.metadata().topic(each.partition().topic());
      if (topic != null) {
        all.add(
            new MovingPartition(
                topic.name(),
                each.partition().index(),
                Values.ids(each.adding()),
                Values.ids(each.removing())));
      }
    }
    return ApiResponse.ok(
        Page.byName(call, all, each -> Values.cursor(each.topic(), each.partition())));
  }

  private static ApiResponse assignment(Call call) {
    return ApiResponse.ok(
        Page.byNumber(call, call.topic().partitions(), partition -> (long) partition.index())
            .map(
                partition ->
                    new Assignment(
                        partition.index(),
                        Values.ids(partition.assignment().preferred()),
                        partition.assignment().isReassigning())));
  }

  private static ApiResponse assign(Call call) {
    TopicRecord topic = call.topic();
    JsonBody body = call.json("partitions", "replicationFactor");
    Map<Integer, List<NodeId>> replicas = new TreeMap<>();
    for (JsonBody each : partitions(body)) {
      JsonBody partition = each.object("partition", "replicas").get("partition");
      if (replicas.put(index(topic, partition), Values.nodes(each.get("replicas"))) != null) {
        throw partition.invalid("is listed twice");
      }
    }
    Integer factor = Values.optionalFactor(body.get("replicationFactor"));
    return Change.of(
        call,
        call.admin().assignReplicas(call.caller(), topic.id(), replicas, factor, call.isDryRun()),
        "the assignment of " + describe(topic, replicas.keySet()),
        "changed");
  }

  private static ApiResponse cancel(Call call) {
    TopicRecord topic = call.topic();
    Set<Integer> partitions =
        selected(
            call,
            topic,
            partition -> partition.assignment().isReassigning(),
            "has no unfinished reassignment");
    return Change.of(
        call,
        call.admin().cancelReassignments(call.caller(), topic.id(), partitions, call.isDryRun()),
        "the reassignment of " + describe(topic, partitions),
        "cancelled");
  }

  private static ApiResponse elect(Call call) {
    TopicRecord topic = call.topic();
    Set<Integer> partitions =
        selected(
            call,
            topic,
            partition -> !partition.assignment().isAutomatic(),
            "has no preferred leader, because it is placed automatically");
    return Change.of(
        call,
        call.admin().electPreferredLeaders(call.caller(), topic.id(), partitions, call.isDryRun()),
        "the preferred leader of " + describe(topic, partitions),
        "asked to take over");
  }

  /// The partitions in the body, or else all to which the operation applies. The metadata would
  /// accept the others too, and leave them as they are.
  private static Set<Integer> selected(
      Call call, TopicRecord topic, Predicate<PartitionRecord> applies, String otherwise) {
    JsonBody body = call.optionalJson("partitions");
    Set<Integer> selected = new TreeSet<>();
    if (!body.get("partitions").isPresent()) {
      topic.partitions().stream().filter(applies).forEach(each -> selected.add(each.index()));
      if (selected.isEmpty()) {
        throw notApplicable("topic " + topic.name() + " " + otherwise);
      }
      return selected;
    }
    partitions(body).forEach(each -> selected.add(index(topic, each)));
    for (int index : selected) {
      if (!applies.test(Values.partition(topic, index))) {
        throw notApplicable(new PartitionName(topic.name(), index) + " " + otherwise);
      }
    }
    return selected;
  }

  private static Problem notApplicable(String detail) {
    return Problem.refused(new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, detail));
  }

  private static List<JsonBody> partitions(JsonBody body) {
    List<JsonBody> partitions =
        body.get("partitions").elements(MetadataLimits.TOPIC_PARTITIONS_MAX);
    if (partitions.isEmpty()) {
      throw body.get("partitions").invalid("must list at least one partition");
    }
    return partitions;
  }

  private static int index(TopicRecord topic, JsonBody value) {
    return value.integer(0, topic.partitions().size() - 1);
  }

  private static String describe(TopicRecord topic, Set<Integer> partitions) {
    return Values.counted(partitions.size(), "partition") + " of topic " + topic.name();
  }

  private static ApiResponse move(Call call) {
    TopicRecord topic = call.topic();
    PartitionRecord partition = Values.partition(call, topic);
    JsonBody body = call.json("to", "from", "segment");
    NodeId to = Values.node(body.get("to"));
    NodeId from = body.get("from").isPresent() ? Values.node(body.get("from")) : null;
    SegmentId expected = Values.optionalSegment(body.get("segment"));
    return call.on(
        partition.last().writer().node(),
        _ -> moveAtWriter(call, topic, partition, expected, from, to));
  }

  private static ApiResponse moveAtWriter(
      Call call,
      TopicRecord topic,
      PartitionRecord partition,
      @Nullable SegmentId expected,
      @Nullable NodeId from,
      NodeId to) {
    SegmentId open = partition.last().id();
    if (expected != null && !expected.equals(open)) {
      throw new Problem(409, "conflict", "the open segment is " + open + ", not " + expected);
    }
    PartitionId id = new PartitionId(topic.id(), partition.index());
    Change.await(
        call,
        from == null
            ? call.admin().moveLeader(call.caller(), id, open, to, call.isDryRun())
            : call.admin().moveReplica(call.caller(), id, open, from, to, call.isDryRun()));
    String message =
        Change.sentence(
            call,
            (from == null ? "the leader of " : "a replica of ")
                + new PartitionName(topic.name(), partition.index()),
            "moving from node " + (from == null ? call.self() : from) + " to node " + to);
    String status = Values.segmentsUrl(topic.name(), partition.index());
    return call.isDryRun()
        ? ApiResponse.ok(new Change(true, message, null))
        : Change.accepted(status, new Change(false, message, status));
  }
}
