package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.cli.output.Terminal;
import io.floe.http.registry.ConfigJson;
import io.floe.http.registry.SchemaJson;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.schema.RegistrySettings;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SubjectNames;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.registry.ImportPlan.SourceVersion;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;

/// Everything that an import reads from another registry.
final class SourceRegistry {
  private static final int PAGE_ITEMS = 1_000;

  final List<SourceVersion> versions = new ArrayList<>();

  /// By subject, and under [SubjectNames#GLOBAL].
  final Map<String, RegistrySettings> configs = new TreeMap<>();

  /// What Floe cannot hold.
  final List<String> unsupported = new ArrayList<>();

  /// The highest id that the source has assigned, as far as it tells.
  int highestId;

  private final SourceConnection source;

  private SourceRegistry(SourceConnection source) {
    this.source = source;
  }

  static SourceRegistry read(SourceConnection source, Terminal terminal) {
    SourceRegistry registry = new SourceRegistry(source);
    Set<String> subjects = registry.subjects();
    int count = 0;
    for (String subject : subjects) {
      terminal.progress("reading subject %d of %d".formatted(++count, subjects.size()));
      registry.readSubject(subject);
    }
    registry.readConfig(SubjectNames.GLOBAL);
    registry.readContexts();
    registry.readHighestId();
    return registry;
  }

  /// An older registry ignores `offset`, and returns everything each time.
  private Set<String> subjects() {
    Set<String> subjects = new LinkedHashSet<>();
    boolean hasGrown = true;
    while (hasGrown) {
      JsonNode page =
          source.get("/subjects?deleted=true&limit=" + PAGE_ITEMS + "&offset=" + subjects.size());
      if (!page.isArray()) {
        throw new CommandFailure(source.url() + " is no schema registry: /subjects is not a list");
      }
      hasGrown = subjects.addAll(page.valueStream().map(JsonNode::asText).toList());
    }
    return subjects;
  }

  private void readSubject(String subject) {
    String path = RegistryClient.subject(subject) + "/versions";
    JsonNode listed = source.find(path);
    Set<Integer> live =
        listed == null
            ? Set.of()
            : listed.valueStream().map(JsonNode::asInt).collect(Collectors.toSet());
    for (JsonNode number : source.get(path + "?deleted=true")) {
      SubjectVersion address = new SubjectVersion(subject, number.asInt());
      JsonNode version = source.get(RegistryClient.version(address) + "?deleted=true");
      int id = version.path("id").asInt();
      highestId = Math.max(highestId, id);
      // A version that was registered between the two lists is not in the first.
      boolean isDeleted =
          !live.contains(address.version()) && source.find(RegistryClient.version(address)) == null;
      try {
        UUID guid = SchemaJson.guid(JsonBody.lenient(Json.write(version)));
        versions.add(
            new SourceVersion(address, id, guid, isDeleted, RegistryClient.definition(version)));
      } catch (SchemaRefusal | Problem refusal) {
        unsupported.add(address.describe() + ": " + refusal.getMessage());
      }
    }
    readConfig(subject);
  }

  private void readConfig(String subject) {
    JsonNode config = source.find(configPath(subject));
    try {
      RegistrySettings settings =
          config == null
              ? RegistrySettings.NONE
              : ConfigJson.read(JsonBody.lenient(Json.write(config)));
      if (settings.hasConfig()) {
        configs.put(subject, settings);
      }
    } catch (SchemaRefusal | Problem refusal) {
      unsupported.add(
          (subject.isEmpty() ? "the global config" : "subject '" + subject + "'")
              + ": "
              + refusal.getMessage());
    }
  }

  static String configPath(String subject) {
    return subject.isEmpty() ? "/config" : "/config/" + ApiClient.encode(subject);
  }

  private void readContexts() {
    JsonNode contexts = source.find("/contexts");
    if (contexts != null && contexts.isArray()) {
      contexts
          .valueStream()
          .filter(context -> !context.asText().equals("."))
          .forEach(
              context ->
                  unsupported.add(
                      "context '" + context.asText() + "': contexts are not supported"));
    }
  }

  /// Records may name a schema that the source has deleted permanently.
  private void readHighestId() {
    JsonNode schema =
        highestId == 0 ? null : source.find("/schemas/ids/" + highestId + "?fetchMaxId=true");
    if (schema != null) {
      highestId = Math.max(highestId, schema.path("maxId").asInt());
    }
  }
}
