package io.floe.cli.mirror;

import io.floe.api.mirror.Cutover;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe mirror failover`.
@Command(
    name = "failover",
    description = "Make topics writable here when their source is gone.",
    footer = {
      "",
      "What was not copied is lost. Make sure that no application still reaches the",
      "source.",
      "",
      "Examples:",
      "  floe mirror failover primary",
      "  floe mirror failover primary --accept-loss"
    })
final class MirrorFailoverCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();
  @Mixin MirrorName.WithTopics mirror = new MirrorName.WithTopics();

  @Option(names = "--accept-loss", description = "Do it; otherwise the command only reports.")
  boolean isLossAccepted;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    route.send(
        "POST",
        mirror.path() + "/failover?dryRun=" + !isLossAccepted,
        mirror.body(),
        Cutover.class,
        MirrorText::failover);
    if (!isLossAccepted) {
      throw new CommandFailure(
          "nothing is changed; to lose what was not copied, add --accept-loss");
    }
  }
}
