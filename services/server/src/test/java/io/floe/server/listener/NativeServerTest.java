package io.floe.server.listener;

import static io.floe.testsupport.Waits.eventually;
import static io.floe.testsupport.Waits.pause;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.actors.log.LogService;
import io.floe.api.Caller;
import io.floe.api.log.Log;
import io.floe.api.log.LogRead;
import io.floe.api.wire.Frame;
import io.floe.api.wire.FrameReader;
import io.floe.api.wire.Reply;
import io.floe.api.wire.ReplyCodec;
import io.floe.api.wire.Request;
import io.floe.api.wire.RequestCodec;
import io.floe.api.wire.Wire;
import io.floe.model.PartitionId;
import io.floe.model.TopicId;
import io.floe.model.batch.BatchBuilder;
import io.floe.model.batch.BatchHeader;
import io.floe.model.batch.Compression;
import io.floe.model.metadata.TopicNames;
import io.floe.testsupport.log.CoordinatingLog;
import io.floe.testsupport.log.MemoryPartition;
import io.floe.testsupport.wire.RawClient;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The listener as a client by hand sees it: its limits and its refusals.
final class NativeServerTest {
  private static final String TOPIC = "orders";
  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// More than the buffers of two sockets hold, and the requests whose answers do.
  private static final long MUCH_BYTES = 100L << 20;

  private CoordinatingLog log = new CoordinatingLog();
  private @Nullable NativeServer server;

  @BeforeEach
  void fresh() {
    log = new CoordinatingLog();
  }

  @AfterEach
  void close() {
    if (server != null) {
      server.close();
    }
    log.close();
  }

  private NativeServer serve(String settings) throws Exception {
    NativeServer serving = Listeners.start(log, settings);
    server = serving;
    log.nativeAddress = serving.address();
    return serving;
  }

  /// One connection, frame by frame.
  private static final class Raw implements AutoCloseable {
    final SocketChannel channel;
    final FrameReader in;

    Raw(NativeServer server) throws IOException {
      channel =
          SocketChannel.open(
              new InetSocketAddress(InetAddress.getLoopbackAddress(), server.address().port()));
      in = new FrameReader(channel::read, 64 << 20, bytes -> {});
    }

    Raw greeted() throws IOException {
      send(0, new Request.Hello(Wire.VERSION_MIN, Wire.VERSION_MAX, "raw"));
      assertThat(receive().reply()).isInstanceOf(Reply.Welcome.class);
      return this;
    }

    void send(int correlation, Request request) throws IOException {
      Frame frame = RequestCodec.encode(correlation, request);
      write(frame.head());
      write(frame.payload());
    }

    void write(ByteBuffer bytes) throws IOException {
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
    }

    ReplyCodec.Received receive() throws IOException {
      return ReplyCodec.decode(Objects.requireNonNull(in.next(), "the node closed"));
    }

