package io.floe.http.v1;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.floe.http.rest.Json;
import io.floe.http.testing.Client;
import io.floe.http.testing.Contract;
import io.floe.http.testing.Contract.Operation;
import io.floe.http.testing.TestCluster;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Sends every operation of the OpenAPI document what its schemas forbid, one fault at a time.
class BadRequestsTest {
  private static final String TOPIC = "bad-requests";
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Map<String, String> VALID =
      Map.of(
          "topic",
          TOPIC,
          "group",
          TOPIC,
          "logger",
          "bad.requests",
          "run",
          "none",
          "node",
          "1",
          "lostNodes",
          "9");

  /// Bodies that need more than the fields that their schemas require.
  private static final Map<String, String> BODIES =
      Map.of(
          "POST /v1/groups/{group}/offsets/reset", "{\"to\": \"earliest\"}",
          "POST /v1/session", "{\"user\": \"u\", \"password\": \"p\"}",
          "PATCH /v1/topic-defaults", "{\"configs\": {\"preallocate\": null}}",
          "PATCH /v1/quotas", "{\"user\": \"u\", \"limits\": {}}",
          "PATCH /v1/topics/{topic}/config", "{\"replicationFactor\": 3}");

  private final Client client = TestCluster.shared().client(1);
  private final SoftAssertions softly = new SoftAssertions();
  private int requests;

  /// A body that is wrong at one place.
  private record Fault(String field, JsonNode body) {}

  @BeforeAll
  static void createTopicAndGroup() {
    Client client = TestCluster.shared().client(1);
    client.send("POST", "/v1/topics", "{\"name\": \"" + TOPIC + "\"}").json(201);
    String reset = "{\"to\": \"latest\", \"topics\": [{\"topic\": \"" + TOPIC + "\"}]}";
    client.send("POST", "/v1/groups/" + TOPIC + "/offsets/reset", reset).json(200);
  }

  @Test
  void refusesBodiesThatAreNotAJsonObject() {
    for (Operation operation : withBody()) {
      String target = target(operation, Map.of());
      for (String body :
          List.of("{", "{\"a\": }", "{} {}", "{\"a\": 1, \"a\": 2}", "[".repeat(5_000))) {
        Client.Reply reply = client.send(operation.method(), target, body);
        softly
            .assertThat(reply.status() + reply.text())
            .as(operation + " " + body)
            .startsWith("400")
            .contains("malformed-json")
            .doesNotContain("`", "jackson");
      }
      for (String body : List.of("[]", "7", "null")) {
        expect("body", operation + " " + body, client.send(operation.method(), target, body));
      }
      if (!operation.definition().at("/requestBody/content").has("*/*")) {
        var form =
            client
                .request(target)
                .header("Content-Type", "text/plain")
                .method(operation.method(), HttpRequest.BodyPublishers.ofString("{}"));
        expect("Content-Type", operation.toString(), client.send(form));
      }
    }
    assertAll(30);
  }

  @Test
  void namesEachFieldThatIsUnknownMissingOutOfRangeOrOfAWrongType() {
    for (Operation operation : withBody()) {
      JsonNode schema = operation.bodySchema();
      String given = BODIES.get(operation.toString());
      JsonNode valid =
          given == null ? sample(schema, "") : Json.parse(given.getBytes(StandardCharsets.UTF_8));
      for (Fault fault : faultsWithin(schema, valid, "")) {
        if (fault.body().has("offsets")) {
          // A reset takes one or the other.
          ((ObjectNode) fault.body()).remove("to");
        }
        String body = new String(Json.write(fault.body()), StandardCharsets.UTF_8);
        expect(
            fault.field(),
            operation + " " + body,
            client.send(operation.method(), target(operation, Map.of()), body));
      }
    }
    assertAll(200);
  }

  @Test
  void namesEachParameterThatIsUnknownOrWrong() {
    for (Operation operation : Contract.operations()) {
      String target = target(operation, Map.of());
      expect(
          "dryrun",
          operation.toString(),
          sendValidBody(operation, target + (target.contains("?") ? "&" : "?") + "dryrun=true"));
      for (JsonNode parameter : operation.parameters()) {
        String name = parameter.get("name").asText();
        for (String value : wrongTexts(parameter.get("schema"))) {
          String wrong = target(operation, Map.of(name, value));
          expect(name, operation.method() + " " + wrong, sendValidBody(operation, wrong));
        }
      }
      if (operation.template().contains("{topic}")) {
        Client.Reply reply =
            sendValidBody(operation, target(operation, Map.of("topic", "no%2Fsuch")));
        softly
            .assertThat(reply.status() + reply.text())
            .as(operation.toString())
            .startsWith("404")
            .contains("topic 'no/such'");
      }
    }
    assertAll(200);
  }

  @Test
  void refusesADryRunInTheBodyOfARouteThatTakesNone() {
    for (Operation operation : Contract.operations()) {
      if (!operation.method().equals("GET") && operation.bodySchema().isMissingNode()) {
        expect(
            "dryRun",
            operation.toString(),
            client.send(operation.method(), target(operation, Map.of()), "{\"dryRun\": true}"));
      }
    }
    assertAll(5);
  }

  private static List<Operation> withBody() {
    return Contract.operations().stream()
        .filter(each -> !each.bodySchema().isMissingNode())
        .toList();
  }

  private Client.Reply sendValidBody(Operation operation, String target) {
    return operation.bodySchema().isMissingNode()
        ? client.send(operation.method(), target)
        : client.send(
            operation.method(),
            target,
            BODIES.getOrDefault(
                operation.toString(), sample(operation.bodySchema(), "").toString()));
  }

