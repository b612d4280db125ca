package io.floe.http.v1.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

@Order(ClassOrder.SECURED_NODES)
final class KeyRightsTest {
  private static final SecuredCluster CLUSTER = SecuredCluster.shared();
  private static final String RECORD =
      "{\"records\":[{\"key\":\"k\",\"value\":\"v\",\"headers\":[{\"key\":\"floe.version\",\"value\":\"1\"}]}]}";

  @Test
  void aWriterLearnsOfConflictsAndOnlyAReaderGetsRecords() {
    CLUSTER
        .admin()
        .send(
            "POST",
            "/v1/topics",
            "{\"name\":\"vault\",\"assignment\":[[2,1]],\"configs\":{\"floe.keys\":\"versioned\"}}")
        .json(201);
    Client teller = CLUSTER.user("teller", "write topic vault");
    teller.send("POST", "/v1/topics/vault/records", RECORD).json(200);
    assertThat(teller.send("POST", "/v1/topics/vault/records", RECORD).json(409).toString())
        .contains("version-conflict", "is at version 1");
    assertThat(
            teller
                .get("/v1/topics/vault/key-index")
                .json(200)
                .at("/partitions/0/conflicts")
                .asInt())
        .isOne();
    teller.get("/v1/topics/vault/keys?key=k").json(403);

    CLUSTER.allow("teller", "read", "topic", "vault", "*");
    assertThat(
            teller
                .get("/v1/topics/vault/keys?key=k&decode=true")
                .json(200)
                .at("/items/0/version")
                .asInt())
        .isOne();
  }
}
