/// Which rights each Kafka request needs. [io.floe.api.security.Access] decides who has them.
@NullMarked
package io.floe.gateway.kafka.access;

import org.jspecify.annotations.NullMarked;