    boolean isClosedByNode() throws IOException {
      try {
        return in.next() == null;
      } catch (java.io.EOFException | java.net.SocketException e) {
        return true;
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }

  private PartitionId partition() {
    return log.memory(TOPIC, 0).id();
  }

  /// The topic's partition 0 waits for a peer, and partition 1 is local.
  private CompletableFuture<Boolean> silentPeer() {
    log.create(TOPIC, 2);
    log.memory(TOPIC, 0).fill(10, 10);
    log.memory(TOPIC, 1).fill(10, 10);
    return log.memory(TOPIC, 0).waitForPeer();
  }

  @Test
  void servesALocalReadWhileReadsOfTheSameConnectionWaitForAPeer() throws Exception {
    CompletableFuture<Boolean> peer = silentPeer();
    try (Raw raw = new Raw(serve("")).greeted()) {
      raw.send(1, new Request.Fetch(partition(), 0, -1, 1 << 10));
      raw.send(2, new Request.Locate(partition(), Request.Position.TIMESTAMP, 1_000_003));
      raw.send(3, new Request.Fetch(log.memory(TOPIC, 1).id(), 0, -1, 1 << 10));
      assertThat(raw.receive().correlation()).isEqualTo(3);
      peer.complete(true);
      assertThat(List.of(raw.receive().reply(), raw.receive().reply()))
          .contains(new Reply.Located(3, 1))
          .hasAtLeastOneElementOfType(Reply.Batches.class);
    }
  }

  @Test
  void boundsReadsFromPeersAndReleasesThemAfterTheConnectionCloses() throws Exception {
    CompletableFuture<Boolean> peer = silentPeer();
    NativeServer serving = serve("");
    try (Raw raw = new Raw(serving).greeted()) {
      for (int correlation = 1; correlation <= 20; correlation++) {
        raw.send(correlation, new Request.Fetch(partition(), 0, -1, 1 << 10));
      }
      eventually(() -> peer.getNumberOfDependents() >= 17);
      // A reset: after a plain close the node would still answer what is in flight.
      raw.channel.setOption(java.net.StandardSocketOptions.SO_LINGER, 0);
    }
    eventually(() -> serving.connections() == 0);
    assertThat(peer.getNumberOfDependents()).isEqualTo(17);
    peer.complete(true);
    eventually(() -> log.openSlices() == 0);
  }

  @Test
  void refusesWhatDoesNotGreetFirstOrSpeaksAnotherVersion() throws Exception {
    NativeServer serving = serve("");
    try (Raw raw = new Raw(serving)) {
      raw.send(1, new Request.Ping());
      assertThat(raw.receive().reply()).isInstanceOf(Reply.Failed.class);
      assertThat(raw.isClosedByNode()).isTrue();
    }
    try (Raw raw = new Raw(serving)) {
      raw.send(1, new Request.Hello(9, 12, "later"));
      assertThat(raw.receive().reply())
          .isEqualTo(
              new Reply.Failed(
                  true, "no common version: the client speaks 9 to 12, this node 2 to 8"));
      assertThat(raw.isClosedByNode()).isTrue();
    }
    try (Raw raw = new Raw(serving)) {
      raw.write(
          ByteBuffer.wrap(
              "GET / HTTP/1.1\r\n\r\n".getBytes(java.nio.charset.StandardCharsets.US_ASCII)));
      assertThat(((Reply.Failed) raw.receive().reply()).message()).contains("a frame of");
      assertThat(raw.isClosedByNode()).isTrue();
    }
    eventually(() -> serving.connections() == 0);
    eventually(() -> serving.requestMemoryUsed() == 0);
  }

  /// Serves the log with one method replaced while `isBroken` holds.
  private NativeServer serveBroken(String name, BooleanSupplier isBroken, Supplier<Object> instead)
      throws Exception {
    Object broken =
        Proxy.newProxyInstance(
            LogService.class.getClassLoader(),
            new Class<?>[] {LogService.class, Log.class},
            (proxy, method, arguments) ->
                method.getName().equals("log")
                    ? proxy
                    : method.getName().equals(name) && isBroken.getAsBoolean()
                        ? instead.get()
                        : method.invoke(log, arguments));
    NativeServer serving = Listeners.start((LogService) broken, "");
    server = serving;
    return serving;
  }

  private static Object linkageError() {
    throw new NoClassDefFoundError("injected");
  }

  @Test
  void anAppendThatThrowsClosesItsConnectionAndReturnsItsMemory() throws Exception {
    log.create(TOPIC, 1);
    AtomicBoolean isBroken = new AtomicBoolean();
    NativeServer serving =
        serveBroken(
            "metadata",
            () -> Thread.currentThread().getName().endsWith("-in") && isBroken.get(),
            NativeServerTest::linkageError);
    try (Raw raw = new Raw(serving).greeted()) {
      isBroken.set(true);
      raw.send(1, new Request.Produce(partition(), ByteBuffer.allocate(100)));
      assertThat(raw.isClosedByNode()).isTrue();
    }
    eventually(() -> serving.requestMemoryUsed() == 0);
  }

  @Test
  void anErrorInOneMetadataUpdateDoesNotStopTheUpdatesOfOtherConnections() throws Exception {
    AtomicBoolean isBroken = new AtomicBoolean();
    NativeServer serving =
        serveBroken(
            "metadata",
            () -> Thread.currentThread().getName().equals("floe-native-tell") && isBroken.get(),
            NativeServerTest::linkageError);
    try (Raw raw = awaitingTopics(serving)) {
      isBroken.set(true);
      log.create("first", 1);
      assertThat(raw.isClosedByNode()).isTrue();
    }
    isBroken.set(false);
    try (Raw raw = awaitingTopics(serving)) {
      log.create("second", 1);
      assertThat(raw.receive().reply()).isInstanceOf(Reply.Topics.class);
    }
  }

  private static Raw awaitingTopics(NativeServer serving) throws IOException {
    Raw raw = new Raw(serving).greeted();
    raw.send(1, new Request.Topics(false));
    raw.receive();
    raw.send(2, new Request.Topics(true));
    raw.send(3, new Request.Ping());
    assertThat(raw.receive().reply()).isInstanceOf(Reply.Pong.class);
    return raw;
  }

  @Test
  void neverSendsMoreThanTheCreditButForOneBatch() throws Exception {
    log.create(TOPIC, 1);
    log.memory(TOPIC, 0).fill(1_000, 10);
    try (Raw raw = new Raw(serve("")).greeted()) {
      long offset = 0;
      int fetches = 0;
      while (offset < 1_000) {
        raw.send(++fetches, new Request.Fetch(partition(), offset, -1, 2_000));
        Reply.Batches found = (Reply.Batches) raw.receive().reply();
        assertThat(found.bytes().remaining()).isBetween(1, 2_000);
        offset = found.nextOffset();
      }
      assertThat(fetches).isGreaterThan(5);
      raw.send(7, new Request.Fetch(partition(), 0, -1, 1));
      assertThat(((Reply.Batches) raw.receive().reply()).nextOffset())
          .as("one batch comes whole")
          .isEqualTo(10);
    }
  }

  /// A client that asks for everything and takes nothing: the node reads a few slices ahead of the
  /// socket's buffers, one at a time.
  @Test
  void aClientThatDoesNotTakeItsAnswersHoldsOneSlice() throws Exception {
    log.create(TOPIC, 1);
    MemoryPartition partition = log.memory(TOPIC, 0);
    String large = "x".repeat(1_000_000);
    for (int i = 0; i < 20; i++) {
      partition.fillOne(null, large, List.of());
    }
    NativeServer serving = serve("floe.native.send-timeout = 2s");
    try (Raw raw = new Raw(serving).greeted()) {
      // In one write, which precedes the send timeout.
      ByteBuffer fetches = ByteBuffer.allocate(1 << 16);
      for (int i = 0; i < 500; i++) {
        Request fetch = new Request.Fetch(partition(), i % 20, -1, 1 << 20);
        fetches.put(RawClient.bytes(i + 1, fetch));
      }
      raw.write(fetches.flip());
      eventually(() -> partition.reads.get() > 0);
      pause(500);
      assertThat(partition.reads.get()).isLessThan(60);
      assertThat(log.openSlices()).isLessThanOrEqualTo(1);
      eventually(() -> serving.connections() == 0 && log.openSlices() == 0);
    }
  }

  /// Else the answers that it does not take fill the node's heap.
  @Test
  void isNotReadAnyMoreWhileItDoesNotTakeTheAnswersToItsAwaits() throws Exception {
    log.create(TOPIC, 1);
    log.memory(TOPIC, 0).fill(1, 1);
    PartitionId unknown = new PartitionId(partition().topic(), 9);
    NativeServer serving = serve("floe.native.requests-max = 16, floe.native.awaits-max = 16");
    for (PartitionId asked : List.of(unknown, partition())) {
      try (Raw raw = new Raw(serving).greeted()) {
        raw.channel.setOption(StandardSocketOptions.SO_RCVBUF, 1 << 16).configureBlocking(false);
        assertThat(bytesTaken(raw.channel, asked)).isLessThan(MUCH_BYTES);
      }
    }
  }

  /// Sends awaits, each given up at once, until there is no progress for a while.
  private static long bytesTaken(SocketChannel channel, PartitionId partition) throws IOException {
    int correlation = 0;
    long takenBytes = 0;
    long movedNanos = System.nanoTime();
    ByteBuffer out = ByteBuffer.allocate(1 << 16).limit(0);
    while (takenBytes < MUCH_BYTES
        && System.nanoTime() - movedNanos < TimeUnit.SECONDS.toNanos(1)) {
      if (!out.hasRemaining()) {
        out.clear();
        while (out.remaining() > 1_000) {
          correlation++;
          out.put(RequestCodec.encode(correlation, new Request.Await(partition, 0)).head());
          out.put(RequestCodec.encode(correlation, new Request.Cancel()).head());
        }
        out.flip();
      }
      int written = channel.write(out);
      if (written == 0) {
        pause(1);
      } else {
        takenBytes += written;
        movedNanos = System.nanoTime();
      }
    }
    return takenBytes;
  }

  @Test
  void boundsTheBytesOfAppendsThatWaitForTheLog() throws Exception {
    log.create(TOPIC, 1);
    MemoryPartition partition = log.memory(TOPIC, 0);
    partition.holdAnswers();
    NativeServer serving =
        serve("floe.native.connection-bytes-max = 1MiB, floe.native.request-memory = 1MiB");
    try (Raw raw = new Raw(serving).greeted()) {
      byte[] value = new byte[200_000];
      Thread sender =
          Thread.ofVirtual()
              .start(
                  () -> {
                    try {
                      for (int i = 0; i < 40; i++) {
                        BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 20);
                        ByteBuffer batch =
                            builder
                                .begin(0)
                                .producer(1, (short) 0, i)
                                .append(1, null, ByteBuffer.wrap(value))
                                .build();
                        raw.send(i + 1, new Request.Produce(partition(), batch.slice()));
                      }
                    } catch (IOException e) {
                      throw new AssertionError(e);
                    }
                  });
      eventually(() -> partition.appends.get() == 5);
      pause(200);
      assertThat(partition.appends).hasValue(5);
      assertThat(serving.requestMemoryUsed()).isBetween(1_000_000L, 1L << 20);
      partition.releaseAnswers();
      for (int i = 0; i < 40; i++) {
        assertThat(raw.receive().reply()).isInstanceOf(Reply.Appended.class);
      }
      sender.join();
      eventually(() -> serving.requestMemoryUsed() == 0);
    }
  }

