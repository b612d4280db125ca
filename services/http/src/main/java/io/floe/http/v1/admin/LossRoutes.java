package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.DESCRIBE;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.floe.api.admin.Loss;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.SegmentView;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.limits.Limit;
import io.floe.http.rest.ApiResponse;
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
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The operations that give up records after nodes or disks are lost for good.
final class LossRoutes {
  private static final String PARTITION = "/v1/topics/{topic}/partitions/{partition}";

  private LossRoutes() {}

  record PartitionLoss(
      String topic,
      int partition,
      @Nullable Long sealedSegment,
      @Nullable Long openSegment,
      List<Offsets> offsets) {}

  /// @param toOffset exclusive; null for the end of the log
  /// @param certain false if the records that a live replica has are kept
  record Offsets(long fromOffset, @Nullable Long toOffset, boolean certain) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record AcceptedLoss(
      boolean dryRun,
      String message,
      long segment,
      List<Offsets> offsets,
      @Nullable String statusUrl) {}

  /// What the operator confirms. A dry run may leave both out.
  private record Consent(@Nullable SegmentId segment, String reason) {
    static Consent of(Call call, JsonBody body) {
      JsonBody segment = body.get("segment");
      JsonBody reason = body.get("reason");
      SegmentId expected = Values.optionalSegment(segment);
      String text = call.isDryRun() && !reason.isPresent() ? "dry run" : reason.string();
      if (text.isBlank() || text.length() > MetadataLimits.REASON_LENGTH_MAX) {
        throw reason
            .invalid("must have 1 to " + MetadataLimits.REASON_LENGTH_MAX + " characters")
            .exceeding(Limit.HTTP_REQUEST_PARTS, MetadataLimits.REASON_LENGTH_MAX);
      }
      if (expected == null && !call.isDryRun()) {
        throw segment.invalid("is required; a dry run gives its value");
      }
      return new Consent(expected, text);
    }

    /// The segment that `Admin` must find, so that the response describes what it acts on.
    SegmentId segmentOr(Segment seen) {
      return segment == null ? seen.id() : segment;
    }
  }

  static List<Route> all() {
    return List.of(
        Route.of(
            "GET",
            "/v1/losses",
            Rule.cluster(DESCRIBE),
            LossRoutes::list,
            "lostNodes",
            "after",
            "limit"),
        Route.of(
            "POST",
            PARTITION + "/force-seal",
            Rule.superUser("force-seal"),
            LossRoutes::forceSeal,
            "dryRun"),
        Route.of(
            "POST",
            PARTITION + "/give-up",
            Rule.superUser("give-up"),
            LossRoutes::giveUp,
            "dryRun"));
  }

  private static ApiResponse list(Call call) {
    String text = Objects.toString(call.query("lostNodes"), "");
    Set<NodeId> nodes = new TreeSet<>();
    for (String id : text.split(",", -1)) {
      if (!id.matches("[0-9]{1,9}")) {
        throw Problem.invalid(
            "lostNodes", "must be node ids separated by commas, not " + Problem.quote(text));
      }
      nodes.add(new NodeId(Integer.parseInt(id)));
    }
    SegmentView view = Values.segments(call);
    List<PartitionLoss> losses = new ArrayList<>();
    for (TopicRecord topic : view.metadata().topics()) {
      for (PartitionRecord partition : topic.partitions()) {
        Loss loss = Loss.with(nodes, topic.name(), view.chain(partition));
        if (loss != null) {
          losses.add(describe(loss));
        }
      }
    }
    return ApiResponse.ok(
        Page.byName(call, losses, loss -> Values.cursor(loss.topic(), loss.partition())));
  }

  private static PartitionLoss describe(Loss loss) {
    List<Offsets> offsets = new ArrayList<>(offsetsOfSealed(loss.sealed()));
    Segment open = loss.open();
    if (open != null) {
      offsets.add(offsetsOfOpen(open));
    }
    return new PartitionLoss(
        loss.partition().topic(),
        loss.partition().index(),
        loss.sealed().isEmpty() ? null : loss.sealed().getLast().id().value(),
        open == null ? null : open.id().value(),
        offsets);
  }

