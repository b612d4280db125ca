package io.floe.api.admin.tunnel;

import io.floe.api.admin.ClusterHealth;
import io.floe.api.admin.ClusterHealth.Finding;
import io.floe.api.admin.MetadataBackup;
import io.floe.api.admin.PartitionName;
import io.floe.api.admin.PlannedMove;
import io.floe.api.admin.PreferredReplicas;
import io.floe.api.admin.ReplicaCheck;
import io.floe.api.admin.TopicSegments;
import io.floe.api.admin.TopicSegments.Gap;
import io.floe.api.admin.TopicSegments.Replica;
import io.floe.api.admin.TopicSegments.Segment;
import io.floe.api.admin.TopicSegments.State;
import io.floe.api.admin.UpgradeStatus;
import io.floe.api.admin.VerificationReport;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.bytes.MalformedBytes;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaAssignment;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The text format of the reports that travel as Kafka configs. Nodes and clients of different
/// versions exchange it, so it must not change.
///
/// ```
/// floe:doctor          safe TAB node,… LF
///                      { severity TAB kind TAB node,… TAB partition count TAB topic-index,… TAB
///                        what TAB advice LF }
/// floe:rebalance       { topic TAB index TAB segment TAB from TAB to TAB reason LF }
/// floe:segments:TOPIC  { omitted TAB index TAB count LF
///                      | segment TAB index TAB id TAB epoch TAB base TAB end TAB state TAB
///                        writer TAB replica,… TAB ack quorum LF
///                      | gap TAB index TAB segment TAB from TAB to TAB reason LF }
/// floe:chain:TOPIC     the same, with TAB original|rewritten at the end of each segment line
/// broker +NODE         level TAB level TAB target level LF
///                      { change TAB text LF | node TAB id TAB lowest TAB highest TAB obstacle LF }
/// floe:assignment:TOPIC  { index TAB preferred node,… TAB reassigning|assigned LF }
/// floe.verify.report   { run TAB token TAB done|running TAB total TAB checked TAB bytes TAB
///                        open segments TAB unhealthy LF
///                      | copy TAB token TAB topic TAB index TAB segment TAB base TAB end TAB
///                        verdict TAB problem LF }, without the last LF
/// ```
///
/// Tabs and line breaks within a field are written as spaces.
///
/// Errors: decoding throws `IllegalArgumentException` for text that this version does not know.
public final class ReportCodec {
  private static final int FINDING_PARTITIONS_MAX = 100;

  /// Keeps the list below the 32,767 bytes of a string in Kafka's protocol.
  private static final int DAMAGED_SEGMENTS_MAX = 200;

  private static final Pattern SEPARATORS = Pattern.compile("[\\t\\n\\r]");
  private static final Pattern SEALING = Pattern.compile("sealing by (\\d+), attempt (\\d+)");

  private ReportCodec() {}

  public static String encodeHealth(ClusterHealth health) {
    StringBuilder text = new StringBuilder(line("safe", list(health.safeToStop())));
    for (Finding finding : health.findings()) {
      List<PartitionName> first =
          finding.partitions().stream().limit(FINDING_PARTITIONS_MAX).toList();
      text.append(
          line(
              finding.severity(),
              finding.kind(),
              list(finding.nodes()),
              finding.partitionCount(),
              list(first),
              finding.what(),
              finding.advice()));
    }
    return text.toString();
  }

  public static ClusterHealth decodeHealth(String text) {
    List<Finding> findings = new ArrayList<>();
    List<NodeId> safe = List.of();
    for (String[] field : lines(text)) {
      if (is(field, "safe", 2)) {
        safe = items(field[1], ReportCodec::node);
      } else if (field.length == 7) {
        findings.add(
            new Finding(
                ClusterHealth.Severity.valueOf(field[0]),
                field[1],
                items(field[2], ReportCodec::node),
                Integer.parseInt(field[3]),
                items(field[4], ReportCodec::partition),
                field[5],
                field[6]));
      } else {
        throw unknown(field);
      }
    }
    return new ClusterHealth(findings, safe);
  }

