package io.floe.consensus.compaction;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.model.SegmentId;
import io.floe.model.metadata.RemoteSegment;
import org.jspecify.annotations.Nullable;

/// What a [RewriteOwner] is told.
public sealed interface RewriteEvent extends PassEvent {
  /// Time has passed, or the metadata has changed.
  record Tick() implements RewriteEvent {}

  /// Comes after this node has applied the command.
  ///
  /// @param result null if the outcome is unknown
  record Answered(long proposal, @Nullable CommandResult result) implements RewriteEvent {}

  record Written(SegmentId output, long digest, long sizeBytes) implements RewriteEvent {}

  /// The output's replicas were verified. It has an object if the topic is tiered.
  record Verified(SegmentId output, RemoteSegment.@Nullable Uploaded object)
      implements RewriteEvent {
    public Verified(SegmentId output) {
      this(output, null);
    }
  }

  /// The output could not be written, or is not what it should be.
  record WorkFailed(SegmentId output, String problem) implements RewriteEvent {}

  record Reported(CopyReport report) implements RewriteEvent {}
}
