package io.floe.client.internal.connection;

import io.floe.model.TopicId;

/// The topic metadata that the stages need.
public record TopicInfo(String name, TopicId id, int partitions) {}
