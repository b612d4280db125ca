package io.floe.http.registry;

import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaReference;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.SchemaGuids;
import io.floe.schemas.Versions;
import io.floe.schemas.format.FormatLimits;
import io.floe.schemas.registry.Registry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Schemas in the JSON of Confluent's API.
public final class SchemaJson {
  private static final int REFERENCE_NAME_CHARS_MAX = 1_024;

  /// Confluent's own bookkeeping, which repeats the version.
  private static final String VERSION_PROPERTY = "confluent:version";

  private SchemaJson() {}

  /// Errors: `SchemaRefusal`, also for what Floe would otherwise drop.
  public static SchemaDefinition definition(JsonBody body) {
    try {
      requireSupported(body);
      JsonBody type = body.get("schemaType");
      JsonBody references = body.get("references");
      return new SchemaDefinition(
          !type.isPresent() || type.string().isEmpty()
              ? SchemaFormat.AVRO
              : type.word(SchemaFormat.class),
          body.get("schema").string(),
          references.isPresent()
              ? references.elements(FormatLimits.REFERENCES_MAX).stream()
                  .map(SchemaJson::reference)
                  .toList()
              : List.of());
    } catch (Problem problem) {
      throw new SchemaRefusal(Cause.INVALID_SCHEMA, String.valueOf(problem.getMessage()));
    }
  }

  private static void requireSupported(JsonBody body) {
    for (String field : List.of("ruleSet", "ruleset", "schemaTagsToAdd", "schemaTagsToRemove")) {
      if (body.get(field).hasContent()) {
        throw new SchemaRefusal(
            Cause.NOT_PERMITTED, field + ": rule sets and tags are not supported");
      }
    }
    JsonBody metadata = body.get("metadata");
    JsonBody properties = metadata.get("properties");
    if (metadata.get("tags").hasContent()
        || metadata.get("sensitive").hasContent()
        || (properties.hasContent()
            && !properties.entries().keySet().equals(Set.of(VERSION_PROPERTY)))) {
      throw new SchemaRefusal(
          Cause.NOT_PERMITTED, "metadata: a schema's metadata is not supported");
    }
  }

  private static SchemaReference reference(JsonBody reference) {
    String name = reference.get("name").string();
    if (name.isEmpty() || name.length() > REFERENCE_NAME_CHARS_MAX) {
      throw reference
          .get("name")
          .invalid("must have 1 to " + REFERENCE_NAME_CHARS_MAX + " characters");
    }
    String subject = RegistryCall.unqualified(reference.get("subject").string());
    SchemaRules.requireValidName(subject);
    int version = reference.get("version").integer(Versions.LATEST, Integer.MAX_VALUE);
    if (version == 0) {
      throw reference.get("version").invalid("must be a version's number, or -1 for the latest");
    }
    return new SchemaReference(name, subject, version);
  }

  /// An id or a version; 0 if there is none, which clients also write as -1.
  static int number(JsonBody body, String field) {
    return body.get(field).isPresent()
        ? Math.max(0, body.get(field).integer(-1, Integer.MAX_VALUE))
        : 0;
  }

  /// The GUID that a version has at its source, or null. Errors: `SchemaRefusal`.
  public static @Nullable UUID guid(JsonBody body) {
    JsonBody given = body.get("guid");
    UUID guid = given.isString() ? SchemaGuids.parse(given.string()) : null;
    if (guid == null && given.isPresent() && !(given.isString() && given.string().isEmpty())) {
      throw new SchemaRefusal(Cause.INVALID_SCHEMA, "guid must be a UUID");
    }
    return guid;
  }

  public static Map<String, Object> of(SchemaDefinition definition) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("schemaType", definition.format().name());
    if (!definition.references().isEmpty()) {
      json.put("references", definition.references());
    }
    json.put("schema", definition.text());
    return json;
  }

  static Map<String, Object> of(RegistryCall request, SchemaState state, int id) {
    StoredSchema schema = Versions.schema(state, id);
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("guid", SchemaGuids.of(state, id).toString());
    json.putAll(
        of(
            new SchemaDefinition(
                schema.format(), request.text(state, schema), schema.references())));
    return json;
  }

  static Map<String, Object> of(RegistryCall request, Registry.Found found) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("subject", found.subject());
    json.put("version", found.version().number());
    json.put("id", found.version().id());
    json.putAll(of(request, found.state(), found.version().id()));
    if (found.version().isDeleted()) {
      json.put("deleted", true);
    }
    return json;
  }
}
