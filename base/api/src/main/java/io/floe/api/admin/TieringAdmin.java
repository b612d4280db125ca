package io.floe.api.admin;

import io.floe.api.Caller;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// Admin operations on tiered storage. The rules of [Admin] apply.
public interface TieringAdmin {
  /// Why a node refuses what needs an object store.
  String NOT_CONFIGURED = "this node has no object store: set floe.tiering.url on every node";

  /// Of a node without an object store.
  TieringAdmin NONE = new WithoutStore();

  /// Whether this node has `floe.tiering.url`.
  boolean isConfigured();

  /// What the metadata does not say about the store.
  CompletionStage<TieringStatus> status(Caller caller);

  /// Starts to check that every object and restore point that the metadata lists is in the store,
  /// unless this node is doing so. A damaged object is uploaded again if its segment has replicas.
  ///
  /// @param isDeep whether to download and verify the objects
  CompletionStage<AdminResult> startVerification(
      Caller caller, boolean isDeep, boolean validateOnly);

  /// This node's latest run.
  CompletionStage<Optional<ObjectVerification>> verification(Caller caller);

  /// Lets sweeps delete the objects that were kept only for a restored cluster. Refused while that
  /// cluster writes restore points.
  CompletionStage<AdminResult> unpin(Caller caller, String clusterId, boolean validateOnly);

  /// Lets this cluster's sweeps delete a related cluster's restore points and pins, and those of
  /// its objects that no other cluster needs. Refused while that cluster writes restore points.
  CompletionStage<AdminResult> retire(Caller caller, String clusterId, boolean validateOnly);

  /// Refuses every change.
  final class WithoutStore implements TieringAdmin {
    private WithoutStore() {}

    private static CompletionStage<AdminResult> refused() {
      return CompletableFuture.completedStage(
          new AdminResult.Refused(AdminResult.Reason.INVALID_REQUEST, NOT_CONFIGURED));
    }

    @Override
    public boolean isConfigured() {
      return false;
    }

    @Override
    public CompletionStage<TieringStatus> status(Caller caller) {
      return CompletableFuture.completedStage(
          new TieringStatus(
              null, NOT_CONFIGURED, List.of(), List.of(), true, Collections.emptySortedMap()));
    }

    @Override
    public CompletionStage<AdminResult> startVerification(
        Caller caller, boolean isDeep, boolean validateOnly) {
      return refused();
    }

    @Override
    public CompletionStage<Optional<ObjectVerification>> verification(Caller caller) {
      return CompletableFuture.completedStage(Optional.empty());
    }

    @Override
    public CompletionStage<AdminResult> unpin(
        Caller caller, String clusterId, boolean validateOnly) {
      return refused();
    }

    @Override
    public CompletionStage<AdminResult> retire(
        Caller caller, String clusterId, boolean validateOnly) {
      return refused();
    }
  }
}
