package io.floe.cli.table;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.Timeouts;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.Terminal;
import io.floe.http.v1.admin.TableView;
import java.net.HttpURLConnection;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe table flush`.
@Command(
    name = "flush",
    description = "Commit now, and wait until the table has all earlier records.",
    footer = {
      "",
      "It does not wait for records behind an open transaction. The exit code is 1 if",
      "the table stops or the timeout passes; after a timeout the table keeps running.",
      "",
      "Examples:",
      "  floe table flush orders",
      "  floe table flush orders --timeout 1h"
    })
final class TableFlushCommand implements Runnable {
  private static final long POLL_NANOS = 200_000_000;

  @Mixin HelpOption help = new HelpOption();
  @Mixin TableName table = new TableName();

  @Option(names = "--timeout", paramLabel = "TIME", description = "How long to wait (default: 5m).")
  String timeout = "5m";

  @Mixin RouteOptions route = new RouteOptions();

  private @Nullable FlushWatch watch;
  private FlushWatch.Step step = FlushWatch.Step.FLUSH_AGAIN;

  @Override
  public void run() {
    Terminal terminal = Terminal.standardError();
    int seconds = Timeouts.parseSeconds(timeout, terminal);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    String path = table.path();
    try (ApiClient api = route.client()) {
      String obstacle;
      while ((obstacle = poll(api, path, terminal)) != null) {
        if (System.nanoTime() - deadline >= 0) {
          throw new CommandFailure(
              "table %s is not flushed after %s s: %s".formatted(table.name, seconds, obstacle));
        }
        terminal.progress("waiting: " + ControlCharacters.escape(obstacle));
        LockSupport.parkNanos(POLL_NANOS);
      }
    } finally {
      terminal.clearProgress();
    }
  }

  /// Makes one request. Returns what there is to wait for, or null once it has printed the result.
  private @Nullable String poll(ApiClient api, String path, Terminal terminal) {
    JsonNode response;
    try {
      response =
          step == FlushWatch.Step.WAIT ? api.get(path) : api.send("POST", path + "/flush", null);
    } catch (CommandFailure failure) {
      // The worker is changing, and a repeated flush does no harm.
      if (failure.status() == HttpURLConnection.HTTP_UNAVAILABLE
          || failure.status() == HttpURLConnection.HTTP_GATEWAY_TIMEOUT) {
        return String.valueOf(failure.getMessage());
      }
      throw failure;
    }
    TableView status = api.read(response, TableView.class);
    if (watch == null) {
      watch = new FlushWatch(status);
    }
    step = watch.next(status);
    return switch (step) {
      case WAIT, FLUSH_AGAIN -> watch.describe();
      case FAIL -> throw new CommandFailure(TableText.condition(status));
      case DONE -> {
        terminal.clearProgress();
        route.print(response, () -> TableText.flushed(status));
        yield null;
      }
    };
  }
}
