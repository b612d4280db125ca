package io.floe.gateway.kafka.admin;

import io.floe.actors.log.LogService;
import io.floe.api.admin.AdminConfigs;
import io.floe.api.admin.ClusterReply;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.VerificationReport;
import io.floe.gateway.kafka.protocol.AdminTimeouts;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/// What an operator may tell one node, and Kafka's protocol has no request for: configs of that
/// broker, each changed by append, alone in its request. Admin clients send requests about a broker
/// to it.
///
/// ```
/// floe.verify      TOKEN:TOPIC or TOKEN:*           verify this node's sealed copies
/// floe.moves       TOPIC:INDEX:SEGMENT:WRITER       roll a segment that this node writes to that writer
///                  TOPIC:INDEX:SEGMENT:WRITER:FROM:TO   roll it, and give the copy of FROM to TO
/// floe.force.seal  TOPIC:INDEX:REASON               seal without the recovery quorum
/// floe.give.up     TOPIC:INDEX:NODE,…:REASON        forget sealed segments that only these nodes, or lost
///                                                   stores, had
/// ```
///
/// Reading the broker's configs shows, while there is any, what was verified:
///
/// ```
/// floe.verify.report  { run TAB token TAB done or running TAB copies TAB checked TAB bytes TAB open segments TAB bad copies LF
///                     | copy TAB token TAB topic TAB index TAB segment TAB base TAB end TAB verdict TAB problem LF }…
/// ```
///
/// Thread-safety: stateless.
public final class NodeOrders {

  private static final Pattern VERIFY_FORM = Pattern.compile("([A-Za-z0-9-]{1,36}):([^:]+)");
  private static final Pattern MOVE_FORM =
      Pattern.compile("([^:]+):(\\d{1,9}):(\\d{1,18}):(\\d{1,9})(?::(\\d{1,9}):(\\d{1,9}))?");
  private static final Pattern FORCE_FORM =
      Pattern.compile("([^:]+):(\\d{1,9}):(.+)", Pattern.DOTALL);
  private static final Pattern GIVE_UP_FORM =
      Pattern.compile("([^:]+):(\\d{1,9}):((?:\\d{1,9}(?:,\\d{1,9})*)?):(.+)", Pattern.DOTALL);
  private static final int TIMEOUT_SECONDS = 10;

  private final LogService log;

  NodeOrders(LogService log) {
    this.log = log;
  }

  static boolean isOrder(String config) {
    return List.of(
            AdminConfigs.VERIFY, AdminConfigs.MOVES, AdminConfigs.FORCE_SEAL, AdminConfigs.GIVE_UP)
        .contains(config);
  }

  /// @param configs of this broker
  CompletableFuture<ApiError> alter(List<AlterableConfig> configs, boolean validateOnly) {
    AlterableConfig config = configs.getFirst();
    String value = config.value();
    if (configs.size() > 1 || OpType.forId(config.configOperation()) != OpType.APPEND) {
      return refused(config.name() + " is an order: append it, alone");
    }
    if (value == null || value.isBlank()) {
      return refused(config.name() + " has no value");
    }
    return switch (config.name()) {
      case AdminConfigs.VERIFY -> verify(value, validateOnly);
      case AdminConfigs.MOVES -> move(value, validateOnly);
      case AdminConfigs.GIVE_UP -> giveUp(value, validateOnly);
      default -> forceSeal(value, validateOnly);
    };
  }

  private CompletableFuture<ApiError> verify(String value, boolean validateOnly) {
    Matcher form = VERIFY_FORM.matcher(value);
    if (!form.matches()) {
      return refused(
          AdminConfigs.VERIFY
              + "="
              + value
              + " is not TOKEN:TOPIC or TOKEN:"
              + AdminConfigs.ALL_TOPICS);
    }
    boolean isAll = form.group(2).equals(AdminConfigs.ALL_TOPICS);
    TopicRecord topic = isAll ? null : log.metadata().topic(form.group(2));
    if (topic == null && !isAll) {
      return unknownTopic(form.group(2));
    }
    return validateOnly
        ? done()
        : outcome(
            log.admin()
                .upkeep()
                .verifyCopies(form.group(1), topic == null ? null : topic.id())
                .thenApply(report -> ApiError.NONE));
  }

