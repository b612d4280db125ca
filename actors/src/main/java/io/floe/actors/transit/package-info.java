/// Replication through the object store: the buffers, requests and metrics around the cores of
/// `io.floe.consensus.transit`.
///
/// Source: `docs/internals/transit.md`.
@NullMarked
package io.floe.actors.transit;

import org.jspecify.annotations.NullMarked;
