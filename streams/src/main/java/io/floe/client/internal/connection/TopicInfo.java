package io.floe.client.internal.connection;

import io.floe.model.TopicId;

/// A topic as the stages need to know it.
public record TopicInfo(String name, TopicId id, int partitions) {}
