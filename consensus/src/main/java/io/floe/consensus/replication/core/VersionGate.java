package io.floe.consensus.replication.core;

import io.floe.model.keys.KeyDigest;
import io.floe.model.keys.VersionConflict;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// Admits a batch of a versioned topic only if each of its keys is at the version that the batch
/// expects.
///
/// The writer must not read the disk, so each batch brings what the key index knew as of some
/// offset. The gate remembers the versions that the writer has assigned from another offset on,
/// `covered`. If the two ranges meet, they give each key's last version.
///
/// The gate forgets what the index has reached. Its size is thus the index's lag, which the lookups
/// bound.
///
/// Thread-safety: none. Source: invariant K1 in `docs/internals/keys.md`.
final class VersionGate {
  /// @param endOffset of the batch that has the version
  private record Assigned(long version, long endOffset) {}

  /// In the order of their offsets.
  private final SequencedMap<KeyDigest, Assigned> recent = new LinkedHashMap<>();

  private long covered;

  VersionGate(long baseOffset) {
    covered = baseOffset;
  }

  /// Whether a record may be missing from both the lookup and this gate.
  boolean isStale(VersionClaim claim) {
    return claim.asOf() < covered;
  }

  /// The first key that is at another version, or null. The claim must not be stale.
  @Nullable VersionConflict conflict(VersionClaim claim) {
    for (VersionClaim.Key key : claim.keys()) {
      Assigned own = recent.get(key.digest());
      long last = own == null ? key.indexed() : own.version();
      if (last != key.previous()) {
        return new VersionConflict(key.recordIndex(), key.previous(), last);
      }
    }
    return null;
  }

  /// Whether all versions of the claim's keys are committed. Any other may yet be lost.
  boolean isCommitted(VersionClaim claim, long highWatermark) {
    for (VersionClaim.Key key : claim.keys()) {
      Assigned own = recent.get(key.digest());
      if (own != null && own.endOffset() > highWatermark) {
        return false;
      }
    }
    return true;
  }

  /// Notes that a batch has got the offsets up to `endOffset`.
  ///
  /// @param claim null if its versions are unknown, as those of a mirror's batch are
  void assigned(@Nullable VersionClaim claim, long endOffset) {
    if (claim == null) {
      covered = endOffset;
      recent.clear();
      return;
    }
    while (!recent.isEmpty() && recent.firstEntry().getValue().endOffset() <= claim.asOf()) {
      covered = recent.pollFirstEntry().getValue().endOffset();
    }
    for (VersionClaim.Key key : claim.keys()) {
      recent.putLast(key.digest(), new Assigned(key.version(), endOffset));
    }
  }
}
