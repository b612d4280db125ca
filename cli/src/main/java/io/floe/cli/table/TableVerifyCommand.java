package io.floe.cli.table;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.table.TableVerification.State;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Nouns;
import io.floe.cli.output.Terminal;
import io.floe.http.v1.admin.TableVerificationView;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `floe table verify`.
@Command(
    name = "verify",
    description = "Compare a table with the records that its topic still has.",
    footer = {
      "",
      "The exit code is 1 if they differ, or if one of them cannot be read.",
      "",
      "Examples:",
      "  floe table verify orders",
      "  floe table verify orders --json"
    })
final class TableVerifyCommand implements Runnable {
  private static final long POLL_NANOS = 200_000_000;

  @Mixin HelpOption help = new HelpOption();
  @Mixin TableName table = new TableName();
  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    Terminal terminal = Terminal.standardError();
    String path = table.path() + "/verifications";
    try (ApiClient api = route.client()) {
      JsonNode response = api.send("POST", path, null);
      TableVerificationView run = api.read(response, TableVerificationView.class);
      while (run.hasState(State.RUNNING)) {
        terminal.progress(compared(run));
        LockSupport.parkNanos(POLL_NANOS);
        response = api.get(path + "/" + ApiClient.encode(run.id()));
        run = api.read(response, TableVerificationView.class);
      }
      terminal.clearProgress();
      run.warnings().forEach(terminal::warn);
      finish(response, run);
    } finally {
      terminal.clearProgress();
    }
  }

  private void finish(JsonNode response, TableVerificationView run) {
    if (run.hasState(State.EQUAL)) {
      String verdict =
          run.warnings().isEmpty()
              ? " equals its topic: "
              : " equals its topic as far as it could be checked: ";
      route.print(response, () -> List.of("table " + table.name + verdict + compared(run)));
    } else if (run.hasState(State.DIFFERENT)) {
      route.print(response, run::problems);
      throw new CommandFailure("table " + table.name + " differs from its topic");
    } else {
      route.print(response, List::of);
      throw new CommandFailure("the verification stopped: " + String.join("; ", run.problems()));
    }
  }

  private static String compared(TableVerificationView run) {
    return Nouns.counted(run.records(), "record") + " compared";
  }
}
