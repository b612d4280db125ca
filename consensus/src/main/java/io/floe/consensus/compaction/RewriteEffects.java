package io.floe.consensus.compaction;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.NodeId;
import io.floe.model.SegmentId;
import io.floe.model.metadata.PendingRewrite;

/// What the owner of a rewrite wants done. None of these may call the core.
public interface RewriteEffects {
  /// Propose a command, and answer with [RewriteEvent.Answered].
  void propose(long proposal, MetadataCommand command);

  /// Write and sync the output of the inputs from `first` to `last`, then answer with
  /// [RewriteEvent.Written] or [RewriteEvent.WorkFailed].
  void write(PendingRewrite rewrite);

  /// Read the output back and compare it with what it should hold, upload it if the topic is
  /// tiered, then answer with [RewriteEvent.Verified] or [RewriteEvent.WorkFailed].
  void verify(SegmentId output);

  /// Send a request, which may get lost.
  void send(NodeId target, CopyRequest request);

  /// Stop writing or verifying the output, and delete it. It will never be committed.
  void discard(SegmentId output);
}