  @Test
  void givesBackTheMemoryOfAFrameThatNeverCameWhole() throws Exception {
    log.create(TOPIC, 1);
    NativeServer serving = serve("");
    try (Raw raw = new Raw(serving).greeted()) {
      raw.write(ByteBuffer.allocate(1_000).putInt(0, 5_000_000));
      eventually(() -> serving.requestMemoryUsed() == 5_000_000);
    }
    eventually(() -> serving.requestMemoryUsed() == 0);
  }

  @Test
  void cutsAClientThatHoldsTheMemoryForWhichOthersWait() throws Exception {
    NativeServer serving =
        serve("floe.native.request-memory = 1MiB, floe.native.receive-timeout = 100ms");
    try (Raw stalled = new Raw(serving).greeted();
        Raw other = new Raw(serving).greeted()) {
      stalled.write(ByteBuffer.allocate(1_000).putInt(0, 1 << 20));
      eventually(() -> serving.requestMemoryUsed() == 1 << 20);
      other.send(1, new Request.Ping());
      assertThat(other.receive().reply()).isEqualTo(new Reply.Pong());
      assertThat(stalled.isClosedByNode()).isTrue();
    }
  }

  @Test
  void sendsTheLogAppendTimeOnlyToClientsThatCanReadIt() throws Exception {
    log.create(TOPIC, 1, Map.of("message.timestamp.type", "LogAppendTime"));
    NativeServer serving = serve("");
    ByteBuffer batch = new BatchBuilder(Compression.NONE, 1).append(7, null, NOTHING).build();
    try (Raw older = new Raw(serving);
        Raw current = new Raw(serving).greeted()) {
      older.send(0, new Request.Hello(2, 2, "older"));
      older.receive();
      older.send(1, new Request.Produce(partition(), batch.duplicate()));
      assertThat(older.receive().reply()).isEqualTo(new Reply.Appended(0, 0, false, -1));
      current.send(1, new Request.Produce(partition(), batch.duplicate()));
      assertThat(((Reply.Appended) current.receive().reply()).logAppendTime()).isGreaterThan(7);
    }
  }

