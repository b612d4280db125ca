package io.floe.gateway.group;

import static io.floe.gateway.group.QueueNode.soon;
import static io.floe.model.share.Acknowledgement.Type.REJECT;
import static io.floe.model.share.Acknowledgement.Type.RELEASE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.health.Findings;
import io.floe.api.share.ShareFetch;
import io.floe.api.share.ShareSession;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.Compression;
import io.floe.model.batch.RecordHeader;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.share.RecordState;
import io.floe.model.share.ShareStatus;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What reaches a dead-letter topic, and what happens while nothing can.
final class DeadLettersTest {
  private static final String TOPIC = "errors.deadletterqueue.topic.name";
  private static final String COPY = "errors.deadletterqueue.copy.record.enable";
  private static final Map<String, String> ENABLED = Map.of(QueueNode.DEAD_LETTER_ENABLE, "true");

  /// Each letter as its key, its value and its headers.
  private static List<String> letters(QueueNode node, String topic) {
    List<String> letters = new ArrayList<>();
    for (ByteBuffer batch : node.log.memory(topic, 0).stored()) {
      for (Record record : MemoryRecords.readableRecords(batch).records()) {
        StringBuilder text = new StringBuilder(text(record.key()) + "=" + text(record.value()));
        for (Header header : record.headers()) {
          text.append(' ').append(header.key().replace("__dlq.errors.", ""));
          text.append(':').append(new String(header.value(), UTF_8));
        }
        letters.add(text.toString());
      }
    }
    return letters;
  }

  private static String text(ByteBuffer bytes) {
    return bytes == null ? "null" : UTF_8.decode(bytes).toString();
  }

  private static void awaitFinished(QueueNode node, long endOffset) {
    soon().until(() -> node.status().records().startOffset() == endOffset);
  }

  private static ShareSession rejectAll(QueueNode node, int count) {
    ShareSession worker = node.open("a");
    assertThat(node.acquire(worker, count)).containsExactly("0-" + (count - 1) + "x1");
    node.acknowledge(worker, 0, count - 1, REJECT);
    return worker;
  }

