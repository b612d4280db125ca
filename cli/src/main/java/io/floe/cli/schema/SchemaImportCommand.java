package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.http.RouteOptions;
import io.floe.cli.options.HelpOption;
import io.floe.cli.options.ProfileOption;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.ExitCodes;
import io.floe.cli.output.Terminal;
import io.floe.http.registry.ConfigJson;
import io.floe.http.registry.SchemaJson;
import io.floe.http.registry.SubjectOverview;
import io.floe.http.rest.Json;
import io.floe.model.schema.RegistryMode;
import io.floe.model.schema.SchemaLimits;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.registry.ImportPlan;
import io.floe.schemas.registry.ImportPlan.SourceVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `floe schema import`.
@Command(
    name = "import",
    description = "Copy another registry's schemas, with their ids and versions.",
    footer = {
      "",
      "It also copies soft deletions and configs. If anything conflicts, it lists all",
      "conflicts and writes nothing. It can be repeated, and then adds what is new.",
      "While it writes, the registry is in IMPORT mode and refuses other new schemas.",
      "",
      "Examples:",
      "  floe schema import --from http://old:8081 --dry-run",
      "  floe schema import --from https://old:8081 --from-profile old.properties"
    })
final class SchemaImportCommand implements Callable<Integer> {
  @Mixin HelpOption help = new HelpOption();

  @Option(
      names = "--from",
      required = true,
      paramLabel = "URL",
      description = "The other registry. It may have USER:PASSWORD@ before its host.")
  String from = "";

  @Option(
      names = "--from-profile",
      paramLabel = "FILE",
      description = "A client profile with the TLS settings and the login for --from.")
  String fromProfile = "";

  @Option(
      names = "--next-id",
      paramLabel = "ID",
      description =
          "Start new ids here, to leave room for what the source still assigns (default: above its highest).")
  @Nullable Integer nextId;

  @Option(
      names = "--dry-run",
      description = "Only report what would be written, and the conflicts.")
  boolean isDryRun;

  @Mixin RouteOptions route = new RouteOptions();

  private final Terminal terminal = Terminal.standardError();

  /// What `--json` prints.
  record Result(
      boolean dryRun,
      int imported,
      int present,
      int softDeleted,
      int configs,
      int nextId,
      List<String> conflicts) {}

  @Override
  public Integer call() {
    if (nextId != null && (nextId < 1 || nextId > SchemaLimits.IMPORTED_ID_MAX)) {
      throw CommandFailure.usage(
          "--next-id " + nextId + ": must be from 1 to " + SchemaLimits.IMPORTED_ID_MAX);
    }
    SourceConnection connection = new SourceConnection(from, ProfileOption.load(fromProfile));
    try (ApiClient api = route.client()) {
      Result result = run(api, SourceRegistry.read(connection, terminal));
      terminal.clearProgress();
      route.print(Json.parse(Json.write(result)), () -> lines(result));
      return result.conflicts().isEmpty() ? 0 : ExitCodes.FAILURE;
    } finally {
      terminal.clearProgress();
    }
  }

  private Result run(ApiClient api, SourceRegistry source) {
    RegistryClient target = new RegistryClient(api);
    List<ImportPlan.KnownId> known = items(api, "/v1/schema-ids", ImportPlan.KnownId.class);
    ImportPlan plan = ImportPlan.of(source.versions, known);
    RegistryMode mode = RegistryMode.valueOf(target.get("/mode").path("mode").asText());
    List<String> conflicts = new ArrayList<>(source.unsupported);
    conflicts.addAll(plan.conflicts());
    conflicts.addAll(modeConflicts(api, mode, plan));
    if (nextId != null && nextId <= source.highestId) {
      conflicts.add(
          "--next-id " + nextId + " is not above the source's highest id, " + source.highestId);
    }
    int firstNewId =
        Math.max(
            Objects.requireNonNullElse(nextId, 0),
            Math.min(source.highestId, SchemaLimits.IMPORTED_ID_MAX) + 1);
    if (!isDryRun && conflicts.isEmpty()) {
      inImportMode(
          target,
          mode,
          () -> {
            // First, so that no new schema takes an id of the source if the import is interrupted.
            var _ = api.send("PATCH", "/v1/schema-ids", Map.of("nextId", firstNewId));
            write(target, source, plan);
          });
    }
    int highestKnown = known.isEmpty() ? 0 : known.getLast().id();
    return new Result(
        isDryRun,
        plan.registrations().size(),
        plan.presentCount(),
        plan.deletions().size(),
        source.configs.size(),
        Math.max(firstNewId, highestKnown + 1),
        conflicts);
  }