  private CompletableFuture<ApiError> move(String value, boolean validateOnly) {
    Matcher form = MOVE_FORM.matcher(value);
    if (!form.matches()) {
      return refused(
          AdminConfigs.MOVES + "=" + value + " is not TOPIC:INDEX:SEGMENT:WRITER[:FROM:TO]");
    }
    TopicRecord topic = log.metadata().topic(form.group(1));
    if (topic == null) {
      return unknownTopic(form.group(1));
    }
    PartitionId partition = new PartitionId(topic.id(), Integer.parseInt(form.group(2)));
    if (log.partition(partition) == null) {
      return refused(
          "this node does not write " + topic.name() + "-" + partition.index() + " any more");
    }
    long segment = Long.parseLong(form.group(3));
    if (segment < 1) {
      return refused("segment " + segment + " cannot be");
    }
    if (!validateOnly) {
      log.admin()
          .upkeep()
          .move(
              partition,
              new SegmentId(segment),
              new NodeId(Integer.parseInt(form.group(4))),
              node(form.group(5)),
              node(form.group(6)));
    }
    return done();
  }

  private static @Nullable NodeId node(@Nullable String number) {
    return number == null ? null : new NodeId(Integer.parseInt(number));
  }

  private CompletableFuture<ApiError> forceSeal(String value, boolean validateOnly) {
    Matcher form = FORCE_FORM.matcher(value);
    if (!form.matches()) {
      return refused(AdminConfigs.FORCE_SEAL + " is not TOPIC:INDEX:REASON");
    }
    TopicRecord topic = log.metadata().topic(form.group(1));
    if (topic == null) {
      return unknownTopic(form.group(1));
    }
    PartitionId partition = new PartitionId(topic.id(), Integer.parseInt(form.group(2)));
    return validateOnly
        ? done()
        : outcome(
            log.admin()
                .upkeep()
                .forceSeal(partition, form.group(3))
                .thenApply(NodeOrders::errorOf));
  }

  private CompletableFuture<ApiError> giveUp(String value, boolean validateOnly) {
    Matcher form = GIVE_UP_FORM.matcher(value);
    if (!form.matches()) {
      return refused(AdminConfigs.GIVE_UP + " is not TOPIC:INDEX:NODE,…:REASON");
    }
    TopicRecord topic = log.metadata().topic(form.group(1));
    if (topic == null) {
      return unknownTopic(form.group(1));
    }
    PartitionId partition = new PartitionId(topic.id(), Integer.parseInt(form.group(2)));
    Set<NodeId> lost = new HashSet<>();
    for (String node : form.group(3).split(",", -1)) {
      if (!node.isEmpty()) {
        lost.add(new NodeId(Integer.parseInt(node)));
      }
    }
    return validateOnly
        ? done()
        : outcome(
            log.admin()
                .upkeep()
                .giveUp(partition, lost, form.group(4))
                .thenApply(NodeOrders::errorOf));
  }

  private static ApiError errorOf(ClusterReply reply) {
    return reply.isDone() ? ApiError.NONE : new ApiError(Errors.INVALID_REQUEST, reply.message());
  }

  private static CompletableFuture<ApiError> outcome(CompletionStage<ApiError> stage) {
    return stage
        .toCompletableFuture()
        .copy()
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(_ -> AdminTimeouts.TIMED_OUT);
  }

  private static CompletableFuture<ApiError> done() {
    return CompletableFuture.completedFuture(ApiError.NONE);
  }

  private static CompletableFuture<ApiError> refused(String message) {
    return CompletableFuture.completedFuture(new ApiError(Errors.INVALID_REQUEST, message));
  }

  private static CompletableFuture<ApiError> unknownTopic(String name) {
    return CompletableFuture.completedFuture(
        new ApiError(Errors.UNKNOWN_TOPIC_OR_PARTITION, "there is no topic " + name));
  }

  /// The value of `floe.verify.report`; empty when nobody asked, or the node does not answer.
  CompletableFuture<String> report() {
    CompletionStage<List<VerificationReport>> reports;
    try {
      reports = log.admin().upkeep().copyReports();
    } catch (UnsupportedOperationException e) {
      return CompletableFuture.completedFuture("");
    }
    return reports.toCompletableFuture().copy().thenApply(this::lines).exceptionally(e -> "");
  }

  private String lines(List<VerificationReport> reports) {
    List<String> lines = new ArrayList<>();
    for (VerificationReport report : reports) {
      lines.add(
          String.join(
              "\t",
              "run",
              report.token(),
              report.isDone() ? "done" : "running",
              Integer.toString(report.total()),
              Integer.toString(report.checked()),
              Long.toString(report.checkedBytes()),
              Integer.toString(report.openSegments()),
              Integer.toString(report.foundCount())));
      for (ReplicaCheck check : report.found()) {
        lines.add(
            String.join(
                "\t",
                "copy",
                report.token(),
                check.partition().topic(),
                Integer.toString(check.partition().index()),
                check.segment().toString(),
                Long.toString(check.baseOffset()),
                Long.toString(check.endOffset()),
                check.verdict().name(),
                check.problem().replaceAll("[\\t\\n\\r]", " ")));
      }
    }
    return String.join("\n", lines);
  }
}
