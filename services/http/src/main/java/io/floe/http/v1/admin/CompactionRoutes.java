package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.DELETE;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.PartitionCompaction;
import io.floe.api.admin.PartitionCompaction.RequestState;
import io.floe.api.admin.PartitionCompaction.State;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.TopicRecord;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The state of a topic's compaction, and requests for a pass.
final class CompactionRoutes {
  private static final String PATH = "/v1/topics/{topic}/compaction";

  /// The status URL lists them, and must fit a request line.
  private static final int PARTITIONS_MAX = 500;

  /// A request has the first of these states that one of its partitions has.
  private static final List<RequestState> PRECEDENCE =
      List.of(
          RequestState.LOST,
          RequestState.PENDING,
          RequestState.UNKNOWN,
          RequestState.FAILED,
          RequestState.ENDED);

  private CompactionRoutes() {}

  /// All but `items` describes all selected partitions, not only those of the page.
  record Compaction(
      boolean compacted,
      @Nullable Double dirtyRatio,
      @Nullable Long lastPassAt,
      long queued,
      long running,
      long blocked,
      @Nullable String request,
      List<Partition> items,
      @Nullable String next,
      int total) {}

  record Partition(
      int partition,
      int leader,
      String state,
      long cleanOffset,
      @Nullable Long cleanBytes,
      @Nullable Long dirtyBytes,
      @Nullable Double dirtyRatio,
      @Nullable Double progress,
      @Nullable Pass lastPass,
      @Nullable String problem,
      @Nullable String request) {

    static Partition of(PartitionCompaction status, long request) {
      boolean isKnown = status.state() != State.UNKNOWN;
      CompactionState.Pass pass = status.lastPass();
      return new Partition(
          status.partition(),
          status.leader().value(),
          Json.word(status.state()),
          status.cleanOffset(),
          isKnown ? status.cleanBytes() : null,
          isKnown ? status.dirtyBytes() : null,
          isKnown ? status.dirtyRatio() : null,
          status.state().isRunning() ? status.progress() : null,
          pass == null
              ? null
              : new Pass(
                  pass.finishedMillis(),
                  pass.durationMillis(),
                  pass.bytesBefore(),
                  pass.bytesAfter()),
          status.problem(),
          request == 0 ? null : Json.word(status.stateOf(request)));
    }
  }

  record Pass(long finishedAt, long durationMillis, long bytesBefore, long bytesAfter) {}

  static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            PATH,
            Rule.topic(DESCRIBE),
            CompactionRoutes::status,
            "partitions",
            "request",
            "after",
            "limit"),
        Route.of("POST", PATH, Rule.topic(DELETE), CompactionRoutes::start, "dryRun"));
  }

  private static ApiResponse status(Call call) {
    TopicRecord topic = call.topic();
    long request = call.queryNumber("request", 1, Long.MAX_VALUE, 0);
    Set<Integer> only = queried(call, topic);
    List<PartitionCompaction> all =
        Await.read(call.admin().compaction().status(call.caller(), topic.id())).stream()
            .filter(each -> only.isEmpty() || only.contains(each.partition()))
            .toList();
    Page<Partition> page =
        Page.byNumber(call, all, each -> (long) each.partition())
            .map(each -> Partition.of(each, request));
    return ApiResponse.ok(
        new Compaction(
            !all.isEmpty(),
            all.stream()
                .filter(each -> each.state() != State.UNKNOWN)
                .map(PartitionCompaction::dirtyRatio)
                .max(Comparator.naturalOrder())
                .orElse(null),
            all.stream()
                .map(PartitionCompaction::lastPass)
                .filter(Objects::nonNull)
                .map(CompactionState.Pass::finishedMillis)
                .max(Comparator.naturalOrder())
                .orElse(null),
            count(all, state -> state == State.QUEUED),
            count(all, State::isRunning),
            count(all, state -> state == State.BLOCKED),
            request == 0 ? null : Json.word(stateOf(request, all)),
            page.items(),
            page.next(),
            page.total()));
  }

  private static long count(List<PartitionCompaction> all, Predicate<State> counts) {
    return all.stream().map(PartitionCompaction::state).filter(counts).count();
  }

  private static RequestState stateOf(long request, List<PartitionCompaction> all) {
    return all.stream()
        .map(each -> each.stateOf(request))
        .min(Comparator.comparingInt(PRECEDENCE::indexOf))
        .orElse(RequestState.LOST);
  }

  /// Empty for all.
  private static Set<Integer> queried(Call call, TopicRecord topic) {
    String list = call.query("partitions");
    Set<Integer> partitions = new TreeSet<>();
    for (String word : list == null ? new String[0] : list.split(",", -1)) {
      if (!word.matches("\\d{1,9}")) {
        throw Problem.invalid(
            "partitions",
            "must be partition numbers separated by commas, not " + Problem.quote(word));
      }
      partitions.add(Values.partition(topic, Integer.parseInt(word)).index());
    }
    return partitions;
  }

  private static ApiResponse start(Call call) {
    TopicRecord topic = call.topic();
    JsonBody listed = call.optionalJson("partitions").get("partitions");
    Set<Integer> partitions = new TreeSet<>();
    if (listed.isPresent()) {
      for (JsonBody each : listed.elements(PARTITIONS_MAX)) {
        partitions.add(Values.partition(topic, each.integer(0, Integer.MAX_VALUE)).index());
      }
      if (partitions.isEmpty()) {
        throw listed.invalid("must list at least one partition");
      }
    }
    long request = PartitionCompaction.Request.newId();
    Change.await(
        call,
        call.admin()
            .compaction()
            .start(call.caller(), topic.id(), partitions, request, call.isDryRun()));
    int count = partitions.isEmpty() ? topic.partitions().size() : partitions.size();
    String message =
        Change.sentence(
            call,
            "compaction of " + Values.counted(count, "partition") + " of topic " + topic.name(),
            "started");
    if (call.isDryRun()) {
      return ApiResponse.ok(new Change(true, message, null));
    }
    String url = PATH.replace("{topic}", topic.name()) + "?request=" + request;
    if (!partitions.isEmpty()) {
      url +=
          partitions.stream()
              .map(String::valueOf)
              .collect(Collectors.joining(",", "&partitions=", ""));
    }
    return Change.accepted(url, new Change(false, message, url));
  }
}
