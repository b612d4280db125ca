package io.floe.bench.node;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// Lets a consumer group of many members form and some of them leave; then, each time after a rest,
/// as many join and leave again. Kafka's consumers with the protocol of KIP-848 and default
/// settings. Runs in a JVM of its own.
///
/// The first group is not counted: it warms the clients and the server up.
public final class RebalanceDriver {
  static final String RESULT = "REBALANCED ";
  private static final Duration POLL = Duration.ofMillis(50);
  private static final long LIMIT_NANOS = 120_000_000_000L;

  private final String bootstrap;
  private final String topic;
  private final String group;
  private final int partitions;
  private final List<Member> members = new ArrayList<>();

  private RebalanceDriver(String[] arguments, String name) {
    bootstrap = arguments[0];
    topic = arguments[1];
    partitions = Integer.parseInt(arguments[2]);
    group = name + "-" + topic;
  }

  /// Arguments: bootstrap, topic, partitions, members, how many of them leave, the rest (ISO-8601).
  public static void main(String[] arguments) throws InterruptedException {
    int all = Integer.parseInt(arguments[3]);
    int some = Integer.parseInt(arguments[4]);
    Duration rest = Duration.parse(arguments[5]);
    RebalanceDriver first = new RebalanceDriver(arguments, "first");
    first.join(all);
    first.leave(all);

    RebalanceDriver second = new RebalanceDriver(arguments, "second");
    long formed = second.join(all);
    long left = second.leave(some);
    Thread.sleep(rest);
    long joinedAtRest = second.join(some);
    Thread.sleep(rest);
    long leftAtRest = second.leave(some);
    second.leave(all - some);
    System.out.println(RESULT + formed + " " + left + " " + joinedAtRest + " " + leftAtRest);
  }

  /// Nanoseconds until everybody has an equal share.
  private long join(int count) throws InterruptedException {
    List<Member> joining = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      joining.add(new Member(bootstrap, topic, group));
    }
    members.addAll(joining);
    long beganNanos = System.nanoTime();
    joining.forEach(member -> member.thread.start());
    await(() -> isWhole(members, partitions) && isEven(members, partitions / members.size()));
    return System.nanoTime() - beganNanos;
  }

  /// Nanoseconds until those who stay have everything.
  private long leave(int count) throws InterruptedException {
    List<Member> leaving = List.copyOf(members.subList(0, count));
    members.removeAll(leaving);
    long beganNanos = System.nanoTime();
    leaving.forEach(member -> member.isStaying = false);
    await(() -> members.isEmpty() || isWhole(members, partitions));
    long tookNanos = System.nanoTime() - beganNanos;
    for (Member member : leaving) {
      member.thread.join();
    }
    return tookNanos;
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long beganNanos = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - beganNanos > LIMIT_NANOS) {
        throw new IllegalStateException("the group did not come to rest");
      }
      Thread.sleep(5);
    }
  }

  /// Whether each partition belongs to one of them.
  private static boolean isWhole(List<Member> members, int partitions) {
    Set<TopicPartition> seen = new HashSet<>();
    int count = 0;
    for (Member member : members) {
      Set<TopicPartition> assigned = member.assigned;
      seen.addAll(assigned);
      count += assigned.size();
    }
    return count == partitions && seen.size() == partitions;
  }

  private static boolean isEven(List<Member> members, int share) {
    return members.stream().allMatch(member -> member.assigned.size() == share);
  }

  private static final class Member implements Runnable {
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final String topic;
    private final Thread thread = new Thread(this, "member");
    private volatile Set<TopicPartition> assigned = Set.of();
    private volatile boolean isStaying = true;

    Member(String bootstrap, String topic, String group) {
      this.topic = topic;
      this.consumer =
          new KafkaConsumer<>(
              Map.of(
                  ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                  bootstrap,
                  ConsumerConfig.GROUP_ID_CONFIG,
                  group,
                  ConsumerConfig.GROUP_PROTOCOL_CONFIG,
                  "consumer"),
              new ByteArrayDeserializer(),
              new ByteArrayDeserializer());
    }

    @Override
    public void run() {
      try (consumer) {
        consumer.subscribe(List.of(topic));
        while (isStaying) {
          consumer.poll(POLL);
          assigned = Set.copyOf(consumer.assignment());
        }
        assigned = Set.of();
      } catch (InterruptException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
