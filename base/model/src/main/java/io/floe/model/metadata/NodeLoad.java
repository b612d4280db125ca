package io.floe.model.metadata;

/// What a node has to do, counted over all partitions.
///
/// @param leaders partitions whose last segment it writes
/// @param openCopies segments that are not sealed and of which one of its stores is a replica
/// @param sealedCopies sealed segments of which one of its stores, of whatever incarnation, is a
///   final replica
public record NodeLoad(int leaders, int openCopies, int sealedCopies) {
  public static final NodeLoad NONE = new NodeLoad(0, 0, 0);
}
