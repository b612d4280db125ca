/// Frees the clients that wait for a node which was lost without closing its connections.
@NullMarked
package io.floe.gateway.kafka.silence;

import org.jspecify.annotations.NullMarked;
