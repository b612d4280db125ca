package io.floe.http.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.dialect.Dialects;
import io.floe.http.rest.Json;
import io.floe.http.v1.Routes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The OpenAPI document, as a check of responses. [Client] applies it to every response.
public final class Contract {
  private static final Set<String> METHODS = Set.of("get", "put", "post", "delete", "patch");
  private static final JsonNode DOCUMENT = load();
  private static final List<Operation> OPERATIONS = operationsOf(resolved(DOCUMENT.get("paths")));
  private static final JsonNode PROBLEM = resolved(DOCUMENT.at("/components/responses/Problem"));
  private static final SchemaRegistry REGISTRY =
      SchemaRegistry.withDialect(Dialects.getOpenApi30());
  private static final Map<JsonNode, Schema> SCHEMAS = new ConcurrentHashMap<>();

  private Contract() {}

  /// An operation, with every reference replaced by its target.
  ///
  /// @param parameters including those of its path
  public record Operation(
      String method, String template, List<JsonNode> parameters, JsonNode definition) {

    /// The parameters in the `path` or in the `query`.
    public List<JsonNode> parametersIn(String place) {
      return parameters.stream().filter(each -> each.get("in").asText().equals(place)).toList();
    }

    /// A missing node if it takes no JSON.
    public JsonNode bodySchema() {
      return definition.at("/requestBody/content/application~1json/schema");
    }

    @Override
    public String toString() {
      return method + " " + template;
    }
  }

  public static List<Operation> operations() {
    return OPERATIONS;
  }

  static void check(HttpResponse<byte[]> response) {
    String method = response.request().method();
    String path = response.request().uri().getRawPath();
    if (path.startsWith("/v1/") && !method.equals("HEAD")) {
      String mediaType = response.headers().firstValue("Content-Type").orElse("").split(";", 2)[0];
      // The server compresses only if the test has asked for it.
      boolean isReadable = response.headers().firstValue("Content-Encoding").isEmpty();
      assertThat(
              violations(
                  method,
                  path,
                  response.statusCode(),
                  mediaType,
                  isReadable ? response.body() : null))
          .as("%s %s differs from openapi.yaml", method, path)
          .isEmpty();
    }
  }

  /// How a response differs from the document.
  ///
  /// @param body null to check only the status and the media type
  public static List<String> violations(
      String method, String path, int status, String mediaType, byte @Nullable [] body) {
    JsonNode documented =
        OPERATIONS.stream()
            .filter(
                each ->
                    each.method().equals(method)
                        && path.matches(each.template().replaceAll("\\{\\w+}", "[^/]+")))
            .map(each -> each.definition().get("responses").get(Integer.toString(status)))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(status >= 400 ? PROBLEM : null);
    if (documented == null) {
      return List.of("status " + status + " is not documented");
    }
    if (!documented.has("content")) {
      return body == null || body.length == 0 ? List.of() : List.of("no body is documented");
    }
    JsonNode content = documented.get("content").get(mediaType);
    if (content == null) {
      return List.of("media type '" + mediaType + "' is not documented for status " + status);
    }
    if (body == null || !mediaType.endsWith("json")) {
      return List.of();
    }
    Schema schema = SCHEMAS.computeIfAbsent(content.get("schema"), REGISTRY::getSchema);
    return schema.validate(Json.parse(body)).stream().map(Object::toString).toList();
  }

  private static JsonNode load() {
    try (InputStream in = Routes.class.getResourceAsStream("openapi.yaml")) {
      return new YAMLMapper().readTree(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Also forbids undocumented fields. The document allows them, because later releases add some.
  private static JsonNode resolved(JsonNode node) {
    if (node.has("$ref")) {
      return resolved(DOCUMENT.requiredAt(node.get("$ref").asText().substring(1)));
    }
    if (node.isArray()) {
      ArrayNode copy = JsonNodeFactory.instance.arrayNode();
      node.forEach(element -> copy.add(resolved(element)));
      return copy;
    }
    if (!node.isObject()) {
      return node;
    }
    ObjectNode copy = JsonNodeFactory.instance.objectNode();
    node.properties().forEach(field -> copy.set(field.getKey(), resolved(field.getValue())));
    if (copy.path("type").asText().equals("object") && !copy.has("additionalProperties")) {
      copy.put("additionalProperties", false);
    }
    return copy;
  }

  private static List<Operation> operationsOf(JsonNode paths) {
    List<Operation> operations = new ArrayList<>();
    for (var path : paths.properties()) {
      for (var each : path.getValue().properties()) {
        if (METHODS.contains(each.getKey())) {
          List<JsonNode> parameters = new ArrayList<>();
          path.getValue().path("parameters").forEach(parameters::add);
          each.getValue().path("parameters").forEach(parameters::add);
          operations.add(
              new Operation(
                  each.getKey().toUpperCase(Locale.ROOT),
                  path.getKey(),
                  parameters,
                  each.getValue()));
        }
      }
    }
    return operations;
  }
}
