package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import java.net.http.HttpRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// A subject has the rights of its topic.
@Order(ClassOrder.SECURED_NODES)
final class RegistryRightsTest {
  private static final String SCHEMA =
      "{\"schemaType\": \"JSON\", \"schema\": \"{\\\"title\\\": \\\"secret\\\"}\"}";

  private final SecuredCluster cluster = SecuredCluster.shared();

  private static int status(Client client, String request, String body) {
    String[] words = request.split(" ", 2);
    return client.send(words[0], "/registry" + words[1], body.replace('\'', '"')).status();
  }

  @Test
  void eachOperationNeedsItsRight() {
    Client stranger = cluster.user("r-stranger", "all topic r-other");
    Client reader = cluster.user("r-reader", "describe topic r-orders");
    Client writer = cluster.user("r-writer", "write topic r-orders");
    Client owner = cluster.user("r-owner", "all topic r-orders");
    String subject = "/subjects/r-orders-value";
    assertThat(cluster.anonymous(1).get("/registry/subjects").json(401).get("error_code").asInt())
        .isEqualTo(40101);
    assertThat(status(reader, "POST " + subject + "/versions", SCHEMA)).isEqualTo(403);
    int id =
        writer
            .send("POST", "/registry" + subject + "/versions", SCHEMA)
            .json(200)
            .get("id")
            .asInt();

    String guid = reader.get("/registry/schemas/ids/" + id).json(200).get("guid").asText();
    for (String path :
        List.of(
            "/schemas/guids/" + guid,
            "/schemas/guids/" + guid + "/ids",
            "/schemas/ids/" + id,
            "/schemas/ids/" + id + "/versions",
            subject + "/versions/1",
            "/config/r-orders-value?defaultToGlobal")) {
      assertThat(reader.get("/registry" + path).status()).as(path).isEqualTo(200);
      assertThat(stranger.get("/registry" + path).json(403).get("error_code").asInt())
          .as(path)
          .isEqualTo(40301);
    }
    for (String list : List.of("/registry/subjects", "/registry/schemas", "/v1/subjects")) {
      assertThat(reader.get(list).text()).contains("r-orders-value");
      assertThat(stranger.get(list).text()).doesNotContain("r-orders");
    }
    String referrer =
        "{'schemaType': 'JSON', 'schema': '{}', 'references': [{'name': 'n', 'subject': 'r-orders-value', 'version': 1}]}";
    assertThat(status(stranger, "POST /compatibility/subjects/r-other/versions", referrer))
        .isEqualTo(403);
    assertThat(status(writer, "PUT /config/r-orders-value", "{'compatibility': 'NONE'}"))
        .isEqualTo(403);
    assertThat(status(owner, "PUT /config/r-orders-value", "{'compatibility': 'NONE'}"))
        .isEqualTo(200);
    assertThat(status(owner, "PUT /config", "{'compatibility': 'NONE'}")).isEqualTo(403);
    assertThat(status(owner, "PUT /mode/r-orders-value?force=true", "{'mode': 'IMPORT'}"))
        .isEqualTo(403);
    assertThat(stranger.get("/registry/config/:.:").status()).isEqualTo(200);
    assertThat(status(owner, "PUT /config/:.:", "{'compatibility': 'NONE'}")).isEqualTo(403);
    assertThat(status(owner, "DELETE /mode/:.:?recursive=true", "")).isEqualTo(403);
    assertThat(status(writer, "DELETE " + subject, "")).isEqualTo(403);
    assertThat(status(owner, "DELETE " + subject, "")).isEqualTo(200);
    Eventually.holds(
        () ->
            assertThat(
                    cluster.audited(
                        1, "register-schema", "User:r-writer", "subject=r-orders-value"))
                .hasSize(1));

    cluster.createTopic("r-other");
    byte[] value = ByteBuffer.allocate(6).put((byte) 0).putInt(id).put((byte) '1').array();
    stranger
        .send(
            stranger
                .request("/v1/topics/r-other/records")
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofByteArray(value)))
        .json(200);
    String read = "/v1/topics/r-other/records?decode";
    assertThat(stranger.get(read).json(200).at("/items/0/decodedValue/error").asText())
        .contains("needs DESCRIBE");
    assertThat(cluster.admin().get(read).json(200).at("/items/0/decodedValue/json").asText())
        .isEqualTo("1");
  }
}
