package io.floe.api.mirror;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a mirror copies from its source as that is now.
///
/// @param acls how many it copies; null without ACLs
public record MirrorPlan(
    boolean dryRun,
    String sourceClusterId,
    List<Topic> topics,
    List<String> groups,
    @Nullable Integer acls,
    List<String> warnings) {

  /// A matching topic of the source.
  ///
  /// @param offsets between the log starts and the ends, without the gaps of a restored source. It
  ///   is at least the number of records
  /// @param sizeBytes of one replica; null if the source does not tell, as for a tiered topic
  /// @param problem why it cannot be mirrored, or null
  /// @param notCopied settings that Floe refuses or ignores, each with the reason
  public record Topic(
      String name,
      int partitions,
      long offsets,
      @Nullable Long sizeBytes,
      @Nullable String problem,
      List<String> notCopied) {}
}
