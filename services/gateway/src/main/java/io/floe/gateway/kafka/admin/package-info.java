/// Handlers of metadata and admin requests.
@NullMarked
package io.floe.gateway.kafka.admin;

import org.jspecify.annotations.NullMarked;
