/// What all Kafka request handlers share: calls, error codes and the topology.
@NullMarked
package io.floe.gateway.kafka.protocol;

import org.jspecify.annotations.NullMarked;
