package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.http.testing.ClassOrder;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(ClassOrder.SECURED_NODES)
final class ReplayRightsTest {
  private static final SecuredCluster CLUSTER = SecuredCluster.shared();

  @Test
  void aLetterNeedsWriteOnItsTopicAndReadIfItHasNoCopy() {
    CLUSTER.createTopic("replay-jobs");
    CLUSTER.createTopic("replay-letters");
    String headers =
        "'headers':[{'key':'__dlq.errors.topic','value':'replay-jobs'},{'key':'__dlq.errors.partition','value':'0'},{'key':'__dlq.errors.offset','value':'0'}]";
    CLUSTER.change(
        "POST",
        "/v1/topics/replay-letters/records",
        "{'records':[{'value':'v',%s},{'value':null,%1$s}]}".formatted(headers),
        200);
    String target = "/v1/topics/replay-letters/replay";

    JsonNode denied =
        CLUSTER.user("letter-reader", "read topic replay-letters").send("POST", target).json(200);
    assertThat(denied.get("problems").findValuesAsText("reason"))
        .hasSize(2)
        .allMatch(reason -> reason.contains("needs WRITE"));
    JsonNode sent =
        CLUSTER
            .user("letter-sender", "read topic replay-letters", "write topic replay-jobs")
            .send("POST", target)
            .json(200);
    assertThat(sent.at("/targets/0/records").asInt()).isEqualTo(1);
    assertThat(sent.at("/problems/0/reason").asText()).contains("needs READ");
  }
}
