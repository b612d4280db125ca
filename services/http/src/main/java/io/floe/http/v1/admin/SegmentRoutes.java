package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.DESCRIBE;

import io.floe.api.admin.StoredReplica;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.State;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.Page;
import io.floe.http.rest.PeerOperation;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RemoteSegment;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The segment chains of a topic. Only the segments on the requested page are looked at, and the
/// live nodes that hold them are asked for sizes and times.
final class SegmentRoutes {
  private static final Duration REPLICAS_TIMEOUT = Duration.ofSeconds(2);
  private static final Pattern CURSOR = Pattern.compile("(\\d{1,9}),(\\d{1,19})");
  private static final PeerOperation<Wanted, Held> REPLICAS =
      new PeerOperation<>("replicas", Wanted.class, Held.class, SegmentRoutes::held);

  private SegmentRoutes() {}

  record Segments(List<Segment> items, @Nullable String next, int total, List<Gap> gaps) {}

  record Segment(
      int partition,
      long id,
      int epoch,
      String state,
      boolean damaged,
      boolean rewritten,
      String tier,
      long baseOffset,
      @Nullable Long endOffset,
      int writer,
      @Nullable Integer sealer,
      int ackQuorum,
      @Nullable Long sizeBytes,
      @Nullable Long maxTimestamp,
      List<Replica> replicas) {}

  record Replica(int node, String status, boolean lagging, @Nullable Long sizeBytes) {}

  record Gap(int partition, long segment, long fromOffset, long toOffset, String reason) {}

  record Wanted(List<Long> segments) {}

  /// A node's replicas, by segment id.
  record Held(Map<Long, Stored> replicas) {}

  record Stored(long sizeBytes, @Nullable Long maxTimestamp) {}

  private record Link(PartitionRecord partition, SegmentRecord segment) {}

