package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.cli.process.NodeProcess;
import io.floe.model.metadata.FeatureLevel;
import io.floe.multijvm.Commands.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// The first user of a secured node finalizes its upgrade, and then manages users, ACLs and quotas
/// with `kafka-configs` and `kafka-acls`.
@Tag("full")
final class SecurityToolsMultiJvmTest {
  private static final String CONFIGS = "org.apache.kafka.tools.ConfigCommand";
  private static final String ACLS = "org.apache.kafka.tools.AclCommand";
  private static final String PASSWORD = "marker-of-alice";

  @RegisterExtension final Nodes nodes = new Nodes();
  @TempDir Path directory;

  private Path admin() {
    return directory.resolve("data/security/admin.properties");
  }

  @Test
  void kafkasToolsManageWhatANodeKeepsAcrossAKill() throws Exception {
    Path data = directory.resolve("data");
    NodeProcess first =
        nodes.start(data, "--secure", "--set", "floe.metadata.initial-feature-level=1");
    assertThat(Files.readString(first.log())).contains("cannot store users below feature level 3");
    assertThat(floe("cluster upgrade finalize --yes").ok().out())
        .contains("feature level " + FeatureLevel.HIGHEST.number());

    String credentials =
        "SCRAM-SHA-256=[password=%s],SCRAM-SHA-512=[iterations=8192,password=%1$s]"
            .formatted(PASSWORD);
    tool(admin(), CONFIGS, "--alter --user alice --add-config " + credentials).ok();
    tool(admin(), CONFIGS, "--alter --user alice --add-config producer_byte_rate=1048576").ok();
    tool(admin(), CONFIGS, "--alter --ip-defaults --add-config connection_creation_rate=500").ok();
    tool(admin(), CONFIGS, "--alter --client c --add-config request_percentage=5").ok();
    assertThat(tool(admin(), CONFIGS, "--describe --client c").ok().out())
        .contains("request_percentage=5.0");
    tool(admin(), CONFIGS, "--alter --client c --delete-config request_percentage").ok();
    tool(
            admin(),
            ACLS,
            "--add --allow-principal User:alice --consumer --topic orders. --group billing"
                + " --resource-pattern-type prefixed")
        .ok();

    first.kill();
    String adminPassword = Files.readString(data.resolve("security/admin.password")).strip();
    Files.delete(data.resolve("security/admin.password"));
    NodeProcess second = nodes.start(data, "--secure");

    assertThat(tool(admin(), CONFIGS, "--describe --entity-type users").ok().out())
        .contains("'admin'", "SCRAM-SHA-512=iterations=8192", "producer_byte_rate=1048576");
    String ofTopic = " --topic orders.eu --resource-pattern-type match";
    assertThat(tool(admin(), ACLS, "--list" + ofTopic).ok().out())
        .contains("name=orders.", "principal=User:alice, host=*, operation=READ")
        .doesNotContain("billing");
    tool(admin(), ACLS, "--remove --force" + ofTopic).ok();
    assertThat(floe("acl list").ok().out()).contains("billing").doesNotContain("orders.");

    Path alice = directory.resolve("alice.properties");
    Files.writeString(
        alice,
        Files.readString(admin())
            .replace(adminPassword, PASSWORD)
            .replace("\"admin\"", "\"alice\""));
    Result denied = tool(alice, ACLS, "--list");
    assertThat(denied.out() + denied.err()).contains("ClusterAuthorizationException");

    Path backup = directory.resolve("backup");
    floe("metadata backup " + backup).ok();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(backup)))
        .isEqualTo("rw-------");
    for (Path log : List.of(first.log(), second.log())) {
      assertThat(Files.readString(log)).doesNotContain(PASSWORD, adminPassword);
    }
  }

  private Result floe(String words) throws InterruptedException {
    return Commands.floe(
        "", arguments(words, "--profile", admin().toString(), "-b", nodes.bootstrap()));
  }

  private Result tool(Path profile, String name, String words) throws InterruptedException {
    return Commands.kafkaTool(
        "",
        name,
        arguments(
            words,
            "--bootstrap-server",
            nodes.bootstrap(),
            "--command-config",
            profile.toString()));
  }

  private static String[] arguments(String words, String... more) {
    List<String> all = new ArrayList<>(List.of(words.split(" ", -1)));
    all.addAll(List.of(more));
    return all.toArray(String[]::new);
  }
}
