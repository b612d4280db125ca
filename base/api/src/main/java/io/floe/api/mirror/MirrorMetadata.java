package io.floe.api.mirror;

import io.floe.api.admin.AdminResult;
import io.floe.model.mirror.MirrorChange;
import java.util.concurrent.CompletionStage;

/// How a node's mirror service changes the metadata. No listener gets it.
@FunctionalInterface
public interface MirrorMetadata {
  /// Completes when the change is refused, or applied on this node; fails if that is unknown.
  CompletionStage<AdminResult> change(MirrorChange change, boolean validateOnly);
}
