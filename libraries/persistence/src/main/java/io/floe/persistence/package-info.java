/// Pekko Persistence plugins that keep events and snapshots in versioned topics of a Floe cluster.
@NullMarked
package io.floe.persistence;

import org.jspecify.annotations.NullMarked;
