package io.floe.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.floe.adminclient.ClusterConnection;
import io.floe.cli.process.Launcher;
import io.floe.cli.process.NodeProcess;
import io.floe.cli.process.ReadyLine;
import io.floe.multijvm.net.Network;
import io.floe.multijvm.net.Networks;
import io.floe.multijvm.net.RunRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// What `docs/operating/security.md` tells a new user to do.
@Tag("full")
final class SecuritySetupMultiJvmTest {
  private static final String ADMIN = "FLOE_PROFILE='my data/security/admin.properties' ";
  private static final String ALICE_PASSWORD = "marker-of-alice";

  @RegisterExtension final Nodes nodes = new Nodes();

  @TempDir Path dir;

  /// Runs a line in the test's directory, with `floe` on the `PATH`.
  private Commands.Result sh(String line) throws InterruptedException {
    return Commands.shell("cd '%s' && PATH='%s':$PATH && %s".formatted(dir, Launcher.home(), line));
  }

  private NodeProcess launch(String command) throws IOException {
    Path script = Files.createTempFile(dir, "start", ".sh");
    Files.writeString(
        script,
        "#!/bin/sh\ncd '%s' && PATH='%s':$PATH && exec %s\n"
            .formatted(dir, Launcher.home(), command));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    NodeProcess node = nodes.launchThrough(script, dir);
    RunRegistry.current().started(node.pid());
    return node;
  }

  private static String start(String options) {
    return "floe start --data-dir 'my data' --kafka 127.0.0.1:0 --cluster 127.0.0.1:0"
        + " --http 127.0.0.1:0 "
        + options;
  }

  private static void assertFails(Commands.Result result, int exitCode, String reason) {
    assertThat(result.err().lines()).singleElement().asString().contains(reason);
    assertThat(result.exitCode()).isEqualTo(exitCode);
  }

  @Test
  void oneNodeIsSecuredWithOneOptionAndStaysSo() throws Exception {
    assertFails(
        sh(
            start("--secure --node-id 1 --seeds 127.0.0.1:1 --cluster=127.0.0.1:1")
                .replace("--cluster 127.0.0.1:0", "")),
        2,
        "floe security init");
    assertThat(dir.resolve("my data")).doesNotExist();
    // The directory has had a user, so the cluster creates no first one.
    NodeProcess open = launch(start(""));
    try (var cluster = ClusterConnection.connect(open.awaitReady(Nodes.READY_LIMIT).kafka())) {
      cluster.users().create("early", "early");
    }
    open.kill();
    NodeProcess first = launch(start("--secure"));
    ReadyLine ready = first.awaitReady(Nodes.READY_LIMIT);
    String password = Files.readString(dir.resolve("my data/security/admin.password")).strip();

    sh("echo %s | %s floe user create alice --password-stdin --write-profile alice.properties"
            .formatted(ALICE_PASSWORD, ADMIN))
        .ok();
    sh(ADMIN + "floe topic create orders").ok();
    sh(ADMIN + "floe acl allow --user alice --operation write --topic orders").ok();
    sh("echo hello | floe produce orders --profile alice.properties").ok();
    sh(ADMIN + "floe acl allow --user alice --operation read --topic orders --group billing").ok();
    assertThat(
            sh("floe consume orders --group billing --until-end --profile alice.properties")
                .ok()
                .lines())
        .containsExactly("hello");
    assertThat(
            sh(ADMIN + "floe acl remove --user alice --operation write --topic orders --json")
                .ok()
                .out())
        .contains("\"operation\":\"WRITE\"");
    assertFails(
        sh("echo x | floe produce orders --acks 0 --profile alice.properties"), 1, "needs WRITE");
    sh(ADMIN + "floe quota set --user '*' --produce 1MiB --fetch 2MB --request-time 250.5").ok();
    assertThat(sh(ADMIN + "floe quota remove --user '*' --request-time").ok().out())
        .containsPattern("request_percentage +250.5");
    assertThat(sh(ADMIN + "floe quota remove --user '*' --fetch --json").ok().out())
        .contains("\"user\":\"*\"", "\"perSecond\":2000000}")
        .hasLineCount(1);

    String bundle = "floe debug bundle --output bundle.zip --http " + ready.http();
    assertFails(sh(bundle), 1, "uses TLS");
    assertFails(
        sh(bundle + " --profile <(sed s/marker/wrong/ alice.properties)"), 1, "refused the login");
    sh(ADMIN + bundle).ok();
    assertThat(unzipped(dir.resolve("bundle.zip")) + Files.readString(first.log()))
        .contains("my data/security/admin.password")
        .doesNotContain(
            password,
            ALICE_PASSWORD,
            Base64.getEncoder().encodeToString(("admin:" + password).getBytes(UTF_8)),
            Files.readString(dir.resolve("my data/security/data.key")).strip(),
            "PRIVATE KEY");

    // The new password is then lost. The node comes back on other ports, and without --secure.
    sh("echo lost | " + ADMIN + "floe user password admin --password-stdin").ok();
    assertFails(sh(ADMIN + "floe user list"), 1, "the login was refused");
    first.kill();
    ready = launch(start("--reset-admin-password")).awaitReady(Nodes.READY_LIMIT);

    assertFails(sh("floe topic list --bootstrap " + ready.kafka()), 1, "--profile");
    assertThat(
            Commands.kafkaTool(
                    "",
                    "org.apache.kafka.tools.AclCommand",
                    "--bootstrap-server=" + ready.kafka(),
                    "--command-config=" + dir.resolve("my data/security/admin.properties"),
                    "--list")
                .ok()
                .out())
        .contains("User:alice", "billing");
    String missingKcat = Commands.missingKcat();
    assumeTrue(missingKcat == null, missingKcat);
    Path kcat = dir.resolve("my data/security/admin.kcat.conf");
    assertThat(Commands.shell("kcat -F '" + kcat + "' -C -t orders -e").ok().lines())
        .containsExactly("hello");
  }

