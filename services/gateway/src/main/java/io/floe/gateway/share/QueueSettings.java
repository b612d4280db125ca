package io.floe.gateway.share;

/// The node's settings for share partitions.
///
/// @param deadLetterPrefix of the topics that may take dead letters
/// @param createsDeadLetterTopics whether a missing one is created
/// @param replicationFactor of such a topic
public record QueueSettings(
    int sessionsMax,
    String deadLetterPrefix,
    boolean createsDeadLetterTopics,
    int replicationFactor) {}
