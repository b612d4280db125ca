package io.floe.api.log;

import org.jspecify.annotations.Nullable;

/// The key index of one partition on one node.
///
/// @param lagOffsets the committed offsets that it has yet to index
/// @param behindMillis for how long it has not reached the end of the log
/// @param isCopying whether another node answers for the older offsets
/// @param conflicts the batches that this node has refused for their versions since it opened the
///   index
/// @param problem why it cannot advance or merge, or null
public record KeyIndexStatus(
    long lagOffsets,
    long behindMillis,
    int runs,
    long diskBytes,
    boolean isCopying,
    long conflicts,
    @Nullable String problem) {}
