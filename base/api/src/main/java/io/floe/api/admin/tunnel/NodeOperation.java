package io.floe.api.admin.tunnel;

import io.floe.api.admin.PartitionName;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An admin operation for one node, in the form in which it is appended to a config of that broker.
///
/// ```
/// floe.verify      TOKEN:TOPIC or TOKEN:*
/// floe.moves       TOPIC:INDEX:SEGMENT:WRITER          moves the leader to WRITER
///                  TOPIC:INDEX:SEGMENT:WRITER:FROM:TO  moves the replica on FROM to TO
/// floe.force.seal  TOPIC:INDEX:REASON
/// floe.give.up     TOPIC:INDEX:NODE,…:REASON
/// floe.unassign    TOPIC:INDEX,… or TOPIC:*
/// floe.finalize.upgrade  LEVEL
/// ```
public sealed interface NodeOperation {
  /// The configs that carry operations.
  Set<String> CONFIGS =
      Set.of(
          AdminConfigs.VERIFY,
          AdminConfigs.MOVES,
          AdminConfigs.FORCE_SEAL,
          AdminConfigs.GIVE_UP,
          AdminConfigs.UNASSIGN,
          AdminConfigs.FINALIZE_UPGRADE);

  /// The name of the config that carries this operation.
  String config();

  /// The value to append to that config.
  String encode();

  /// Verifies the sealed replicas of the node.
  ///
  /// @param token 1 to 36 letters, digits and `-`
  /// @param topic null for all topics
  record Verify(String token, @Nullable String topic) implements NodeOperation {
    private static final String ALL_TOPICS = "*";
    private static final Pattern FORM = Pattern.compile("([A-Za-z0-9-]{1,36}):([^:]+)");

    @Override
    public String config() {
      return AdminConfigs.VERIFY;
    }

    @Override
    public String encode() {
      return token + ":" + (topic == null ? ALL_TOPICS : topic);
    }

    private static Verify decode(String value) {
      Matcher form =
          match(FORM, value, AdminConfigs.VERIFY + "=" + value, "TOKEN:TOPIC or TOKEN:*");
      return new Verify(form.group(1), form.group(2).equals(ALL_TOPICS) ? null : form.group(2));
    }
  }

  /// Rolls an open segment that the node writes.
  ///
  /// @param writer the node that is to write the next segment
  /// @param from null, like `to`, if only the leader moves
  record Move(
      PartitionName partition,
      SegmentId segment,
      NodeId writer,
      @Nullable NodeId from,
      @Nullable NodeId to)
      implements NodeOperation {
    private static final Pattern FORM =
        Pattern.compile("([^:]+):(\\d{1,9}):(\\d{1,18}):(\\d{1,9})(?::(\\d{1,9}):(\\d{1,9}))?");

    @Override
    public String config() {
      return AdminConfigs.MOVES;
    }

    @Override
    public String encode() {
      return prefix(partition)
          + segment
          + ":"
          + writer
          + (from == null ? "" : ":" + from + ":" + to);
    }

    private static Move decode(String value) {
      Matcher form =
          match(
              FORM,
              value,
              AdminConfigs.MOVES + "=" + value,
              "TOPIC:INDEX:SEGMENT:WRITER[:FROM:TO]");
      boolean isOfReplica = form.group(5) != null;
      return new Move(
          partitionOf(form),
          ReportCodec.segment(form.group(3)),
          ReportCodec.node(form.group(4)),
          isOfReplica ? ReportCodec.node(form.group(5)) : null,
          isOfReplica ? ReportCodec.node(form.group(6)) : null);
    }
  }

  /// Seals a segment without its recovery quorum.
  record ForceSeal(PartitionName partition, String reason) implements NodeOperation {
    private static final Pattern FORM = Pattern.compile("([^:]+):(\\d{1,9}):(.+)", Pattern.DOTALL);

    @Override
    public String config() {
      return AdminConfigs.FORCE_SEAL;
    }

    @Override
    public String encode() {
      return prefix(partition) + reason;
    }