  static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/topics/{topic}/segments",
            Rule.topic(DESCRIBE),
            SegmentRoutes::list,
            "partition",
            "order",
            "after",
            "limit"),
        REPLICAS.route());
  }

  private static ApiResponse list(Call call) {
    TopicRecord topic = call.topic();
    int only = (int) call.queryNumber("partition", 0, Integer.MAX_VALUE, -1);
    List<PartitionRecord> partitions =
        only < 0 ? topic.partitions() : List.of(Values.partition(topic, only));
    int limit = Page.limit(call);
    List<Link> links = following(call, partitions, limit + 1);
    List<Link> page = links.subList(0, Math.min(limit, links.size()));
    Map<NodeId, Held> held = askHolders(call, page);
    return ApiResponse.ok(
        new Segments(
            page.stream().map(link -> describe(call, link, held)).toList(),
            links.size() > limit
                ? page.getLast().partition().index() + "," + page.getLast().segment().baseOffset()
                : null,
            partitions.stream().mapToInt(partition -> partition.chain().size()).sum(),
            page.stream()
                .map(link -> link.partition().index())
                .distinct()
                .flatMap(index -> gaps(Values.partition(topic, index)))
                .toList()));
  }

  /// The segments after the cursor, which is a partition and a base offset, so that it stays valid
  /// when its segment is deleted or rewritten.
  private static List<Link> following(Call call, List<PartitionRecord> partitions, int countMax) {
    boolean isNewestFirst = isNewestFirst(call);
    String after = call.query("after");
    Matcher cursor = CURSOR.matcher(Objects.toString(after, ""));
    if (after != null && !cursor.matches()) {
      throw Problem.invalid("after", "must be the 'next' of a page, not " + Problem.quote(after));
    }
    int afterPartition = after == null ? -1 : Integer.parseInt(cursor.group(1));
    long afterBase = after == null ? 0 : Long.parseUnsignedLong(cursor.group(2));
    List<Link> links = new ArrayList<>();
    for (PartitionRecord partition : partitions) {
      int size = partition.index() < afterPartition ? 0 : partition.chain().size();
      for (int i = 0; i < size && links.size() < countMax; i++) {
        SegmentRecord segment = partition.chain().get(isNewestFirst ? size - 1 - i : i);
        int order = Long.compareUnsigned(segment.baseOffset(), afterBase);
        if (partition.index() > afterPartition || (isNewestFirst ? order < 0 : order > 0)) {
          links.add(new Link(partition, segment));
        }
      }
    }
    return links;
  }

  private static boolean isNewestFirst(Call call) {
    String order = Objects.toString(call.query("order"), "oldest");
    return switch (order) {
      case "oldest" -> false;
      case "newest" -> true;
      default ->
          throw Problem.invalid("order", "must be oldest or newest, not " + Problem.quote(order));
    };
  }

  /// Leaves out the nodes that do not answer in time.
  private static Map<NodeId, Held> askHolders(Call call, List<Link> links) {
    Map<NodeId, List<Long>> wanted = new HashMap<>();
    for (Link link : links) {
      for (ReplicaId holder : link.segment().holders()) {
        wanted
            .computeIfAbsent(holder.node(), _ -> new ArrayList<>())
            .add(link.segment().id().value());
      }
    }
    Map<NodeId, Held> held = new ConcurrentHashMap<>();
    wanted.entrySet().stream()
        .filter(node -> call.node().log().isLive(node.getKey()))
        .map(
            node ->
                REPLICAS
                    .send(call, node.getKey(), new Wanted(node.getValue()), REPLICAS_TIMEOUT)
                    .thenAccept(answer -> held.put(node.getKey(), answer))
                    .exceptionally(_ -> null))
        .toList()
        .forEach(CompletableFuture::join);
    return held;
  }

  private static Held held(Call call, Wanted wanted) {
    List<SegmentId> ids = wanted.segments().stream().map(SegmentId::new).toList();
    Map<Long, Stored> replicas = new HashMap<>();
    for (StoredReplica each : Await.read(call.admin().replicas(call.caller(), ids))) {
      replicas.put(each.segment().value(), new Stored(each.sizeBytes(), each.maxTimestamp()));
    }
    return new Held(replicas);
  }

  private static Segment describe(Call call, Link link, Map<NodeId, Held> held) {
    TopicSegments.Segment segment =
        Values.segments(call).segment(link.partition().index(), link.segment());
    List<Replica> replicas = new ArrayList<>();
    Stored largest = null;
    for (TopicSegments.Replica replica : segment.replicas()) {
      Held node = held.get(replica.node());
      Stored stored = node == null ? null : node.replicas().get(segment.id().value());
      if (stored == null && node != null && segment.state() instanceof State.Open) {
        // A replica has no file before its first record.
        stored = new Stored(0, null);
      }
      if (stored != null && (largest == null || stored.sizeBytes() > largest.sizeBytes())) {
        largest = stored;
      }
      boolean isLagging =
          !segment.isSealed()
              && call.admin().isLagging(call.caller(), link.segment(), replica.node());
      replicas.add(
          new Replica(
              replica.node().value(),
              Json.word(replica.status()),
              isLagging,
              stored == null ? null : stored.sizeBytes()));
    }
    RemoteSegment remote = link.segment().remote();
    if (remote != null) {
      largest =
          new Stored(remote.sizeBytes(), remote.maxTimestamp() < 0 ? null : remote.maxTimestamp());
    }
    return new Segment(
        segment.partition(),
        segment.id().value(),
        segment.epoch(),
        switch (segment.state()) {
          case State.Open _ -> "open";
          case State.Sealing _ -> "sealing";
          case State.Sealed _ -> "sealed";
        },
        segment.state() instanceof State.Sealed sealed && sealed.isDamaged(),
        segment.isRewritten(),
        tier(link.segment()),
        segment.baseOffset(),
        segment.isSealed() ? segment.endOffset() : null,
        segment.writer().value(),
        segment.state() instanceof State.Sealing sealing ? sealing.sealer().value() : null,
        segment.ackQuorum(),
        largest == null ? null : largest.sizeBytes(),
        largest == null ? null : largest.maxTimestamp(),
        replicas);
  }

  private static String tier(SegmentRecord segment) {
    if (segment.isEvicted()) {
      return segment.isArchive() ? "archive" : "remote";
    }
    return segment.remote() == null ? "local" : "both";
  }

  private static Stream<Gap> gaps(PartitionRecord partition) {
    return partition.gaps().stream()
        .map(
            gap ->
                new Gap(
                    partition.index(),
                    gap.segment().value(),
                    gap.fromOffset(),
                    gap.toOffset(),
                    gap.reason()));
  }
}
