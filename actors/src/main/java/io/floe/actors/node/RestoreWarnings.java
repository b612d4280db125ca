package io.floe.actors.node;

import io.floe.consensus.tiering.RestorePoint;
import io.floe.model.ObjectKey;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/// What a restore lacks and what it has not checked, in sentences for its report.
final class RestoreWarnings {
  private static final int NAMES_MAX = 20;

  private RestoreWarnings() {}

  /// @param state the metadata of the new cluster
  /// @param damage the keys of missing and corrupt objects
  static List<String> of(
      RestorePoint point, MetadataState state, List<String> damage, boolean hasMarker) {
    List<String> warnings = new ArrayList<>();
    warnings.add(
        "Records, group offsets, topics, settings, users and ACLs that changed after "
            + RestoreSource.takenAt(point)
            + " may be lost or as they were before. Transactions that were open then count as aborted, or are whole in some partitions only.");
    addIfAny(
        warnings, "These partitions also lack earlier records or group offsets", point.behind());
    addIfAny(
        warnings,
        "These topics have remote.log.copy.disable=true, so they also lack all records that were not uploaded before that was set",
        names(state, topic -> topic.isTiered() && !topic.isUploading()));
    addIfAny(
        warnings,
        "These topics are not tiered, and start empty",
        names(state, topic -> !topic.isInternal() && !topic.isTiered()));
    if (point.extension() == null && state.topic(TopicId.SHARE_GROUP_STATE) != null) {
      warnings.add(
          "This point was written below feature level 11, and lacks the progress of share groups. Run 'floe group reset --share' before their workers start, or they skip the backlog.");
    }
    addIfAny(
        warnings, "These objects are missing or corrupt, so their records cannot be read", damage);
    if (!hasMarker) {
      warnings.add(
          "The store has lost the marker object "
              + ObjectKey.marker(point.clusterId())
              + ", perhaps to a rule that expires objects and will delete segments too. Remove the cause, and put the marker back with any text in it: until then, a missing object looks like an outage of the store.");
    }
    if (state.topics().stream().anyMatch(TopicRecord::isTiered)) {
      warnings.add(
          "The objects of segments were checked only by name and size. 'floe tiering verify --deep' on the restored cluster reads them.");
    }
    if (!state.schemas().subjects().isEmpty()) {
      warnings.add(
          "Schemas that were registered later are lost. The next schema id is "
              + state.schemas().nextId()
              + ", so that theirs are not reused.");
    }
    if (!state.mirrors().mirrors().isEmpty()) {
      warnings.add(
          "The mirrors are paused, and their topics have failed, because the offsets jump. Fail each topic over, or delete it to copy it again.");
    }
    warnings.add(
        "Until more nodes join, new records are acknowledged with 1 replica, whatever min.insync.replicas says.");
    return warnings;
  }

  private static List<String> names(MetadataState state, Predicate<TopicRecord> matches) {
    return state.topics().stream().filter(matches).map(TopicRecord::name).toList();
  }

  private static void addIfAny(List<String> warnings, String what, List<String> names) {
    int more = names.size() - NAMES_MAX;
    if (!names.isEmpty()) {
      warnings.add(
          what
              + ": "
              + String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX)))
              + (more > 0 ? " and " + more + " more." : "."));
    }
  }
}
