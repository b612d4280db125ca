/// Handlers of consumer group requests.
@NullMarked
package io.floe.gateway.kafka.group;

import org.jspecify.annotations.NullMarked;
