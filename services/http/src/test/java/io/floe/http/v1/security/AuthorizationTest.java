package io.floe.http.v1.security;

import static io.floe.http.v1.security.SecuredCluster.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.floe.api.limits.Limit;
import io.floe.http.testing.ClassOrder;
import io.floe.http.testing.Client;
import io.floe.http.testing.Eventually;
import io.floe.model.metadata.MetadataState;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Rights and quotas. Requests go to node 1 and topics are led by node 2, so they are forwarded.
@Order(ClassOrder.SECURED_NODES)
final class AuthorizationTest {
  private final SecuredCluster cluster = SecuredCluster.shared();

  @Test
  void everyRouteNeedsALoginAndExactlyItsRight() {
    cluster.createTopic(Rights.NAME);
    commit(Rights.NAME, Rights.NAME);
    Client unprivileged = cluster.user(Rights.NAME);
    Client wrong = cluster.as(1, Rights.NAME, "wrong");
    Map<String, Client> privileged =
        new HashMap<>(Map.of(Rights.NONE, unprivileged, Rights.SUPERUSER, cluster.admin()));
    Client almostSuperUser = cluster.user("all", "all cluster", "all topic *", "all group *");

    for (Rights.Row row : Rights.ALL) {
      if (row.route().equals("POST /v1/session")) {
        continue;
      }
      assertThat(send(cluster.anonymous(1), row, Rights.NAME).status())
          .as(row.route())
          .isEqualTo(401);
      assertThat(send(wrong, row, Rights.NAME).status()).as(row.route()).isEqualTo(401);
      if (!row.right().equals(Rights.NONE)) {
        MetadataState before = cluster.nodes.node(1).log().metadata();
        Client.Reply denial = send(unprivileged, row, Rights.NAME);
        assertThat(denial.status()).as(row.route()).isEqualTo(403);
        assertThat(send(unprivileged, row, "absent").text()).isEqualTo(denial.text());
        String real = row.target(Rights.NAME).replace("dryRun", "");
        assertThat(unprivileged.send(row.method(), real, row.body()).text())
            .isEqualTo(denial.text());
        assertThat(cluster.nodes.node(1).log().metadata().security()).isEqualTo(before.security());
      }
      if (row.right().equals(Rights.SUPERUSER)) {
        assertThat(send(almostSuperUser, row, Rights.NAME).status()).as(row.route()).isEqualTo(403);
      }
      Client.Reply reply =
          send(privileged.computeIfAbsent(row.right(), this::userWith), row, Rights.NAME);
      if (row.route().equals("POST /v1/mirrors")) {
        // Its name is invalid, so that the node connects to no source.
        assertThat(reply.text()).contains("invalid-mirror");
      } else {
        assertThat(reply.status()).as("%s: %s", row.route(), reply.text()).isIn(200, 404, 409);
      }
    }

    assertThat(cluster.anonymous(1).get("/metrics").status()).isEqualTo(401);
    assertThat(unprivileged.get("/metrics").status()).isEqualTo(403);
    assertThat(privileged.get("DESCRIBE CLUSTER").get("/metrics").text())
        .contains("floe_certificate_expiry_timestamp_seconds{name=\"http\"}");
    // Of all the produce requests, only the privileged one has written its record.
    assertThat(cluster.admin().get("/v1/topics/rights/records").json(200).get("items")).hasSize(1);
    Eventually.holds(
        () ->
            assertThat(
                    cluster.audited(
                        2,
                        "set-log-level",
                        "User:ALTER_CONFIGS-CLUSTER",
                        "127.0.0.1",
                        "io.floe=debug"))
                .hasSize(1));
  }

  private Client userWith(String right) {
    String name = right.replace(' ', '-');
    if (right.endsWith("CLUSTER")) {
      return cluster.user(name, right);
    }
    String own = right + " " + Rights.NAME;
    return right.endsWith("GROUP")
        ? cluster.user(name, own, "read topic " + Rights.NAME)
        : cluster.user(name, own);
  }

  private static Client.Reply send(Client client, Rights.Row row, String name) {
    return client.send(row.method(), row.target(name), row.body().replace(Rights.NAME, name));
  }

  private void commit(String group, String topic) {
    String reset = "{\"to\": \"earliest\", \"topics\": [{\"topic\": \"" + topic + "\"}]}";
    Eventually.holds(
        () ->
            cluster
                .admin()
                .send("POST", "/v1/groups/" + group + "/offsets/reset", reset)
                .json(200));
  }

  @Test
  void thePreviewOfTopicDefaultsOnlyCountsHiddenTopics() {
    cluster.createTopic("previewed");
    cluster.createTopic("unpreviewed");
    Client user =
        cluster.user("previewer", "alter_configs cluster", "describe_configs topic previewed");
    var preview =
        user.send("PATCH", "/v1/topic-defaults?dryRun", "{\"configs\": {\"retention.ms\": \"1\"}}")
            .json(200);
    assertThat(preview.get("affectedTopics").findValuesAsText("topic"))
        .containsExactly("previewed");
    assertThat(preview.get("hiddenTopics").asInt()).isPositive();
  }

