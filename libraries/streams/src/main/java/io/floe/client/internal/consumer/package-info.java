/// The stream stages that read partitions.
@NullMarked
package io.floe.client.internal.consumer;

import org.jspecify.annotations.NullMarked;
