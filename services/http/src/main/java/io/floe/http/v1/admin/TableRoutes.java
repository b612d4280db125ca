package io.floe.http.v1.admin;

import static io.floe.model.security.AclOperation.ALTER;
import static io.floe.model.security.AclOperation.DESCRIBE;
import static io.floe.model.security.AclOperation.READ;

import io.floe.api.admin.AdminResult;
import io.floe.api.table.TableStatus;
import io.floe.api.table.TableVerification;
import io.floe.api.table.Tables;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Await;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Page;
import io.floe.http.rest.Problem;
import io.floe.http.rest.Route;
import io.floe.http.rest.Rule;
import io.floe.http.rest.TableCalls;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// The Iceberg tables of topics. A topic's settings create one.
public final class TableRoutes {
  private static final String ALL = "/v1/tables";
  private static final String ONE = ALL + "/{table}";

  private TableRoutes() {}

  public static List<Route> all() {
    return List.of(
        Route.of("GET", ALL, Rule.ANY_CALLER, TableRoutes::list, "after", "limit"),
        Route.of("GET", ONE, onTopic(DESCRIBE), call -> ApiResponse.ok(TableView.of(status(call)))),
        Route.of("DELETE", ONE, Rule.cluster(ALTER), TableRoutes::drop, "keepFiles", "dryRun"),
        Route.of("POST", ONE + "/flush", onTopic(ALTER), TableRoutes::flush, "dryRun"),
        Route.of("POST", ONE + "/resume", Rule.cluster(ALTER), TableRoutes::resume, "dryRun"),
        Route.of("POST", ONE + "/verifications", onTopic(READ), TableRoutes::verify, "dryRun"),
        Route.of("GET", ONE + "/verifications/{run}", onTopic(READ), TableRoutes::verification));
  }

  private static Rule onTopic(AclOperation operation) {
    return call -> call.require(operation, Resource.topic(name(call)));
  }

  private static ApiResponse list(Call call) {
    List<TableStatus> all = TableCalls.read(call, tables -> tables.list(call.caller()));
    return ApiResponse.ok(Page.byName(call, all, TableStatus::name).map(TableView::of));
  }

  private static TableStatus status(Call call) {
    return TableCalls.read(call, tables -> tables.status(call.caller(), name(call)));
  }

  private static ApiResponse drop(Call call) {
    boolean keepsFiles = call.queryFlag("keepFiles");
    return change(
        call,
        tables -> tables.drop(call.caller(), name(call), keepsFiles, call.isDryRun()),
        keepsFiles ? "dropped; its files stay" : "dropped with its files");
  }

  private static ApiResponse flush(Call call) {
    call.requireNoBody();
    if (call.isDryRun()) {
      TableStatus.State state = status(call).state();
      if (state == TableStatus.State.OFF || state == TableStatus.State.DROPPING) {
        throw new Problem(409, "conflict", "the table is " + Json.word(state));
      }
      return Change.done(call, "table " + name(call), "flushed");
    }
    TableStatus status =
        Await.change(TableCalls.start(call, tables -> tables.flush(call.caller(), name(call))));
    return Change.accepted(ALL + "/" + status.name(), TableView.of(status));
  }

  private static ApiResponse resume(Call call) {
    JsonBody field = call.optionalJson("acceptLoss").get("acceptLoss");
    boolean acceptsLoss = field.isPresent() && field.flag();
    return change(
        call,
        tables -> tables.resume(call.caller(), name(call), acceptsLoss, call.isDryRun()),
        "resumed");
  }

  private static ApiResponse verify(Call call) {
    call.requireNoBody();
    if (call.isDryRun()) {
      if (status(call).partitions().isEmpty()) {
        throw new Problem(409, "conflict", "the table's topic was deleted");
      }
      return Change.done(call, "table " + name(call), "verified");
    }
    TableVerification run =
        Await.change(
            TableCalls.start(call, tables -> tables.startVerification(call.caller(), name(call))));
    TableVerificationView view = TableVerificationView.of(call.self(), run);
    return Change.accepted("%s/%s/verifications/%s".formatted(ALL, run.table(), view.id()), view);
  }

  private static ApiResponse verification(Call call) {
    VerificationId id = VerificationId.of(call);
    return call.on(
        id.owner(),
        _ -> {
          TableVerification run =
              TableCalls.read(
                  call, tables -> tables.verification(call.caller(), name(call), id.run()));
          return ApiResponse.ok(TableVerificationView.of(id.owner(), run));
        });
  }

  /// Adds the node's message, which says what is lost or where the kept files are.
  private static ApiResponse change(
      Call call, Function<Tables, CompletionStage<AdminResult>> operation, String effect) {
    CompletionStage<AdminResult> result = TableCalls.start(call, operation);
    Change.await(call, result);
    String detail = Await.done(result);
    return Change.done(
        call, "table " + name(call), detail.isEmpty() ? effect : effect + "; " + detail);
  }

  private static String name(Call call) {
    return call.path("table");
  }
}
