package io.floe.compatibility;

import static io.floe.compatibility.Fixture.line;
import static io.floe.compatibility.Fixture.select;
import static io.floe.compatibility.Fixture.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// The schemas in a fixture. Their lines are `schema PATH RESPONSE`, with what the registry must
/// answer for a path, and `schema-again SUBJECT BODY ID` for a schema that must keep its id.
final class SchemaContents {
  private static final HttpClient HTTP = HttpClient.newHttpClient();
  private static final ObjectMapper JSON = new ObjectMapper();

  private final String registry;

  private SchemaContents(JsonNode ready) {
    registry = "http://" + ready.path("http").asText() + "/registry";
  }

  /// Writes all three formats, a reference, both kinds of deletion, a config and a mode.
  static List<String> write(JsonNode ready, String run, int level) throws Exception {
    SchemaContents node = new SchemaContents(ready);
    List<String> lines = new ArrayList<>();
    Map<String, Object> reference =
        Map.of("name", "m.proto", "subject", run + ".money", "version", 1);
    Map<String, Map<String, Object>> schemas = new LinkedHashMap<>();
    schemas.put(
        ".avro",
        Map.of(
            "schema", "{\"type\":\"fixed\",\"name\":\"" + run + "\",\"size\":4,\"doc\":\"Köln\"}"));
    schemas.put(".json", Map.of("schemaType", "JSON", "schema", "{\"title\":\"" + run + "\"}"));
    schemas.put(
        ".money",
        Map.of(
            "schemaType",
            "PROTOBUF",
            "schema",
            "message Money { optional int64 " + run + " = 1; }"));
    schemas.put(
        ".order",
        Map.of(
            "schemaType",
            "PROTOBUF",
            "schema",
            "import 'm.proto'; message O { optional Money m = 1; }",
            "references",
            List.of(reference)));
    schemas.put(
        ".purged", Map.of("schemaType", "JSON", "schema", "{\"description\":\"" + run + "\"}"));
    for (var schema : schemas.entrySet()) {
      String body = JSON.writeValueAsString(schema.getValue());
      String id = node.register(run + schema.getKey(), body);
      lines.add(line("schema-again", run + schema.getKey(), encoded(body), id));
    }
    node.send("DELETE", "/subjects/" + run + ".json", "");
    node.send("DELETE", "/subjects/" + run + ".purged", "");
    node.send("DELETE", "/subjects/" + run + ".purged?permanent=true", "");
    node.send(
        "PUT",
        "/config/" + run + ".order",
        "{\"compatibility\":\"FULL_TRANSITIVE\",\"normalize\":false}");
    node.send("PUT", "/mode/" + run + ".avro", "{\"mode\":\"READONLY\"}");
    List<String> paths =
        new ArrayList<>(
            List.of("/schemas?deleted=true&subjectPrefix=%s", "/config/%s.order", "/mode/%s.avro"));
    if (level >= 11) {
      paths.addAll(node.useLevelEleven(run, lines));
    }
    for (String path : paths) {
      lines.add(
          line("schema", path.formatted(run), encoded(node.send("GET", path.formatted(run), ""))));
    }
    return lines;
  }

  /// Writes a lenient subject, an imported GUID, a newer built-in import, and one message in two
  /// texts that count its nested messages differently. Returns the paths that show them.
  private List<String> useLevelEleven(String run, List<String> lines) throws Exception {
    send("PUT", "/config/" + run + ".lenient", "{\"validateNewSchemas\":false}");
    String message = "syntax = 'proto3'; message " + run + " { %s message Inner {} }";
    Map<String, String> texts = new LinkedHashMap<>();
    texts.put(".map", message.formatted("map<string, int32> m = 1;"));
    texts.put(
        ".entry",
        message.formatted(
            "repeated MEntry m = 1; message MEntry { option map_entry = true; string key = 1; int32 value = 2; }"));
    texts.put(
        ".variant",
        "syntax = 'proto3'; import 'confluent/type/variant.proto'; message "
            + run
            + " { confluent.type.Variant v = 1; }");
    for (var text : texts.entrySet()) {
      String body =
          JSON.writeValueAsString(Map.of("schemaType", "PROTOBUF", "schema", text.getValue()));
      String subject = run + text.getKey();
      lines.add(line("schema-again", subject, encoded(body), register(subject, body)));
    }
    String guid = UUID.nameUUIDFromBytes(utf8(run)).toString();
    String imported = "{\"type\":\"fixed\",\"name\":\"" + run + "\",\"size\":5}";
    int id = 1 + Integer.parseInt(lines.getLast().substring(lines.getLast().lastIndexOf(' ') + 1));
    send("PUT", "/mode/" + run + ".imported", "{\"mode\":\"IMPORT\"}");
    var _ =
        register(
            run + ".imported",
            JSON.writeValueAsString(
                Map.of("schema", imported, "id", id, "version", 3, "guid", guid)));
    return List.of("/config/%s.lenient", "/schemas/guids/" + guid);
  }

  static void check(JsonNode ready, List<String> contents) throws Exception {
    SchemaContents node = new SchemaContents(ready);
    for (List<String> words : select(contents, "schema")) {
      JsonNode recorded = JSON.readTree(decoded(words.get(2)));
      JsonNode served = JSON.readTree(node.send("GET", words.get(1), ""));
      // Release 0.3.0 served no GUIDs.
      if (recorded.findValue("guid") == null) {
        served.findParents("guid").forEach(each -> ((ObjectNode) each).remove("guid"));
      }
      assertThat(served).isEqualTo(recorded);
    }
    for (List<String> words : select(contents, "schema-again")) {
      assertThat(node.register(words.get(1), decoded(words.get(2)))).isEqualTo(words.get(3));
    }
  }

  private String register(String subject, String body) throws Exception {
    return JSON.readTree(send("POST", "/subjects/" + subject + "/versions", body))
        .path("id")
        .asText();
  }

  private String send(String method, String path, String body) throws Exception {
    HttpResponse<String> response =
        HTTP.send(
            HttpRequest.newBuilder(URI.create(registry + path))
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build(),
            HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new AssertionError(method + " " + path + ": " + response.body());
    }
    return response.body();
  }

  private static String encoded(String text) {
    return Base64.getEncoder().encodeToString(utf8(text));
  }

  private static String decoded(String word) {
    return new String(Base64.getDecoder().decode(word), StandardCharsets.UTF_8);
  }
}
