/// The cores of replication through the object store: which batches are uploaded together, in which
/// order they are appended, and which frames carry only their headers.
///
/// Source: `docs/internals/transit.md`.
@NullMarked
package io.floe.consensus.transit;

import org.jspecify.annotations.NullMarked;
