package io.floe.model.keys;

/// Decides what a version conflict means to a client that may have sent its batch more than once.
///
/// After an attempt with an unknown outcome, the conflict may be with the client's own batch, and
/// that attempt may even be still on its way. A key's versions only rise, so a batch whose
/// predecessor has been passed can never be stored again.
///
/// Thread-safety: none. Source: invariant K3 in `docs/internals/keys.md`.
public final class AppendAttempts {
  /// What the client knows.
  public enum Verdict {
    STORED,
    /// The batch is not stored, and never will be.
    CONFLICT,
    UNKNOWN,
    /// Read the first record of the conflicting key above the expected version, and call
    /// [#readBack].
    READ_BACK
  }

  private boolean isInDoubt;

  /// Notes that an attempt has ended with an unknown outcome.
  public void outcomeUnknown() {
    isInDoubt = true;
  }

  /// Whether an earlier attempt may have stored the batch.
  public boolean isInDoubt() {
    return isInDoubt;
  }

  public Verdict conflict(VersionConflict conflict) {
    if (!isInDoubt) {
      return Verdict.CONFLICT;
    }
    return conflict.last() > conflict.expected() ? Verdict.READ_BACK : Verdict.UNKNOWN;
  }

  /// Judges the record that was read back. Compaction may have removed the ones before it.
  ///
  /// @param isOwn whether it has this append's id
  /// @param previous the version that it follows
  public static Verdict readBack(VersionConflict conflict, boolean isOwn, long previous) {
    if (isOwn) {
      return Verdict.STORED;
    }
    return previous <= conflict.expected() ? Verdict.CONFLICT : Verdict.UNKNOWN;
  }
}
