package io.floe.gateway.kafka.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.LogContext;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's own client half of a session against this half, through random changes, lost requests,
/// lost answers and evictions: after each answer the client knows of each of its partitions what a
/// full fetch at that moment would have told it.
final class FetchSessionsPropertyTest {
  private static final String USER = "User:a";
  private static final int STEPS = 4_000;
  private static final int TOPICS = 4;
  private static final int PARTITIONS = 6;

  /// A partition as the broker has it.
  private static final class Truth {
    long highWatermark = 10;
    long logStartOffset;
    Errors error = Errors.NONE;
  }

  /// What a client was told last.
  private record Known(Errors error, long highWatermark, long logStartOffset) {}

  private static final class Client {
    FetchSessionHandler half = new FetchSessionHandler(new LogContext(), 1);
    final Map<TopicPartition, Long> positions = new LinkedHashMap<>();
    final Map<TopicPartition, Known> known = new HashMap<>();
    int answers;
    int partial;
  }

  private final Map<TopicPartition, Truth> truth = new LinkedHashMap<>();
  private final Map<String, Uuid> ids = new HashMap<>();

  FetchSessionsPropertyTest() {
    for (int t = 0; t < TOPICS; t++) {
      ids.put("t" + t, new Uuid(9, t + 1));
      for (int p = 0; p < PARTITIONS; p++) {
        truth.put(new TopicPartition("t" + t, p), new Truth());
      }
    }
  }

  @ParameterizedTest(name = "seed {0}")
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void tellsWhatAFullFetchWouldHaveTold(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    // Three clients, room for two sessions.
    FetchSessions sessions =
        new FetchSessions(
            new FetchSessionSettings(2, 40, Duration.ofMillis(50)), new SplittableRandom(seed));
    List<Client> clients = List.of(new Client(), new Client(), new Client());
    // Without ids for some seeds.
    short version = seed % 4 == 0 ? (short) 12 : 17;
    for (int step = 0; step < STEPS; step++) {
      change(random);
      Client client = clients.get(Math.min(2, random.nextInt(6)));
      choose(client, random);
      exchange(client, sessions, version, step, random);
    }
    for (Client client : clients) {
      assertThat(client.answers).as("seed %s", seed).isGreaterThan(100);
    }
    assertThat(clients.get(2).partial).as("incremental answers, seed %s", seed).isGreaterThan(100);
    assertThat(sessions.counts().evicted() + sessions.counts().refused()).isPositive();
    assertThat(sessions.counts().partitions()).isBetween(0, 40);
  }

  private void change(SplittableRandom random) {
    List<Truth> all = List.copyOf(truth.values());
    for (int i = random.nextInt(3); i > 0; i--) {
      Truth one = all.get(random.nextInt(all.size()));
      switch (random.nextInt(6)) {
        case 0, 1, 2 -> one.highWatermark += 1 + random.nextInt(5);
        case 3 -> one.logStartOffset = Math.min(one.highWatermark, one.logStartOffset + 1);
        case 4 -> one.error = Errors.NOT_LEADER_OR_FOLLOWER;
        default -> one.error = Errors.NONE;
      }
    }
  }

  private void choose(Client client, SplittableRandom random) {
    List<TopicPartition> all = List.copyOf(truth.keySet());
    if (client.positions.isEmpty() || random.nextInt(10) == 0) {
      TopicPartition one = all.get(random.nextInt(all.size()));
      client.positions.putIfAbsent(one, (long) random.nextInt(10));
    }
    if (client.positions.size() > 1 && random.nextInt(12) == 0) {
      TopicPartition one =
          List.copyOf(client.positions.keySet()).get(random.nextInt(client.positions.size()));
      client.positions.remove(one);
      client.known.remove(one);
    }
  }

