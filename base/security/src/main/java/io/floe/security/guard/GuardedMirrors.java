package io.floe.security.guard;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.mirror.Cutover;
import io.floe.api.mirror.MirrorPlan;
import io.floe.api.mirror.MirrorStatus;
import io.floe.api.mirror.MirrorVerification;
import io.floe.api.mirror.Mirrors;
import io.floe.model.mirror.MirrorSpec;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// [Mirrors] that check rights and audit changes. No ACL grants a change, because a mirror makes
/// the nodes connect to any address with their own credentials, and can add ACLs. Nor does one
/// grant a verification, which reads every record of both clusters.
public record GuardedMirrors(Mirrors mirrors, Guard guard) implements Mirrors {
  @Override
  public CompletionStage<MirrorPlan> create(
      Caller caller, String name, MirrorSpec spec, boolean validateOnly) {
    return change(
        caller,
        "create-mirror",
        describe(name, spec),
        validateOnly,
        () -> mirrors.create(caller, name, spec, validateOnly),
        _ -> true);
  }

  @Override
  public CompletionStage<MirrorPlan> alter(
      Caller caller, String name, MirrorSpec spec, boolean validateOnly) {
    return change(
        caller,
        "alter-mirror",
        describe(name, spec),
        validateOnly,
        () -> mirrors.alter(caller, name, spec, validateOnly),
        _ -> true);
  }

  @Override
  public CompletionStage<AdminResult> setPaused(
      Caller caller, String name, List<String> topics, boolean isPaused, boolean validateOnly) {
    return change(
        caller,
        isPaused ? "pause-mirror" : "resume-mirror",
        describe(name, topics),
        validateOnly,
        () -> mirrors.setPaused(caller, name, topics, isPaused, validateOnly),
        AdminResult.Done.class::isInstance);
  }

  @Override
  public CompletionStage<AdminResult> delete(Caller caller, String name, boolean validateOnly) {
    return change(
        caller,
        "delete-mirror",
        "mirror=" + name,
        validateOnly,
        () -> mirrors.delete(caller, name, validateOnly),
        AdminResult.Done.class::isInstance);
  }

  @Override
  public CompletionStage<List<MirrorStatus>> list(Caller caller) {
    return guard.needOnCluster(caller, AclOperation.DESCRIBE).then(() -> mirrors.list(caller));
  }

  @Override
  public CompletionStage<MirrorStatus> status(Caller caller, String name) {
    return guard
        .needOnCluster(caller, AclOperation.DESCRIBE)
        .then(() -> mirrors.status(caller, name));
  }

  @Override
  public CompletionStage<Cutover> promote(
      Caller caller, String name, List<String> topics, boolean validateOnly) {
    return change(
        caller,
        "promote-mirror",
        describe(name, topics),
        validateOnly,
        () -> mirrors.promote(caller, name, topics, validateOnly),
        Cutover::promoted);
  }

  @Override
  public CompletionStage<Cutover> failover(
      Caller caller, String name, List<String> topics, boolean validateOnly) {
    return change(
        caller,
        "failover-mirror",
        describe(name, topics),
        validateOnly,
        () -> mirrors.failover(caller, name, topics, validateOnly),
        _ -> true);
  }

  @Override
  public CompletionStage<MirrorVerification> startVerification(
      Caller caller, String name, List<String> topics, boolean validateOnly) {
    return change(
        caller,
        "verify-mirror",
        describe(name, topics),
        validateOnly,
        () -> mirrors.startVerification(caller, name, topics, validateOnly),
        _ -> true);
  }

  @Override
  public CompletionStage<MirrorVerification> verification(Caller caller, String name, long run) {
    return guard
        .needSuperUser(caller, "verify-mirror")
        .then(() -> mirrors.verification(caller, name, run));
  }

  private <T> CompletionStage<T> change(
      Caller caller,
      String operation,
      String detail,
      boolean isDryRun,
      Supplier<CompletionStage<T>> run,
      Predicate<T> isDone) {
    Guard.Change change = new Guard.Change(caller, operation, Resource.CLUSTER, isDryRun, detail);
    AdminResult notDone = new AdminResult.Refused(AdminResult.Reason.CONFLICT, "");
    return guard
        .needSuperUser(caller, operation)
        .then(
            () ->
                guard.audited(
                    change, run, result -> isDone.test(result) ? AdminResult.DONE : notDone));
  }

  private static String describe(String name, MirrorSpec spec) {
    return "mirror=%s source=%s profile=%s topics=%s exclude=%s groups=%s acls=%s"
        .formatted(
            name,
            spec.source(),
            spec.profile(),
            spec.topics(),
            spec.exclude(),
            spec.groups(),
            spec.copiesAcls());
  }

  private static String describe(String name, List<String> topics) {
    return "mirror=" + name + " topics=" + (topics.isEmpty() ? "all" : String.join(",", topics));
  }
}
