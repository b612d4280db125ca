package io.floe.api.admin;

import io.floe.api.Caller;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorTopic;
import org.jspecify.annotations.Nullable;

/// The outcome of deleting the records below an offset.
public sealed interface TrimResult {

  /// The log begins at or behind the offset, everywhere and for good.
  record Trimmed(long logStartOffset) implements TrimResult {}

  /// The offset is above the high watermark, or none.
  record OutOfRange(long highWatermark) implements TrimResult {}

  /// This node does not write the partition now: look up the metadata again.
  record NotWriter() implements TrimResult {}

  /// The topic is internal or mirrored, or its `cleanup.policy` does not allow deletion.
  record NotAllowed(String message) implements TrimResult {
    /// Why this caller may not delete records of the topic, or null if it may.
    public static @Nullable NotAllowed check(
        Caller caller, MetadataState state, TopicRecord topic) {
      MirrorTopic mirrored = state.mirrors().mirrored(topic.id());
      if (mirrored != null) {
        return new NotAllowed(mirrored.refusal("have records deleted"));
      }
      if (topic.isInternal()) {
        // The cleanup policy does not bind the node, which knows what its own topics still need.
        return caller.equals(Caller.NODE)
            ? null
            : new NotAllowed("topic " + topic.name() + " is internal");
      }
      if (KeyConfigs.isVersioned(topic)) {
        return new NotAllowed(
            "topic "
                + topic.name()
                + " is versioned, and a key that lost its records would start again at version 1");
      }
      return topic.allowsDeletion()
          ? null
          : new NotAllowed("cleanup.policy of topic " + topic.name() + " does not have delete");
    }
  }

  /// It did not happen, or nobody knows whether it did; asking again does no harm.
  record Failed(String message) implements TrimResult {}
}
