/// Handlers of fetch and offset requests.
@NullMarked
package io.floe.gateway.kafka.fetch;

import org.jspecify.annotations.NullMarked;
