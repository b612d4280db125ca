/// Kafka's requests of share groups (KIP-932).
@NullMarked
package io.floe.gateway.kafka.share;

import org.jspecify.annotations.NullMarked;
