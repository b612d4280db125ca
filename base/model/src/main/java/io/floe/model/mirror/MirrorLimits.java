package io.floe.model.mirror;

/// Bounds of mirrors. The metadata state machine applies them, so they belong to a feature level.
public final class MirrorLimits {
  public static final int MIRRORS_MAX = 100;

  /// Of all mirrors together, including promoted topics.
  public static final int TOPICS_MAX = 5_000;

  /// Characters of a mirror's name, and of a profile's.
  public static final int NAME_LENGTH_MAX = 64;

  /// Characters of a pattern, and of the source's addresses.
  public static final int TEXT_LENGTH_MAX = 8_192;

  /// Characters of the reason why a topic has failed.
  public static final int REASON_LENGTH_MAX = 1_024;

  public static final long RATE_BYTES_MIN = 1 << 10;

  /// Partitions of one change of epochs or log starts.
  public static final int ITEMS_MAX = 1_000;

  /// The offsets of one batch and, apart from its last batch, of one segment. Forced seals assume
  /// that an open segment spans fewer than 2³² offsets.
  public static final int SPAN_MAX = 1 << 30;

  /// From feature level 11, the log jumps over a range without records of at least this width.
  public static final long JUMP_MIN = 1L << 31;

  /// The widest range without records that a mirror covers with empty batches, where the log cannot
  /// jump. It takes 4,096 segments.
  public static final long GAP_MAX = 1L << 42;

  /// A new mirror skips this many producer ids, and at most twice as many.
  public static final long PRODUCER_JUMP_MIN = 1L << 40;

  private MirrorLimits() {}
}
