/// Floe as Pekko Streams: sources that read topics, flows and sinks that write them. Shaped like
/// Pekko Connectors Kafka, so that its users feel at home.
///
/// Every public type here is offered API. The implementation is package-private.
@NullMarked
package io.floe.client;

import org.jspecify.annotations.NullMarked;
