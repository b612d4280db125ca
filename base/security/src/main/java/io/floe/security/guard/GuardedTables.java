package io.floe.security.guard;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableVerification;
import io.floe.api.table.Tables;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/// [Tables] that check rights and audit changes. A table has the ACLs of the topic with its name,
/// also after that topic is deleted. No check looks the table up, so a denial does not tell whether
/// it exists.
public record GuardedTables(Tables tables, Guard guard) implements Tables {
  @Override
  public CompletionStage<List<TableStatus>> list(Caller caller) {
    return tables
        .list(caller)
        .thenApply(all -> all.stream().filter(t -> guard.mayDescribe(caller, t.name())).toList());
  }

  @Override
  public CompletionStage<TableStatus> status(Caller caller, String name) {
    return guard
        .need(caller, DESCRIBE, Resource.topic(name))
        .then(() -> tables.status(caller, name));
  }

  @Override
  public CompletionStage<TableStatus> flush(Caller caller, String name) {
    Guard.Change change = new Guard.Change(caller, "flush-table", Resource.topic(name), false, "");
    return guard
        .need(caller, ALTER, change.resource())
        .then(() -> guard.audited(change, () -> tables.flush(caller, name), _ -> AdminResult.DONE));
  }

  @Override
  public CompletionStage<TableVerification> startVerification(Caller caller, String name) {
    Guard.Change change = new Guard.Change(caller, "verify-table", Resource.topic(name), false, "");
    return guard
        .need(caller, READ, change.resource())
        .then(
            () ->
                guard.audited(
                    change, () -> tables.startVerification(caller, name), _ -> AdminResult.DONE));
  }

  @Override
  public CompletionStage<TableVerification> verification(Caller caller, String name, long run) {
    return guard
        .need(caller, READ, Resource.topic(name))
        .then(() -> tables.verification(caller, name, run));
  }

  @Override
  public CompletionStage<AdminResult> resume(
      Caller caller, String name, boolean acceptsLoss, boolean validateOnly) {
    return asOperator(
        new Guard.Change(
            caller,
            "resume-table",
            Resource.topic(name),
            validateOnly,
            "accept-loss=" + acceptsLoss),
        () -> tables.resume(caller, name, acceptsLoss, validateOnly));
  }

  @Override
  public CompletionStage<AdminResult> drop(
      Caller caller, String name, boolean keepsFiles, boolean validateOnly) {
    return asOperator(
        new Guard.Change(
            caller, "drop-table", Resource.topic(name), validateOnly, "keep-files=" + keepsFiles),
        () -> tables.drop(caller, name, keepsFiles, validateOnly));
  }

  @Override
  public CompletionStage<MetadataFile> load(Caller caller, String name) {
    return guard.need(caller, READ, Resource.topic(name)).then(() -> tables.load(caller, name));
  }

  private CompletionStage<AdminResult> asOperator(
      Guard.Change change, Supplier<CompletionStage<AdminResult>> operation) {
    return guard.needOnCluster(change.caller(), ALTER).then(() -> guard.audited(change, operation));
  }
}
