package io.floe.client.testkit;

import io.floe.client.ConsumerRecord;
import io.floe.client.PartitionOffset;
import io.floe.client.ShareAcknowledgement;
import io.floe.client.ShareMessage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// A [ShareMessage] without a node, for unit tests of a flow. It remembers which acknowledgement
/// was sent.
///
/// ```
/// var job = TestShareMessage.of("key", "value").withDeliveryCount(2);
/// Source.<ShareMessage<String, String>>single(job)
///     .via(worker)
///     .runWith(Acknowledger.sink(), system)
///     .toCompletableFuture()
///     .get();
/// assertEquals(Optional.of(Action.ACCEPT), job.sent());
/// ```
///
/// Thread-safety: any thread.
public final class TestShareMessage<K, V> implements ShareMessage<K, V> {
  private final ConsumerRecord<K, V> record;
  private final int deliveryCount;
  private final ShareAcknowledgement.Outcome outcome;
  private final AtomicReference<ShareAcknowledgement.@Nullable Action> sent =
      new AtomicReference<>();

  private TestShareMessage(
      ConsumerRecord<K, V> record, int deliveryCount, ShareAcknowledgement.Outcome outcome) {
    if (deliveryCount < 1) {
      throw new IllegalArgumentException(
          "the delivery count is " + deliveryCount + ", must be at least 1");
    }
    this.record = record;
    this.deliveryCount = deliveryCount;
    this.outcome = outcome;
  }

  /// The first delivery of a record. Its acknowledgement is confirmed.
  public static <K, V> TestShareMessage<K, V> of(ConsumerRecord<K, V> record) {
    return new TestShareMessage<>(record, 1, ShareAcknowledgement.Outcome.CONFIRMED);
  }

  /// As [#of(ConsumerRecord)], at offset 0 of partition 0 of the topic `test`.
  public static <K, V> TestShareMessage<K, V> of(@Nullable K key, @Nullable V value) {
    return of(new ConsumerRecord<K, V>("test", 0, 0, 0, 0, key, value, List.of()));
  }

  /// A new message for another delivery of the record.
  public TestShareMessage<K, V> withDeliveryCount(int deliveryCount) {
    return new TestShareMessage<>(record, deliveryCount, outcome);
  }

  /// A new message whose acknowledgement has this outcome.
  public TestShareMessage<K, V> withOutcome(ShareAcknowledgement.Outcome outcome) {
    return new TestShareMessage<>(record, deliveryCount, outcome);
  }

  /// The action that was sent. An acknowledgement that was made but never sent does not count.
  public Optional<ShareAcknowledgement.Action> sent() {
    return Optional.ofNullable(sent.get());
  }

  @Override
  public ConsumerRecord<K, V> record() {
    return record;
  }

  @Override
  public int deliveryCount() {
    return deliveryCount;
  }

  @Override
  public ShareAcknowledgement accept() {
    return new Decision(this, ShareAcknowledgement.Action.ACCEPT);
  }

  @Override
  public ShareAcknowledgement release() {
    return new Decision(this, ShareAcknowledgement.Action.RELEASE);
  }

  @Override
  public ShareAcknowledgement reject() {
    return new Decision(this, ShareAcknowledgement.Action.REJECT);
  }

  @Override
  public String toString() {
    return "TestShareMessage[" + record + ", delivery " + deliveryCount + "]";
  }

  private record Decision(TestShareMessage<?, ?> message, ShareAcknowledgement.Action action)
      implements ShareAcknowledgement {
    @Override
    public PartitionOffset partitionOffset() {
      return message.record.partitionOffset();
    }

    @Override
    public CompletionStage<ShareAcknowledgement.Outcome> send() {
      ShareAcknowledgement.Action earlier = message.sent.compareAndExchange(null, action);
      return earlier == null || earlier == action
          ? CompletableFuture.completedFuture(message.outcome)
          : CompletableFuture.failedFuture(
              new IllegalStateException(
                  "%s: cannot send %s after %s".formatted(partitionOffset(), action, earlier)));
    }
  }
}
