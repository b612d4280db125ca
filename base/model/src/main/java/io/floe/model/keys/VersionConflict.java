package io.floe.model.keys;

/// Why a batch of a versioned topic was refused.
///
/// @param recordIndex the first record of the batch that does not follow its key's last version
/// @param expected the version that it would follow
/// @param last the key's last committed version; 0 for a new key
public record VersionConflict(int recordIndex, long expected, long last) {
  public String message() {
    return "version conflict: the record at index %d follows version %d, but %s"
        .formatted(
            recordIndex,
            expected,
            last == 0 ? "its key has no version yet" : "its key is at version " + last);
  }
}