  public static String encodeUpgrade(UpgradeStatus status) {
    StringBuilder text = new StringBuilder(line("level", status.level(), status.targetLevel()));
    status.changes().forEach(change -> text.append(line("change", change)));
    for (UpgradeStatus.Node node : status.nodes()) {
      text.append(
          line("node", node.id(), node.lowestLevel(), node.highestLevel(), node.obstacle()));
    }
    return text.toString();
  }

  public static UpgradeStatus decodeUpgrade(String text) {
    List<String[]> lines = lines(text);
    if (lines.isEmpty() || !is(lines.get(0), "level", 3)) {
      throw unknown(text);
    }
    List<String> changes = new ArrayList<>();
    List<UpgradeStatus.Node> nodes = new ArrayList<>();
    for (String[] field : lines.subList(1, lines.size())) {
      if (is(field, "change", 2)) {
        changes.add(field[1]);
      } else if (is(field, "node", 5)) {
        nodes.add(
            new UpgradeStatus.Node(
                node(field[1]), Integer.parseInt(field[2]), Integer.parseInt(field[3]), field[4]));
      } else {
        throw unknown(field);
      }
    }
    String[] levels = lines.get(0);
    return new UpgradeStatus(
        Integer.parseInt(levels[1]), Integer.parseInt(levels[2]), changes, nodes);
  }

  public static String encodeMoves(List<PlannedMove> moves) {
    StringBuilder text = new StringBuilder();
    for (PlannedMove move : moves) {
      PartitionName partition = move.partition();
      text.append(
          line(
              partition.topic(),
              partition.index(),
              move.segment(),
              move.from(),
              move.to(),
              move.reason()));
    }
    return text.toString();
  }

  public static List<PlannedMove> decodeMoves(String text) {
    List<PlannedMove> moves = new ArrayList<>();
    for (String[] field : lines(text)) {
      if (field.length != 6) {
        throw unknown(field);
      }
      moves.add(
          new PlannedMove(
              new PartitionName(field[0], Integer.parseInt(field[1])),
              segment(field[2]),
              node(field[3]),
              node(field[4]),
              PlannedMove.Reason.valueOf(field[5])));
    }
    return moves;
  }

  /// The report that clients of every version can read, which does not mark rewritten segments.
  public static String encodeSegments(TopicSegments topic) {
    return encodeSegments(topic, false);
  }

  public static String encodeChain(TopicSegments topic) {
    return encodeSegments(topic, true);
  }

  private static String encodeSegments(TopicSegments topic, boolean hasOrigins) {
    SortedMap<Integer, StringBuilder> partitions = new TreeMap<>();
    Function<Integer, StringBuilder> textOf =
        index -> partitions.computeIfAbsent(index, absent -> new StringBuilder());
    topic
        .omittedByPartition()
        .forEach((index, count) -> textOf.apply(index).append(line("omitted", index, count)));
    for (Segment each : topic.segments()) {
      List<Object> fields =
          new ArrayList<>(
              List.of(
                  "segment",
                  each.partition(),
                  each.id(),
                  each.epoch(),
                  each.baseOffset(),
                  each.endOffset(),
                  encodeState(each.state()),
                  each.writer(),
                  list(encodeReplicas(each.replicas())),
                  each.ackQuorum()));
      if (hasOrigins) {
        fields.add(each.isRewritten() ? "rewritten" : "original");
      }
      textOf.apply(each.partition()).append(line(fields.toArray()));
    }
    for (Gap gap : topic.gaps()) {
      String line =
          line(
              "gap",
              gap.partition(),
              gap.segment(),
              gap.fromOffset(),
              gap.toOffset(),
              gap.reason());
      textOf.apply(gap.partition()).append(line);
    }
    return String.join("", partitions.values());
  }