  private static String unzipped(Path file) throws IOException {
    StringBuilder text = new StringBuilder();
    try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
      while (zip.getNextEntry() != null) {
        text.append(new String(zip.readAllBytes(), UTF_8));
      }
    }
    return text.toString();
  }

  /// Each node has a network namespace, so that it binds the ports of its file.
  @Test
  void threeNodesStartFromTheirDirectoriesAsTheyAre() throws Exception {
    try (Network network = Networks.open()) {
      assumeTrue(network.canDrop(), network.describe());
      List<String> hosts = List.of(network.address(1), network.address(2), network.address(3));
      String said =
          sh("floe security init --nodes %s,%s --out secrets".formatted(hosts.get(0), hosts.get(1)))
              .ok()
              .out();
      assertThat(said)
          .doesNotContain(
              Files.readString(dir.resolve("secrets/authority/admin.password")).strip());
      sh("floe security add-node " + hosts.get(2) + " --node-id 3 --dir secrets").ok();
      List<NodeProcess> started = new ArrayList<>();
      try {
        for (int id = 1; id <= 3; id++) {
          Files.move(
              dir.resolve("secrets/nodes/" + hosts.get(id - 1)), dir.resolve("machine-" + id));
          String enter = String.join(" ", network.enter(id));
          started.add(launch(enter + " floe start --config machine-" + id + "/floe.conf"));
        }
        for (NodeProcess node : started) {
          node.awaitReady(Nodes.READY_LIMIT);
        }

        sh("export FLOE_PROFILE=secrets/clients/admin.properties"
                + " && floe topic create t --partitions 3 --replicas 3"
                + " && seq 9 | floe produce t")
            .ok();
        sh("floe security add-client app --dir secrets").ok();
        assertFails(
            sh(
                "floe doctor --profile secrets/clients/app/client.properties --http %s:9640"
                    .formatted(hosts.get(2))),
            1,
            "CN=app");
      } finally {
        nodes.killAll();
      }
    }
  }
}
