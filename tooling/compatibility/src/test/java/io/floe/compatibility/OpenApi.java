package io.floe.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.compatibility.Schemas.Direction;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Finds what a client of an older `openapi.yaml` would miss in a newer one.
final class OpenApi {
  private final JsonNode before;
  private final JsonNode after;
  private final Schemas schemas;

  private OpenApi(JsonNode before, JsonNode after) {
    this.before = before;
    this.after = after;
    this.schemas = new Schemas(before, after);
  }

  static List<String> breaks(JsonNode before, JsonNode after) {
    OpenApi comparison = new OpenApi(before, after);
    for (Map.Entry<String, JsonNode> path : before.path("paths").properties()) {
      path.getValue()
          .propertyStream()
          .filter(entry -> entry.getValue().has("responses"))
          .forEach(operation -> comparison.compareOperation(path.getKey(), operation.getKey()));
    }
    return comparison.schemas.breaks();
  }

  private void compareOperation(String path, String method) {
    String place = method + " " + path;
    JsonNode old = before.path("paths").path(path).path(method);
    JsonNode today = after.path("paths").path(path).path(method);
    if (today.isMissingNode()) {
      schemas.report(place, "is gone");
      return;
    }
    compareParameters(place, parameters(before, path, method), parameters(after, path, method));
    JsonNode oldBody = Schemas.resolve(before, old.path("requestBody"));
    JsonNode body = Schemas.resolve(after, today.path("requestBody"));
    if (body.path("required").asBoolean() && !oldBody.path("required").asBoolean()) {
      schemas.report(place + " body", "is now required");
    }
    compareContent(place + " body", oldBody, body, Direction.FROM_USER);
    for (Map.Entry<String, JsonNode> status : old.path("responses").properties()) {
      JsonNode response = Schemas.resolve(after, today.path("responses").path(status.getKey()));
      if (response.isMissingNode()) {
        schemas.report(place + " " + status.getKey(), "is gone");
      } else {
        JsonNode oldResponse = Schemas.resolve(before, status.getValue());
        compareContent(place + " " + status.getKey(), oldResponse, response, Direction.TO_USER);
      }
    }
  }

  private void compareParameters(
      String place, Map<String, JsonNode> old, Map<String, JsonNode> today) {
    old.forEach(
        (name, parameter) -> {
          JsonNode kept = today.get(name);
          if (kept != null) {
            schemas.compare(
                place + " " + name,
                parameter.path("schema"),
                kept.path("schema"),
                Direction.FROM_USER);
          } else {
            schemas.report(place + " " + name, "is gone");
          }
        });
    today.forEach(
        (name, parameter) -> {
          boolean wasRequired = old.containsKey(name) && old.get(name).path("required").asBoolean();
          if (parameter.path("required").asBoolean() && !wasRequired) {
            schemas.report(place + " " + name, "is now required");
          }
        });
  }

  private void compareContent(String place, JsonNode old, JsonNode today, Direction direction) {
    for (Map.Entry<String, JsonNode> type : old.path("content").properties()) {
      JsonNode schema = today.path("content").path(type.getKey()).path("schema");
      schemas.compare(place, type.getValue().path("schema"), schema, direction);
    }
  }

  /// The parameters of an operation and of its path, by names such as `query:limit`.
  private static Map<String, JsonNode> parameters(JsonNode document, String path, String method) {
    JsonNode item = document.path("paths").path(path);
    Map<String, JsonNode> parameters = new HashMap<>();
    Stream.of(item, item.path(method))
        .flatMap(owner -> owner.path("parameters").valueStream())
        .map(parameter -> Schemas.resolve(document, parameter))
        .forEach(p -> parameters.put(p.path("in").asText() + ":" + p.path("name").asText(), p));
    return parameters;
  }
}
