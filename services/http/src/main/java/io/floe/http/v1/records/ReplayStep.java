package io.floe.http.v1.records;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one request of a replay has done, or would do in a dry run.
///
/// @param problems the first of the letters that were skipped
/// @param cursor continues the replay; null at its end
public record ReplayStep(
    boolean dryRun,
    List<Target> targets,
    long alreadyReplayed,
    long skipped,
    List<SkippedLetter> problems,
    long scannedRecords,
    @Nullable String cursor) {
  /// A topic that gets records. If it is compacted, they replace newer records with their keys.
  public record Target(String topic, long records, boolean compacted) {
    public Target plus(Target other) {
      return new Target(topic, records + other.records, compacted);
    }
  }

  /// A letter that cannot be replayed.
  public record SkippedLetter(int partition, long offset, String reason) {}
}
