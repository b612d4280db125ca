package io.floe.client;

import io.floe.model.Exhaustive;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.AbstractOutHandler;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.jspecify.annotations.Nullable;

/// Emits one inner source per partition of a subscription, including partitions added later. It
/// never completes by itself, and stopping it stops the inner sources.
@SuppressWarnings("serial") // The lambdas for Pekko are serializable, but never serialized.
final class PartitionedSourceStage<T>
    extends AbstractGraphStageWithMaterializedValue<
        SourceShape<Pair<TopicPartition, Source<T, NotUsed>>>, Consumer.Control> {
  private static final Object REFRESH = new Object();

  private final Outlet<Pair<TopicPartition, Source<T, NotUsed>>> out =
      Outlet.create("FloePartitionedSource.out");
  private final SourceShape<Pair<TopicPartition, Source<T, NotUsed>>> shape = SourceShape.of(out);
  private final ConsumerSettings<?, ?> settings;
  private final Supplier<SourceRun<T>> runs;
  private final Function<SourceRun<T>, SourceStage.Decoder<T>> decoders;

  /// @param decoders a decoder of its own for each inner source
  PartitionedSourceStage(
      ConsumerSettings<?, ?> settings,
      Supplier<SourceRun<T>> runs,
      Function<SourceRun<T>, SourceStage.Decoder<T>> decoders) {
    this.settings = settings;
    this.runs = runs;
    this.decoders = decoders;
  }

  @Override
  public SourceShape<Pair<TopicPartition, Source<T, NotUsed>>> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Consumer.Control> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    Logic logic = new Logic(runs.get());
    return Pair.create(logic, logic.control);
  }

  @Override
  public String toString() {
    return "FloePartitionedSource";
  }

  /// One assignment of a partition. A later assignment is a new object, even at the same offset.
  private static final class Offer {
    final AssignedPartition partition;

    /// The source may be run long after it was offered.
    volatile boolean isRevoked;

    Offer(AssignedPartition partition) {
      this.partition = partition;
    }
  }

  /// The controls of the inner sources that run.
  ///
  /// Thread-safety: inner sources start on threads of other streams, also while the outer one ends.
  private static final class InnerSources {
    private final Map<Consumer.Control, Offer> running = new ConcurrentHashMap<>();
    private volatile boolean hasEnded;

    void started(Consumer.Control inner, Offer offer) {
      running.put(inner, offer);
      inner.isShutdown().thenRun(() -> running.remove(inner));
      // Checked after the put: either `end` finds the source, or the source sees the flag.
      if (hasEnded || offer.isRevoked) {
        inner.stop();
      }
    }

    /// Ends the source of an offer, now or when it is run.
    CompletableFuture<Void> end(Offer offer) {
      offer.isRevoked = true;
      return CompletableFuture.allOf(
          running.entrySet().stream()
              .filter(entry -> entry.getValue().equals(offer))
              .map(entry -> entry.getKey().shutdown().toCompletableFuture())
              .toArray(CompletableFuture<?>[]::new));
    }

    CompletableFuture<Void> end() {
      hasEnded = true;
      return CompletableFuture.allOf(
          running.keySet().stream()
              .map(inner -> inner.shutdown().toCompletableFuture())
              .toArray(CompletableFuture<?>[]::new));
    }
  }

  private record Lookup(@Nullable Partitions partitions, @Nullable Throwable failure) {}

  private final class Logic extends TimerGraphStageLogic {
    private final InnerSources innerSources = new InnerSources();
    private final ArrayDeque<Offer> offers = new ArrayDeque<>();
    private final SourceRun<T> run;
    private final StageControl control;
    private final AsyncCallback<Lookup> lookedUp;
    private final AsyncCallback<GroupSession.Event> groupEvents;
    private final Map<TopicPartition, Offer> assignment = new HashMap<>();
    private @Nullable Partitions partitions;

    Logic(SourceRun<T> run) {
      super(shape);
      this.run = run;
      groupEvents = createAsyncCallback(this::onGroup);
      lookedUp = createAsyncCallback(this::onLookup);
      AsyncCallback<Boolean> ending = createAsyncCallback(any -> completeStage());
      control = run.control(() -> ending.invoke(true));
      setHandler(
          out,
          new AbstractOutHandler() {
            @Override
            public void onPull() {
              offer();
            }
          });
    }

    @Override
    public void preStart() {
      Function<ConsumerSettings<?, ?>, CompletionStage<Partitions>> subscription = run.partitions();
      if (subscription != null) {
        subscription
            .apply(settings)
            .whenComplete(
                (partitions, failure) -> lookedUp.invoke(new Lookup(partitions, failure)));
      } else if (run.session() != null) {
        run.session().start(groupEvents::invoke);
      }
    }

    private void onGroup(GroupSession.Event event) {
      if (event instanceof GroupSession.Assigned assigned) {
        run.notifyAssigned(assigned);
        for (AssignedPartition partition : assigned.partitions()) {
          Offer offer = new Offer(partition);
          assignment.put(partition.name(), offer);
          offers.add(offer);
        }
        offer();
      } else if (event instanceof GroupSession.Revoked revoked) {
        revoke(revoked);
      } else if (event instanceof GroupSession.Failed failed) {
        failStage(failed.cause());
      } else {
        throw Exhaustive.unhandled(GroupSession.Event.class, event);
      }
    }

    private void revoke(GroupSession.Revoked revoked) {
      List<CompletableFuture<Void>> ends = new ArrayList<>();
      for (TopicPartition name : revoked.partitions()) {
        Offer offer = assignment.remove(name);
        if (offer != null) {
          offers.remove(offer);
          ends.add(innerSources.end(offer));
        }
      }
      run.notifyRevoked(revoked);
      GroupSession session = run.session();
      if (session != null && !revoked.isLost()) {
        var unused =
            CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new))
                .whenComplete((nothing, failure) -> session.released(revoked.partitions()));
      }
    }

    private void onLookup(Lookup result) {
      Partitions all = result.partitions();
      Throwable failure = result.failure();
      if (all == null) {
        failStage(ClientErrors.unwrap(failure));
        return;
      }
      partitions = all;
      all.atStart().forEach(partition -> offers.add(new Offer(partition)));
      if (all.mayGrow()) {
        scheduleWithFixedDelay(
            REFRESH, settings.partitionRefreshInterval(), settings.partitionRefreshInterval());
      }
      offer();
    }

    @Override
    public void postStop() {
      run.ended(control, innerSources.end());
    }

    @Override
    public void onTimer(Object key) {
      if (partitions != null) {
        partitions.added().forEach(partition -> offers.add(new Offer(partition)));
        offer();
      }
    }

    private void offer() {
      if (!offers.isEmpty() && isAvailable(out)) {
        Offer next = offers.remove();
        push(out, Pair.create(next.partition.name(), source(next)));
      }
    }

    private Source<T, NotUsed> source(Offer offer) {
      return Source.fromGraph(
              new SourceStage<>(
                  settings,
                  () ->
                      SourceRun.of(
                          run.log(),
                          any ->
                              CompletableFuture.completedStage(
                                  Partitions.only(run.log(), offer.partition)),
                          decoders.apply(run))))
          .mapMaterializedValue(
              inner -> {
                innerSources.started(inner, offer);
                return NotUsed.getInstance();
              });
    }
  }
}
