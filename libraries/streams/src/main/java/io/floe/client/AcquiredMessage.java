package io.floe.client;

import io.floe.model.share.Acknowledgement;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// The message of a running source. It sends at most one acknowledgement.
///
/// Thread-safety: any thread.
final class AcquiredMessage<K, V> implements ShareMessage<K, V> {
  private final ShareMember member;
  private final HeldRecord held;
  private final ConsumerRecord<K, V> record;
  private final CompletableFuture<ShareAcknowledgement.Outcome> outcome = new CompletableFuture<>();
  private ShareAcknowledgement.@Nullable Action sent;

  AcquiredMessage(ShareMember member, HeldRecord held, ConsumerRecord<K, V> record) {
    this.member = member;
    this.held = held;
    this.record = record;
  }

  @Override
  public ConsumerRecord<K, V> record() {
    return record;
  }

  @Override
  public int deliveryCount() {
    return held.deliveryCount;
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

  private CompletionStage<ShareAcknowledgement.Outcome> send(ShareAcknowledgement.Action action) {
    ShareAcknowledgement.Action earlier;
    synchronized (outcome) {
      earlier = sent;
      if (earlier == null) {
        sent = action;
      }
    }
    if (earlier == null) {
      member.acknowledge(held, type(action), outcome);
    } else if (earlier != action) {
      return CompletableFuture.failedStage(
          new IllegalStateException(
              "%s: cannot send %s after %s".formatted(record.partitionOffset(), action, earlier)));
    }
    return outcome.copy();
  }

  private static Acknowledgement.Type type(ShareAcknowledgement.Action action) {
    return switch (action) {
      case ACCEPT -> Acknowledgement.Type.ACCEPT;
      case RELEASE -> Acknowledgement.Type.RELEASE;
      case REJECT -> Acknowledgement.Type.REJECT;
    };
  }

  @Override
  public String toString() {
    return "ShareMessage[" + record + ", delivery " + held.deliveryCount + "]";
  }

  private record Decision(AcquiredMessage<?, ?> message, ShareAcknowledgement.Action action)
      implements ShareAcknowledgement {
    @Override
    public PartitionOffset partitionOffset() {
      return message.record.partitionOffset();
    }

    @Override
    public CompletionStage<Outcome> send() {
      return message.send(action);
    }

    @Override
    public String toString() {
      return action + " " + partitionOffset();
    }
  }
}