  /// Reads both reports.
  public static TopicSegments decodeSegments(String topic, String text) {
    List<Segment> segments = new ArrayList<>();
    List<Gap> gaps = new ArrayList<>();
    Map<Integer, Integer> omitted = new TreeMap<>();
    for (String[] field : lines(text)) {
      if (is(field, "segment", 10) || is(field, "segment", 11)) {
        segments.add(
            new Segment(
                Integer.parseInt(field[1]),
                segment(field[2]),
                Integer.parseInt(field[3]),
                Long.parseLong(field[4]),
                Long.parseLong(field[5]),
                state(field[6]),
                node(field[7]),
                items(field[8], ReportCodec::replica),
                Integer.parseInt(field[9]),
                field.length == 11 && field[10].equals("rewritten")));
      } else if (is(field, "gap", 6)) {
        gaps.add(
            new Gap(
                Integer.parseInt(field[1]),
                segment(field[2]),
                Long.parseLong(field[3]),
                Long.parseLong(field[4]),
                field[5]));
      } else if (is(field, "omitted", 3)) {
        omitted.put(Integer.valueOf(field[1]), Integer.valueOf(field[2]));
      } else {
        throw unknown(field);
      }
    }
    return new TopicSegments(topic, segments, gaps, omitted);
  }

  /// The state of a segment as one field. The CLI prints the same notation.
  public static String encodeState(State state) {
    if (state instanceof State.Sealing sealing) {
      return "sealing by " + sealing.sealer() + ", attempt " + sealing.attempt();
    }
    if (state instanceof State.Sealed sealed) {
      return sealed.isDamaged() ? "sealed, damaged" : "sealed";
    }
    return "open";
  }

  private static State state(String text) {
    Matcher sealing = SEALING.matcher(text);
    if (sealing.matches()) {
      return new State.Sealing(node(sealing.group(1)), Long.parseLong(sealing.group(2)));
    }
    return switch (text) {
      case "open" -> new State.Open();
      case "sealed" -> new State.Sealed(false);
      case "sealed, damaged" -> new State.Sealed(true);
      default -> throw unknown(text);
    };
  }

  /// Each replica as `1`, `2(down)` or `3(lost)`. The CLI prints the same notation.
  public static List<String> encodeReplicas(List<Replica> replicas) {
    return replicas.stream().map(replica -> replica.node() + suffix(replica.status())).toList();
  }

  private static String suffix(Replica.Status status) {
    return switch (status) {
      case LIVE -> "";
      case DOWN -> "(down)";
      case LOST -> "(lost)";
    };
  }

  private static Replica replica(String text) {
    int end = text.contains("(") ? text.indexOf('(') : text.length();
    for (Replica.Status status : Replica.Status.values()) {
      if (suffix(status).equals(text.substring(end))) {
        return new Replica(node(text.substring(0, end)), status);
      }
    }
    throw unknown(text);
  }

  public static String encodeVerifications(List<VerificationReport> reports) {
    StringBuilder text = new StringBuilder();
    for (VerificationReport run : reports) {
      text.append(
          line(
              "run",
              run.token(),
              run.isDone() ? "done" : "running",
              run.total(),
              run.checked(),
              run.checkedBytes(),
              run.openSegments(),
              run.foundCount()));
      for (ReplicaCheck check : run.found()) {
        text.append(
            line(
                "copy",
                run.token(),
                check.partition().topic(),
                check.partition().index(),
                check.segment(),
                check.baseOffset(),
                check.endOffset(),
                check.verdict(),
                check.problem()));
      }
    }
    return text.isEmpty() ? "" : text.substring(0, text.length() - 1);
  }

  /// Decodes the run with this token, and ignores all other lines. Returns null if there is none.
  public static @Nullable VerificationReport decodeVerification(String token, String text) {
    String[] run = null;
    List<ReplicaCheck> found = new ArrayList<>();
    for (String[] field : lines(text)) {
      if (field.length < 2 || !field[1].equals(token)) {
        continue;
      }
      if (is(field, "run", 8)) {
        run = field;
      } else if (is(field, "copy", 9)) {
        found.add(
            new ReplicaCheck(
                new PartitionName(field[2], Integer.parseInt(field[3])),
                segment(field[4]),
                Long.parseLong(field[5]),
                Long.parseLong(field[6]),
                ReplicaCheck.Verdict.valueOf(field[7]),
                field[8]));
      } else if (field[0].equals("run") || field[0].equals("copy")) {
        throw unknown(field);
      }
    }
    return run == null
        ? null
        : new VerificationReport(
            token,
            run[2].equals("done"),
            Integer.parseInt(run[3]),
            Integer.parseInt(run[4]),
            Long.parseLong(run[5]),
            Integer.parseInt(run[6]),
            found,
            Integer.parseInt(run[7]));
  }