  @Test
  void listsTotalsAndErrorsRevealNoHiddenName() {
    cluster.createTopic("seen");
    cluster.createTopic("hidden-topic");
    cluster.change(
        "PATCH", "/v1/topics/seen/config", "{'configs': {'retention.ms': '99999999'}}", 200);
    cluster.change("POST", "/v1/topics/hidden-topic/records", "{'records': [{'value': 'v'}]}", 200);
    commit("seen", "seen");
    commit("seen", "hidden-topic");
    commit("hidden-group", "seen");
    Client user = cluster.user("partial", "read topic seen", "all group seen");
    // This also fills the caches that callers share.
    Eventually.holds(
        () -> assertThat(cluster.admin().get("/v1/groups").text()).contains("hidden-group"));

    for (String target :
        List.of(
            "topics",
            "topics?search=hidden",
            "groups",
            "groups?search=hidden",
            "groups?topic=seen",
            "groups?topic=hidden-topic",
            "groups/seen",
            "groups/seen/offsets",
            "groups/seen/offsets?topic=hidden-topic",
            "statistics?topics=seen,hidden-topic")) {
      assertThat(user.get("/v1/" + target).text()).as(target).doesNotContain("hidden");
    }
    assertThat(user.send("DELETE", "/v1/groups/seen?dryRun").text()).doesNotContain("hidden");
    assertThat(
            user.send("POST", "/v1/groups/seen/offsets/reset", "{\"to\": \"latest\"}")
                .json(403)
                .toString())
        .doesNotContain("hidden");
    assertThat(user.get("/v1/groups?topic=absent").status()).isEqualTo(403);
    assertThat(user.get("/v1/groups?topic=hidden-topic").status()).isEqualTo(403);

    JsonNode topics = user.get("/v1/topics").json(200);
    assertThat(topics.get("total").asInt()).isEqualTo(1);
    assertThat(topics.at("/items/0/configs")).isEmpty();
    assertThat(topics.at("/items/0/authorizedOperations").toString())
        .isEqualTo("[\"read\",\"describe\"]");
    JsonNode groups = user.get("/v1/groups").json(200);
    assertThat(groups.get("total").asInt()).isEqualTo(1);
    assertThat(groups.at("/items/0/lagRecords").asText()).isEqualTo("0");
    JsonNode summary = user.get("/v1/cluster").json(200);
    assertThat(summary.get("topics").asInt()).isEqualTo(1);
    assertThat(summary.get("partitions").asInt()).isEqualTo(1);
    assertThat(user.get("/v1/statistics").json(200).at("/nodes/1/inBytes").isNull()).isTrue();
    assertThat(user.get("/v1/topics/seen/segments").json(200).at("/items/0/sizeBytes").isNull())
        .isFalse();
    JsonNode session = user.get("/v1/session").json(200);
    assertThat(session.get("clusterOperations")).isEmpty();
    assertThat(session.get("canCreateTopics").asBoolean()).isFalse();
    cluster.allow("partial", "create", "topic", "new", "*");
    assertThat(user.get("/v1/session").json(200).get("canCreateTopics").asBoolean()).isTrue();
  }

  @Test
  void aForwardedRequestKeepsTheAddressOfItsClient() {
    cluster.createTopic("by-host");
    Client user = cluster.user("by-host");
    cluster.allow("by-host", "write", "topic", "by-host", "127.0.0.2");
    String record = "{\"records\": [{\"value\": \"v\"}]}";
    user.send("POST", "/v1/topics/by-host/records", record).json(403);
    cluster.allow("by-host", "write", "topic", "by-host", "127.0.0.1");
    user.send("POST", "/v1/topics/by-host/records", record).json(200);
  }

  @Test
  void aLiveTailEndsWithItsRightAndWithItsUser() {
    cluster.createTopic("tailed");
    String tail = "/v1/topics/tailed/records?from=earliest&waitMillis=30000";
    Client revoked = cluster.user("revoked", "read topic tailed");
    Client deleted = cluster.user("deleted", "read topic tailed");
    var ofRevoked =
        CompletableFuture.supplyAsync(() -> revoked.get(tail), Thread::startVirtualThread);
    var ofDeleted =
        CompletableFuture.supplyAsync(() -> deleted.get(tail), Thread::startVirtualThread);
    Eventually.holds(
        () -> {
          assertThat(cluster.audited(1, "\"login\"", "User:revoked")).isNotEmpty();
          assertThat(cluster.audited(1, "\"login\"", "User:deleted")).isNotEmpty();
        });

    cluster.change("DELETE", "/v1/acls?principal=User:revoked", "", 200);
    cluster.change("DELETE", "/v1/users/deleted", "", 200);
    cluster.change("POST", "/v1/topics/tailed/records", "{'records': [{'value': 'v'}]}", 200);

    ofRevoked.join().json(403);
    ofDeleted.join().json(401);
  }

