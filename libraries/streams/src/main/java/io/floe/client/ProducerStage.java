package io.floe.client;

import io.floe.client.ProducerMessage.Envelope;
import io.floe.client.ProducerMessage.Results;
import java.util.function.Function;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.FlowShape;
import org.apache.pekko.stream.Inlet;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/// The blueprint of a producer. [ProducerLogic] holds the state of each run.
final class ProducerStage<K, V, P extends @Nullable Object>
    extends GraphStage<FlowShape<Envelope<K, V, P>, Results<K, V, P>>> {
  private final Inlet<Envelope<K, V, P>> in = Inlet.create("FloeProducer.in");
  private final Outlet<Results<K, V, P>> out = Outlet.create("FloeProducer.out");
  private final FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape = FlowShape.of(in, out);
  private final Function<FlowShape<Envelope<K, V, P>, Results<K, V, P>>, GraphStageLogic> logic;

  ProducerStage(LogClient log, ProducerSettings<K, V> settings) {
    this(shape -> new ProducerLogic<>(shape, log, settings, null));
  }

  private ProducerStage(
      Function<FlowShape<Envelope<K, V, P>, Results<K, V, P>>, GraphStageLogic> logic) {
    this.logic = logic;
  }

  /// A producer that writes in transactions.
  ///
  /// @param offsetOf the input record that a pass-through stands for
  static <K, V, P> ProducerStage<K, V, P> transactional(
      LogClient log,
      ProducerSettings<K, V> settings,
      String transactionalId,
      TransactionSettings transactions,
      Function<P, EmittedOffset> offsetOf) {
    return new ProducerStage<>(
        shape ->
            new TransactionalLogic<>(
                shape, log, settings, transactionalId, transactions, offsetOf));
  }

  @Override
  public FlowShape<Envelope<K, V, P>, Results<K, V, P>> shape() {
    return shape;
  }

  @Override
  public GraphStageLogic createLogic(Attributes attributes) {
    return logic.apply(shape);
  }

  @Override
  public String toString() {
    return "FloeProducer";
  }
}
