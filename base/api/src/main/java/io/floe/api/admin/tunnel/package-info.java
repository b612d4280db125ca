/// The names and text formats of the admin operations that travel as Kafka configs.
@NullMarked
package io.floe.api.admin.tunnel;

import org.jspecify.annotations.NullMarked;
