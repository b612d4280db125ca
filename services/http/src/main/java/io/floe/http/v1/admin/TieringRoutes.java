package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.ObjectVerification;
import io.floe.api.admin.TieringStatus;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PartitionTiers;
import io.floe.model.metadata.TieringState;
import io.floe.model.metadata.TopicRecord;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The object store, and where a topic's records are.
final class TieringRoutes {
  private static final String VERIFICATION = "/v1/tiering/verification";
  private static final int PAUSED_LISTED_MAX = 100;

  private TieringRoutes() {}

  /// The sums describe all partitions, not only those of the page.
  record Tiers(
      boolean tiered,
      long remoteBytes,
      long evictedBytes,
      long backlogSegments,
      List<Partition> items,
      @Nullable String next,
      int total) {}

  record Partition(
      int partition,
      long logStartOffset,
      long localStartOffset,
      long uploadedEndOffset,
      long remoteSegments,
      long remoteBytes,
      long evictedBytes,
      int backlogSegments) {
    static Partition of(TopicRecord topic, PartitionRecord partition) {
      PartitionTiers tiers = PartitionTiers.of(partition);
      return new Partition(
          partition.index(),
          partition.logStartOffset(),
          tiers.localStartOffset(),
          tiers.uploadedEndOffset(),
          tiers.remoteSegments(),
          tiers.remoteBytes(),
          tiers.evictedBytes(),
          topic.isUploading() ? tiers.pendingSegments() : 0);
    }
  }

  static List<Route> all() {
    return List.of(
        Route.of("GET", "/v1/tiering", Rule.cluster(DESCRIBE), TieringRoutes::overview),
        Route.of("POST", VERIFICATION, Rule.cluster(ALTER), TieringRoutes::verify, "dryRun"),
        Route.of(
            "GET",
            VERIFICATION,
            Rule.cluster(DESCRIBE),
            call -> ApiResponse.ok(verification(call))),
        Route.of(
            "DELETE",
            "/v1/tiering/pins/{cluster}",
            Rule.superUser("unpin-cluster"),
            TieringRoutes::unpin,
            "dryRun"),
        Route.of(
            "PUT",
            "/v1/tiering/retired/{cluster}",
            Rule.superUser("retire-cluster"),
            TieringRoutes::retire,
            "dryRun"),
        Route.of(
            "GET",
            "/v1/topics/{topic}/tiers",
            Rule.topic(DESCRIBE),
            TieringRoutes::tiers,
            "after",
            "limit"));
  }

  private static ApiResponse overview(Call call) {
    TieringStatus status = Await.read(call.admin().tiering().status(call.caller()));
    MetadataState state = call.node().log().metadata();
    TieringState tiering = state.tiering();
    List<TopicRecord> topics = state.topics().stream().filter(TopicRecord::isTiered).toList();
    List<Partition> all = topics.stream().flatMap(topic -> partitions(topic).stream()).toList();
    return ApiResponse.ok(
        new TieringOverview(
            state.clusterId(),
            status.url(),
            status.problem(),
            topics.size(),
            sum(all, Partition::remoteSegments),
            sum(all, Partition::remoteBytes),
            sum(all, Partition::evictedBytes),
            sum(all, Partition::backlogSegments),
            tiering.points().stream()
                .map(
                    each ->
                        new TieringOverview.Point(
                            each.number(), each.takenMillis(), each.sizeBytes(), each.behind()))
                .toList(),
            status.behind(),
            tiering.sweep() == 0 ? null : tiering.sweepMillis(),
            status.pins(),
            List.copyOf(tiering.ancestors()),
            List.copyOf(tiering.retired()),
            topics.stream()
                .filter(topic -> !topic.isUploading())
                .map(TopicRecord::name)
                .limit(PAUSED_LISTED_MAX)
                .toList(),
            (int)
                state.topics().stream()
                    .filter(topic -> !topic.isTiered() && !topic.isInternal())
                    .count(),
            status.isStoreUnread(),
            status.transitBytes()));
  }

  private static ApiResponse tiers(Call call) {
    TopicRecord topic = call.topic();
    List<Partition> all = partitions(topic);
    Page<Partition> page = Page.byNumber(call, all, each -> (long) each.partition());
    return ApiResponse.ok(
        new Tiers(
            topic.isTiered(),
            sum(all, Partition::remoteBytes),
            sum(all, Partition::evictedBytes),
            sum(all, Partition::backlogSegments),
            page.items(),
            page.next(),
            page.total()));
  }

  private static List<Partition> partitions(TopicRecord topic) {
    return topic.partitions().stream().map(each -> Partition.of(topic, each)).toList();
  }

  private static long sum(List<Partition> partitions, ToLongFunction<Partition> value) {
    return partitions.stream().mapToLong(value).sum();
  }

  private static ApiResponse verify(Call call) {
    JsonBody deep = call.optionalJson("deep").get("deep");
    Change.await(
        call,
        call.admin()
            .tiering()
            .startVerification(call.caller(), deep.isPresent() && deep.flag(), call.isDryRun()));
    return call.isDryRun()
        ? Change.done(call, "the object store", "verified")
        : Change.accepted(VERIFICATION, verification(call));
  }

  private static ObjectVerification verification(Call call) {
    return Await.read(call.admin().tiering().verification(call.caller()))
        .orElseThrow(
            () ->
                new Problem(
                    404,
                    "unknown-verification",
                    "this node has not verified the object store since it started"));
  }

  private static ApiResponse unpin(Call call) {
    String id = call.path("cluster");
    return Change.of(
        call,
        call.admin().tiering().unpin(call.caller(), id, call.isDryRun()),
        "the pin of cluster " + id,
        "removed");
  }

  private static ApiResponse retire(Call call) {
    call.requireNoBody();
    String id = call.path("cluster");
    return Change.of(
        call,
        call.admin().tiering().retire(call.caller(), id, call.isDryRun()),
        "cluster " + id,
        "retired");
  }
}
