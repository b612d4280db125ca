package io.floe.api.admin;

/// The names under which admin operations travel as Kafka configs.
public final class AdminConfigs {
  public static final String DRAINING_NODES = "floe.draining.nodes";

  /// What is wrong and what is safe to do.
  public static final String DOCTOR = "floe:doctor";

  /// Which leaders and copies would move to make the cluster even.
  public static final String REBALANCE = "floe:rebalance";

  /// What begins the name under which a topic's segments are shown.
  public static final String SEGMENTS_OF = "floe:segments:";

  /// The config that each of these has, or its first part.
  public static final String VALUE = "value";

  public static final String VERIFY = "floe.verify";

  public static final String VERIFY_REPORT = "floe.verify.report";

  public static final String MOVES = "floe.moves";

  public static final String FORCE_SEAL = "floe.force.seal";

  public static final String GIVE_UP = "floe.give.up";

  /// In the place of a topic: all of them.
  public static final String ALL_TOPICS = "*";

  /// How many copies each partition is to have. There may be fewer: as many as there are nodes. The
  /// only one that can be set; it has no default to go back to.
  public static final String REPLICAS_WISHED = "floe.replicas.wished";

  /// Segments with acknowledged records that cannot be read, separated by `;`.
  public static final String DAMAGED_SEGMENTS = "floe.damaged.segments";

  private AdminConfigs() {}

  /// The name of a part, counted from 0.
  public static String part(int index) {
    return index == 0 ? VALUE : VALUE + "." + index;
  }
}
