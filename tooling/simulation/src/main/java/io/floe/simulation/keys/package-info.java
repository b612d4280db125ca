/// Clients that race on the keys of a versioned partition, against the real writer's core.
@NullMarked
package io.floe.simulation.keys;

import org.jspecify.annotations.NullMarked;
