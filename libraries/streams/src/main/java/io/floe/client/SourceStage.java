package io.floe.client;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.stage.AbstractGraphStageWithMaterializedValue;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.jspecify.annotations.Nullable;

/// The blueprint of a source. [SourceLogic] holds the state of each run.
///
/// @param <T> what it emits: records or whole batches
final class SourceStage<T>
    extends AbstractGraphStageWithMaterializedValue<SourceShape<T>, Consumer.Control> {

  /// Turns batches into elements.
  @FunctionalInterface
  interface Decoder<T> {
    Decoder<ConsumerBatch> WHOLE_BATCHES =
        (partition, batch, fromOffset) -> {
          ConsumerBatch whole =
              new ConsumerBatch(partition.topic(), partition.partition(), batch.asReadOnlyBuffer());
          return new Elements<>() {
            private boolean isTaken;

            @Override
            public @Nullable ConsumerBatch next() {
              if (isTaken) {
                return null;
              }
              isTaken = true;
              return whole;
            }
          };
        };

    /// Opens a batch. This invalidates the elements of the previous batch.
    ///
    /// @param fromOffset records before it are left out
    Elements<T> open(TopicPartition partition, ByteBuffer batch, long fromOffset);

    /// The group has assigned these partitions. No batch of an earlier assignment of them follows.
    default void assigned(List<OwnedPartition> partitions) {}

    /// The log holds only markers, aborted records and empty batches from `from` to `next`. Earlier
    /// batches may still be waiting to be opened.
    default void skipped(TopicPartition partition, long from, StartAt.Offset next) {}
  }

  /// The elements of one batch, in order.
  @FunctionalInterface
  interface Elements<T> {

    /// The next element, or null after the last.
    @Nullable T next();
  }

  private final Outlet<T> out = Outlet.create("FloeSource.out");
  private final SourceShape<T> shape = SourceShape.of(out);
  private final ConsumerSettings<?, ?> settings;
  private final Supplier<SourceRun<T>> runs;

  SourceStage(ConsumerSettings<?, ?> settings, Supplier<SourceRun<T>> runs) {
    this.settings = settings;
    this.runs = runs;
  }

  @Override
  public SourceShape<T> shape() {
    return shape;
  }

  @Override
  public Pair<GraphStageLogic, Consumer.Control> createLogicAndMaterializedValuePair(
      Attributes attributes) {
    SourceLogic<T> logic = new SourceLogic<>(shape, settings, runs.get());
    return Pair.create(logic, logic.control());
  }

  @Override
  public String toString() {
    return "FloeSource";
  }
}
