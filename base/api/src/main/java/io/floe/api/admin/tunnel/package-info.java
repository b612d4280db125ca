/// How admin operations travel on the Kafka listener: as a private request that calls a route, or,
/// for a fixed set of older operations, as configs with text formats.
@NullMarked
package io.floe.api.admin.tunnel;

import org.jspecify.annotations.NullMarked;
