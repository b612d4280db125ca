/// The group coordinator: Kafka's own, on partitions of this log.
@NullMarked
package io.floe.gateway.group;

import org.jspecify.annotations.NullMarked;