  @Test
  void listsTheTransactionStateTopicOnlyToClientsThatKnowItIsInternal() throws Exception {
    log.create(TopicId.TRANSACTION_STATE, TopicNames.TRANSACTION_STATE, 1, Map.of());
    NativeServer serving = serve("");
    try (Raw older = new Raw(serving);
        Raw current = new Raw(serving).greeted()) {
      older.send(0, new Request.Hello(2, Wire.TRANSACTIONS_SINCE - 1, "older"));
      older.receive();
      older.send(1, new Request.Topics(false));
      assertThat(((Reply.Topics) older.receive().reply()).changed()).isEmpty();
      current.send(1, new Request.Topics(false));
      assertThat(((Reply.Topics) current.receive().reply()).changed()).hasSize(1);
    }
  }

  @Test
  void correctsTheLargestTimestampOfABatch() throws Exception {
    log.create(TOPIC, 1);
    try (Raw raw = new Raw(serve("")).greeted()) {
      ByteBuffer batch = new BatchBuilder(Compression.GZIP, 1).append(7, null, NOTHING).build();
      BatchHeader.setMaxTimestamp(batch, 0, -1);
      raw.send(1, new Request.Produce(partition(), batch));
      assertThat(raw.receive().reply()).isEqualTo(new Reply.Appended(0, 0, false));
      LogRead read =
          Objects.requireNonNull(log.partition(Caller.ANONYMOUS, partition()))
              .read(0, 1 << 10)
              .join();
      try (var slice = ((LogRead.Batches) read).slice()) {
        ByteBuffer stored = slice.asBuffer();
        assertThat(BatchHeader.maxTimestamp(stored, stored.position())).isEqualTo(7);
      }
    }
  }

