package io.floe.api.peer;

import static io.floe.model.bytes.Formats.I32;
import static io.floe.model.bytes.Formats.TEXT;
import static io.floe.model.bytes.Formats.U8;
import static io.floe.model.bytes.MessageFormats.entry;
import static io.floe.model.bytes.MessageFormats.map;
import static io.floe.model.bytes.MessageFormats.untilEnd;
import static io.floe.model.metadata.IdFormats.PARTITION;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.floe.api.jobs.Jobs;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.bytes.Format;
import io.floe.model.bytes.FormatVersion;
import io.floe.model.bytes.MalformedBytes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("reads a logger")
final class PeersTest {
  private static final NodeId CALLER = new NodeId(1);
  private static final NodeId SERVER = new NodeId(2);
  private static final NodeId DOWN = new NodeId(3);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final PeerCall<Integer, String> FIRST = call(1, TEXT);
  private static final PeerCall<Integer, String> SECOND = call(2, TEXT);

  private final Logger logger = (Logger) LoggerFactory.getLogger(Peers.class);
  private final ListAppender<ILoggingEvent> logged = new ListAppender<>();
  private final Jobs jobs = new Jobs(Thread::new);
  private final Loopback rpc = new Loopback();
  private final Peers peers = new Peers(rpc, jobs.run("call"));

  /// Delivers a request on the caller's thread, which stands for the transport's.
  private static final class Loopback implements PeerRpc {
    private Handler handler;

    @Override
    public CompletionStage<ByteBuffer> call(
        NodeId node, PeerService service, ByteBuffer request, Duration timeout) {
      if (node.equals(DOWN)) {
        return CompletableFuture.failedStage(new PeerRpcException("not connected", true));
      }
      CompletableFuture<ByteBuffer> response = new CompletableFuture<>();
      handler.onCall(CALLER, request, response::complete);
      return response.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void serve(PeerService service, Handler given) {
      handler = given;
    }
  }

  private static PeerCall<Integer, String> call(int kind, Format<String> response) {
    return PeerCall.of(PeerService.MIRRORS, kind, I32, response, TIMEOUT)
        .versioned(new FormatVersion("test call", 2))
        .onFailure(cause -> TEXT.encode("failed: " + cause.getMessage()));
  }

  private String send(ByteBuffer request) {
    ByteBuffer response =
        rpc.call(SERVER, PeerService.MIRRORS, request, TIMEOUT).toCompletableFuture().join();
    return UTF_8.decode(response.position(2)).toString();
  }

  private String send(byte... request) {
    return send(ByteBuffer.wrap(request));
  }

  private static String thread() {
    return Thread.currentThread().getName();
  }

  @BeforeEach
  void listen() {
    logged.start();
    logger.addAppender(logged);
    logger.setAdditive(false);
  }

  @AfterEach
  void close() {
    logger.detachAppender(logged);
    logger.setAdditive(true);
    assertThat(jobs.close(TIMEOUT)).isEmpty();
  }

  @Test
  void eachKindReachesItsHandler() {
    peers.serve(
        FIRST.handler(number -> "first " + number),
        SECOND.asyncHandler(
            (from, number) -> CompletableFuture.completedStage(number + " from " + from)));

    assertThat(peers.call(SERVER, FIRST, 7).join()).isEqualTo("first 7");
    assertThat(peers.call(SERVER, SECOND, 8).join()).isEqualTo("8 from 1");
    assertThat(send(new byte[] {2, 1, 0, 0, 0, 9, 99})).as("extra byte").isEqualTo("first 9");
    assertThat(send(ByteBuffer.wrap(new byte[] {99, 2, 1, 0, 0, 0, 5}, 1, 6))).isEqualTo("first 5");
    assertThat(logged.list).isEmpty();
  }

  @Test
  void handlersAndResponsesLeaveTheTransportsThreadUnlessInline() {
    PeerCall<Integer, String> call =
        call(1, TEXT.as(String.class, text -> text + ", " + thread(), text -> text));
    Peers inline = Peers.inline(rpc);

    inline.serve(call.handler(number -> thread()));
    assertThat(inline.call(SERVER, call, 0).join()).isEqualTo(thread() + ", " + thread());
    assertThat(peers.call(SERVER, call, 0).join()).isEqualTo(thread() + ", floe-call");
    peers.serve(call.handler(number -> thread()));
    assertThat(peers.call(SERVER, call, 0).join()).isEqualTo("floe-call, floe-call");
  }