  @Test
  void answers429OverAQuotaAndChangesNothing() {
    cluster.createTopic("limited");
    Client user = cluster.user("limited", "all topic limited", "all topic limited-2");
    cluster.change(
        "PATCH",
        "/v1/quotas",
        "{'user': 'limited', 'limits': {'producer_byte_rate': 10, 'controller_mutation_rate': 0.01}}",
        200);
    cluster.change(
        "PATCH", "/v1/quotas", "{'clientId': 'slow', 'limits': {'consumer_byte_rate': 10}}", 200);
    String records = "/v1/topics/limited/records";
    String record = "{\"records\": [{\"value\": \"" + "v".repeat(10_000) + "\"}]}";

    user.send("POST", records, record).json(200);
    Client.Reply refused = user.send("POST", records, record);
    assertThat(refused.json(429).get("detail").asText()).contains("producer_byte_rate");
    assertThat(Long.parseLong(refused.header("Retry-After"))).isPositive();
    assertThat(cluster.nodes.node(1).log().refusals().findings())
        .anyMatch(finding -> finding.what().startsWith(Limit.HTTP_QUOTA.title()));

    Client slow = user.with("Floe-Client-Id", "slow");
    slow.get(records).json(200);
    slow.get(records).json(429);
    slow.get("/v1/topics/limited/partitions/0/records/0/value").json(429);
    assertThat(user.get(records).json(200).get("items")).hasSize(1);

    user.send("POST", "/v1/topics", "{\"name\": \"limited-2\", \"partitions\": 3}").json(201);
    user.send("DELETE", "/v1/topics/limited-2").json(429);
    user.send("POST", "/v1/topics/limited-2/partitions", "{\"total\": 4}").json(429);
    assertThat(user.get("/v1/topics/limited-2").json(200).get("partitions").asInt()).isEqualTo(3);
  }

  @Test
  void managesUsersAclsAndQuotasWithoutShowingASecret() {
    Client admin = cluster.admin();
    String user = "{\"name\": \"a b/é\", \"password\": \"" + SECRET + "\"}";
    admin.send("POST", "/v1/users?dryRun", user).json(200);
    String location = admin.send("POST", "/v1/users", user).header("Location");
    admin.send("POST", "/v1/users", user).json(409);
    assertThat(admin.get(location).json(200).findValuesAsText("mechanism"))
        .containsExactly("SCRAM-SHA-256", "SCRAM-SHA-512");
    cluster.as(2, "a b/é", SECRET).get("/v1/session").json(200);
    for (String body :
        List.of(
            "{\"password\": " + SECRET + "}",
            "\"" + SECRET + "\"",
            "{\"name\": \"n\", \"password\": 424242}",
            "{\"name\": \"*\", \"password\": \"" + SECRET + "\"}")) {
      assertThat(admin.send("POST", "/v1/users", body).json(400).toString())
          .doesNotContain("marker", "424242");
    }

    cluster.allow("a b/é", "read", "topic", "managed", "*");
    cluster.allow("a b/é", "write", "topic", "managed", "*");
    String acls = "/v1/acls?resourceType=topic&resourceName=managed";
    JsonNode first = admin.get(acls + "&limit=1").json(200);
    String after = URLEncoder.encode(first.get("next").asText(), StandardCharsets.UTF_8);
    assertThat(admin.get(acls + "&after=" + after).json(200).findValuesAsText("operation"))
        .containsExactly("write");
    admin.send("DELETE", "/v1/acls").json(400);
    assertThat(admin.send("DELETE", acls + "&dryRun").json(200).get("acls")).hasSize(2);
    assertThat(admin.send("DELETE", acls + "&operation=read").json(200).get("acls")).hasSize(1);
    assertThat(admin.get(acls).json(200).get("total").asInt()).isEqualTo(1);

    cluster.change(
        "PATCH",
        "/v1/quotas",
        "{'user': 'q', 'clientId': '', 'limits': {'producer_byte_rate': 1e7, 'consumer_byte_rate': 5}}",
        200);
    cluster.change(
        "PATCH",
        "/v1/quotas",
        "{'user': 'q', 'clientId': '', 'limits': {'consumer_byte_rate': null}}",
        200);
    assertThat(admin.get("/v1/quotas").text())
        .contains(
            "{\"user\":\"q\",\"clientId\":\"\",\"ip\":null,\"limits\":{\"producer_byte_rate\":10000000}}");
    cluster.change(
        "PATCH", "/v1/quotas", "{'user': 'q', 'limits': {'request_percentage': 0}}", 400);
    cluster.change(
        "PATCH", "/v1/quotas", "{'user': 'q', 'limits': {'request_percentage': 2.5}}", 200);
    assertThat(admin.get("/v1/quotas").text()).contains("{\"request_percentage\":2.5}");
    cluster.change("DELETE", "/v1/quotas?user=q", "", 200);
    cluster.change("DELETE", "/v1/quotas?user=q&clientId=", "", 200);
    cluster.change("DELETE", "/v1/quotas?user=q&clientId=", "", 404);

    admin.send("DELETE", location).json(200);
    admin.get(location).json(404);
    Eventually.holds(() -> assertThat(cluster.audited(1, "a b/é", "removed=[SCRAM")).isNotEmpty());
    assertThat(cluster.audited(1, SECRET)).isEmpty();
  }
}
