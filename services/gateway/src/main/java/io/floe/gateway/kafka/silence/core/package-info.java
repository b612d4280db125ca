/// Decides when a node counts as silently lost, and what each client connection is told about it.
@NullMarked
package io.floe.gateway.kafka.silence.core;

import org.jspecify.annotations.NullMarked;
