package io.floe.http.v1.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.rest.Json;
import io.floe.http.testing.Client;
import java.nio.charset.StandardCharsets;

/// Short forms of requests. JSON is written with single quotes.
record Calls(Client client) {

  JsonNode get(String target) {
    return client.get(target).json(200);
  }

  JsonNode send(int status, String method, String target) {
    return client.send(method, target).json(status);
  }

  JsonNode send(int status, String method, String target, String json) {
    return client.send(method, target, json.replace('\'', '"')).json(status);
  }

  /// The newest segment of a partition.
  JsonNode lastSegment(String topic, int partition) {
    return get(Values.segmentsUrl(topic, partition) + "&limit=1").at("/items/0");
  }

  /// Appends a record, and returns its offset.
  long produce(String topic, int partition, long timestamp) {
    String body =
        "{'records': [{'value': 'v', 'partition': %d, 'timestamp': %d}]}"
            .formatted(partition, timestamp);
    return send(200, "POST", "/v1/topics/" + topic + "/records", body).findValue("offset").asLong();
  }

  static JsonNode json(String json) {
    return Json.parse(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  static String detail(JsonNode problem) {
    return problem.get("detail").asText();
  }
}
