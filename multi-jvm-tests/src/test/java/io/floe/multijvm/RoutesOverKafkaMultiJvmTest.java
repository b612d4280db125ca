package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.floe.adminclient.ClusterConnection;
import io.floe.adminclient.Profile;
import io.floe.cli.http.ApiClient;
import io.floe.model.security.Acl;
import io.floe.model.security.AclOperation;
import io.floe.model.security.Resource;
import io.floe.multijvm.Commands.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The admin API through the Kafka listener of a secured node that has no HTTP listener.
@Tag("full")
final class RoutesOverKafkaMultiJvmTest {
  private static final String PASSWORD = "a password of alice";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private Path admin() {
    return directory.resolve("data/security/admin.properties");
  }

  /// A profile of the user alice.
  private Path alice(String password) throws IOException {
    String admins = Files.readString(directory.resolve("data/security/admin.password")).strip();
    return Files.writeString(
        Files.createTempFile(directory, "alice", ".properties"),
        Files.readString(admin()).replace(admins, password).replace("\"admin\"", "\"alice\""));
  }

  /// Starts the node, and returns its administrator's connection. The user alice has no rights.
  private ClusterConnection startNode() throws InterruptedException {
    nodes.start(directory.resolve("data"), "--secure", "--http", "off");
    ClusterConnection admin = ClusterConnection.connect(nodes.bootstrap(), Profile.load(admin()));
    admin.users().create("alice", PASSWORD);
    return admin;
  }

  private ApiClient client(Path profile) {
    return ApiClient.overKafka(nodes.bootstrap(), Profile.load(profile));
  }

  private void awaitAudit(String file, String... parts) {
    await()
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .untilAsserted(
            () ->
                assertThat(Files.readAllLines(directory.resolve("data/audit").resolve(file)))
                    .anySatisfy(line -> assertThat(line).contains(parts)));
  }

  @Test
  void appliesLoginsRulesQuotasAndAuditing() throws Exception {
    try (ClusterConnection connection = startNode();
        ApiClient admin = client(admin());
        ApiClient alice = client(alice(PASSWORD));
        ApiClient mistaken = client(alice("wrong"))) {
      Map<String, Object> topic = Map.of("name", "a", "partitions", 20);
      assertThatThrownBy(() -> mistaken.get("/v1/cluster"))
          .hasMessageContaining("the login was refused");
      assertThatThrownBy(() -> alice.send("POST", "/v1/topics", topic))
          .hasMessageContainingAll("permission denied", "User:alice", "floe acl allow");
      assertThatThrownBy(() -> alice.bytes("/v1/metadata/backup"))
          .hasMessageContaining("is not a superuser")
          .hasMessageNotContaining("floe acl allow");
      assertThatThrownBy(() -> admin.get("/v1/nodes/self/logs"))
          .hasMessageContaining("only the HTTP listener");

      connection
          .acls()
          .add(List.of(Acl.allow("User:alice", AclOperation.CREATE, Resource.CLUSTER)));
      admin.send(
          "PATCH",
          "/v1/quotas",
          Map.of("user", "alice", "limits", Map.of("controller_mutation_rate", 0.01)));
      alice.send("POST", "/v1/topics", topic);
      assertThatThrownBy(() -> alice.send("POST", "/v1/topics", Map.of("name", "b")))
          .hasMessageContaining("the quota controller_mutation_rate is exceeded");

      assertThat(admin.list("/v1/topics").findValuesAsText("name"))
          .contains("a")
          .doesNotContain("b");
      awaitAudit("access.jsonl", "User:alice", "\"kafka\"", "denial", "\"create\"");
      awaitAudit("changes.jsonl", "User:alice", "\"kafka\"", "127.0.0.1", "create-topic");
    }
  }

  @Test
  void listsReassignmentsOnlyForAUserWhoMayDescribeTheCluster() throws Exception {
    try (ClusterConnection admin = startNode()) {
      Path alice = alice(PASSWORD);
      Result refused = reassignments(alice.toString());
      assertThat(refused.exitCode()).isOne();
      assertThat(refused.out()).isEmpty();
      assertThat(refused.err())
          .contains("floe: permission denied", "User:alice", "describe this cluster");
      assertThat(reassignments("").err()).contains("it uses TLS; give a client profile");

      admin.acls().add(List.of(Acl.allow("User:alice", AclOperation.DESCRIBE, Resource.CLUSTER)));

      assertThat(reassignments(alice.toString()).ok().out())
          .isEqualTo("no reassignments are in progress\n");
      assertThat(reassignments(alice.toString(), "--json").ok().out())
          .isEqualTo("{\"items\":[],\"next\":null,\"total\":0}\n");
    }
  }

  private Result reassignments(String profile, String... more) throws InterruptedException {
    List<String> words = new ArrayList<>(List.of("cluster", "reassignments"));
    words.addAll(List.of("--bootstrap", nodes.bootstrap(), "--profile", profile));
    words.addAll(List.of(more));
    return Commands.floe("", words.toArray(String[]::new));
  }
}
