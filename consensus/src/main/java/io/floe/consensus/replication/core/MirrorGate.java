package io.floe.consensus.replication.core;

import io.floe.model.batch.BatchKind;

/// Decides who may append to a partition: its mirror until the promotion, and clients afterwards.
///
/// The writer asks just before it assigns offsets. A topic never becomes mirrored again, and a
/// later writer has later metadata, so no mirrored append follows a client's (M3).
public final class MirrorGate {
  /// The expected offset of an append that does not come from a mirror.
  public static final long FROM_CLIENT = -1;

  private MirrorGate() {}

  /// What the writer does with an append.
  public enum Verdict {
    ADMIT,
    REFUSE_CLIENT,
    /// The log does not end where the batch begins, or the topic was promoted.
    REFUSE_COPY,
    /// The marker is acknowledged and not written, since its transaction has no record here.
    SKIP_MARKER
  }

  /// The rules that the simulator replaces to plant a bug. No ordinary append consults them.
  public interface Rules {
    Rules SAFE = new Rules() {};

    /// A copy that follows a lost one would get other offsets than at its source.
    default boolean continuesLog(long endOffset, long expectedOffset) {
      return expectedOffset == endOffset;
    }

    default boolean refusesClients() {
      return true;
    }
  }

  public static Verdict judge(
      boolean isMirrored, long endOffset, long expectedOffset, BatchKind kind) {
    return judge(isMirrored, endOffset, expectedOffset, kind, Rules.SAFE);
  }

  public static Verdict judge(
      boolean isMirrored, long endOffset, long expectedOffset, BatchKind kind, Rules rules) {
    if (expectedOffset != FROM_CLIENT) {
      return isMirrored && rules.continuesLog(endOffset, expectedOffset)
          ? Verdict.ADMIT
          : Verdict.REFUSE_COPY;
    }
    if (!isMirrored || !rules.refusesClients()) {
      return Verdict.ADMIT;
    }
    return kind.isMarker() ? Verdict.SKIP_MARKER : Verdict.REFUSE_CLIENT;
  }
}
