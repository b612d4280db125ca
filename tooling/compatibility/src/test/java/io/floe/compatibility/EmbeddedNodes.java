package io.floe.compatibility;

import com.typesafe.config.ConfigFactory;
import io.floe.client.embedded.EmbeddedFloe;
import io.floe.client.embedded.EmbeddedFloeSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Nodes of one cluster in this JVM, with the data directories `node-1`, `node-2` and so on.
final class EmbeddedNodes implements AutoCloseable {
  private final Path directory;
  private final String seeds;
  private final Map<String, String> settings;
  private final List<EmbeddedFloe> nodes = new CopyOnWriteArrayList<>();
  private final ExecutorService starts = Executors.newCachedThreadPool();

  EmbeddedNodes(Path directory, List<String> seeds, Map<String, String> settings) {
    this.directory = directory;
    this.seeds = String.join(",", seeds);
    this.settings = settings;
  }

  /// Starts in the background, since a node may need the others. Yields its Kafka address.
  Future<String> start(int id, String address) {
    Map<String, String> own = new HashMap<>(settings);
    Path journals = ClusterFixtureWriter.journalDir(directory, id);
    if (Files.exists(journals)) {
      own.put("floe.store.journal-dir", journals.toString());
    }
    return starts.submit(
        () -> {
          EmbeddedFloe node =
              EmbeddedFloe.start(
                  EmbeddedFloeSettings.of(directory.resolve("node-" + id))
                      .withCluster(id, address, seeds)
                      .withConfig(ConfigFactory.parseMap(own)));
          nodes.add(node);
          return Objects.requireNonNull(node.kafka());
        });
  }

  @Override
  public void close() {
    starts.shutdownNow();
    starts.close();
    try (ExecutorService stops = Executors.newCachedThreadPool()) {
      nodes.forEach(node -> stops.execute(node::close));
    }
  }
}
