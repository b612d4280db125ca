package io.floe.http.v1.groups;

import io.floe.api.group.GroupListing;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.Lag;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Page;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.v1.groups.GroupJson.Summary;
import io.floe.http.v1.groups.GroupOrder.Place;
import io.floe.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// `GET /v1/groups`. Each coordinator filters and sorts its own groups and returns one page, and
/// the node that was asked merges the pages.
final class GroupList {
  static final PeerOperation<Query, Share> SHARE =
      new PeerOperation<>("groups", Query.class, Share.class, GroupList::share);

  /// Longer than a coordinator waits for a leader that does not answer.
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final List<String> STATES =
      List.of(
          "Empty",
          "Stable",
          "PreparingRebalance",
          "CompletingRebalance",
          "Assigning",
          "Reconciling",
          "NotReady",
          "Dead");

  /// @param search in lower case
  record Query(
      String search,
      @Nullable String topic,
      @Nullable String state,
      GroupOrder order,
      @Nullable Place after,
      int limit) {}

  /// @param items one more than the limit, if there are so many
  /// @param offsetsPartitions see [GroupListing]
  record Share(List<Summary> items, int total, Set<Integer> offsetsPartitions) {}

  record Body(
      List<Summary> items,
      @Nullable String next,
      int total,
      boolean complete,
      List<Integer> unavailableCoordinators) {}

  private GroupList() {}

  static ApiResponse handle(Call call) {
    Query query = query(call);
    List<NodeId> coordinators = GroupRoutes.admin(call).coordinators();
    List<Share> shares =
        coordinators.stream()
            .distinct()
            .filter(call.node().log()::isLive)
            .map(node -> SHARE.send(call, node, query, TIMEOUT).exceptionally(_ -> null))
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .filter(Objects::nonNull)
            .toList();
    return ApiResponse.ok(merge(query, coordinators, shares));
  }

  private static Query query(Call call) {
    String topic = GroupRoutes.topicFilter(call);
    String state = call.query("state");
    if (state != null && !STATES.contains(state)) {
      throw Problem.invalid(
          "state", "must be one of " + String.join(", ", STATES) + ", not " + Problem.quote(state));
    }
    GroupOrder order = GroupOrder.parse(Objects.requireNonNullElse(call.query("sort"), "id"));
    String after = call.query("after");
    return new Query(
        Objects.requireNonNullElse(call.query("search"), "").toLowerCase(Locale.ROOT),
        topic,
        state,
        order,
        after == null ? null : order.parseCursor(after),
        Page.limit(call));
  }

  private static Share share(Call call, Query query) {
    GroupListing listing = Await.read(GroupRoutes.admin(call).list(call.caller()));
    SortedMap<Place, Summary> rest = new TreeMap<>();
    int total = 0;
    for (GroupSummary group : listing.groups()) {
      Lag lag = query.topic() == null ? group.lag() : group.lagByTopic().get(query.topic());
      if (lag != null
          && (query.state() == null || query.state().equals(group.state()))
          && group.id().toLowerCase(Locale.ROOT).contains(query.search())) {
        total++;
        Summary summary = Summary.of(group, lag, call.self());
        Place place = query.order().place(summary);
        if (query.after() == null || place.compareTo(query.after()) > 0) {
          rest.put(place, summary);
        }
      }
    }
    return new Share(
        rest.values().stream().limit(query.limit() + 1L).toList(),
        total,
        listing.offsetsPartitions());
  }

  /// @param coordinators by partition of the offsets topic
  static Body merge(Query query, List<NodeId> coordinators, List<Share> shares) {
    // While a partition moves, two nodes may report the same group.
    Map<String, Summary> byId = new HashMap<>();
    Set<Integer> covered = new HashSet<>();
    for (Share share : shares) {
      share.items().forEach(group -> byId.put(group.id(), group));
      covered.addAll(share.offsetsPartitions());
    }
    SortedMap<Place, Summary> sorted = new TreeMap<>();
    byId.values().forEach(group -> sorted.put(query.order().place(group), group));
    List<Summary> items = sorted.values().stream().limit(query.limit()).toList();
    SortedSet<Integer> unavailable = new TreeSet<>();
    IntStream.range(0, coordinators.size())
        .filter(partition -> !covered.contains(partition))
        .forEach(partition -> unavailable.add(coordinators.get(partition).value()));
    return new Body(
        items,
        sorted.size() > items.size()
            ? query.order().cursor(query.order().place(items.getLast()))
            : null,
        shares.stream().mapToInt(Share::total).sum(),
        unavailable.isEmpty(),
        List.copyOf(unavailable));
  }
}
