package io.floe.multijvm;

import static io.floe.multijvm.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.floe.actors.node.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A Kafka Connect worker with Debezium's connectors and the default JSON converters.
final class Debezium implements AutoCloseable {
  enum Delivery {
    AT_LEAST_ONCE,
    EXACTLY_ONCE
  }

  private final String rest = "127.0.0.1:" + FreePorts.next();
  private final String bootstrap;
  private final boolean isExactlyOnce;
  private final KafkaProgram worker;

  Debezium(Path directory, String bootstrap, Delivery delivery) throws IOException {
    this.bootstrap = bootstrap;
    isExactlyOnce = delivery == Delivery.EXACTLY_ONCE;
    Path plugins = Files.createDirectory(directory.resolve("plugins"));
    Files.createSymbolicLink(plugins.resolve("debezium"), Applications.jars("debezium"));
    String properties =
        """
        bootstrap.servers=%s
        listeners=http://%s
        plugin.path=%s
        plugin.discovery=service_load
        group.id=connect
        exactly.once.source.support=%s
        config.storage.topic=connect-configs
        offset.storage.topic=connect-offsets
        status.storage.topic=connect-status
        key.converter=org.apache.kafka.connect.json.JsonConverter
        value.converter=org.apache.kafka.connect.json.JsonConverter
        """
            .formatted(bootstrap, rest, plugins, isExactlyOnce ? "enabled" : "disabled");
    Path config = Files.writeString(directory.resolve("worker.properties"), properties);
    worker =
        KafkaProgram.application(
            directory,
            "connect",
            "org.apache.kafka.connect.cli.ConnectDistributed",
            config.toString());
  }

  /// The plugin's own JDBC drivers. Skips the calling test without the plugin.
  static URLClassLoader drivers() throws IOException {
    List<URL> urls = new ArrayList<>();
    try (DirectoryStream<Path> jars =
        Files.newDirectoryStream(
            Applications.jars("debezium"), "{postgresql,mysql-connector-j}-*.jar")) {
      for (Path jar : jars) {
        urls.add(jar.toUri().toURL());
      }
    }
    return new URLClassLoader(urls.toArray(URL[]::new));
  }

  /// Captures each table into the topic `shop.SCHEMA.TABLE`.
  void capture(SourceDatabase database) throws Exception {
    capture(database, "t");
  }

  /// @param skippedOperations `t` by default, which sends no event for a truncation
  void capture(SourceDatabase database, String skippedOperations) throws Exception {
    Map<String, String> settings = new HashMap<>(database.connectorSettings(bootstrap));
    settings.put("topic.prefix", "shop");
    settings.put("exactly.once.support", isExactlyOnce ? "required" : "requested");
    settings.put("skipped.operations", skippedOperations);
    String config = new ObjectMapper().writeValueAsString(settings);
    eventually(
        () -> {
          requireAlive();
          HttpResponse<String> response = request("PUT", "/connectors/orders/config", config);
          assertThat(response.statusCode()).as(response.body()).isIn(200, 201);
        });
  }

  private HttpResponse<String> request(String method, String path, String body)
      throws InterruptedException {
    try (HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      return client.send(
          HttpRequest.newBuilder(URI.create("http://" + rest + path))
              .header("Content-Type", "application/json")
              .method(method, HttpRequest.BodyPublishers.ofString(body))
              .build(),
          HttpResponse.BodyHandlers.ofString());
    } catch (IOException e) {
      throw new AssertionError("the worker does not answer", e);
    }
  }

  void restartTask() throws Exception {
    String restart = "/connectors/orders/tasks/0/restart";
    eventually(() -> assertThat(request("POST", restart, "").statusCode()).isEqualTo(204));
  }

  void requireAlive() throws IOException {
    if (!worker.isAlive()) {
      throw new IllegalStateException("the worker has ended:\n" + log());
    }
  }

  String log() throws IOException {
    return worker.log();
  }

  @Override
  public void close() {
    worker.close();
  }
}