  @Test
  void refusesBatchesThatMustNotBeAppended() throws Exception {
    log.create(TOPIC, 1);
    try (Raw raw = new Raw(serve("")).greeted()) {
      BatchBuilder builder = new BatchBuilder(Compression.NONE, 1 << 20);
      ByteBuffer good = builder.begin(0).producer(1, (short) 0, 0).append(1, null, NOTHING).build();
      byte[] bytes = new byte[good.remaining()];
      good.get(good.position(), bytes);
      byte[] flipped = bytes.clone();
      flipped[bytes.length - 1] ^= 1;
      byte[] twice = new byte[2 * bytes.length];
      System.arraycopy(bytes, 0, twice, 0, bytes.length);
      System.arraycopy(bytes, 0, twice, bytes.length, bytes.length);
      byte[] undecodable = bytes.clone();
      ByteBuffer.wrap(undecodable).putShort(BatchHeader.ATTRIBUTES, (short) Compression.ZSTD.id());
      BatchHeader.setMaxTimestamp(ByteBuffer.wrap(undecodable), 0, 1);
      for (byte[] bad : new byte[][] {flipped, twice, undecodable, new byte[0], new byte[10]}) {
        raw.send(1, new Request.Produce(partition(), ByteBuffer.wrap(bad)));
        assertThat(((Reply.AppendRefused) raw.receive().reply()).reason())
            .isEqualTo(Reply.Refusal.INVALID);
      }
      raw.send(2, new Request.Produce(partition(), ByteBuffer.wrap(bytes)));
      assertThat(raw.receive().reply()).isEqualTo(new Reply.Appended(0, 0, false));
      raw.send(
          3, new Request.Produce(new PartitionId(partition().topic(), 9), ByteBuffer.wrap(bytes)));
      assertThat(((Reply.AppendRefused) raw.receive().reply()).reason())
          .isEqualTo(Reply.Refusal.UNKNOWN_PARTITION);
      log.unserve(TOPIC, 0);
      PartitionId gone =
          new PartitionId(Objects.requireNonNull(log.metadata().topic(TOPIC)).id(), 0);
      raw.send(4, new Request.Produce(gone, ByteBuffer.wrap(bytes)));
      assertThat(((Reply.AppendRefused) raw.receive().reply()).reason())
          .isEqualTo(Reply.Refusal.NOT_WRITER);
    }
  }