  /// Lists the partitions that have preferred replicas.
  public static String encodeAssignments(TopicRecord topic) {
    StringBuilder text = new StringBuilder();
    for (PartitionRecord partition : topic.partitions()) {
      ReplicaAssignment assignment = partition.assignment();
      if (!assignment.isAutomatic()) {
        String state = assignment.isReassigning() ? "reassigning" : "assigned";
        text.append(line(partition.index(), list(assignment.preferred()), state));
      }
    }
    return text.toString();
  }

  /// By partition index.
  public static Map<Integer, PreferredReplicas> decodeAssignments(String text) {
    Map<Integer, PreferredReplicas> assignments = new TreeMap<>();
    for (String[] field : lines(text)) {
      if (field.length != 3) {
        throw unknown(field);
      }
      assignments.put(
          Integer.valueOf(field[0]),
          new PreferredReplicas(
              items(field[1], ReportCodec::node), field[2].equals("reassigning")));
    }
    return assignments;
  }

  /// The value of [AdminConfigs#DAMAGED_SEGMENTS]: a list of descriptions, separated by `; `.
  public static String encodeDamagedSegments(TopicRecord topic) {
    List<String> damaged = new ArrayList<>();
    for (PartitionRecord partition : topic.partitions()) {
      for (SegmentRecord segment : partition.chain()) {
        if (segment.state() instanceof SegmentState.Sealed sealed && sealed.damaged()) {
          damaged.add(
              "partition "
                  + partition.index()
                  + " segment "
                  + segment.id()
                  + " within offsets "
                  + segment.baseOffset()
                  + " to "
                  + (sealed.endOffset() - 1));
        }
      }
    }
    int more = damaged.size() - DAMAGED_SEGMENTS_MAX;
    return more <= 0
        ? String.join("; ", damaged)
        : String.join("; ", damaged.subList(0, DAMAGED_SEGMENTS_MAX)) + "; and " + more + " more";
  }

  /// Splits that list. Its items are for display only.
  public static List<String> decodeDamagedSegments(String text) {
    return text.isEmpty() ? List.of() : List.of(text.split("; ", -1));
  }

  static String line(Object... fields) {
    return Arrays.stream(fields)
        .map(field -> SEPARATORS.matcher(field.toString()).replaceAll(" "))
        .collect(Collectors.joining("\t", "", "\n"));
  }

  static List<String[]> lines(String text) {
    return text.lines().map(line -> line.split("\t", -1)).toList();
  }

  static boolean is(String[] field, String type, int count) {
    return field[0].equals(type) && field.length == count;
  }

  static String list(Collection<?> items) {
    return items.stream().map(Object::toString).collect(Collectors.joining(","));
  }

  static <T> List<T> items(String list, Function<String, T> decode) {
    return list.isEmpty() ? List.of() : Arrays.stream(list.split(",", -1)).map(decode).toList();
  }

  static NodeId node(String text) {
    return new NodeId(Integer.parseInt(text));
  }

  static SegmentId segment(String text) {
    return new SegmentId(Long.parseLong(text));
  }

  private static PartitionName partition(String text) {
    int dash = text.lastIndexOf('-');
    if (dash < 0) {
      throw unknown(text);
    }
    return new PartitionName(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
  }

  static IllegalArgumentException unknown(String... fields) {
    return new IllegalArgumentException("unexpected '" + String.join(" ", fields) + "'");
  }

  /// The backup's file in base64, or nothing if there is none.
  public static String encodeBackup(Optional<MetadataBackup> backup) {
    return backup.map(taken -> Base64.getEncoder().encodeToString(taken.encode())).orElse("");
  }

  public static Optional<MetadataBackup> decodeBackup(String text) {
    try {
      return text.isEmpty()
          ? Optional.empty()
          : Optional.of(MetadataBackup.decode(Base64.getDecoder().decode(text)));
    } catch (MalformedBytes malformed) {
      throw new IllegalArgumentException(malformed.getMessage(), malformed);
    }
  }
}