  private void expect(String field, String request, Client.Reply reply) {
    requests++;
    JsonNode problem = reply.status() / 100 == 4 ? reply.json(reply.status()) : NODES.objectNode();
    softly
        .assertThat(problem.path("field").asText())
        .as("%s gave %d %s", request, reply.status(), reply.text())
        .isEqualTo(field);
  }

  private void assertAll(int requestsMin) {
    softly.assertAll();
    assertThat(requests).isGreaterThan(requestsMin);
  }

  /// A dry run where there is one, so that a missing check does no harm to the shared cluster.
  private static String target(Operation operation, Map<String, String> given) {
    String path = operation.template();
    List<String> query = new ArrayList<>();
    for (JsonNode parameter : operation.parameters()) {
      String name = parameter.get("name").asText();
      String value =
          given.getOrDefault(name, name.equals("dryRun") ? "true" : VALID.getOrDefault(name, "0"));
      if (parameter.get("in").asText().equals("path")) {
        path = path.replace("{" + name + "}", value);
      } else if (given.containsKey(name)
          || name.equals("dryRun")
          || parameter.path("required").asBoolean()) {
        query.add(name + "=" + value);
      }
    }
    return query.isEmpty() ? path : path + "?" + String.join("&", query);
  }

  private static List<String> wrongTexts(JsonNode schema) {
    if (schema.path("type").asText().equals("array")) {
      return List.of("=x");
    }
    List<String> wrong = new ArrayList<>();
    if (schema.has("enum") || !schema.path("type").asText().equals("string")) {
      wrong.addAll(List.of("x", "1.5", "99999999999999999999"));
    }
    outOfRange(schema).forEach(number -> wrong.add(number.asText()));
    return wrong;
  }

  private static List<JsonNode> outOfRange(JsonNode schema) {
    List<JsonNode> numbers = new ArrayList<>();
    if (schema.has("minimum")) {
      numbers.add(NODES.numberNode(schema.get("minimum").asLong() - 1));
    }
    if (schema.has("maximum")) {
      numbers.add(NODES.numberNode(schema.get("maximum").asLong() + 1));
    }
    return numbers;
  }

  /// A valid value with only the required fields.
  private static JsonNode sample(JsonNode schema, String name) {
    return switch (schema.path("type").asText()) {
      case "object" -> {
        ObjectNode object = NODES.objectNode();
        for (JsonNode field : schema.path("required")) {
          object.set(
              field.asText(), sample(schema.get("properties").get(field.asText()), field.asText()));
        }
        yield object;
      }
      case "array" -> NODES.arrayNode().add(sample(schema.get("items"), name));
      case "integer" -> NODES.numberNode(schema.path("minimum").asLong(0));
      case "boolean" -> NODES.booleanNode(true);
      default ->
          schema.has("enum")
              ? schema.get("enum").get(0)
              : NODES.textNode(VALID.getOrDefault(name, "text"));
    };
  }

  /// Wrong values in the place of a valid one, and wrong values inside it.
  private static List<Fault> faults(JsonNode schema, JsonNode valid, String place) {
    List<JsonNode> wrong = new ArrayList<>(outOfRange(schema));
    wrong.addAll(
        switch (schema.path("type").asText()) {
          case "object" -> List.of(NODES.arrayNode(), NODES.textNode("x"));
          case "array" -> List.of(NODES.objectNode(), NODES.textNode("x"));
          case "integer" ->
              List.of(
                  NODES.textNode("1"),
                  NODES.numberNode(1.5),
                  NODES.numberNode(1e30),
                  NODES.booleanNode(true));
          case "boolean" -> List.of(NODES.textNode("true"), NODES.numberNode(1));
          case "string" ->
              List.of(NODES.numberNode(1), NODES.arrayNode(), NODES.textNode("\ud800"));
          default -> List.of();
        });
    if (schema.has("enum") || schema.has("maxLength")) {
      wrong.add(NODES.textNode("x".repeat(schema.path("maxLength").asInt() + 1)));
    }
    List<Fault> faults = new ArrayList<>(faultsWithin(schema, valid, place));
    wrong.forEach(value -> faults.add(new Fault(place, value)));
    return faults;
  }

  private static List<Fault> faultsWithin(JsonNode schema, JsonNode valid, String place) {
    List<Fault> faults = new ArrayList<>();
    if (valid.isArray()) {
      for (Fault fault : faults(schema.get("items"), valid.get(0), place + "[0]")) {
        faults.add(new Fault(fault.field(), NODES.arrayNode().add(fault.body())));
      }
    } else if (valid instanceof ObjectNode object) {
      String prefix = place.isEmpty() ? "" : place + ".";
      Map<String, JsonNode> fields = new LinkedHashMap<>();
      schema
          .path("properties")
          .properties()
          .forEach(each -> fields.put(each.getKey(), each.getValue()));
      if (schema.get("additionalProperties").isObject()) {
        fields.put("retention.ms", schema.get("additionalProperties"));
      } else {
        faults.add(new Fault(prefix + "unknown", object.deepCopy().put("unknown", 1)));
      }
      for (JsonNode required : schema.path("required")) {
        faults.add(
            new Fault(prefix + required.asText(), object.deepCopy().without(required.asText())));
      }
      fields.forEach(
          (name, field) -> {
            for (Fault fault : faults(field, sample(field, name), prefix + name)) {
              faults.add(new Fault(fault.field(), object.deepCopy().set(name, fault.body())));
            }
          });
    }
    return faults;
  }
}