  private static ApiResponse forceSeal(Call call) {
    TopicRecord topic = call.topic();
    PartitionRecord partition = Values.partition(call, topic);
    Consent consent = Consent.of(call, call.optionalJson("segment", "reason"));
    Segment open = Values.segments(call).segment(partition.index(), partition.last());
    return call.on(sealer(call, open), _ -> forceSeal(call, topic, open, consent));
  }

  /// A node that has a replica, so that it need not fetch the records, or else this one.
  private static NodeId sealer(Call call, Segment open) {
    List<NodeId> holders = open.live().stream().map(TopicSegments.Replica::node).toList();
    return holders.isEmpty() || holders.contains(call.self()) ? call.self() : holders.getFirst();
  }

  private static ApiResponse forceSeal(
      Call call, TopicRecord topic, Segment open, Consent consent) {
    PartitionId id = new PartitionId(topic.id(), open.partition());
    SegmentId segment = consent.segmentOr(open);
    Change.await(
        call,
        call.admin().forceSeal(call.caller(), id, segment, consent.reason(), call.isDryRun()));
    String loss =
        open.live().isEmpty()
            ? "every record from offset " + open.baseOffset() + " on is lost"
            : "records from offset "
                + open.baseOffset()
                + " on that only the missing replicas hold are lost";
    String message =
        "segment %s of %s %s sealed by force with %d of %d replicas reachable; %s"
            .formatted(
                segment,
                new PartitionName(topic.name(), open.partition()),
                call.isDryRun() ? "would be" : "is being",
                open.live().size(),
                open.replicas().size(),
                loss);
    String status = call.isDryRun() ? null : Values.segmentsUrl(topic.name(), open.partition());
    var body =
        new AcceptedLoss(
            call.isDryRun(), message, segment.value(), List.of(offsetsOfOpen(open)), status);
    return status == null ? ApiResponse.ok(body) : Change.accepted(status, body);
  }

  private static ApiResponse giveUp(Call call) {
    TopicRecord topic = call.topic();
    PartitionRecord partition = Values.partition(call, topic);
    JsonBody body = call.json("lostNodes", "segment", "reason");
    Set<NodeId> nodes = Set.copyOf(Values.nodes(body.get("lostNodes")));
    Consent consent = Consent.of(call, body);
    Loss loss = Loss.with(nodes, topic.name(), Values.segments(call).chain(partition));
    PartitionName name = new PartitionName(topic.name(), partition.index());
    if (loss == null || loss.sealed().isEmpty()) {
      throw new Problem(
          409,
          "invalid-request",
          "every sealed segment of " + name + " has a replica that is not lost");
    }
    SegmentId segment = consent.segmentOr(loss.sealed().getLast());
    PartitionId id = new PartitionId(topic.id(), partition.index());
    Change.await(
        call,
        call.admin().giveUp(call.caller(), id, nodes, segment, consent.reason(), call.isDryRun()));
    String message =
        Change.sentence(
            call,
            "every record in "
                + Values.counted(loss.sealed().size(), "sealed segment")
                + " of "
                + name,
            "lost permanently");
    return ApiResponse.ok(
        new AcceptedLoss(
            call.isDryRun(), message, segment.value(), offsetsOfSealed(loss.sealed()), null));
  }

  private static Offsets offsetsOfOpen(Segment open) {
    return new Offsets(open.baseOffset(), null, open.live().isEmpty());
  }

  /// Joins the ranges of adjacent segments.
  private static List<Offsets> offsetsOfSealed(List<Segment> segments) {
    List<Offsets> ranges = new ArrayList<>();
    long end = -1;
    for (Segment segment : segments) {
      long from =
          segment.baseOffset() == end ? ranges.removeLast().fromOffset() : segment.baseOffset();
      end = segment.endOffset();
      ranges.add(new Offsets(from, end, true));
    }
    return ranges;
  }
}