  @Test
  void aHandlerThatThrowsIsLoggedAndItsCallerGetsAResponse() {
    peers.serve(
        FIRST.handler(
            number -> {
              throw new IllegalStateException("bug");
            }),
        SECOND.handler(
            number -> {
              throw new StackOverflowError("deep");
            }));

    assertThat(peers.call(SERVER, FIRST, 0).join()).isEqualTo("failed: bug");
    assertThat(peers.call(SERVER, SECOND, 0).join()).isEqualTo("failed: deep");
    assertThat(logged.list)
        .map(event -> event.getThrowableProxy().getMessage())
        .containsExactly("bug", "deep");
  }

  @Test
  void aResponseThatCannotBeWrittenIsAFailure() {
    peers.serve(FIRST.handler(number -> "x".repeat(number)));

    assertThat(peers.call(SERVER, FIRST, 70_000).join()).startsWith("failed: 70000");
    assertThat(logged.list).hasSize(1);
  }

  @Test
  void aRequestThatCannotBeReadIsAFailure() {
    peers.serve(FIRST.handler(number -> "first"), SECOND.handler(number -> "second"));

    assertThat(send(new byte[] {2, 9, 0, 0, 0, 0})).startsWith("failed: unknown kind 9");
    assertThat(send(new byte[] {3, 2, 0, 0, 0, 0})).contains("test call has format version 3");
    assertThat(send(new byte[] {2, 2, 0})).startsWith("failed: ends at byte 3");
    assertThat(send(new byte[0])).startsWith("failed: ends at byte 0");
    assertThat(logged.list).hasSize(4);
  }

  @Test
  void aFailedStageGetsTheFailureResponseAndIsNotLogged() {
    peers.serve(
        FIRST.asyncHandler(
            (from, number) ->
                CompletableFuture.<String>failedStage(new IllegalStateException("not the leader"))
                    .thenApply(String::trim)));

    assertThat(peers.call(SERVER, FIRST, 0).join()).isEqualTo("failed: not the leader");
    assertThat(logged.list).isEmpty();
  }

  @Test
  void aStoppingNodeRespondsAndEndsItsOwnCalls() {
    peers.serve(FIRST.handler(number -> "handled"));
    assertThat(jobs.close(TIMEOUT)).isEmpty();

    assertThat(Peers.inline(rpc).call(SERVER, FIRST, 0).join())
        .isEqualTo("failed: the node is stopping");
    assertThatThrownBy(peers.call(SERVER, FIRST, 0)::join)
        .hasCauseInstanceOf(RejectedExecutionException.class);
  }

  @Test
  void aCallFailsWithTheCauseFromTheTransportOrTheFormat() {
    PeerCall<Integer, String> plain = PeerCall.of(PeerService.MIRRORS, I32, TEXT, TIMEOUT);
    peers.serve(plain.handler(number -> List.<String>of().get(number)));

    assertThatThrownBy(peers.call(DOWN, plain, 0)::join).hasCauseInstanceOf(PeerRpcException.class);
    assertThatThrownBy(peers.call(SERVER, plain, 0)::join).hasCauseInstanceOf(MalformedBytes.class);
  }

  @Test
  void refusesHandlersThatCannotBeToldApart() {
    var other = PeerCall.of(PeerService.TIERING, 2, I32, TEXT, TIMEOUT).handler(String::valueOf);
    var first = FIRST.handler(String::valueOf);

    assertThatIllegalArgumentException().isThrownBy(() -> peers.serve(first, first));
    assertThatIllegalArgumentException().isThrownBy(() -> peers.serve(first, other));
  }

  @Test
  void leadersAreAskedInPortionsAndOnlyTheirAnswersAreReturned() {
    PeerCall<List<PartitionId>, Map<PartitionId, Integer>> call =
        PeerCall.of(
            PeerService.MIRRORS, untilEnd(PARTITION), map(untilEnd(entry(PARTITION, U8))), TIMEOUT);
    List<PartitionId> ids =
        IntStream.range(0, 5).mapToObj(index -> new PartitionId(OneTopic.ID, index)).toList();
    List<List<PartitionId>> requests = new CopyOnWriteArrayList<>();
    peers.serve(
        call.handler(
            led -> {
              requests.add(led);
              Map<PartitionId, Integer> response = new HashMap<>();
              led.forEach(id -> response.put(id, 10 + id.index()));
              response.remove(ids.get(1));
              return response;
            }));

    Map<PartitionId, Integer> answers =
        LeaderCalls.toLeaders(new OneTopic(2, 2, 2, 1, DOWN.value()))
            .ask(ids, peers, call, 2, led -> led)
            .join();

    assertThat(answers).isEqualTo(Map.of(ids.get(0), 10, ids.get(2), 12, ids.get(3), 13));
    assertThat(requests)
        .containsExactlyInAnyOrder(ids.subList(0, 2), ids.subList(2, 3), ids.subList(3, 4));
  }
}
