package io.floe.api.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mirror's settings and progress. A lag is null while it is unknown for some partition.
///
/// @param state `mirroring`, `paused`, `failed` if any topic has, or `promoted` if all are
/// @param lagRecords offsets that the source had at the last contact, and the copy lacks. They
///   include those behind an open transaction, and not the gap of a restored source
/// @param lagSeconds the time since the copy last had everything that the source was known to have
/// @param contactAgeSeconds the time since the source last answered, for the slowest partition
/// @param problems what keeps the mirror from copying now
/// @param notCopied topics, groups and ACLs that are left out, each with the reason
/// @param clampedGroups groups whose offset at the source was beyond the copy at the last check
public record MirrorStatus(
    String name,
    String state,
    String source,
    @Nullable String sourceProfile,
    String sourceClusterId,
    String topics,
    @Nullable String exclude,
    String groups,
    boolean acls,
    long rateBytes,
    @Nullable Long lagRecords,
    @Nullable Double lagSeconds,
    @Nullable Double contactAgeSeconds,
    List<String> problems,
    List<String> notCopied,
    List<String> clampedGroups,
    List<Topic> mirrorTopics) {

  /// One topic of the mirror.
  ///
  /// @param problems why it has failed or waits, and offsets that it lacks
  /// @param notCopied settings that Floe refuses or ignores
  public record Topic(
      String name,
      String state,
      int partitions,
      @Nullable Long lagRecords,
      @Nullable Double lagSeconds,
      @Nullable Double contactAgeSeconds,
      List<String> problems,
      List<String> notCopied) {}
}
