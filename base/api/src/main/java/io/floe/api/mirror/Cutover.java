package io.floe.api.mirror;

import java.util.List;

/// The result of a promotion or a failover.
///
/// @param promoted whether the topics now take writes
/// @param topics as they were last known before it
/// @param obstacles what a promotion waits for
/// @param retriable whether the obstacles may pass without a command on this cluster
/// @param notCopied as in [MirrorStatus]
/// @param clampedGroups groups that will read records again, or continue after lost ones
public record Cutover(
    boolean promoted,
    List<MirrorStatus.Topic> topics,
    List<String> obstacles,
    boolean retriable,
    List<String> notCopied,
    List<String> clampedGroups) {}
