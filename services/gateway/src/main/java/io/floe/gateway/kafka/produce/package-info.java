/// Handlers of produce requests.
@NullMarked
package io.floe.gateway.kafka.produce;

import org.jspecify.annotations.NullMarked;
