package io.floe.multijvm.workload;

import com.typesafe.config.ConfigFactory;
import io.floe.client.ClientLog;
import io.floe.multijvm.check.Finding;
import io.floe.multijvm.check.GroupCheck;
import io.floe.multijvm.cluster.Endpoint;
import io.floe.multijvm.history.History;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/// The clients of a [GroupWorkload]: the members of the groups, and one who asks all the time what
/// is committed.
///
/// Thread-safety: one thread starts and ends it.
final class GroupClients implements Workload.Running {
  private static final int MEMBERS = 2;
  private static final long ASK_PAUSE_MILLIS = 300;

  /// A member that could not say that it leaves keeps its partitions for 45 s.
  private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(2);

  private final Endpoint bootstrap;
  private final Supplier<ClientLog> nativeLogs;
  private final History history;
  private final List<TopicPartition> partitions;
  private final List<String> groups = new ArrayList<>();
  private final List<Member> members = new ArrayList<>();
  private final ActorSystem<Void> streams =
      ActorSystem.create(Behaviors.empty(), "group-members", ConfigFactory.load());
  private final Admin admin;
  private final Thread asker;
  private volatile boolean isStopped;

  /// @param bootstrap of Kafka's clients
  /// @param nativeLogs makes one of Floe's
  GroupClients(
      Endpoint bootstrap,
      Supplier<ClientLog> nativeLogs,
      History history,
      LogWorkload.Shape shape) {
    this.bootstrap = bootstrap;
    this.nativeLogs = nativeLogs;
    this.history = history;
    partitions =
        shape.topics().stream()
            .flatMap(
                topic ->
                    IntStream.range(0, topic.partitions())
                        .mapToObj(i -> new TopicPartition(topic.name(), i)))
            .toList();
    Map<String, Object> settings = bootstrap.settings();
    settings.put(AdminClientConfig.DEFAULT_API_TIMEOUT_MS_CONFIG, 4_000);
    settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, 2_000);
    admin = Admin.create(settings);
    asker = Thread.ofPlatform().daemon().name("group-asker").unstarted(this::ask);
  }

  GroupClients start(long seed) {
    Random seeds = new Random(seed);
    Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
    for (GroupProtocol protocol : GroupProtocol.values()) {
      String group = "readers-" + protocol.name().toLowerCase(Locale.ROOT);
      groups.add(group);
      for (int i = 1; i <= MEMBERS; i++) {
        members.add(kafka(group, i, protocol, topics, seeds));
      }
    }
    // A group is one, whatever its members speak.
    String mixed = "readers-native";
    groups.add(mixed);
    for (int i = 1; i <= MEMBERS; i++) {
      members.add(
          new NativeMember(
              mixed + "-" + i,
              streams,
              nativeLogs.get(),
              mixed,
              topics,
              history,
              seeds.nextLong()));
    }
    members.add(kafka(mixed, MEMBERS + 1, GroupProtocol.CONSUMER, topics, seeds));
    members.forEach(Member::start);
    asker.start();
    return this;
  }

  private GroupMember kafka(
      String group, int number, GroupProtocol protocol, Set<String> topics, Random seeds) {
    return new GroupMember(
        group + "-" + number, bootstrap, group, protocol, topics, history, seeds.nextLong());
  }

  private void ask() {
    try {
      while (!isStopped) {
        for (String group : groups) {
          askOnce(group);
        }
        Thread.sleep(ASK_PAUSE_MILLIS);
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private void askOnce(String group) throws InterruptedException {
    Map<TopicPartition, Long> operations = new HashMap<>();
    for (TopicPartition partition : partitions) {
      String key = GroupMember.key(group, partition);
      operations.put(partition, history.invoke("group-asker", 0, GroupCheck.COMMITTED, key, ""));
    }
    try {
      Map<TopicPartition, Long> offsets = committed(group);
      operations.forEach(
          (partition, operation) ->
              history.ok(operation, Long.toString(offsets.getOrDefault(partition, -1L))));
    } catch (ExecutionException e) {
      operations.values().forEach(operation -> history.fail(operation, "" + e.getCause()));
    }
  }

  private Map<TopicPartition, Long> committed(String group)
      throws ExecutionException, InterruptedException {
    Map<TopicPartition, Long> offsets = new HashMap<>();
    Map<TopicPartition, OffsetAndMetadata> found =
        admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
    found.forEach(
        (partition, offset) -> {
          // Null for a partition without a commit.
          if (offset != null) {
            offsets.put(partition, offset.offset());
          }
        });
    return offsets;
  }

  @Override
  public long acknowledged() {
    return members.stream().mapToLong(Member::commits).sum();
  }

  @Override
  public List<Finding> finish() throws InterruptedException {
    List<Finding> findings = new ArrayList<>(awaitEnds());
    isStopped = true;
    members.forEach(Member::stop);
    for (Member member : members) {
      findings.addAll(member.close());
    }
    asker.join();
    admin.close(Duration.ZERO);
    streams.terminate();
    return findings;
  }

  /// Nobody writes any more: each group has to commit the end of each partition.
  private List<Finding> awaitEnds() throws InterruptedException {
    long end = System.nanoTime() + CATCH_UP_LIMIT.toNanos();
    while (true) {
      Map<String, String> behind = new TreeMap<>();
      for (String group : groups) {
        try {
          String left = left(group);
          if (!left.isEmpty()) {
            behind.put(group, left);
          }
        } catch (ExecutionException e) {
          behind.put(group, "" + e.getCause());
        }
      }
      if (behind.isEmpty()) {
        return List.of();
      }
      if (System.nanoTime() > end) {
        String late = " " + CATCH_UP_LIMIT.toSeconds() + " s after the last record";
        return behind.entrySet().stream()
            .map(group -> new Finding("group behind", group.getKey(), group.getValue() + late))
            .toList();
      }
      Thread.sleep(ASK_PAUSE_MILLIS);
    }
  }

  /// The partitions whose end a group did not commit; empty for none.
  private String left(String group) throws ExecutionException, InterruptedException {
    Map<TopicPartition, ListOffsetsResultInfo> ends =
        admin
            .listOffsets(
                partitions.stream().collect(Collectors.toMap(p -> p, p -> OffsetSpec.latest())))
            .all()
            .get();
    Map<TopicPartition, Long> committed = committed(group);
    return ends.entrySet().stream()
        .filter(one -> committed.getOrDefault(one.getKey(), 0L) < one.getValue().offset())
        .map(
            one ->
                one.getKey()
                    + " at "
                    + committed.getOrDefault(one.getKey(), 0L)
                    + " of "
                    + one.getValue().offset())
        .collect(Collectors.joining(", "));
  }
}
