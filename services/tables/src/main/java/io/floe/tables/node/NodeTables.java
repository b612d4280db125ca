package io.floe.tables.node;

import static java.util.Objects.requireNonNull;

import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.table.TableException;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableVerification;
import io.floe.api.table.Tables;
import io.floe.model.NodeId;
import io.floe.model.TopicId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.TopicNames;
import io.floe.model.table.TableChange;
import io.floe.model.table.TableRecord;
import io.floe.tables.host.TableFailures;
import io.floe.tables.work.Resumption;
import io.floe.tables.work.TableContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Serves the operations on tables. It checks no rights.
record NodeTables(NodeHost host, Supplier<TableContext> context, Verifications verifications)
    implements Tables {
  /// The worker goes on with the partitions that it can read, and may commit first.
  private static final int RESUME_ATTEMPTS = 5;

  @Override
  public CompletionStage<List<TableStatus>> list(Caller caller) {
    return run(() -> statuses(TableView.all(host.metadata()), false));
  }

  @Override
  public CompletionStage<TableStatus> status(Caller caller, String name) {
    return run(() -> statuses(List.of(view(name)), false).getFirst());
  }

  @Override
  public CompletionStage<TableStatus> flush(Caller caller, String name) {
    return run(() -> statuses(List.of(enabled(name)), true).getFirst());
  }

  /// Takes the ends first, so that the round of a flush reaches them.
  private List<TableStatus> statuses(List<TableView> views, boolean isFlush) {
    Map<TopicId, List<Long>> ends =
        host.ends(views.stream().flatMap(view -> view.source().stream()).toList());
    MetadataState state = host.metadata();
    Map<NodeId, TableCalls.ReportRequest> requests = new TreeMap<>();
    for (TableView view : views) {
      NodeId worker = host.workerOf(state, view.name());
      for (NodeId asked : worker == null ? host.liveNodes() : List.of(worker)) {
        requests
            .computeIfAbsent(asked, _ -> new TableCalls.ReportRequest(new ArrayList<>(), isFlush))
            .tables()
            .add(view.name());
      }
    }
    Map<String, TableCalls.Report> reports = new HashMap<>();
    host.ask(requests, TableCalls.REPORTS)
        .values()
        .forEach(some -> some.forEach(report -> reports.put(report.table(), report)));
    return views.stream()
        .map(
            view ->
                view.status(
                    host.workerOf(state, view.name()),
                    reports.get(view.name()),
                    view.source().map(topic -> ends.get(topic.id())).orElse(List.of())))
        .toList();
  }

  @Override
  public CompletionStage<TableVerification> startVerification(Caller caller, String name) {
    return run(
        () -> {
          if (view(name).source().isEmpty()) {
            throw conflict("the table's topic was deleted");
          }
          return verifications.start(name);
        });
  }

  @Override
  public CompletionStage<TableVerification> verification(Caller caller, String name, long id) {
    return run(() -> verifications.get(name, id));
  }

  @Override
  public CompletionStage<AdminResult> resume(
      Caller caller, String name, boolean acceptsLoss, boolean validateOnly) {
    return run(
        () -> {
          String loss =
              enabled(name).record() == null ? "" : acceptLoss(name, acceptsLoss && !validateOnly);
          if (!loss.isEmpty() && !acceptsLoss) {
            throw conflict(loss + "; it continues only with --accept-loss");
          }
          if (!validateOnly) {
            awaitWorker(name);
          }
          return new AdminResult.Done(loss.isEmpty() ? "nothing is lost" : loss);
        });
  }

  private String acceptLoss(String name, boolean isAccepted) {
    for (int attempt = 1; ; attempt++) {
      long version = context.get().table(name).version();
      try {
        return Resumption.run(context.get(), name, isAccepted);
      } catch (RuntimeException e) {
        if (attempt == RESUME_ATTEMPTS || context.get().table(name).version() == version) {
          throw TableFailures.of(e);
        }
      }
    }
  }

  /// So that the next status no longer shows the stop, unless the round is long.
  private void awaitWorker(String name) {
    BooleanSupplier hasTime = NodeHost.within(TableCalls.SHORT);
    while (statuses(List.of(view(name)), true).getFirst().state() == TableStatus.State.STOPPED
        && hasTime.getAsBoolean()) {
      host.stop.sleep(Duration.ofMillis(200));
    }
  }

  @Override
  public CompletionStage<AdminResult> drop(
      Caller caller, String name, boolean keepsFiles, boolean validateOnly) {
    return run(
        () -> {
          TableView view = view(name);
          TableRecord table = view.record();
          if (table == null || (view.isEnabled() && view.source().isPresent())) {
            throw conflict("the table is enabled; set floe.table=off on its topic first");
          }
          if (table.isDropping() && !keepsFiles) {
            return AdminResult.DONE;
          }
          TableChange change =
              keepsFiles
                  ? new TableChange.Forget(name, table.version())
                  : new TableChange.BeginDrop(name, table.version());
          AdminResult result =
              host.stop.await(
                  requireNonNull(host.node.tableMetadata()).change(change, validateOnly));
          return result instanceof AdminResult.Done
                  && keepsFiles
                  && !table.metadataLocation().isEmpty()
              ? new AdminResult.Done("its last metadata file is " + table.metadataLocation())
              : result;
        });
  }

  @Override
  public CompletionStage<MetadataFile> load(Caller caller, String name) {
    return run(
        () -> {
          TableRecord table = view(name).record();
          if (table == null
              || table.isDropping()
              || !table.catalog().isEmpty()
              || table.metadataLocation().isEmpty()) {
            throw unknown(name);
          }
          return new MetadataFile(
              table.metadataLocation(),
              context.get().warehouse().readText(table.metadataLocation()));
        });
  }

  private TableView view(String name) {
    TableView view = TableView.of(host.metadata(), name);
    if (view == null) {
      throw unknown(name);
    }
    return view;
  }

  private TableView enabled(String name) {
    TableView view = view(name);
    if (!view.isEnabled()) {
      throw conflict(view.isDropping() ? "the table is being dropped" : "the table is off");
    }
    return view;
  }

  private static TableException unknown(String name) {
    return new TableException(
        TableException.Reason.UNKNOWN_TABLE,
        TopicNames.problem(name) == null
            ? "there is no table '" + name + "'"
            : "there is no such table; a table has the name of its topic");
  }

  private static TableException conflict(String message) {
    return new TableException(TableException.Reason.CONFLICT, message);
  }

  private <T> CompletionStage<T> run(Supplier<T> operation) {
    return host.node.jobs().run("table-admin", operation);
  }
}
