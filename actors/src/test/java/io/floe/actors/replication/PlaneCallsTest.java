package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.peer.PeerRpc;
import io.floe.api.peer.PeerRpcException;
import io.floe.api.peer.PeerService;
import io.floe.model.NodeId;
import io.floe.transport.Offer;
import io.floe.transport.Received;
import io.floe.transport.StreamKind;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PlaneCallsTest {
  private static final NodeId ONE = new NodeId(1);
  private static final NodeId TWO = new NodeId(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final Map<NodeId, PlaneCalls> nodes = new HashMap<>();
  private final Deque<Runnable> whenWritable = new ArrayDeque<>();
  private final List<Message> released = new ArrayList<>();
  private Offer offer = Offer.SENT;
  private final PlaneCalls one = node(ONE);
  private final PlaneCalls two = node(TWO);

  private PlaneCalls node(NodeId self) {
    PlaneCalls calls =
        new PlaneCalls(
            self,
            new PlaneCalls.Wire() {
              @Override
              public Offer offer(NodeId to, StreamKind lane, ByteBuffer header, ByteBuffer bytes) {
                if (offer == Offer.SENT) {
                  ByteBuffer all =
                      ByteBuffer.allocate(header.remaining() + bytes.remaining())
                          .put(header.duplicate())
                          .put(bytes.duplicate())
                          .flip();
                  Objects.requireNonNull(nodes.get(to)).received(self, new Message(self, all));
                }
                return offer;
              }

              @Override
              public void whenWritable(NodeId to, StreamKind lane, Runnable task) {
                whenWritable.add(task);
              }
            });
    nodes.put(self, calls);
    return calls;
  }

  private final class Message implements Received {
    private final NodeId peer;
    private final ByteBuffer bytes;

    Message(NodeId peer, ByteBuffer bytes) {
      this.peer = peer;
      this.bytes = bytes;
    }

    @Override
    public NodeId peer() {
      return peer;
    }

    @Override
    public StreamKind stream() {
      return StreamKind.DATA;
    }

    @Override
    public long sessionNumber() {
      return 1;
    }

    @Override
    public ByteBuffer bytes() {
      return bytes;
    }

    @Override
    public void release() {
      assertThat(released).doesNotContain(this);
      released.add(this);
    }
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes).toString();
  }

  private static CompletableFuture<ByteBuffer> call(
      PlaneCalls from, NodeId to, String text, Duration timeout) {
    return from.call(to, PeerService.WALRUS, bytes(text), timeout).toCompletableFuture();
  }

  private static PeerRpcException failure(CompletableFuture<ByteBuffer> call) throws Exception {
    try {
      throw new AssertionError("answered: " + text(call.get(60, TimeUnit.SECONDS)));
    } catch (ExecutionException e) {
      return (PeerRpcException) Objects.requireNonNull(e.getCause());
    }
  }

  @Test
  void anAnswerComesBackToItsCall() throws Exception {
    List<PeerRpc.Reply> replies = new ArrayList<>();
    List<String> requests = new ArrayList<>();
    two.serve(
        PeerService.WALRUS,
        (from, request, reply) -> {
          assertThat(from).isEqualTo(ONE);
          requests.add(text(request));
          replies.add(reply);
        });
    CompletableFuture<ByteBuffer> a = call(one, TWO, "a", TIMEOUT);
    CompletableFuture<ByteBuffer> b = call(one, TWO, "b", TIMEOUT);
    assertThat(requests).containsExactly("a", "b");
    replies.get(1).send(bytes("B"));
    replies.get(0).send(bytes("A"));
    assertThat(text(a.get())).isEqualTo("A");
    assertThat(text(b.get())).isEqualTo("B");
    assertThat(released).hasSize(4);
  }

  @Test
  void aNodeCallsItselfWithoutAWire() throws Exception {
    offer = Offer.CLOSED;
    one.serve(PeerService.WALRUS, (from, request, reply) -> reply.send(request));
    assertThat(text(call(one, ONE, "echo", TIMEOUT).get())).isEqualTo("echo");
  }

  @Test
  void nobodyWhoServesMeansUndone() throws Exception {
    assertThat(failure(call(one, TWO, "a", TIMEOUT)).isUndone()).isTrue();
    assertThat(failure(call(one, ONE, "a", TIMEOUT)).isUndone()).isTrue();
  }

  @Test
  void noWayMeansUndone() throws Exception {
    offer = Offer.NOT_CONNECTED;
    assertThat(failure(call(one, TWO, "a", TIMEOUT)).isUndone()).isTrue();
  }

  @Test
  void aLostSessionOrNoAnswerMeansThatNobodyKnows() throws Exception {
    two.serve(PeerService.WALRUS, (from, request, reply) -> {});
    assertThat(failure(call(one, TWO, "a", Duration.ofMillis(50))).isUndone()).isFalse();
    CompletableFuture<ByteBuffer> lost = call(one, TWO, "a", TIMEOUT);
    one.lost(TWO);
    assertThat(failure(lost).isUndone()).isFalse();
    CompletableFuture<ByteBuffer> closed = call(one, TWO, "a", TIMEOUT);
    one.close();
    assertThat(failure(closed).isUndone()).isFalse();
  }

  @Test
  void aFullLaneIsWaitedFor() throws Exception {
    two.serve(PeerService.WALRUS, (from, request, reply) -> reply.send(request));
    offer = Offer.BACK_PRESSURED;
    CompletableFuture<ByteBuffer> call = call(one, TWO, "a", TIMEOUT);
    assertThat(call).isNotDone();
    offer = Offer.SENT;
    whenWritable.remove().run();
    assertThat(text(call.get())).isEqualTo("a");
  }

  @Test
  void aCallThatIsGivenUpIsNotSentLater() throws Exception {
    offer = Offer.BACK_PRESSURED;
    assertThat(failure(call(one, TWO, "a", Duration.ofMillis(20))).isUndone()).isFalse();
    List<String> requests = new ArrayList<>();
    two.serve(PeerService.WALRUS, (from, request, reply) -> requests.add(text(request)));
    offer = Offer.SENT;
    whenWritable.remove().run();
    assertThat(requests).isEmpty();
  }

  @Test
  void neitherSideTakesMoreThanItMay() throws Exception {
    List<PeerRpc.Reply> replies = new ArrayList<>();
    two.serve(PeerService.WALRUS, (from, request, reply) -> replies.add(reply));
    List<CompletableFuture<ByteBuffer>> open = new ArrayList<>();
    for (int i = 0; i < PeerRpc.OPEN_MAX; i++) {
      open.add(call(one, TWO, "a", TIMEOUT));
    }
    assertThat(failure(call(one, TWO, "b", TIMEOUT)).isUndone()).isTrue();
    // The other side counts for itself.
    assertThat(failure(call(two, TWO, "b", TIMEOUT)).isUndone()).isTrue();
    replies.removeFirst().send(bytes("x"));
    assertThat(open.getFirst().get()).isNotNull();
    CompletableFuture<ByteBuffer> next = call(one, TWO, "c", TIMEOUT);
    replies.removeLast().send(bytes("y"));
    assertThat(text(next.get())).isEqualTo("y");
  }

  @Test
  void hostileBytesHarmNobody() {
    one.serve(PeerService.WALRUS, (from, request, reply) -> reply.send(request));
    for (byte[] bytes :
        new byte[][] {
          {PlaneCalls.FIRST_BYTE},
          {PlaneCalls.FIRST_BYTE, 0, 1, 0, 0, 0, 0, 0, 0, 0},
          {PlaneCalls.FIRST_BYTE, 9, 1, 0, 0, 0, 0, 0, 0, 0, 1},
          {PlaneCalls.FIRST_BYTE, 0, 99, 0, 0, 0, 0, 0, 0, 0, 1},
          {PlaneCalls.FIRST_BYTE, 1, 1, 0, 0, 0, 0, 0, 0, 0, 7, 1},
        }) {
      one.received(TWO, new Message(TWO, ByteBuffer.wrap(bytes)));
    }
    // Theirs, and the refusal of the unknown service.
    assertThat(released).hasSize(6);
  }

  @Test
  void dropsACallOfALaterVersion() {
    List<NodeId> callers = new ArrayList<>();
    one.serve(PeerService.WALRUS, (from, request, reply) -> callers.add(from));
    byte[] call = {
      PlaneCalls.FIRST_BYTE + 1, 0, (byte) PeerService.WALRUS.code(), 0, 0, 0, 0, 0, 0, 0, 1
    };
    assertThat(PlaneCalls.isCall(ByteBuffer.wrap(call))).isTrue();

    one.received(TWO, new Message(TWO, ByteBuffer.wrap(call)));

    assertThat(callers).isEmpty();
    assertThat(released).hasSize(1);
  }
}
