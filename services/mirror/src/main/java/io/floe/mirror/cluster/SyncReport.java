package io.floe.mirror.cluster;

import java.util.List;
import java.util.Map;

/// What the metadata leader found in its last pass over a source.
///
/// @param settingsNotCopied by topic
/// @param writtenAtSource promoted topics to which somebody still writes at the source
public record SyncReport(
    List<String> problems,
    List<String> notCopied,
    List<String> clampedGroups,
    Map<String, List<String>> settingsNotCopied,
    List<String> writtenAtSource) {

  public static final SyncReport EMPTY =
      new SyncReport(List.of(), List.of(), List.of(), Map.of(), List.of());

  /// While no node has finished a pass, as after a change of the metadata leader.
  static final SyncReport UNKNOWN =
      EMPTY.failed("the source's topics, settings, group offsets and ACLs are not checked yet");

  /// What is known stays, since it matters most when the source is gone.
  public SyncReport failed(String problem) {
    return new SyncReport(
        List.of(problem), notCopied, clampedGroups, settingsNotCopied, writtenAtSource);
  }
}
