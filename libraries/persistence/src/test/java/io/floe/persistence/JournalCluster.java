package io.floe.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.floe.api.Caller;
import io.floe.api.admin.AdminResult;
import io.floe.api.admin.TopicSpec;
import io.floe.testcluster.InProcessCluster;
import java.util.Map;

/// One node for the plugins' tests, which gives each of them its own pair of topics.
final class JournalCluster implements AutoCloseable {
  final InProcessCluster nodes = InProcessCluster.startAlone("");

  void create(String name, int partitions, Map<String, String> configs) {
    assertThat(
            nodes
                .node(1)
                .admin()
                .createTopic(Caller.NODE, TopicSpec.of(name, partitions, 1, configs), false)
                .toCompletableFuture()
                .join())
        .isInstanceOf(AdminResult.Done.class);
  }

  Config withTopics(String name) {
    create(
        name,
        4,
        Map.of(
            "floe.keys",
            "versioned",
            "floe.keys.partitioner",
            "pekko-slice",
            "max.message.bytes",
            "100000"));
    create(name + ".snapshots", 2, Map.of("floe.keys", "versioned", "cleanup.policy", "compact"));
    return config(name);
  }

  Config config(String name) {
    return ConfigFactory.parseString(
            """
        pekko.persistence.journal.plugin = "floe.cluster-journal"
        pekko.persistence.snapshot-store.plugin = "floe.cluster-snapshot-store"
        pekko.loglevel = OFF
        pekko.test.single-expect-default = 60 s
        floe.persistence { bootstrap = "%s", events-topic = "%s", snapshots-topic = "%2$s.snapshots" }
        """
                .formatted(nodes.nativeBootstrap(), name))
        .withFallback(ConfigFactory.load());
  }

  @Override
  public void close() {
    nodes.close();
  }
}