  private void exchange(
      Client client, FetchSessions sessions, short version, int step, SplittableRandom random) {
    FetchSessionHandler.Builder builder = client.half.newBuilder();
    client.positions.forEach(
        (partition, offset) ->
            builder.add(
                partition,
                new FetchRequest.PartitionData(
                    version >= 13 ? ids.get(partition.topic()) : Uuid.ZERO_UUID,
                    offset,
                    -1,
                    100,
                    Optional.empty())));
    FetchSessionHandler.FetchRequestData built = builder.build();
    FetchRequest request =
        FetchRequest.Builder.forConsumer(version, 0, 1, built.toSend())
            .removed(built.toForget())
            .replaced(built.toReplace())
            .metadata(built.metadata())
            .build(version);
    int fate = random.nextInt(40);
    if (fate == 0) {
      client.half.handleError(new RuntimeException("the request is lost"));
      return;
    }
    FetchResponse response =
        answer(sessions.begin(USER, request.data(), version, step * 3L), random);
    if (fate == 1) {
      client.half.handleError(new RuntimeException("the answer is lost"));
      return;
    }
    if (!client.half.handleResponse(response, version)) {
      assertThat(response.error()).isNotEqualTo(Errors.NONE);
      return;
    }
    client.answers++;
    take(client, response, version);
    if (response.data().responses().stream().mapToInt(t -> t.partitions().size()).sum()
        < client.positions.size()) {
      client.partial++;
    }
    for (TopicPartition partition : client.positions.keySet()) {
      assertThat(client.known.get(partition))
          .as("%s after step %s", partition, step)
          .isEqualTo(full(partition));
    }
  }

  private void take(Client client, FetchResponse response, short version) {
    Set<TopicPartition> seen = new HashSet<>();
    for (FetchableTopicResponse topic : response.data().responses()) {
      String name = version >= 13 ? nameOf(topic.topicId()) : topic.topic();
      for (PartitionData data : topic.partitions()) {
        TopicPartition partition = new TopicPartition(name, data.partitionIndex());
        assertThat(seen.add(partition)).as("told once").isTrue();
        assertThat(client.positions).as("asked for").containsKey(partition);
        client.known.put(
            partition,
            new Known(
                Errors.forCode(data.errorCode()), data.highWatermark(), data.logStartOffset()));
        if (data.records().sizeInBytes() > 0) {
          client.positions.put(partition, data.highWatermark());
        }
      }
    }
  }

  private String nameOf(Uuid id) {
    return ids.entrySet().stream()
        .filter(entry -> entry.getValue().equals(id))
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  private Known full(TopicPartition partition) {
    Truth now = Objects.requireNonNull(truth.get(partition));
    return now.error == Errors.NONE
        ? new Known(Errors.NONE, now.highWatermark, now.logStartOffset)
        : new Known(now.error, -1, -1);
  }

  private FetchResponse answer(SessionFetch fetch, SplittableRandom random) {
    FetchResponseData data = new FetchResponseData();
    // Of those that have records only some fit.
    int room = random.nextInt(4);
    for (FetchPart part : fetch.parts()) {
      String name = part.topicName().isEmpty() ? nameOf(part.topicId()) : part.topicName();
      Known now = full(new TopicPartition(name, part.index()));
      boolean hasRecords =
          now.error() == Errors.NONE && part.offset() < now.highWatermark() && room-- > 0;
      PartitionData answer =
          new PartitionData()
              .setPartitionIndex(part.index())
              .setErrorCode(now.error().code())
              .setHighWatermark(now.highWatermark())
              .setLogStartOffset(now.logStartOffset())
              .setRecords(hasRecords ? records() : MemoryRecords.EMPTY);
      if (fetch.isWanted(part, answer, hasRecords)) {
        FetchableTopicResponse topic =
            new FetchableTopicResponse().setTopic(part.topicName()).setTopicId(part.topicId());
        topic.partitions().add(answer);
        data.responses().add(topic);
      }
    }
    SessionFetch.Head head = fetch.finish();
    return FetchResponse.of(
        head.error() == Errors.NONE
            ? data.setSessionId(head.sessionId())
            : new FetchResponseData().setErrorCode(head.error().code()));
  }

  private static MemoryRecords records() {
    return MemoryRecords.readableRecords(ByteBuffer.allocate(61));
  }
}
