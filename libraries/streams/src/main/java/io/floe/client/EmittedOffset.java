package io.floe.client;

/// A record that a transactional source has emitted.
///
/// @param epoch the leader epoch of its batch
/// @param sequence rises with each record of the source, even if a truncation makes offsets repeat
record EmittedOffset(
    TransactionalOffsets source, OwnedPartition partition, long offset, int epoch, long sequence) {
  @Override
  public String toString() {
    return partition.name + " at offset " + offset;
  }
}
