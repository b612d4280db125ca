package io.floe.client;

import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.ActorAttributes;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.SubscriptionWithCancelException;
import org.apache.pekko.stream.Supervision;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/// The stage of [ShareConsumer]: decodes and emits the records that a [ShareMember] has acquired.
final class ShareSourceStage<K, V>
    extends AbstractGraphStageWithMaterializedValue<
        SourceShape<ShareMessage<K, V>>, Consumer.Control> {
  private final Outlet<ShareMessage<K, V>> out = Outlet.create("FloeShareSource.out");
  private final SourceShape<ShareMessage<K, V>> shape = SourceShape.of(out);
  private final ConsumerSettings<K, V> settings;
  private final @Nullable ShareSettings limits;
  private final Subscription.Topics subscription;

  /// @param limits null for those of the actor system
  ShareSourceStage(
      ConsumerSettings<K, V> settings,
      @Nullable ShareSettings limits,
      Subscription.Topics subscription) {
    this.settings = settings;
    this.limits = limits;
    this.subscription = subscription;
  }

  @Override
  public SourceShape<ShareMessage<K, V>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Consumer.Control> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    Logic logic = new Logic(attributes);
    return Pair.create(logic, logic.control);
  }

  @Override
  public String toString() {
    return "FloeShareSource";
  }

  @SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
  private final class Logic extends GraphStageLogic {
    private final Attributes attributes;
    private final RecordDecoder<K, V> decoder = new RecordDecoder<>(settings);
    private final ShareMember member;
    private final StageControl control;

    /// The record that was decoded last, and the rest of its batch.
    private @Nullable FetchedRecord decoded;

    private SourceStage.@Nullable Elements<ConsumerRecord<K, V>> rest;

    /// Whether the stream outlives the stage, so that acknowledgements may still arrive.
    private boolean hasEndedInOrder;

    Logic(Attributes attributes) {
      super(shape);
      this.attributes = attributes;
      AsyncCallback<Boolean> available = createAsyncCallback(any -> emit());
      AsyncCallback<Throwable> failed = createAsyncCallback(this::failStage);
      AsyncCallback<Boolean> stopped = createAsyncCallback(any -> stop());
      member =
          new ShareMember(settings, subscription, () -> available.invoke(true), failed::invoke);
      control = new StageControl(() -> stopped.invoke(true), member);
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              emit();
            }

            @Override
            public void onDownstreamFinish(Throwable cause) {
              hasEndedInOrder =
                  cause instanceof SubscriptionWithCancelException.NonFailureCancellation;
              cancelStage(cause);
            }
          });
    }

    @Override
    public void preStart() {
      member.start(limits == null ? ShareSettings.create(materializer().system()) : limits);
    }

    private void stop() {
      hasEndedInOrder = true;
      completeStage();
    }

    @Override
    public void postStop() {
      member.stageEnded();
      if (!hasEndedInOrder) {
        member.shutdown();
      }
      control.ended(member.ended());
    }

    private void emit() {
      while (isAvailable(out)) {
        ShareCore.Buffered next = member.poll();
        if (next == null) {
          return;
        }
        HeldRecord held = next.held();
        try {
          push(out, new AcquiredMessage<>(member, held, decode(held.name(), next.content())));
        } catch (ConsumerException.Undecodable e) {
          if (!resumesAfter(e)) {
            failStage(e);
            return;
          }
          member.rejectUndecodable(held, e);
        }
      }
    }

    private ConsumerRecord<K, V> decode(TopicPartition name, FetchedRecord wanted) {
      SourceStage.Elements<ConsumerRecord<K, V>> records = rest;
      rest = null;
      if (records == null || decoded == null || !wanted.follows(decoded)) {
        records = decoder.open(name, wanted.batch(), wanted.offset());
      }
      ConsumerRecord<K, V> record = records.next();
      if (record == null || record.offset() != wanted.offset()) {
        throw new ConsumerException.Corrupt(name, wanted.offset(), FetchedRecord.MISSING);
      }
      decoded = wanted;
      rest = records;
      return record;
    }

    private boolean resumesAfter(Throwable failure) {
      return attributes
          .getAttribute(ActorAttributes.SupervisionStrategy.class)
          .map(strategy -> !strategy.decider().apply(failure).equals(Supervision.stop()))
          .orElse(false);
    }
  }
}
