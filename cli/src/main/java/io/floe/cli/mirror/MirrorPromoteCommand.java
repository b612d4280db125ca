package io.floe.cli.mirror;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.mirror.Cutover;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.Timeouts;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ControlCharacters;
import io.floe.cli.output.Terminal;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe mirror promote`. It repeats the route's single attempt until its timeout.
@Command(
    name = "promote",
    description = "Make topics writable here, once their source is no longer used.",
    footer = {
      "",
      "Stop the applications first. It waits until the source has no open",
      "transaction, no active group and no new record, and the copy is complete.",
      "After a timeout the mirror keeps running.",
      "",
      "Examples:",
      "  floe mirror promote old",
      "  floe mirror promote old orders --timeout 1m"
    })
final class MirrorPromoteCommand implements Runnable {
  private static final long PAUSE_NANOS = 1_000_000_000;
  private static final int OBSTACLES_SHOWN = 5;

  @Mixin HelpOption help = new HelpOption();
  @Mixin MirrorName.WithTopics mirror = new MirrorName.WithTopics();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Begin no attempt after this long (default: 5m).")
  String timeout = "5m";

  @Option(names = "--dry-run", description = "Only list what it would wait for.")
  boolean isDryRun;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    Terminal terminal = Terminal.standardError();
    long deadline =
        System.nanoTime() + TimeUnit.SECONDS.toNanos(Timeouts.parseSeconds(timeout, terminal));
    String target = mirror.path() + "/promote?dryRun=" + isDryRun;
    try (ApiClient api = route.client()) {
      terminal.progress("checking that the source is no longer used");
      while (true) {
        JsonNode response = api.send("POST", target, mirror.body());
        Cutover result = api.read(response, Cutover.class);
        if (result.obstacles().isEmpty()
            || !result.retriable()
            || isDryRun
            || System.nanoTime() - deadline >= 0) {
          terminal.clearProgress();
          finish(response, result);
          return;
        }
        terminal.progress("waiting: " + ControlCharacters.escape(result.obstacles().getFirst()));
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } finally {
      terminal.clearProgress();
    }
  }

  private void finish(JsonNode response, Cutover result) {
    List<String> obstacles = result.obstacles();
    route.print(response, () -> obstacles.isEmpty() ? MirrorText.promoted(result) : List.of());
    if (!obstacles.isEmpty()) {
      throw new CommandFailure(
          "nothing is promoted: "
              + obstacles.stream().limit(OBSTACLES_SHOWN).collect(Collectors.joining("; "))
              + (obstacles.size() > OBSTACLES_SHOWN ? "; and more, which --json lists" : ""));
    }
  }
}
