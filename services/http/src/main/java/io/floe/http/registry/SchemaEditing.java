package io.floe.http.registry;

import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.JsonBody;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.Subject;
import io.floe.model.security.AclOperation;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.Versions;
import io.floe.schemas.registry.ConfluentMessages;
import io.floe.schemas.registry.Registry;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The routes for a person who writes a schema or a record by hand.
final class SchemaEditing {
  private SchemaEditing() {}

  /// The outcome of a registration. `version` and `id` are null after a dry run.
  record Registration(
      boolean dryRun,
      List<String> incompatibilities,
      List<String> warnings,
      @Nullable Integer version,
      @Nullable Integer id) {}

  record Skeleton(int id, int version, String json) {}

  static ApiResponse register(Call call) {
    JsonBody body = call.json("format", "schema");
    SchemaFormat format = body.get("format").word(SchemaFormat.class);
    String text = body.get("schema").string();
    List<String> warnings = new ArrayList<>();
    SchemaDefinition definition = SchemaGuess.unwrap(text);
    if (definition != null) {
      definition
          .references()
          .forEach(each -> NodeStore.rights(call).require(AclOperation.DESCRIBE, each.subject()));
      warnings.add(
          "the text is a registry's version, so the "
              + definition.format()
              + " schema within it is used");
    } else {
      definition = new SchemaDefinition(format, text, List.of());
      String doubt =
          format == SchemaFormat.JSON
              ? SchemaGuess.doubtAsJsonSchema(text, "choose the format Avro")
              : null;
      if (doubt != null) {
        warnings.add("the text " + doubt);
      }
    }
    Registry registry = NodeStore.registry(call);
    Registry.Submission submission =
        new Registry.Submission(new RegistryCall(call).subject(), definition, false, 0, 0);
    if (call.isDryRun()) {
      return ApiResponse.ok(
          new Registration(
              true,
              ConfluentMessages.descriptions(registry.check(submission, 0)),
              warnings,
              null,
              null));
    }
    Subject.Version version = registry.register(submission).version();
    return ApiResponse.ok(
        new Registration(false, List.of(), warnings, version.number(), version.id()));
  }

  static ApiResponse skeleton(Call call) {
    SchemaState state = call.metadata().schemas();
    Subject.Version version =
        Versions.one(state, new RegistryCall(call).subject(), Versions.LATEST, false);
    return ApiResponse.ok(
        new Skeleton(
            version.id(),
            version.number(),
            NodeStore.CACHE.parse(state, state.schema(version)).skeleton()));
  }
}
