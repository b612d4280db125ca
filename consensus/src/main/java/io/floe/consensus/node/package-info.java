/// The pure cores of a node as a whole: startup, liveness, seal coordination and replica routing.
@NullMarked
package io.floe.consensus.node;

import org.jspecify.annotations.NullMarked;
