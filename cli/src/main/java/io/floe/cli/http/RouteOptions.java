package io.floe.cli.http;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.options.BootstrapOption;
import io.floe.cli.output.StandardOutput;
import io.floe.cli.output.Terminal;
import io.floe.http.rest.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The options of a command that calls one route through `--bootstrap`, and the call itself.
///
/// With `--json` it prints the route's response, including the fields of a newer node. Otherwise it
/// reads the response into the route's own record, and prints the lines that the command makes of
/// it. Names in a target must pass through [ApiClient#encode].
public final class RouteOptions {
  private static final long POLL_NANOS = 200_000_000;

  @Mixin BootstrapOption node = new BootstrapOption();

  @Option(names = "--json", description = "Print the admin API's response as one JSON object.")
  boolean isJson;

  /// Reads all pages of a list, and prints them as one.
  public <T> void list(String target, Class<T> item, Function<List<T>, List<String>> text) {
    try (ApiClient api = client()) {
      JsonNode all = api.list(target);
      print(
          all,
          () -> text.apply(all.path("items").valueStream().map(i -> api.read(i, item)).toList()));
    }
  }

  /// Sends one request.
  ///
  /// @param body a record or map; null for none
  public <T> void send(
      String method,
      String target,
      @Nullable Object body,
      Class<T> type,
      Function<T, List<String>> text) {
    try (ApiClient api = client()) {
      JsonNode response = api.send(method, target, body);
      print(response, () -> text.apply(api.read(response, type)));
    }
  }

  /// Starts a run with a POST, asks the same path until it has ended, and prints the result.
  ///
  /// @param progress describes a run that goes on; null for one that has ended
  public <T> T run(
      String path,
      Object body,
      Class<T> type,
      Function<T, @Nullable String> progress,
      Function<T, List<String>> text) {
    Terminal terminal = Terminal.standardError();
    try (ApiClient api = client()) {
      for (JsonNode response = api.send("POST", path, body); ; response = api.get(path)) {
        T run = api.read(response, type);
        String line = progress.apply(run);
        if (line == null) {
          terminal.clearProgress();
          print(response, () -> text.apply(run));
          return run;
        }
        terminal.progress(line);
        LockSupport.parkNanos(POLL_NANOS);
      }
    } finally {
      terminal.clearProgress();
    }
  }

  /// For a command that makes several calls. It must be closed.
  public ApiClient client() {
    return ApiClient.overKafka(node.address(), node.profile());
  }

  /// Prints a response, or without `--json` the lines.
  public void print(JsonNode response, Supplier<List<String>> text) {
    try (StandardOutput out = StandardOutput.open()) {
      if (isJson) {
        out.line(new String(Json.write(response), StandardCharsets.UTF_8));
      } else {
        text.get().forEach(out::line);
      }
    }
  }
}
