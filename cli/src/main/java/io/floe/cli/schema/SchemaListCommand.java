package io.floe.cli.schema;

import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.output.TextTable;
import io.floe.http.registry.SubjectOverview;
import io.floe.model.schema.SchemaFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `floe schema list`.
@Command(
    name = "list",
    description = "List the subjects, or the versions of one.",
    footer = {"", "Examples:", "  floe schema list", "  floe schema list orders-value"})
final class SchemaListCommand implements Runnable {
  @Mixin HelpOption help = new HelpOption();

  @Parameters(
      paramLabel = "SUBJECT",
      arity = "0..1",
      description = "List this subject's versions, including soft-deleted ones.")
  @Nullable String subject;

  @Option(names = "--deleted", description = "Include soft-deleted subjects.")
  boolean includesDeleted;

  @Mixin RouteOptions route = new RouteOptions();

  @Override
  public void run() {
    if (subject == null) {
      route.list(
          "/v1/subjects?deleted=" + includesDeleted,
          SubjectOverview.Summary.class,
          SchemaListCommand::subjects);
    } else {
      route.send(
          "GET",
          "/v1" + RegistryClient.subject(subject),
          null,
          SubjectOverview.Details.class,
          SchemaListCommand::versions);
    }
  }

  private static List<String> subjects(List<SubjectOverview.Summary> subjects) {
    if (subjects.isEmpty()) {
      return List.of("there are no subjects; 'floe schema register' adds one");
    }
    TextTable table =
        new TextTable("subject", "format", "versions", "latest", "id", "compatibility");
    for (SubjectOverview.Summary each : subjects) {
      table.row(
          each.name(),
          word(each.format()),
          each.deleted() ? "deleted" : Integer.toString(each.versionCount()),
          Integer.toString(each.version()),
          Integer.toString(each.id()),
          each.compatibility().name());
    }
    return table.lines();
  }

  private static List<String> versions(SubjectOverview.Details subject) {
    TextTable table = new TextTable("version", "id", "format", "state");
    for (SubjectOverview.VersionSummary each : subject.versions()) {
      table.row(
          Integer.toString(each.version()),
          Integer.toString(each.id()),
          word(each.format()),
          each.deleted() ? "soft-deleted" : "active");
    }
    return table.lines();
  }

  private static String word(SchemaFormat format) {
    return format.name().toLowerCase(Locale.ROOT);
  }
}
