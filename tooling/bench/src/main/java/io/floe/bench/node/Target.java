package io.floe.bench.node;

import io.floe.bench.BenchException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/// A server and how its topics are configured: what a client is pointed at.
///
/// @param name what reports call it
record Target(String name, Server server, Map<String, String> topicConfig) {
  private static final int ADMIN_SECONDS = 60;

  void createTopic(String topic, int partitions) throws InterruptedException {
    NewTopic created =
        new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(topicConfig);
    ask(admin -> admin.createTopics(Set.of(created)).all().get(ADMIN_SECONDS, TimeUnit.SECONDS));
  }

  /// @param replicas the ids of each partition's nodes, the leader first
  void createTopic(String topic, Map<Integer, List<Integer>> replicas) throws InterruptedException {
    NewTopic created = new NewTopic(topic, replicas).configs(topicConfig);
    ask(admin -> admin.createTopics(Set.of(created)).all().get(ADMIN_SECONDS, TimeUnit.SECONDS));
  }

  /// Returns when the copying has been ordered.
  void reassign(String topic, Map<Integer, List<Integer>> replicas) throws InterruptedException {
    Map<TopicPartition, Optional<NewPartitionReassignment>> moves = new HashMap<>();
    replicas.forEach(
        (partition, nodes) ->
            moves.put(
                new TopicPartition(topic, partition),
                Optional.of(new NewPartitionReassignment(nodes))));
    ask(
        admin ->
            admin.alterPartitionReassignments(moves).all().get(ADMIN_SECONDS, TimeUnit.SECONDS));
  }

  /// Gives a topic that exists this target's configs.
  void configureTopic(String topic) throws InterruptedException {
    if (topicConfig.isEmpty()) {
      return;
    }
    List<AlterConfigOp> changes = new ArrayList<>();
    topicConfig.forEach(
        (key, value) ->
            changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
    ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    ask(
        admin ->
            admin
                .incrementalAlterConfigs(Map.of(resource, changes))
                .all()
                .get(ADMIN_SECONDS, TimeUnit.SECONDS));
  }

  void deleteTopic(String topic) throws InterruptedException {
    ask(admin -> admin.deleteTopics(Set.of(topic)).all().get(ADMIN_SECONDS, TimeUnit.SECONDS));
  }

  @FunctionalInterface
  private interface Question {
    void ask(Admin admin) throws InterruptedException, ExecutionException, TimeoutException;
  }

  private void ask(Question question) throws InterruptedException {
    try (Admin admin =
        Admin.create(Map.of(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, server.bootstrap()))) {
      question.ask(admin);
    } catch (ExecutionException | TimeoutException e) {
      throw new BenchException(name + ": " + e, e);
    }
  }
}
