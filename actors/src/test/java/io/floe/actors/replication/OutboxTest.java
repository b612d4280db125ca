package io.floe.actors.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.replication.message.Envelope;
import io.floe.consensus.replication.message.ReplicationCodec;
import io.floe.consensus.replication.message.ReplicationMessage;
import io.floe.consensus.replication.message.ReplicationMessage.Acks;
import io.floe.consensus.replication.message.ReplicationMessage.Append;
import io.floe.consensus.replication.message.ReplicationMessage.AskStatus;
import io.floe.consensus.replication.message.ReplicationMessage.DurableEnd;
import io.floe.model.Round;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.testsupport.Waits;
import io.floe.transport.Offer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private static final int SIZE_BYTES_MAX = 64 << 10;

  /// The messages of each offer that the lane took.
  private final List<List<ReplicationMessage>> sent = new ArrayList<>();

  private final List<ByteBuffer> gathered = new ArrayList<>();
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private Supplier<Offer> answer = () -> Offer.SENT;
  private boolean mayUseEnvelopes = true;
  private final Outbox outbox = new Outbox(new FakeLane(), SIZE_BYTES_MAX, () -> mayUseEnvelopes);

  private final class FakeLane implements Outbox.Lane {
    @Override
    public Offer offer(ByteBuffer header, ByteBuffer... parts) {
      Offer offer = answer.get();
      if (offer == Offer.SENT) {
        gathered.addAll(List.of(parts));
        ByteBuffer whole = ByteBuffer.allocate(header.remaining() + parts.length);
        whole.put(header.duplicate()).clear();
        sent.add(
            Envelope.isEnvelope(whole)
                ? Envelope.decode(whole).stream().map(Envelope.Part::message).toList()
                : List.of(ReplicationCodec.decode(whole)));
      }
      return offer;
    }

    @Override
    public void whenWritable(Runnable task) {
      waiting.add(task);
    }
  }

  private static Append append(int segment) {
    return new Append(new SegmentId(segment), 1, 0, 1, 0, 0, 0);
  }

  private static AskStatus ask(int segment) {
    return new AskStatus(new SegmentId(segment), 1);
  }

  private static Acks acks(int... segments) {
    return new Acks(
        new StoreIncarnation(1),
        1,
        IntStream.of(segments).mapToObj(id -> new DurableEnd(new SegmentId(id), 1)).toList());
  }

  private Offer offerAppend(int segment, int sizeBytes) {
    return outbox.offer(append(segment), ByteBuffer.allocate(sizeBytes));
  }

  private void laneHasRoom() {
    answer = () -> Offer.SENT;
    waiting.remove().run();
  }

  @Test
  void aRoundSendsOneMessageAtItsEnd() {
    Round.run(
        () -> {
          assertThat(offerAppend(1, 100)).isEqualTo(Offer.SENT);
          outbox.offer(ask(2));
          offerAppend(3, 100);
          assertThat(sent).isEmpty();
        });

    assertThat(sent).containsExactly(List.of(append(1), ask(2), append(3)));
  }

  @Test
  void aMessageOutsideARoundLeavesAtOnce() {
    outbox.offer(acks(1));

    assertThat(sent).containsExactly(List.of(acks(1)));
  }

  @Test
  void aLargeAppendFollowsWhatIsPendingAndIsNotCopied() {
    ByteBuffer large = ByteBuffer.allocate(Outbox.COPIED_BYTES_MAX + 1);
    Round.run(
        () -> {
          offerAppend(1, 100);
          outbox.offer(append(2), large);
          offerAppend(3, 100);
        });

    assertThat(sent).containsExactly(List.of(append(1)), List.of(append(2)), List.of(append(3)));
    assertThat(gathered).singleElement().isSameAs(large);
  }

  @Test
  void withoutEnvelopesOnlyListsAreMergedAndNothingIsCopied() {
    mayUseEnvelopes = false;
    Round.run(
        () -> {
          outbox.offer(acks(1));
          outbox.offer(acks(2));
          offerAppend(3, 100);
          outbox.offer(ask(4));
          outbox.offer(acks(5));
        });

    assertThat(sent)
        .containsExactly(
            List.of(acks(1, 2)), List.of(append(3)), List.of(ask(4)), List.of(acks(5)));
    assertThat(gathered).hasSize(1);
  }

  @Test
  void aFullOutboxIsSentBeforeTheRoundEnds() {
    Round.run(() -> IntStream.rangeClosed(1, 3).forEach(id -> offerAppend(id, 30_000)));

    assertThat(sent).containsExactly(List.of(append(1), append(2)), List.of(append(3)));
  }

  @Test
  void whatTheLaneRefusedIsSentWhenItHasRoomAndHoldsAppendsBack() {
    for (Offer refusal : List.of(Offer.BACK_PRESSURED, Offer.NOT_CONNECTED)) {
      sent.clear();
      answer = () -> refusal;
      Round.run(() -> assertThat(offerAppend(1, 100)).isEqualTo(Offer.SENT));
      Round.run(
          () -> {
            assertThat(offerAppend(2, 100)).isEqualTo(refusal);
            assertThat(outbox.offer(ask(3))).isEqualTo(Offer.SENT);
          });
      assertThat(waiting).hasSize(1);
      waiting.remove().run();
      laneHasRoom();

      assertThat(sent).containsExactly(List.of(append(1), ask(3)));
      assertThat(waiting).isEmpty();
    }
  }

  @Test
  void nothingOvertakesWhatTheLaneRefused() {
    answer = () -> Offer.BACK_PRESSURED;
    Round.run(() -> offerAppend(1, 100));
    var answers = new ArrayList<>(List.of(Offer.BACK_PRESSURED, Offer.SENT));
    answer = answers::removeFirst;

    assertThat(outbox.offer(ask(2))).isEqualTo(Offer.BACK_PRESSURED);
    assertThat(sent).isEmpty();
  }

  @Test
  void aFullLaneBoundsWhatIsPending() {
    answer = () -> Offer.BACK_PRESSURED;
    List<ReplicationMessage> accepted = new ArrayList<>();
    for (int id = 1; id <= 10_000; id++) {
      AskStatus ask = ask(id);
      Round.run(
          () -> {
            if (outbox.offer(ask) == Offer.SENT) {
              accepted.add(ask);
            }
          });
    }
    laneHasRoom();

    assertThat(accepted).hasSizeBetween(3_000, SIZE_BYTES_MAX / 18);
    assertThat(sent).containsExactly(accepted);
  }

  @Test
  void nothingIsSentAfterTheSessionIsLost() {
    answer = () -> Offer.BACK_PRESSURED;
    Round.run(() -> offerAppend(1, 100));
    outbox.close();
    laneHasRoom();

    Round.run(() -> assertThat(outbox.offer(ask(2))).isEqualTo(Offer.NOT_CONNECTED));
    assertThat(outbox.offer(ask(3))).isEqualTo(Offer.NOT_CONNECTED);
    assertThat(sent).isEmpty();
    assertThat(waiting).isEmpty();
  }

  @Test
  void aClosedTransportIsNotWaitedFor() {
    answer = () -> Offer.CLOSED;
    Round.run(() -> outbox.offer(ask(1)));

    assertThat(waiting).isEmpty();
  }

  @Test
  void concurrentSendersKeepTheirOrderAndLoseNothingUnderBackPressure() {
    int[] offers = {0};
    answer = () -> ++offers[0] % 3 == 0 ? Offer.BACK_PRESSURED : Offer.SENT;
    List<CompletableFuture<List<ReplicationMessage>>> senders =
        IntStream.rangeClosed(1, 3)
            .mapToObj(
                id -> CompletableFuture.supplyAsync(() -> sendMany(id), Thread.ofPlatform()::start))
            .toList();
    List<List<ReplicationMessage>> accepted = senders.stream().map(Waits::get).toList();
    while (!waiting.isEmpty()) {
      waiting.remove().run();
    }

    for (int id = 1; id <= 3; id++) {
      SegmentId segment = new SegmentId(id);
      assertThat(
              sent.stream()
                  .flatMap(List::stream)
                  .filter(message -> ((Append) message).segment().equals(segment))
                  .toList())
          .isNotEmpty()
          .isEqualTo(accepted.get(id - 1));
    }
  }

  private List<ReplicationMessage> sendMany(int segment) {
    List<ReplicationMessage> accepted = new ArrayList<>();
    for (int round = 0; round < 500; round++) {
      Round.run(
          () -> {
            for (int i = 0; i < 4; i++) {
              int at = accepted.size();
              Append append = new Append(new SegmentId(segment), 1, at, at + 1L, 0, 0, 0);
              int sizeBytes = at % 7 == 0 ? Outbox.COPIED_BYTES_MAX + 1 : 100;
              if (outbox.offer(append, ByteBuffer.allocate(sizeBytes)) == Offer.SENT) {
                accepted.add(append);
              }
            }
          });
      Runnable task = waiting.poll();
      if (task != null) {
        task.run();
      }
    }
    return accepted;
  }
}