  @Test
  void lettersAreNotValidatedAgainstSchemas() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", COPY, "true")) {
      createTopic(node, "floe.schema.validation", "full");
      node.records.fillOne("a", "plain", List.of());
      rejectAll(node, 1);
      awaitFinished(node, 1);
      assertThat(letters(node, "dlq.t")).singleElement().asString().startsWith("a=plain ");
    }
  }

  @Test
  void aCopyKeepsItsHeadersAndOneThatIsTooLargeBecomesHeadersOnly() {
    try (QueueNode node =
        new QueueNode("", TOPIC, "dlq.t", COPY, "true", "share.delivery.count.limit", "2")) {
      node.log.create(
          "dlq.t", 1, Map.of(QueueNode.DEAD_LETTER_ENABLE, "true", "max.message.bytes", "700"));
      node.records.fillOne("a", "small", List.of(new RecordHeader("trace", UTF_8.encode("7"))));
      node.records.fillOne("b", "x".repeat(700), List.of());
      node.records.fillOne("c", "y".repeat(200), List.of());
      node.records.fillOne("d", "failing", List.of());
      ShareSession worker = rejectAll(node, 3);
      for (int delivery = 1; delivery <= 2; delivery++) {
        assertThat(node.acquire(worker, 1)).containsExactly("3-3x" + delivery);
        node.acknowledge(worker, 3, 3, RELEASE);
      }
      awaitFinished(node, 4);

      String rejected = "group:g delivery.count:1 message:Offset rejected by client.";
      assertThat(letters(node, "dlq.t"))
          .containsExactly(
              "a=small trace:7 topic:t partition:0 offset:0 " + rejected,
              "null=null topic:t partition:0 offset:1 " + rejected,
              "c=" + "y".repeat(200) + " topic:t partition:0 offset:2 " + rejected,
              "d=failing topic:t partition:0 offset:3 group:g delivery.count:2"
                  + " message:Offset delivery count exceeded the threshold.");
      assertThat(node.log.openSlices()).isZero();
    }
  }

  @Test
  void aCompactedTopicTakesEveryLetterAndKeepsIt() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", COPY, "true")) {
      createTopic(node, "cleanup.policy", "compact", "max.message.bytes", "700");
      node.records.fillOne("a", "x".repeat(700), List.of());
      node.records.fillOne(null, "keyless", List.of());
      node.records.fillOne("c", null, List.of());
      node.records.fillOne("d", "small", List.of());
      rejectAll(node, 4);
      awaitFinished(node, 4);

      assertThat(letters(node, "dlq.t"))
          .map(letter -> letter.replaceAll(" topic:.*client\\.", ""))
          .containsExactly("g/t/0/0=", "g/t/0/1=keyless", "c= tombstone:true", "d=small");
    }
  }

  /// The value is larger than a batch of copies, and fills its batch to the byte.
  @ParameterizedTest
  @CsvSource({
    "NONE, producer",
    "NONE, uncompressed",
    "ZSTD, producer",
    "ZSTD, zstd",
    "GZIP, gzip",
    "LZ4, lz4",
    "SNAPPY, producer"
  })
  void aRecordThatFitsItsTopicFitsOneWithTheSameSettings(Compression codec, String type) {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", COPY, "true")) {
      String value = "line,".repeat(250_000);
      ByteBuffer batch =
          new BatchBuilder(codec, 0).append(1, UTF_8.encode("k"), UTF_8.encode(value)).build();
      createTopic(
          node,
          "compression.type",
          type,
          "max.message.bytes",
          String.valueOf(batch.remaining()),
          "max.decompressed.message.bytes",
          String.valueOf(value.length() + 16));
      node.records.load(batch);
      node.records.fillOne("next", "small", List.of());
      ShareSession worker = node.open("a");
      for (int offset = 0; offset < 2; offset++) {
        assertThat(node.acquire(worker, 1)).hasSize(1);
      }
      node.acknowledge(worker, 0, 1, REJECT);
      awaitFinished(node, 2);

      assertThat(letters(node, "dlq.t"))
          .map(letter -> letter.indexOf(' '))
          .containsExactly(("k=" + value).length(), "next=small".length());
    }
  }

  @Test
  void aLetterStaysWithinTheLimitWhileOlderNodesMayLeadItsTopic() {
    try (QueueNode node = new QueueNode(FeatureLevel.MIRRORS, "", TOPIC, "dlq.t", COPY, "true")) {
      createTopic(node, "max.message.bytes", "700");
      node.records.fillOne("a", "x".repeat(600), List.of());
      rejectAll(node, 1);
      awaitFinished(node, 1);

      assertThat(letters(node, "dlq.t")).singleElement().asString().startsWith("null=null");
    }
  }

  @Test
  void aRecordThatCannotBeReadHoldsUpOnlyItsOwnLetter() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", COPY, "true")) {
      createTopic(node);
      node.records.fill(3, 1);
      ShareSession worker = node.open("a");
      assertThat(node.acquire(worker, 3)).containsExactly("0-2x1");
      node.records.flipBitAt(1);
      node.acknowledge(worker, 0, 2, REJECT);
      soon().until(() -> node.status().records().archiving() == 1);
      assertThat(node.log.memory("dlq.t", 0).values()).containsExactly("0", "2");
      assertThat(node.status().problem()).startsWith("the record at offset 1 cannot be copied");

      node.records.flipBitAt(1);
      awaitFinished(node, 3);
      assertThat(node.log.memory("dlq.t", 0).values()).containsExactly("0", "2", "1");
      assertThat(node.status().problem()).isNull();
    }
  }

  private static void createTopic(QueueNode node, String... configs) {
    Map<String, String> all = new HashMap<>(ENABLED);
    for (int i = 0; i < configs.length; i += 2) {
      all.put(configs[i], configs[i + 1]);
    }
    node.log.create("dlq.t", 1, all);
  }

  @Test
  void aRecordWaitsForAMissingTopicAndBlocksItsKeyAcrossAFailover() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", "floe.share.order", "key")) {
      node.records.fillOne("k", "poison", List.of());
      node.records.fillOne("k", "next", List.of());
      rejectAll(node, 1);
      soon().until(() -> node.status().problem() != null);
      assertThat(node.status().problem()).isEqualTo("the dead-letter topic dlq.t does not exist");

      node.records.newEpoch();
      ShareFetch waiting = node.start(node.open("b"), 9, 30_000);
      soon().ignoreExceptions().until(() -> node.status().problem() != null);
      assertThat(node.status().records().blockers())
          .singleElement()
          .extracting(ShareStatus.Blocker::state)
          .isEqualTo(RecordState.ARCHIVING);

      node.log.create("dlq.t", 1, ENABLED);
      assertThat(node.ranges(waiting)).containsExactly("1-1x1");
      assertThat(letters(node, "dlq.t")).singleElement().asString().startsWith("null=null topic:t");
    }
  }

  @Test
  @Tag("full")
  void aLastingProblemIsAFindingUntilItEnds() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t")) {
      Findings findings = node.log.findings();
      node.records.fill(1, 1);
      rejectAll(node, 1);
      soon().until(() -> !findings.collect().isEmpty());
      assertThat(findings.collect().getFirst().kind()).isEqualTo("DEAD_LETTERS_BLOCKED");
      assertThat(findings.collect().getFirst().what())
          .isEqualTo(
              "share group 'g' cannot write the dead letters of topic t, because the dead-letter"
                  + " topic dlq.t does not exist");
      node.log.create("dlq.t", 1, ENABLED);
      soon().until(() -> findings.collect().isEmpty());
    }
  }

  @ParameterizedTest
  @CsvSource({
    "dlq.t, retention.ms, 1000, lacks errors.deadletterqueue.group.enable=true",
    "dlq.t, floe.durability, written, could lose a dead letter",
    "other, retention.ms, 2000, does not start with 'dlq.'"
  })
  void anUnfitTopicGetsNothingUntilTheGroupGivesUpDeadLetters(
      String topic, String config, String value, String problem) {
    try (QueueNode node = new QueueNode("", TOPIC, topic)) {
      String isEnabled = String.valueOf(!problem.startsWith("lacks"));
      node.log.create(topic, 1, Map.of(QueueNode.DEAD_LETTER_ENABLE, isEnabled, config, value));
      node.records.fill(1, 1);
      rejectAll(node, 1);
      soon().until(() -> node.status().problem() != null);
      assertThat(node.status().problem()).contains(problem);
      assertThat(node.status().records().archiving()).isOne();

      node.configure(TOPIC, null);
      awaitFinished(node, 1);
      assertThat(letters(node, topic)).isEmpty();
    }
  }

  @Test
  void aMissingTopicIsCreatedIfTheNodeIsToldTo() {
    try (QueueNode node =
        new QueueNode(
            "kafka.errors.deadletterqueue.auto.create.topics.enable = true", TOPIC, "dlq.t")) {
      node.records.fill(2, 2);
      rejectAll(node, 2);
      awaitFinished(node, 2);
      assertThat(letters(node, "dlq.t")).hasSize(2);
    }
  }

  @Test
  void recordsOfTheDeadLetterTopicItselfGetNoDeadLetter() {
    try (QueueNode node =
        new QueueNode("kafka.errors.deadletterqueue.topic.name.prefix = t", TOPIC, "t")) {
      node.records.fill(1, 1);
      rejectAll(node, 1);
      assertThat(node.status().records().startOffset()).isOne();
    }
  }

  @Test
  void aReplayedLetterThatFailsAgainNamesOnlyItsNewOrigin() {
    try (QueueNode node = new QueueNode("", TOPIC, "dlq.t", COPY, "true")) {
      createTopic(node);
      node.records.fillOne(
          "a",
          "again",
          List.of(
              new RecordHeader("__dlq.errors.offset", UTF_8.encode("77")),
              new RecordHeader("__dlq.errors.reason", UTF_8.encode("mine"))));
      rejectAll(node, 1);
      awaitFinished(node, 1);
      assertThat(letters(node, "dlq.t"))
          .singleElement()
          .asString()
          .contains(" reason:mine ", " offset:0 ")
          .doesNotContain("77");
    }
  }
}
