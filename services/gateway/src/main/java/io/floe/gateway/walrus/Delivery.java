package io.floe.gateway.walrus;

import io.floe.model.TopicId;

/// A record that was handed out.
///
/// @param moves how often the topic's cursor had been moved by then: a receipt from before the last
///   move counts for nothing, since the record is to go out again
record Delivery(TopicId topic, long offset, long moves) {}
