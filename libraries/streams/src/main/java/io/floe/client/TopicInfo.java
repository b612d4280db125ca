package io.floe.client;

import io.floe.model.TopicId;

/// The topic metadata that the stages need.
record TopicInfo(String name, TopicId id, int partitions) {}
