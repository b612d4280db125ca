package io.floe.multijvm.workload;

import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.cluster.NodeView;
import io.floe.multijvm.cluster.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Creates, alters, deletes and looks at topics, each call once.
///
/// Thread-safety: one thread.
interface TopicClient extends AutoCloseable {
  /// What came of a change: an error of Kafka's, `NONE` for success.
  ///
  /// @throws IOException when nobody knows; [NodeView#isCertainlyWithoutEffect] may know better
  Errors create(String topic, String value) throws IOException, InterruptedException;

  Errors alter(String topic, String value) throws IOException, InterruptedException;

  Errors delete(String topic) throws IOException, InterruptedException;

  /// Value of a topic, or null when there is none of that name.
  @Nullable String value(String topic) throws IOException, InterruptedException;

  @Override
  void close();

  /// A client that talks to one node only.
  static TopicClient of(TestCluster cluster, int node, Duration timeout) {
    NodeView view = new NodeView(cluster.endpoint(node), timeout);
    return new TopicClient() {
      @Override
      public Errors create(String topic, String value) throws IOException {
        return view.create(topic, 1, 1, value);
      }

      @Override
      public Errors alter(String topic, String value) throws IOException {
        return view.alter(topic, value);
      }

      @Override
      public Errors delete(String topic) throws IOException {
        return view.delete(topic);
      }

      @Override
      public @Nullable String value(String topic) throws IOException {
        return view.value(topic);
      }

      @Override
      public void close() {
        view.close();
      }
    };
  }

  /// Kafka's own client, which asks whichever node it likes.
  ///
  /// @param bootstrap the node that it asks at first
  static TopicClient kafka(TestCluster cluster, int bootstrap, Duration timeout) {
    return new KafkaAdmin(cluster.endpoint(bootstrap), timeout);
  }

  /// Kafka's `Admin`, told to do everything once: a creation that it repeated by itself would find
  /// its own topic.
  final class KafkaAdmin implements TopicClient {
    private static final String VALUE = "retention.ms";

    private final Admin admin;
    private final Duration timeout;

    KafkaAdmin(Endpoint bootstrap, Duration timeout) {
      this.timeout = timeout;
      Map<String, Object> settings = bootstrap.settings();
      settings.put(AdminClientConfig.RETRIES_CONFIG, 0);
      settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, (int) timeout.toMillis());
      settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, (int) timeout.toMillis());
      admin = Admin.create(settings);
    }

    @FunctionalInterface
    private interface Call {
      KafkaFuture<?> begin();
    }

    private Errors change(Call call) throws IOException, InterruptedException {
      try {
        call.begin().get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS);
        return Errors.NONE;
      } catch (ExecutionException e) {
        if (e.getCause() instanceof ApiException refused) {
          return Errors.forException(refused);
        }
        throw new IOException(String.valueOf(e.getCause()), e);
      } catch (TimeoutException e) {
        throw new IOException("no answer", e);
      }
    }

    @Override
    public Errors create(String topic, String value) throws IOException, InterruptedException {
      return change(
          () ->
              admin
                  .createTopics(
                      List.of(new NewTopic(topic, 1, (short) 1).configs(Map.of(VALUE, value))))
                  .all());
    }

    private static ConfigResource resource(String topic) {
      return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    @Override
    public Errors alter(String topic, String value) throws IOException, InterruptedException {
      return change(
          () ->
              admin
                  .incrementalAlterConfigs(
                      Map.of(
                          resource(topic),
                          List.of(
                              new AlterConfigOp(
                                  new ConfigEntry(VALUE, value), AlterConfigOp.OpType.SET))))
                  .all());
    }

    @Override
    public Errors delete(String topic) throws IOException, InterruptedException {
      return change(() -> admin.deleteTopics(List.of(topic)).all());
    }

    @Override
    public @Nullable String value(String topic) throws IOException, InterruptedException {
      try {
        return admin
            .describeConfigs(List.of(resource(topic)))
            .values()
            .getOrDefault(resource(topic), KafkaFuture.completedFuture(new Config(List.of())))
            .get(2 * timeout.toMillis(), TimeUnit.MILLISECONDS)
            .get(VALUE)
            .value();
      } catch (ExecutionException e) {
        if (e.getCause() instanceof UnknownTopicOrPartitionException) {
          return null;
        }
        throw new IOException(String.valueOf(e.getCause()), e);
      } catch (TimeoutException e) {
        throw new IOException("no answer", e);
      }
    }

    @Override
    public void close() {
      admin.close(Duration.ZERO);
    }
  }
}
