package io.floe.consensus.replication.core;

import io.floe.model.keys.KeyDigest;
import java.util.List;

/// What a batch says about the versions of its keys, and what the key index knows about them.
///
/// @param keys each key once, in the order of their first records
/// @param asOf the offset below which the index had every record when it was asked
public record VersionClaim(List<Key> keys, long asOf) {
  /// One key of the batch.
  ///
  /// @param recordIndex of its first record
  /// @param previous the version that its first record follows
  /// @param version of its last record
  /// @param indexed its last version in the index; 0 if it has none
  public record Key(KeyDigest digest, int recordIndex, long previous, long version, long indexed) {}
}