  private static <T> List<T> items(ApiClient api, String path, Class<T> type) {
    return api.list(path).path("items").valueStream().map(item -> api.read(item, type)).toList();
  }

  private static List<String> modeConflicts(ApiClient api, RegistryMode global, ImportPlan plan) {
    if (global.isReadOnly()) {
      return List.of("the registry is in " + global + " mode");
    }
    Set<String> written =
        Stream.concat(
                plan.registrations().stream().map(SourceVersion::address),
                plan.deletions().stream())
            .map(SubjectVersion::subject)
            .collect(Collectors.toSet());
    return items(api, "/v1/subjects?deleted=true", SubjectOverview.Summary.class).stream()
        .filter(
            each ->
                written.contains(each.name())
                    && each.ownMode() != null
                    && each.ownMode() != RegistryMode.IMPORT)
        .map(
            each ->
                "subject '%s' has its own mode, %s; 'floe schema config --reset' removes it"
                    .formatted(each.name(), each.ownMode()))
        .toList();
  }

  private void inImportMode(RegistryClient target, RegistryMode before, Runnable writing) {
    String advice =
        "the registry stays in IMPORT mode, which refuses new schemas; 'floe schema config --mode READWRITE' ends it";
    if (before == RegistryMode.IMPORT) {
      writing.run();
      terminal.warn(advice);
      return;
    }
    var _ = target.send("PUT", "/mode?force=true", Map.of("mode", RegistryMode.IMPORT));
    Thread warning = new Thread(() -> terminal.warn(advice));
    Runtime.getRuntime().addShutdownHook(warning);
    try {
      writing.run();
    } finally {
      var _ = target.send("PUT", "/mode", Map.of("mode", before));
      Runtime.getRuntime().removeShutdownHook(warning);
    }
  }

  private void write(RegistryClient target, SourceRegistry source, ImportPlan plan) {
    int count = 0;
    for (SourceVersion version : plan.registrations()) {
      terminal.progress(
          "importing version %d of %d".formatted(++count, plan.registrations().size()));
      var _ = register(target, version, null);
    }

    plan.deletions()
        .forEach(version -> target.send("DELETE", RegistryClient.version(version), null));
    source.configs.forEach(
        (subject, config) ->
            target.send(
                "PUT", SourceRegistry.configPath(subject), ConfigJson.of("compatibility", config)));
    // Last, so that a cluster below the feature level of GUIDs has everything else.
    for (SourceVersion version : plan.foreignGuids()) {
      UUID guid = Objects.requireNonNull(version.guid());
      if (!register(target, version, guid).path("guid").asText().equals(guid.toString())) {
        throw new CommandFailure(
            "the schemas are imported, but id %d lacks its GUID %s, which records may name. Upgrade every node, reset the mode of subject '%s' if it has one, and import again"
                .formatted(version.id(), guid, version.address().subject()));
      }
    }
  }

  private static JsonNode register(
      RegistryClient target, SourceVersion version, @Nullable UUID guid) {
    Map<String, Object> body = SchemaJson.of(version.definition());
    body.put("id", version.id());
    body.put("version", version.address().version());
    if (guid != null) {
      body.put("guid", guid.toString());
    }
    return target.send(
        "POST", RegistryClient.subject(version.address().subject()) + "/versions", body);
  }

  private static List<String> lines(Result result) {
    if (!result.conflicts().isEmpty()) {
      List<String> lines = new ArrayList<>(result.conflicts());
      lines.add("nothing was imported, because of " + count(result.conflicts().size(), "conflict"));
      return lines;
    }
    return List.of(
        "%s %s (%d already here), %s and %s"
            .formatted(
                result.dryRun() ? "would import" : "imported",
                count(result.imported(), "version"),
                result.present(),
                count(result.softDeleted(), "soft deletion"),
                count(result.configs(), "config")),
        "new schemas "
            + (result.dryRun() ? "would " : "")
            + "get ids of at least "
            + result.nextId());
  }

  private static String count(int count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }
}