  @Test
  void refusesMoreConnectionsThanItMayHave() throws Exception {
    NativeServer serving = serve("floe.native.connections-max = 2");
    try (Raw one = new Raw(serving).greeted();
        Raw two = new Raw(serving).greeted();
        Raw three = new Raw(serving)) {
      assertThat(three.isClosedByNode()).isTrue();
      one.send(1, new Request.Ping());
      two.send(1, new Request.Ping());
      assertThat(one.receive().reply()).isEqualTo(new Reply.Pong());
      assertThat(two.receive().reply()).isEqualTo(new Reply.Pong());
    }
  }

  @Test
  void wakesAndForgetsWaits() throws Exception {
    log.create(TOPIC, 1);
    try (Raw raw = new Raw(serve("")).greeted()) {
      raw.send(1, new Request.Await(partition(), 0));
      raw.send(2, new Request.Await(partition(), 0));
      eventually(() -> log.unclosedWaits() == 2);
      raw.send(1, new Request.Cancel());
      eventually(() -> log.unclosedWaits() == 1);
      log.memory(TOPIC, 0).fill(1, 1);
      assertThat(raw.receive()).isEqualTo(new ReplyCodec.Received(2, new Reply.Woken()));
      raw.send(3, new Request.Await(partition(), 1));
      eventually(() -> log.unclosedWaits() == 1);
    }
    eventually(() -> log.unclosedWaits() == 0);
  }

  @Test
  void answersWhatIsInFlightBeforeItCloses() throws Exception {
    log.create(TOPIC, 1);
    MemoryPartition partition = log.memory(TOPIC, 0);
    partition.holdAnswers();
    NativeServer serving = serve("floe.native.shutdown-timeout = 60s");
    try (Raw raw = new Raw(serving).greeted()) {
      ByteBuffer batch =
          new BatchBuilder(Compression.NONE, 1 << 20)
              .begin(0)
              .producer(1, (short) 0, 0)
              .append(1, null, NOTHING)
              .build();
      raw.send(1, new Request.Produce(partition(), batch));
      eventually(() -> partition.appends.get() == 1);
      Thread closing = Thread.ofVirtual().start(serving::close);
      pause(100);
      partition.releaseAnswers();
      assertThat(raw.receive().reply()).isEqualTo(new Reply.Appended(0, 0, false));
      assertThat(raw.isClosedByNode()).isTrue();
      closing.join();
    }
  }
}
