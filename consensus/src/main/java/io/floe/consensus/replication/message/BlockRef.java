package io.floe.consensus.replication.message;

import io.floe.model.NodeId;
import io.floe.model.ObjectKey;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;

/// The place of a block: the range of a parcel that has the batch bodies for one set of followers.
///
/// @param origin the node that uploaded the parcel
/// @param parcel its number in that node's process
/// @param sweep the cluster's sweep number at the upload
/// @param nonce random, so that no key is used twice
/// @param crc the CRC32C of the block
public record BlockRef(
    NodeId origin, long parcel, long sweep, long nonce, int position, int sizeBytes, int crc) {

  public BlockRef {
    if (parcel < 1 || sweep < 0 || position < 0 || sizeBytes < 1) {
      throw new IllegalArgumentException(
          "parcel %s of sweep %s has no block of %s bytes at %s"
              .formatted(parcel, sweep, sizeBytes, position));
    }
  }

  /// No restore point lists such a key, so a sweep deletes it.
  public ObjectKey key(String clusterId) {
    return new ObjectKey(
        clusterId,
        new PartitionId(TopicId.PARCELS, origin.value()),
        new SegmentId(parcel),
        sweep,
        nonce);
  }
}
