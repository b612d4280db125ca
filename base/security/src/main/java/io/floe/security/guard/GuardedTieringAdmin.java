package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.ObjectVerification;
import io.floe.api.admin.TieringAdmin;
import io.floe.api.admin.TieringStatus;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// A [TieringAdmin] that checks rights and audits changes. No ACL can grant what may destroy
/// another cluster's records.
record GuardedTieringAdmin(TieringAdmin admin, Guard guard) implements TieringAdmin {
  @Override
  public boolean isConfigured() {
    return admin.isConfigured();
  }

  @Override
  public CompletionStage<TieringStatus> status(Caller caller) {
    return guard.needOnCluster(caller, AclOperation.DESCRIBE).then(() -> admin.status(caller));
  }

  @Override
  public CompletionStage<AdminResult> startVerification(
      Caller caller, boolean isDeep, boolean validateOnly) {
    Guard.Change change =
        new Guard.Change(
            caller, "verify-objects", Resource.CLUSTER, validateOnly, "deep=" + isDeep);
    return guard
        .needOnCluster(caller, AclOperation.ALTER)
        .then(
            () ->
                guard.audited(change, () -> admin.startVerification(caller, isDeep, validateOnly)));
  }

  @Override
  public CompletionStage<Optional<ObjectVerification>> verification(Caller caller) {
    return guard
        .needOnCluster(caller, AclOperation.DESCRIBE)
        .then(() -> admin.verification(caller));
  }

  @Override
  public CompletionStage<AdminResult> unpin(Caller caller, String clusterId, boolean validateOnly) {
    return destructive(
        caller,
        "unpin-cluster",
        clusterId,
        validateOnly,
        () -> admin.unpin(caller, clusterId, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> retire(
      Caller caller, String clusterId, boolean validateOnly) {
    return destructive(
        caller,
        "retire-cluster",
        clusterId,
        validateOnly,
        () -> admin.retire(caller, clusterId, validateOnly));
  }

  private CompletionStage<AdminResult> destructive(
      Caller caller,
      String operation,
      String clusterId,
      boolean validateOnly,
      Supplier<CompletionStage<AdminResult>> run) {
    Guard.Change change =
        new Guard.Change(caller, operation, Resource.CLUSTER, validateOnly, "cluster=" + clusterId);
    return guard.needSuperUser(caller, operation).then(() -> guard.audited(change, run));
  }
}
