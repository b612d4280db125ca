package io.floe.api.admin.tunnel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The names under which admin operations travel as Kafka configs. The set is closed: a new
/// operation is a route, which the command line reaches through [FloeRoute].
public final class AdminConfigs {
  /// A list config of the broker without a name, which Kafka uses for cluster-wide defaults.
  public static final String DRAINING_NODES = "floe.draining.nodes";

  /// Reports are described as topics with this prefix. No real topic has a colon in its name.
  public static final String REPORT_PREFIX = "floe:";

  public static final String DOCTOR = "floe:doctor";
  public static final String REBALANCE = "floe:rebalance";
  public static final String BACKUP = "floe:backup";

  /// Followed by the name of a topic.
  public static final String SEGMENTS_OF = "floe:segments:";

  /// Like [#SEGMENTS_OF], but marks rewritten segments, which older clients could not read.
  public static final String CHAIN_OF = "floe:chain:";

  /// Followed by the name of a topic. Describing it gives the state of the topic's compaction.
  public static final String COMPACTION_OF = "floe:compaction:";

  /// The config of [#COMPACTION_OF] to which a request for a pass is appended.
  public static final String START = "start";

  /// Followed by a node id, this names a broker whose only configs are that node's upgrade report.
  /// Kafka's client reads the name as a number and asks that node. A report that is described as a
  /// topic goes to any node, which during an upgrade may be one that lacks it.
  public static final String UPGRADE_STATUS_OF = "+";

  /// Followed by the name of a topic.
  public static final String ASSIGNMENT_OF = "floe:assignment:";

  // Configs of one broker.
  public static final String VERIFY = "floe.verify";
  public static final String VERIFY_REPORT = "floe.verify.report";
  public static final String MOVES = "floe.moves";
  public static final String FORCE_SEAL = "floe.force.seal";
  public static final String GIVE_UP = "floe.give.up";
  public static final String UNASSIGN = "floe.unassign";
  public static final String FINALIZE_UPGRADE = "floe.finalize.upgrade";

  /// The replication factor of a topic, before it is lowered to the number of nodes. It can be set,
  /// and has no default to restore.
  public static final String REPLICATION_FACTOR = "floe.replication.factor";

  /// The older name of [#REPLICATION_FACTOR], which nodes of every version accept.
  public static final String REPLICAS_WISHED = "floe.replicas.wished";

  /// A read-only config of a topic: the segments with acknowledged records that cannot be read.
  public static final String DAMAGED_SEGMENTS = "floe.damaged.segments";

  /// A string of Kafka's protocol has at most 32,767 bytes, and a `char` takes at most three.
  private static final int PART_LENGTH = 10_000;

  private AdminConfigs() {}

  /// Splits a report into the configs `value`, `value.1`, `value.2` and so on, in that order.
  public static Map<String, String> split(String report) {
    Map<String, String> parts = new LinkedHashMap<>();
    int from = 0;
    do {
      int to = Math.min(report.length(), from + PART_LENGTH);
      if (to < report.length() && Character.isHighSurrogate(report.charAt(to - 1))) {
        to--;
      }
      parts.put(part(parts.size()), report.substring(from, to));
      from = to;
    } while (from < report.length());
    return parts;
  }

  /// Reverses [#split]. Returns null if the configs hold no report.
  public static @Nullable String join(Map<String, String> configs) {
    List<String> parts = new ArrayList<>();
    while (configs.containsKey(part(parts.size()))) {
      parts.add(configs.get(part(parts.size())));
    }
    return parts.isEmpty() ? null : String.join("", parts);
  }

  private static String part(int index) {
    return index == 0 ? "value" : "value." + index;
  }
}
