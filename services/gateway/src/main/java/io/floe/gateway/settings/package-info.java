/// The settings of the Kafka listener.
@NullMarked
package io.floe.gateway.settings;

import org.jspecify.annotations.NullMarked;
