/// The delivery of scheduled records: which are pending, which are due, and how that is stored.
///
/// The invariants are in `docs/internals/schedules.md`.
@NullMarked
package io.floe.consensus.schedule;

import org.jspecify.annotations.NullMarked;
