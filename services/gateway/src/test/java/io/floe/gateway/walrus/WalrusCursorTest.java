package io.floe.gateway.walrus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.floe.api.log.LogRead;
import io.floe.gateway.GatewayLog;
import io.floe.gateway.TransactionalBatches;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.TopicId;
import io.floe.testsupport.Waits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What a client of `GET` can rely on.
class WalrusCursorTest {
  private WalrusNodes nodes;

  @BeforeEach
  void start() throws IOException {
    nodes = new WalrusNodes();
    put(3);
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  private void put(int records) throws IOException {
    try (WalrusClient client = nodes.client()) {
      client.ask("REGISTER t");
      for (int i = 0; i < records; i++) {
        assertThat(client.ask("PUT t " + i)).isEqualTo("OK");
      }
    }
  }

  @Test
  void readsCommittedAndPassesAbortedRecordsOnce() throws IOException {
    TransactionalBatches transactions = new TransactionalBatches(nodes.log.memory("t", 0));
    try (WalrusClient client = nodes.client()) {
      for (int i = 0; i < 3; i++) {
        assertThat(client.ask("GET t")).isEqualTo("OK " + i);
      }
      // More than one call may pass.
      String large = "x".repeat(1 << 20);
      for (int i = 0; i < 17; i++) {
        transactions.append(1, large);
      }
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      transactions.end(false);
      transactions.append(1, "later");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      assertThat(nodes.cursors.saved).containsEntry("t", 21L);
      transactions.end(true);
      assertThat(client.ask("GET t")).isEqualTo("OK later");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
    }
  }

  /// Asks on new connections until the answer is as wanted.
  private String getUntil(Predicate<String> isWanted) throws Exception {
    long deadlineNanos = System.nanoTime() + Duration.ofSeconds(60).toNanos();
    while (true) {
      try (WalrusClient client = nodes.client()) {
        String reply = client.ask("GET t");
        if (isWanted.test(reply) || System.nanoTime() - deadlineNanos > 0) {
          return reply;
        }
      }
      Thread.sleep(50);
    }
  }

  private void awaitSaved(long offset) throws InterruptedException {
    Waits.await().until(() -> nodes.cursors.saved.getOrDefault("t", 0L), saved -> saved >= offset);
    assertThat(nodes.cursors.saved).containsEntry("t", offset);
  }

  /// More connections wait than there are threads to carry them.
  @Test
  void servesALocalReadWhileReadsWaitForAPeer() throws Exception {
    List<CompletableFuture<Boolean>> peers = new ArrayList<>();
    List<Future<String>> waiting = new ArrayList<>();
    try (ExecutorService clients = Executors.newCachedThreadPool();
        WalrusClient local = nodes.client()) {
      for (int i = 0; i <= Runtime.getRuntime().availableProcessors(); i++) {
        String topic = "remote" + i;
        local.ask("REGISTER " + topic);
        assertThat(local.ask("PUT " + topic + " far")).isEqualTo("OK");
        peers.add(nodes.log.memory(topic, 0).waitForPeer());
        waiting.add(
            clients.submit(
                () -> {
                  try (WalrusClient client = nodes.client()) {
                    return client.ask("GET " + topic);
                  }
                }));
        while (peers.getLast().getNumberOfDependents() == 0) {
          Thread.sleep(1);
        }
      }
      assertThat(local.ask("GET t")).isEqualTo("OK 0");
      peers.forEach(peer -> peer.complete(true));
      for (Future<String> reply : waiting) {
        assertThat(reply.get()).isEqualTo("OK far");
      }
    }
  }

  @Test
  void theNextCommandIsTheReceipt() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).isEqualTo("OK 0");
      assertThat(nodes.cursors.saved).isEmpty();
      assertThat(client.ask("GET t")).isEqualTo("OK 1");
      assertThat(nodes.cursors.saved).containsEntry("t", 1L);
    }
  }

  @Test
  void anyOtherCommandIsAReceiptToo() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).isEqualTo("OK 0");
      assertThat(client.ask("NONSENSE")).isEqualTo("ERR unknown command");
      awaitSaved(1);
      client.crash();
    }
    assertThat(getUntil(reply -> true)).isEqualTo("OK 1");
  }

  @Test
  void aClosedConnectionIsAReceipt() throws Exception {
    for (int i = 0; i < 3; i++) {
      try (WalrusClient client = nodes.client()) {
        assertThat(client.ask("GET t")).isEqualTo("OK " + i);
      }
    }
    awaitSaved(3);
    assertThat(getUntil(reply -> true)).isEqualTo("EMPTY");
  }

  @Test
  void aBrokenConnectionIsNone() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).isEqualTo("OK 0");
      client.crash();
    }
    assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
  }

  @Test
  void aReplyThatNobodyReadIsDeliveredAgain() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.send("GET t");
      while (client.available() == 0) {
        Thread.sleep(5);
      }
      // Closed with the reply unread: the system resets the connection.
    }
    assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
  }

  @Test
  void aClientThatEndsBeforeItsReplyComesGetsItAgain() throws Exception {
    nodes.log.memory("t", 0).holdCommits();
    try (WalrusClient client = nodes.client()) {
      // The PUT holds the replies back; then they reach a socket that nobody has any more.
      client.send("PUT t late");
      client.send("GET t");
    }
    nodes.log.memory("t", 0).commitHeld();
    assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
  }

  @Test
  void aClientThatOnlyClosesItsOwnDirectionReadsItsRepliesAndNothingElse() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.send("GET t");
      client.shutdownOutput();
      assertThat(client.reply()).isEqualTo("OK 0");
      assertThat(client.rest()).isEmpty();
    }
    awaitSaved(1);
  }

  @Test
  void whatIsOnItsWayToOneClientGoesToNoOther() throws Exception {
    try (WalrusClient one = nodes.client();
        WalrusClient two = nodes.client()) {
      assertThat(one.ask("GET t")).isEqualTo("OK 0");
      assertThat(two.ask("GET t")).isEqualTo("OK 1");
      assertThat(two.ask("GET t")).isEqualTo("OK 2");
      assertThat(two.ask("GET t")).isEqualTo("EMPTY");
      assertThat(nodes.cursors.saved).isEmpty();
      one.crash();
      assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
    }
    awaitSaved(3);
  }

  @Test
  void theCursorIsTheSameThroughEveryNode() throws Exception {
    nodes.startOther();
    try (WalrusClient here = nodes.client();
        WalrusClient there = nodes.client(WalrusNodes.OTHER)) {
      assertThat(here.ask("GET t")).isEqualTo("OK 0");
      assertThat(there.ask("GET t")).isEqualTo("OK 1");
      assertThat(there.ask("PUT t 3")).isEqualTo("OK");
      assertThat(here.ask("GET t")).isEqualTo("OK 2");
      assertThat(there.ask("GET t")).isEqualTo("OK 3");
      assertThat(here.ask("GET t")).isEqualTo("EMPTY");
      assertThat(there.ask("FETCH t 1 2")).isEqualTo("OK 3 2");
    }
    awaitSaved(4);
  }

  @Test
  void manyClientsOfTwoNodesGetEachRecordOnce() throws Exception {
    nodes.startOther();
    put(500);
    ConcurrentLinkedQueue<String> got = new ConcurrentLinkedQueue<>();
    List<Thread> readers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      var node = i % 2 == 0 ? GatewayLog.NODE : WalrusNodes.OTHER;
      readers.add(Thread.ofVirtual().start(() -> readToTheEnd(node, got)));
    }
    for (Thread reader : readers) {
      reader.join();
    }
    List<String> all = new ArrayList<>(got);
    assertThat(all).hasSize(503);
    List<String> wanted = new ArrayList<>(List.of("OK 0", "OK 1", "OK 2"));
    for (int i = 0; i < 500; i++) {
      wanted.add("OK " + i);
    }
    Collections.sort(wanted);
    Collections.sort(all);
    assertThat(all).isEqualTo(wanted);
    awaitSaved(503);
    assertThat(nodes.cursors.history).isSorted();
  }

  private void readToTheEnd(NodeId node, ConcurrentLinkedQueue<String> got) {
    try (WalrusClient client = nodes.client(node)) {
      for (String reply = client.ask("GET t");
          !reply.equals("EMPTY");
          reply = client.ask("GET t")) {
        got.add(reply);
      }
    } catch (IOException e) {
      got.add(e.toString());
    }
  }

  @Test
  void anAnswerThatIsLostBetweenNodesIsNoRecordLost() throws Exception {
    nodes.startOther();
    nodes.answersToLose.set(1);
    try (WalrusClient there = nodes.client(WalrusNodes.OTHER)) {
      assertThat(there.ask("GET t")).isEqualTo("OK 0");
      nodes.answersToLose.set(1);
      assertThat(there.ask("GET t")).isEqualTo("OK 1");
      assertThat(there.ask("GET t")).isEqualTo("OK 2");
      assertThat(there.ask("GET t")).isEqualTo("EMPTY");
    }
  }

  @Test
  void aCallThatComesTooLateChangesNothing() {
    WriterRequestHandler side = nodes.side(GatewayLog.NODE);
    TopicId topic = nodes.log.topic("t").id();
    Holder holder = new Holder(GatewayLog.NODE, new ProcessIncarnation(1), 99);
    assertThat(side.handle(new WriterRequest.Get(topic, holder, 1, -1, 0)))
        .isInstanceOfSatisfying(
            WriterReply.Found.class, found -> assertThat(found.offset()).isZero());
    assertThat(side.handle(new WriterRequest.Get(topic, holder, 3, 0, 0)))
        .isInstanceOfSatisfying(
            WriterReply.Found.class, found -> assertThat(found.offset()).isEqualTo(1));
    // An earlier try of the second call: the record of the third is not to come back for it.
    assertThat(side.handle(new WriterRequest.Get(topic, holder, 2, 0, 0)))
        .isInstanceOf(WriterReply.Failed.class);
    assertThat(side.handle(new WriterRequest.Get(topic, holder, 4, 1, 0)))
        .isInstanceOfSatisfying(
            WriterReply.Found.class, found -> assertThat(found.offset()).isEqualTo(2));
  }

  @Test
  void requestsAndRepliesBetweenNodesKeepTheirBytes() {
    TopicId topic = new TopicId(new UUID(1, 2));
    Holder holder = new Holder(new NodeId(3), new ProcessIncarnation(4), 5);
    ByteBuffer batch = ByteBuffer.wrap(new byte[] {9, 8});
    for (WriterRequest request :
        List.of(
            new WriterRequest.Append(topic, batch),
            new WriterRequest.Get(topic, holder, 6, -1, 12),
            new WriterRequest.Settle(topic, holder, 7, 12, true),
            new WriterRequest.Fetch(topic, 2, 11),
            new WriterRequest.Move(topic, 13))) {
      assertThat(WriterRequest.decode(request.encode())).isEqualTo(request);
      ByteBuffer cut = request.encode();
      cut.limit(10);
      assertThatThrownBy(() -> WriterRequest.decode(cut))
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(
            HexFormat.of()
                .formatHex(new WriterRequest.Get(topic, holder, 6, -1, 12).encode().array(), 0, 62))
        .isEqualTo(
            "0102"
                + "00000000000000010000000000000002"
                + "00000003"
                + "0000000000000004"
                + "0000000000000005"
                + "0000000000000006"
                + "ffffffffffffffff"
                + "000000000000000c");
    for (WriterReply reply :
        List.of(
            new WriterReply.Done(),
            new WriterReply.Found(1, 2, batch),
            new WriterReply.Nothing(),
            new WriterReply.NotNow("a"),
            new WriterReply.Failed("ö"),
            new WriterReply.Unknown(""))) {
      assertThat(WriterReply.decode(reply.encode())).isEqualTo(reply);
    }
    assertThat(WriterReply.decode(ByteBuffer.allocate(0))).isInstanceOf(WriterReply.Unknown.class);
  }

  @Test
  void aPutWhoseAnswerIsLostBetweenNodesIsStoredOnce() throws Exception {
    nodes.startOther();
    nodes.answersToLose.set(1);
    try (WalrusClient there = nodes.client(WalrusNodes.OTHER)) {
      assertThat(there.ask("PUT t once")).isEqualTo("OK");
      assertThat(there.ask("PUT t twice")).isEqualTo("OK");
    }
    assertThat(nodes.log.memory("t", 0).stored()).hasSize(5);
  }

  @Test
  void whatAFailedNodeWasGivenGoesOutAgain() throws Exception {
    nodes.startOther();
    try (WalrusClient there = nodes.client(WalrusNodes.OTHER)) {
      assertThat(there.ask("GET t")).isEqualTo("OK 0");
      nodes.isOtherLive = false;
      assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
    }
  }

  /// The writer handed a record out, and its node's answers never came.
  @Test
  void whatAClientThatIsGoneNeverHeardOfGoesOutAgain() throws Exception {
    nodes.close();
    nodes = new WalrusNodes("command-timeout = 200ms");
    nodes.log.create("t", 1, Map.of());
    nodes.startOther();
    put(3);
    nodes.answersToLose.set(Integer.MAX_VALUE);
    try (WalrusClient there = nodes.client(WalrusNodes.OTHER)) {
      assertThat(there.ask("GET t")).startsWith("ERR RPC error: Request timeout");
    }
    nodes.answersToLose.set(0);
    assertThat(getUntil("OK 0"::equals)).isEqualTo("OK 0");
  }

  @Test
  void aRestartForgetsNoReceiptAndNoRecord() throws Exception {
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).isEqualTo("OK 0");
      assertThat(client.ask("GET t")).isEqualTo("OK 1");
      nodes.restartWriter();
    }
    assertThat(getUntil(reply -> true)).isEqualTo("OK 1");
  }

  @Test
  void handsOutNothingWhileTheCursorCannotBeSaved() throws Exception {
    nodes.close();
    nodes = new WalrusNodes("command-timeout = 200ms");
    nodes.log.create("t", 1, Map.of());
    put(3);
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).isEqualTo("OK 0");
      nodes.cursors.failure = new IllegalStateException("no quorum");
      assertThat(client.ask("GET t")).startsWith("ERR RPC error: Request timeout");
      nodes.cursors.failure = null;
      assertThat(client.ask("GET t")).isEqualTo("OK 1");
    }
  }

  @Test
  void aCursorThatNobodyUsesIsSavedAgain() throws Exception {
    nodes.cursors.saved.put("t", 2L);
    nodes.side(GatewayLog.NODE).refresh();
    awaitSaved(2);
    Waits.eventually(() -> !nodes.cursors.history.isEmpty());
    assertThat(nodes.cursors.history).containsExactly(2L);
  }

  /// Clients have records and receipts from before the move: neither keeps a record from going out.
  @Test
  void aMovedCursorGoesOnFromThereWhateverWasReceivedBefore() throws Exception {
    TopicId topic = nodes.log.topic("t").id();
    try (WalrusClient one = nodes.client();
        WalrusClient two = nodes.client()) {
      assertThat(one.ask("GET t")).isEqualTo("OK 0");
      assertThat(two.ask("GET t")).isEqualTo("OK 1");
      assertThat(one.ask("GET t")).isEqualTo("OK 2");
      assertThat(move(topic, 0)).isTrue();
      assertThat(nodes.cursors.saved).containsEntry("t", 0L);
      // Each brings a receipt for what it had.
      assertThat(two.ask("GET t")).isEqualTo("OK 0");
      assertThat(one.ask("GET t")).isEqualTo("OK 1");
      nodes.restartWriter();
    }
    assertThat(getUntil(reply -> true)).isEqualTo("OK 0");
  }

  @Test
  void aCursorMovesPastADamagedRecord() throws Exception {
    nodes.log.memory("t", 0).readAs(new LogRead.Damaged(1, "bit rot"));
    try (WalrusClient client = nodes.client()) {
      assertThat(client.ask("GET t")).startsWith("ERR offsets 0 to 1 are damaged");
      nodes.log.memory("t", 0).readAs(null);
      assertThat(move(nodes.log.topic("t").id(), 1)).isTrue();
      assertThat(client.ask("GET t")).isEqualTo("OK 1");
    }
  }

  /// Else it would be undone without a word.
  @Test
  void aMoveThatIsNotSavedIsNotSaidToBeDone() throws Exception {
    assertThat(getUntil(reply -> true)).isEqualTo("OK 0");
    nodes.cursors.failure = new IllegalStateException("no quorum");
    TopicId topic = nodes.log.topic("t").id();
    assertThat(
            nodes
                .side(GatewayLog.NODE)
                .move(topic, 2, System.nanoTime() + Duration.ofMillis(200).toNanos()))
        .isFalse();
    nodes.cursors.failure = null;
    assertThat(move(topic, 2)).isTrue();
    assertThat(getUntil(reply -> true)).isEqualTo("OK 2");
  }

  @Test
  void aMoveThatCannotBeSavedEndsWhenTheNodeStops() throws Exception {
    assertThat(getUntil(reply -> true)).isEqualTo("OK 0");
    nodes.cursors.failure = new IllegalStateException("no quorum");
    TopicId topic = nodes.log.topic("t").id();
    CompletableFuture<Boolean> moved = nodes.log.jobs().run("move", () -> move(topic, 2));

    // The move alone would go on for a minute.
    assertThat(nodes.log.jobs().close(Duration.ofSeconds(15))).isEmpty();
    assertThat(moved).isCompletedWithValue(false);
  }

  private boolean move(TopicId topic, long offset) {
    return nodes
        .side(GatewayLog.NODE)
        .move(topic, offset, System.nanoTime() + Duration.ofSeconds(60).toNanos());
  }

  @Test
  void onlyConsumedRecordsAreCommitted() throws Exception {
    try (WalrusClient client = nodes.client()) {
      client.ask("GET t");
      client.ask("GET t");
      client.ask("GET t");
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      assertThat(nodes.cursors.history).containsExactly(1L, 2L, 3L);
      assertThat(client.ask("GET t")).isEqualTo("EMPTY");
      assertThat(nodes.cursors.history).containsExactly(1L, 2L, 3L);
    }
  }
}
