package io.floe.actors.transit;

import io.floe.consensus.replication.message.BlockRef;
import io.floe.consensus.transit.Route;
import org.jspecify.annotations.Nullable;

/// How a batch is to reach the followers in other racks.
///
/// @param block set with [Route#STORE] alone
/// @param position of the batch's body in the block
public record Passage(Route route, @Nullable BlockRef block, int position) {
  /// Of a batch that has not been in a parcel, such as a marker.
  public static final Passage DIRECT = new Passage(Route.SMALL, null, 0);
}
