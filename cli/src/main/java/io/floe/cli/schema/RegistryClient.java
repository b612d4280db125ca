package io.floe.cli.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.cli.http.ApiClient;
import io.floe.cli.output.CommandFailure;
import io.floe.http.registry.SchemaJson;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.RegistryApi;
import io.floe.model.schema.SubjectVersion;
import io.floe.schemas.ParsedSchema;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.SchemaResolver;
import org.jspecify.annotations.Nullable;

/// The registry of the cluster that a command talks to.
///
/// Thread-safety: none. Errors: [CommandFailure].
final class RegistryClient {
  private final ApiClient api;

  RegistryClient(ApiClient api) {
    this.api = api;
  }

  static String subject(String name) {
    if (name.isEmpty()) {
      throw CommandFailure.usage("a subject's name must not be empty");
    }
    return "/subjects/" + ApiClient.encode(name);
  }

  static String version(SubjectVersion address) {
    return subject(address.subject()) + "/versions/" + address.version();
  }

  JsonNode get(String path) {
    return send("GET", path, null);
  }

  JsonNode send(String method, String path, @Nullable Object body) {
    return Json.parse(api.exchange(method, RegistryApi.ROOT + path, body));
  }

  /// The schema in a response, as the records of its id need it. Errors: also `SchemaRefusal`.
  ParsedSchema parse(int id, JsonNode response) {
    ParsedSchema schema = parse(response);
    // Only the registry's descriptor tells how this id counts the entries of maps.
    return schema.messageIndexes().isAmbiguous()
        ? parse(get("/schemas/ids/" + id + "?format=serialized"))
        : schema;
  }

  private ParsedSchema parse(JsonNode response) {
    // A resolver is not kept, because a version's number can be reused after a permanent deletion.
    return new SchemaResolver(this::definition).parse(definition(response));
  }

  private SchemaDefinition definition(SubjectVersion address) {
    return definition(get(version(address) + "?deleted=true"));
  }

  /// Errors: `SchemaRefusal`.
  static SchemaDefinition definition(JsonNode response) {
    return SchemaJson.definition(JsonBody.lenient(Json.write(response)));
  }
}
