package io.floe.cli.tiering;

import io.floe.api.admin.ObjectVerification;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Nouns;
import io.floe.model.units.Sizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe tiering verify`.
@Command(
    name = "verify",
    description =
        "Check that the object store has the object of every uploaded segment, and every retained restore point.",
    footer = {
      "",
      "A damaged object is uploaded again if its segment still has replicas.",
      "The exit code is 1 if an object is damaged.",
      "",
      "Examples:",
      "  floe tiering verify",
      "  floe tiering verify --deep --json",
    })
final class TieringVerifyCommand implements Runnable {
  private static final String PATH = "/v1/tiering/verification";

  @Mixin HelpOption help = new HelpOption();

  @Mixin RouteOptions route = new RouteOptions();

  @Option(names = "--deep", description = "Also download every object and verify its checksums.")
  boolean isDeep;

  @Override
  public void run() {
    ObjectVerification result =
        route.run(
            PATH,
            Map.of("deep", isDeep),
            ObjectVerification.class,
            run -> run.running() ? "checked " + Nouns.counted(run.objects(), "object") : null,
            TieringVerifyCommand::text);
    if (result.problem() != null) {
      throw new CommandFailure("the verification stopped: " + result.problem());
    }
    if (result.damaged() > 0) {
      throw new CommandFailure("missing or corrupt objects: " + result.damaged());
    }
  }

  static List<String> text(ObjectVerification result) {
    List<String> lines = new ArrayList<>();
    for (ObjectVerification.Damage damage : result.damage()) {
      lines.add(
          "%s-%s, offsets %s-%s: %s: %s; %s"
              .formatted(
                  damage.topic(),
                  damage.partition(),
                  damage.baseOffset(),
                  damage.endOffset() - 1,
                  damage.key(),
                  damage.problem(),
                  damage.repairable() ? "it is uploaded again" : "no replica is left"));
    }
    lines.addAll(result.otherDamage());
    lines.add("read " + Nouns.counted(result.restorePoints(), "restore point"));
    lines.add(
        "%s %s (%s), %s damaged"
            .formatted(
                result.deep() ? "read" : "listed",
                Nouns.counted(result.objects(), "object"),
                Sizes.describe(result.bytes()),
                result.damaged()));
    return lines;
  }
}
