package io.floe.actors.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeConfigTest {
  private static final String PAUSE = "pekko.cluster.failure-detector.acceptable-heartbeat-pause";
  private static final String LONG_TIMEOUT = "floe.replication.peer-timeout = 20 s\n";

  @Test
  void aLongPeerTimeoutAlsoHoldsForPekkosFailureDetector(@TempDir Path dir) throws Exception {
    try (FloeNode node = FloeNode.start(TestNode.settings(dir, LONG_TIMEOUT))) {
      assertThat(node.system().settings().config().getDuration(PAUSE)).hasSeconds(20);
    }
  }

  @Test
  void aShortPeerTimeoutLeavesPekkosDefault() {
    assertThat(effective("").getDuration(PAUSE)).hasSeconds(3);
  }

  @Test
  void theUsersOwnLimitForPekkoStays() {
    assertThat(effective(LONG_TIMEOUT + PAUSE + " = 5 s").getDuration(PAUSE)).hasSeconds(5);
  }

  private static Config effective(String user) {
    return NodeConfig.withPeerTimeoutForPekko(NodeConfig.of(ConfigFactory.parseString(user)));
  }
}
