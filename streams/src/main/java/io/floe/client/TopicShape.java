package io.floe.client;

import io.floe.model.TopicId;

/// A topic as the stages need to know it.
record TopicShape(String name, TopicId id, int partitions) {}