    private static ForceSeal decode(String value) {
      Matcher form = match(FORM, value, AdminConfigs.FORCE_SEAL, "TOPIC:INDEX:REASON");
      return new ForceSeal(partitionOf(form), form.group(3));
    }
  }

  /// Removes the sealed segments that only lost nodes or stores had.
  record GiveUp(PartitionName partition, List<NodeId> lost, String reason)
      implements NodeOperation {
    private static final Pattern FORM =
        Pattern.compile("([^:]+):(\\d{1,9}):((?:\\d{1,9}(?:,\\d{1,9})*+)?):(.+)", Pattern.DOTALL);

    public GiveUp {
      lost = List.copyOf(lost);
    }

    @Override
    public String config() {
      return AdminConfigs.GIVE_UP;
    }

    @Override
    public String encode() {
      return prefix(partition) + ReportCodec.list(lost) + ":" + reason;
    }

    private static GiveUp decode(String value) {
      Matcher form = match(FORM, value, AdminConfigs.GIVE_UP, "TOPIC:INDEX:NODE,…:REASON");
      return new GiveUp(
          partitionOf(form), ReportCodec.items(form.group(3), ReportCodec::node), form.group(4));
    }
  }

  /// Raises the cluster's feature level.
  record FinalizeUpgrade(int level) implements NodeOperation {
    private static final Pattern FORM = Pattern.compile("\\d{1,4}");

    @Override
    public String config() {
      return AdminConfigs.FINALIZE_UPGRADE;
    }

    @Override
    public String encode() {
      return Integer.toString(level);
    }

    private static FinalizeUpgrade decode(String value) {
      Matcher form =
          match(FORM, value, AdminConfigs.FINALIZE_UPGRADE + "=" + value, "a feature level");
      return new FinalizeUpgrade(Integer.parseInt(form.group()));
    }
  }

  /// Returns partitions to automatic placement.
  ///
  /// @param partitions empty for all of the topic
  record Unassign(String topic, List<Integer> partitions) implements NodeOperation {
    private static final String ALL = "*";
    private static final Pattern FORM = Pattern.compile("([^:]+):(\\*|\\d{1,9}(?:,\\d{1,9})*+)");

    public Unassign {
      partitions = List.copyOf(partitions);
    }

    @Override
    public String config() {
      return AdminConfigs.UNASSIGN;
    }

    @Override
    public String encode() {
      return topic + ":" + (partitions.isEmpty() ? ALL : ReportCodec.list(partitions));
    }

    private static Unassign decode(String value) {
      Matcher form = match(FORM, value, AdminConfigs.UNASSIGN, "TOPIC:INDEX,… or TOPIC:*");
      String list = form.group(2);
      return new Unassign(
          form.group(1), list.equals(ALL) ? List.of() : ReportCodec.items(list, Integer::valueOf));
    }
  }

  /// Decodes the value of one of the [#CONFIGS].
  ///
  /// Errors: `IllegalArgumentException`, whose message names the expected form.
  static NodeOperation decode(String config, String value) {
    return switch (config) {
      case AdminConfigs.VERIFY -> Verify.decode(value);
      case AdminConfigs.MOVES -> Move.decode(value);
      case AdminConfigs.FORCE_SEAL -> ForceSeal.decode(value);
      case AdminConfigs.GIVE_UP -> GiveUp.decode(value);
      case AdminConfigs.FINALIZE_UPGRADE -> FinalizeUpgrade.decode(value);
      case AdminConfigs.UNASSIGN -> Unassign.decode(value);
      default -> throw new IllegalArgumentException(config + " is not an admin operation");
    };
  }

  private static Matcher match(Pattern pattern, String value, String subject, String expected) {
    Matcher form = pattern.matcher(value);
    if (!form.matches()) {
      throw new IllegalArgumentException(subject + " is not " + expected);
    }
    return form;
  }

  private static String prefix(PartitionName partition) {
    return partition.topic() + ":" + partition.index() + ":";
  }

  private static PartitionName partitionOf(Matcher form) {
    return new PartitionName(form.group(1), Integer.parseInt(form.group(2)));
  }
}
