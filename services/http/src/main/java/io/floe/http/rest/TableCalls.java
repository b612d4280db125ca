package io.floe.http.rest;

import io.floe.api.table.TableException;
import io.floe.api.table.Tables;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/// Calls [Tables] for the admin API and the catalog.
public final class TableCalls {
  private TableCalls() {}

  /// Starts an operation. If it is refused, the stage fails with a [Problem].
  public static <T> CompletionStage<T> start(
      Call call, Function<Tables, CompletionStage<T>> operation) {
    Tables tables = call.node().tables();
    if (tables == null) {
      throw Problem.unavailable("this node runs without floe-tables");
    }
    return operation
        .apply(tables)
        .exceptionallyCompose(
            failure -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              return CompletableFuture.failedStage(
                  cause instanceof TableException refused ? problem(refused) : failure);
            });
  }

  /// The result of an operation that changes nothing.
  public static <T> T read(Call call, Function<Tables, CompletionStage<T>> operation) {
    return Await.read(start(call, operation));
  }

  private static Problem problem(TableException refused) {
    int status =
        switch (refused.reason()) {
          case UNKNOWN_TABLE, UNKNOWN_VERIFICATION -> 404;
          case CONFLICT -> 409;
          case UNAVAILABLE -> 503;
        };
    return new Problem(status, Json.word(refused.reason()).replace('_', '-'), refused.getMessage());
  }
}
