package io.floe.api.mirror;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.model.mirror.MirrorSpec;
import java.util.List;
import java.util.concurrent.CompletionStage;

/// The operations on mirrors. Any node serves them. Changes need a superuser.
///
/// `topics` names topics of the mirror; an empty list means all that are not promoted.
///
/// Thread-safety: any thread; nothing blocks. Errors: a stage fails with [MirrorException] if
/// nothing was changed, with `AccessDeniedException`, or otherwise if its outcome is unknown.
public interface Mirrors {
  /// Checks the source and the rights on it, and starts to copy.
  CompletionStage<MirrorPlan> create(
      Caller caller, String name, MirrorSpec spec, boolean validateOnly);

  /// The source must be the same cluster. Topics that no longer match stay mirrored.
  CompletionStage<MirrorPlan> alter(
      Caller caller, String name, MirrorSpec spec, boolean validateOnly);

  CompletionStage<AdminResult> setPaused(
      Caller caller, String name, List<String> topics, boolean isPaused, boolean validateOnly);

  CompletionStage<AdminResult> delete(Caller caller, String name, boolean validateOnly);

  /// Asks every node, and not the source.
  CompletionStage<List<MirrorStatus>> list(Caller caller);

  CompletionStage<MirrorStatus> status(Caller caller, String name);

  /// Makes one attempt, which takes at least five seconds if it succeeds. A validation only looks
  /// once for obstacles.
  CompletionStage<Cutover> promote(
      Caller caller, String name, List<String> topics, boolean validateOnly);

  /// Promotes without contacting the source.
  CompletionStage<Cutover> failover(
      Caller caller, String name, List<String> topics, boolean validateOnly);

  /// Starts to compare the copy with the source, on this node.
  CompletionStage<MirrorVerification> startVerification(
      Caller caller, String name, List<String> topics, boolean validateOnly);

  /// One of this node's recent runs.
  CompletionStage<MirrorVerification> verification(Caller caller, String name, long run);
}
