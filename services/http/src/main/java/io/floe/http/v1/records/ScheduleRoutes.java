package io.floe.http.v1.records;

import io.floe.api.log.ScheduleStatus;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ScheduleConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.security.AclOperation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The schedule topics, with what their leaders report.
public final class ScheduleRoutes {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final PeerOperation<Partitions.Request, Response> STATUS =
      new PeerOperation<>(
          "schedule-status", Partitions.Request.class, Response.class, ScheduleRoutes::answer);

  record Response(List<ScheduleView.Partition> partitions) {}

  private ScheduleRoutes() {}

  public static List<Route> all() {
    return List.of(
        Route.of("GET", "/v1/schedules", Rule.ANY_CALLER, ScheduleRoutes::list, "after", "limit"),
        Route.of(
            "GET", "/v1/schedules/{topic}", Rule.topic(AclOperation.DESCRIBE), ScheduleRoutes::get),
        STATUS.route());
  }

  private static ApiResponse list(Call call) {
    List<TopicRecord> topics =
        call.metadata().topics().stream()
            .filter(topic -> ScheduleConfigs.target(topic) != null && call.maySee(topic.name()))
            .toList();
    return ApiResponse.ok(
        Page.byName(call, topics, TopicRecord::name).map(topic -> view(call, topic)));
  }

  private static ApiResponse get(Call call) {
    TopicRecord topic = call.topic();
    if (ScheduleConfigs.target(topic) == null) {
      throw new Problem(
          404,
          "unknown-schedule",
          "topic "
              + Problem.quote(topic.name())
              + " is not a schedule topic; create one with floe.schedule.target");
    }
    return ApiResponse.ok(view(call, topic));
  }

  private static ScheduleView view(Call call, TopicRecord topic) {
    List<Integer> indexes = topic.partitions().stream().map(PartitionRecord::index).toList();
    Leaders.Result<ScheduleView.Partition> result =
        Leaders.ask(
            call,
            topic,
            indexes,
            Leaders.BRIEFLY,
            (leader, led) ->
                STATUS
                    .send(call, leader, new Partitions.Request(topic.id().value(), led), TIMEOUT)
                    .thenApply(Response::partitions));
    return ScheduleView.of(
        topic,
        indexes.stream()
            .map(
                index ->
                    result
                        .answers()
                        .getOrDefault(
                            index,
                            ScheduleView.Partition.unknown(index, result.failures().get(index))))
            .toList());
  }

  private static Response answer(Call call, Partitions.Request request) {
    List<ScheduleView.Partition> partitions = new ArrayList<>();
    for (int index : request.partitions()) {
      ScheduleStatus status =
          call.node()
              .log()
              .schedule(call.caller(), new PartitionId(new TopicId(request.topic()), index));
      if (status != null) {
        partitions.add(ScheduleView.Partition.of(index, status));
      }
    }
    return new Response(partitions);
  }
}
