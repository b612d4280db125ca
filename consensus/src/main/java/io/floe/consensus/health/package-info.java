/// Diagnoses a cluster from its metadata and the status of its nodes.
@NullMarked
package io.floe.consensus.health;

import org.jspecify.annotations.NullMarked;
