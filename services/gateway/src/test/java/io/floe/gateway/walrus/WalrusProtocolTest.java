package io.floe.gateway.walrus;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.log.AppendResult;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchInfo;
import io.floe.model.batch.Compression;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The bytes on the wire.
class WalrusProtocolTest {
  private WalrusNodes nodes;

  @BeforeEach
  void start() throws IOException {
    nodes = new WalrusNodes();
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void theBytesOfEveryReply() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.raw(new byte[] {13, 0, 0, 0}, "REGISTER logs".getBytes(UTF_8));
      assertThat(client.replyBytes()).isEqualTo("OK".getBytes(UTF_8));
      client.raw(new byte[] {14, 0, 0, 0}, "PUT logs hello".getBytes(UTF_8));
      assertThat(client.replyBytes()).isEqualTo("OK".getBytes(UTF_8));
      client.raw(new byte[] {8, 0, 0, 0}, "GET logs".getBytes(UTF_8));
      assertThat(client.replyBytes()).isEqualTo("OK hello".getBytes(UTF_8));
      assertThat(client.ask("GET logs")).isEqualTo("EMPTY");
      client.shutdownOutput();
      assertThat(client.rest()).isEmpty();
    }
  }

  @Test
  void theFrameOfAReplyIsItsLengthLittleEndianAndItsText() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.send("NOPE");
      client.shutdownOutput();
      assertThat(client.rest())
          .isEqualTo("\u0013\u0000\u0000\u0000ERR unknown command".getBytes(UTF_8));
    }
  }

  @Test
  void aCommandThatThrowsGetsAnErrorReplyBeforeTheConnectionCloses() throws Exception {
    nodes.faults.breakLinkage("createTopic");
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("REGISTER logs")).startsWith("ERR internal error");
      assertThat(client.rest()).isEmpty();
    }
  }

  @Test
  void registersOnceAndForAll() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("REGISTER logs")).isEqualTo("OK");
      assertThat(client.ask("REGISTER logs")).isEqualTo("OK");
      assertThat(nodes.log.topic("logs").configs())
          .containsEntry("floe.segment.records", "1000000")
          .containsEntry("floe.writer.rotation", "roll")
          .containsEntry("retention.ms", "-1");
    }
  }

  @Test
  void refusesNamesThatAreNone() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("REGISTER  x")).isEqualTo("ERR topic name is empty");
      assertThat(client.ask("REGISTER a/b"))
          .isEqualTo(
              "ERR topic name has the character at position 1 outside of A-Z, a-z, 0-9, '.', '_'"
                  + " and '-'");
      assertThat(client.ask("REGISTER " + "x".repeat(250)))
          .startsWith("ERR topic name has 250 characters");
      assertThat(client.ask("REGISTER __consumer_offsets"))
          .startsWith("ERR topic names that begin");
    }
  }

  @Test
  void knowsNoTopicThatNobodyRegistered() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("PUT logs x")).isEqualTo("ERR unknown topic logs");
      assertThat(client.ask("GET logs")).isEqualTo("ERR unknown topic logs");
      assertThat(client.ask("STATE logs")).isEqualTo("ERR unknown topic logs");
      assertThat(client.ask("FETCH logs 1 0")).isEqualTo("ERR unknown topic logs");
    }
  }

  @Test
  void refusesTopicsOfSeveralPartitions() throws Exception {
    nodes.log.create("wide", 2, Map.of());
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("PUT wide x"))
          .isEqualTo("ERR topic wide has 2 partitions, this protocol knows only one");
    }
  }

  @Test
  void refusesWhatATopicDoesNotLetIn() throws Exception {
    nodes.log.create("compacted", 1, Map.of("cleanup.policy", "compact"));
    nodes.log.create("small", 1, Map.of("max.message.bytes", "2000"));
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("PUT compacted x"))
          .isEqualTo("ERR records of a compacted topic need keys");
      assertThat(client.ask("PUT small " + "x".repeat(2_000)))
          .startsWith("ERR batch size is ")
          .endsWith("the limit is 2000 bytes");
      assertThat(client.ask("PUT small x")).isEqualTo("OK");
    }
    assertThat(nodes.log.memory("compacted", 0).stored()).isEmpty();
  }

  @Test
  void stateIsCompactJsonInWalrusOrder() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.ask("REGISTER logs");
      assertThat(client.ask("STATE logs"))
          .isEqualTo(
              "{\"current_segment\":1,\"leader_node\":7,\"last_sealed_entry_offset\":0,"
                  + "\"sealed_segments\":{},\"segment_leaders\":{\"1\":7}}");
      client.ask("PUT logs a");
      client.ask("PUT logs b");
      nodes.log.sealDamaged("logs", 0, 2);
      assertThat(client.ask("STATE logs"))
          .isEqualTo(
              "{\"current_segment\":2,\"leader_node\":7,\"last_sealed_entry_offset\":2,"
                  + "\"sealed_segments\":{\"1\":2},\"segment_leaders\":{\"1\":7,\"2\":7}}");
    }
  }

  @Test
  void metricsArePrettyJsonWithTheKeysOfOpenraft() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("METRICS"))
          .isEqualTo(
              """
              {
                "running_state": {
                  "Ok": null
                },
                "id": 7,
                "current_term": 3,
                "vote": {
                  "leader_id": {
                    "term": 3,
                    "node_id": 7
                  },
                  "committed": true
                },
                "last_log_index": 17,
                "last_applied": {
                  "leader_id": {
                    "term": 3,
                    "node_id": 7
                  },
                  "index": 17
                },
                "snapshot": null,
                "purged": null,
                "state": "Leader",
                "current_leader": 7,
                "millis_since_quorum_ack": null,
                "last_quorum_acked": null,
                "membership_config": {
                  "log_id": null,
                  "membership": {
                    "configs": [
                      [
                        7
                      ]
                    ],
                    "nodes": {
                      "7": {
                        "addr": ":0"
                      },
                      "9": {
                        "addr": ""
                      }
                    }
                  }
                },
                "heartbeat": {
                  "7": null,
                  "9": null
                },
                "replication": {
                  "7": {
                    "leader_id": {
                      "term": 3,
                      "node_id": 7
                    },
                    "index": 17
                  },
                  "9": null
                }
              }\
              """);
      assertThat(client.ask("METRICS x")).startsWith("{\n  \"running_state\"");
      assertThat(client.ask("METRICS floe")).startsWith("{\n  \"connections\": 1,");
    }
  }

  @Test
  void fetchReadsBySegmentAndOffsetAndLeavesTheCursor() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.ask("REGISTER logs");
      client.ask("PUT logs a");
      client.ask("PUT logs b");
      nodes.log.sealDamaged("logs", 0, 2);
      client.ask("PUT logs c");
      assertThat(client.ask("FETCH logs 1 0")).isEqualTo("OK 1 a");
      assertThat(client.ask("FETCH logs 1 1")).isEqualTo("OK 2 b");
      assertThat(client.ask("FETCH logs 1 2")).isEqualTo("EMPTY");
      assertThat(client.ask("FETCH logs 2 0")).isEqualTo("OK 1 c");
      assertThat(client.ask("FETCH logs 2 1")).isEqualTo("EMPTY");
      assertThat(client.ask("FETCH logs 3 0")).isEqualTo("ERR unknown segment 3");
      assertThat(client.ask("FETCH logs 0 0")).isEqualTo("ERR unknown segment 0");
      assertThat(client.ask("GET logs")).isEqualTo("OK a");
    }
  }

  @Test
  void readsRecordsOfOtherProducersAsTheyAre() throws Exception {
    nodes.log.create("logs", 1, Map.of());
    byte[] binary = {(byte) 0xFF, 0, ' ', '\n'};
    BatchBuilder builder = new BatchBuilder(Compression.GZIP, 1 << 16).begin(0);
    builder.append(1, null, ByteBuffer.wrap(binary));
    builder.append(1, ByteBuffer.wrap(binary), null);
    builder.append(1, null, ByteBuffer.wrap("last".getBytes(UTF_8)));
    ByteBuffer batch = builder.build();
    CompletableFuture<Object> done = new CompletableFuture<>();
    nodes.log.memory("logs", 0).append(batch, BatchInfo.of(batch, 0), done::complete);
    done.get(60, TimeUnit.SECONDS);
    try (WalrusClient client = nodes.client()) {
      client.send("GET logs");
      assertThat(client.replyBytes())
          .isEqualTo(new byte[] {'O', 'K', ' ', (byte) 0xFF, 0, ' ', '\n'});
      assertThat(client.ask("GET logs")).isEqualTo("OK ");
      assertThat(client.ask("GET logs")).isEqualTo("OK last");
    }
  }

  @Test
  void takesTheLargestFrameAndAnswersWithAllOfIt() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.ask("REGISTER t");
      String payload = "ü".repeat((65_536 - "PUT t ".length()) / 2);
      assertThat(("PUT t " + payload).getBytes(UTF_8)).hasSize(65_536);
      assertThat(client.ask("PUT t " + payload)).isEqualTo("OK");
      assertThat(client.ask("GET t")).isEqualTo("OK " + payload);
    }
  }

  @Test
  void pipelinedCommandsAreAnsweredInOrder() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.send("REGISTER t");
      for (int i = 0; i < 100; i++) {
        client.send("PUT t " + i);
      }
      for (int i = 0; i < 100; i++) {
        client.send("GET t");
      }
      for (int i = 0; i < 101; i++) {
        assertThat(client.reply()).isEqualTo("OK");
      }
      for (int i = 0; i < 100; i++) {
        assertThat(client.reply()).isEqualTo("OK " + i);
      }
    }
  }

  @Test
  void closesWithoutAWordWhenTheLengthEndsEarly() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.raw(new byte[] {5, 0});
      client.shutdownOutput();
      assertThat(client.rest()).isEmpty();
    }
  }

  @Test
  void aLengthThatCannotBeEndsTheConnectionAfterTheReply() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.raw(WalrusClient.length(0xFFFFFFFFL), "PUT logs x".getBytes(UTF_8));
      assertThat(client.reply()).isEqualTo("ERR invalid frame length");
      assertThat(client.rest()).isEmpty();
    }
  }

  @Test
  void aHalfSentFrameHoldsNobodyForEver() throws Exception {
    nodes.close();
    nodes = new WalrusNodes("transfer-timeout = 300ms");
    try (WalrusClient client = nodes.client()) {
      client.raw(WalrusClient.length(10), new byte[] {'P'});
      assertThat(client.rest()).isEmpty();
    }
  }

  @Test
  void takesNoMoreConnectionsThanItMay() throws Exception {
    nodes.close();
    nodes = new WalrusNodes("connections-max = 1");
    try (WalrusClient first = nodes.client();
        WalrusClient second = nodes.client()) {
      assertThat(first.ask("REGISTER t")).isEqualTo("OK");
      assertThat(second.rest()).isEmpty();
    }
  }

  @Test
  void aRefusedBatchIsAnError() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.ask("REGISTER t");
      nodes.log.memory("t", 0).refuse(AppendResult.Reason.NO_SPACE);
      assertThat(client.ask("PUT t x")).isEqualTo("ERR batch write failed, rolled back");
      nodes.log.memory("t", 0).refuse(null);
      assertThat(client.ask("PUT t y")).isEqualTo("OK");
      assertThat(client.ask("GET t")).isEqualTo("OK y");
    }
  }
}
