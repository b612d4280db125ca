package io.floe.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// `kafka-configs.sh` on the loggers of `floe start`.
@Tag("full")
final class BrokerLoggersMultiJvmTest {
  @TempDir Path directory;
  @RegisterExtension final Nodes nodes = new Nodes();

  @Test
  void changesAndRestoresALevelWithoutARestart() throws Exception {
    try (Cluster cluster = new Cluster(nodes, directory, 1)) {
      cluster.form(1);
      configs(cluster, "--alter --add-config io.floe.gateway=DEBUG");
      assertThat(configs(cluster, "--describe"))
          .contains(" root=WARN ", " io.floe=INFO ", " io.floe.gateway.network=DEBUG ");
      configs(cluster, "--alter --delete-config io.floe.gateway");
      assertThat(cluster.node(1).log())
          .content()
          .containsSubsequence("log level changed", "DEBUG", "log level changed", "INFO");
    }
  }

  private static String configs(Cluster cluster, String arguments) throws InterruptedException {
    String all = arguments + " --broker-logger 1 --bootstrap-server " + cluster.bootstrap(1);
    return Commands.kafkaTool("", "org.apache.kafka.tools.ConfigCommand", all.split(" "))
        .ok()
        .out();
  }
}
