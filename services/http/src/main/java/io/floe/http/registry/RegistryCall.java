package io.floe.http.registry;

import io.floe.api.security.SchemaRights;
import io.floe.http.rest.ApiResponse;
import io.floe.http.rest.Call;
import io.floe.http.rest.Json;
import io.floe.http.rest.JsonBody;
import io.floe.http.rest.Problem;
import io.floe.http.rest.RegistryApi;
import io.floe.model.schema.SchemaFormat;
import io.floe.model.schema.SchemaRefusal;
import io.floe.model.schema.SchemaRefusal.Cause;
import io.floe.model.schema.SchemaRules;
import io.floe.model.schema.SchemaState;
import io.floe.model.schema.StoredSchema;
import io.floe.model.security.AclOperation;
import io.floe.schemas.SchemaDefinition;
import io.floe.schemas.Versions;
import io.floe.schemas.registry.Registry;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/// A request to Confluent's API, with that API's ways to write names, versions and flags.
record RegistryCall(Call call) {
  private static final String DEFAULT_CONTEXT = ":.:";
  private static final Set<String> MEDIA_TYPES =
      Set.of(
          "",
          RegistryApi.MEDIA_TYPE,
          "application/vnd.schemaregistry+json",
          Json.MEDIA_TYPE,
          "application/octet-stream");

  /// A schema's text as the whole body.
  static ApiResponse raw(String text) {
    return ApiResponse.of(200, RegistryApi.MEDIA_TYPE, text.getBytes(StandardCharsets.UTF_8));
  }

  Registry registry() {
    return NodeStore.registry(call);
  }

  SchemaRights rights() {
    return NodeStore.rights(call);
  }

  /// A subject's name without the default context, which is the only one.
  static String unqualified(String name) {
    return name.startsWith(DEFAULT_CONTEXT) ? name.substring(DEFAULT_CONTEXT.length()) : name;
  }

  String subject() {
    String name = unqualified(call.path("subject"));
    SchemaRules.requireValidName(name);
    return name;
  }

  /// Whether the path has the default context in place of a subject, and so means all of them.
  static boolean namesContext(Call call) {
    return call.path("subject").equals(DEFAULT_CONTEXT);
  }

  /// The parameter `subjectPrefix`.
  String subjectPrefix() {
    String given = Objects.toString(call.query("subjectPrefix"), "");
    String prefix = given.startsWith(":*:") ? given.substring(":*:".length()) : unqualified(given);
    if (prefix.startsWith(":.")) {
      SchemaRules.requireValidName(prefix);
    }
    return prefix;
  }

  /// A positive number, or [Versions#LATEST].
  int version() {
    String text = call.path("version");
    if (text.equalsIgnoreCase("latest") || text.equals("-1")) {
      return Versions.LATEST;
    }
    if (positive(text) == 0) {
      throw new SchemaRefusal(
          Cause.INVALID_VERSION,
          "a version is 'latest' or a number from 1 to "
              + Integer.MAX_VALUE
              + ", not "
              + Problem.quote(text));
    }
    return positive(text);
  }

  int id() {
    int id = positive(call.path("id"));
    if (id == 0) {
      throw new SchemaRefusal(
          Cause.UNKNOWN_SCHEMA, "there is no schema with id " + Problem.quote(call.path("id")));
    }
    return id;
  }

  /// 0 for anything but a positive number.
  private static int positive(String text) {
    try {
      return Math.max(0, Integer.parseInt(text));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  /// Python's client writes `True` and `False`.
  boolean flag(String name) {
    String text = call.query(name);
    return "true".equalsIgnoreCase(text)
        || (!"false".equalsIgnoreCase(text) && call.queryFlag(name));
  }

  /// The part of a list that `offset` and `limit` select.
  <T> List<T> page(Stream<T> items) {
    long limit = call.queryNumber("limit", -1, Integer.MAX_VALUE, -1);
    return items
        .skip(call.queryNumber("offset", 0, Integer.MAX_VALUE, 0))
        .limit(limit <= 0 ? Long.MAX_VALUE : limit)
        .toList();
  }

  JsonBody body() {
    if (!MEDIA_TYPES.contains(call.request().mediaType())) {
      throw new Problem(
          415,
          "unsupported-media-type",
          "Content-Type must be "
              + RegistryApi.MEDIA_TYPE
              + ", not "
              + Problem.quote(call.request().mediaType()));
    }
    return JsonBody.lenient(call.request().body());
  }

  /// The schema in the body, for the subject in the path.
  Registry.Submission submission() {
    JsonBody body = body();
    SchemaDefinition definition = SchemaJson.definition(body);
    definition
        .references()
        .forEach(each -> rights().require(AclOperation.DESCRIBE, each.subject()));
    return new Registry.Submission(
        subject(),
        definition,
        flag("normalize"),
        SchemaJson.number(body, "id"),
        SchemaJson.number(body, "version"));
  }

  /// A schema's text, in the `format` that the request asks for.
  String text(SchemaState state, StoredSchema schema) {
    String format = Objects.toString(call.query("format"), "");
    if (schema.format() == SchemaFormat.PROTOBUF && format.equalsIgnoreCase("serialized")) {
      return registry().parsed(state, schema).serialized();
    }
    if (schema.format() == SchemaFormat.AVRO && format.equalsIgnoreCase("resolved")) {
      return registry().parsed(state, schema).resolved();
    }
    return schema.text().text();
  }
}
