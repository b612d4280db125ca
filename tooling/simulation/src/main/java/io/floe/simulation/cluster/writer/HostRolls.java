package io.floe.simulation.cluster.writer;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.node.RollBatcher;
import io.floe.simulation.cluster.host.SimulatedHost;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the [RollBatcher] of one process of a [SimulatedHost].
final class HostRolls implements RollBatcher.Effects<Consumer<@Nullable Decision>> {
  private final SimulatedHost host;
  private final RollBatcher<Consumer<@Nullable Decision>> batcher = new RollBatcher<>(this);

  HostRolls(SimulatedHost host) {
    this.host = host;
  }

  void add(MetadataCommand.SealAndOpen roll, Consumer<@Nullable Decision> writer) {
    roll.items().forEach(item -> batcher.add(item, writer));
  }

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    host.metadataClient.submit(command, this::decided);
  }

  private void decided(@Nullable Decision decision) {
    switch (decision) {
      case null -> batcher.timedOut();
      case Decision.Refused refused ->
          batcher.answered(new CommandResult.Refused(refused.refusal()), List.of());
      // No writer reads the version.
      case Decision.Accepted accepted ->
          batcher.answered(new CommandResult.Applied(0), accepted.events());
    }
  }

  @Override
  public void answer(
      Consumer<@Nullable Decision> writer, CommandResult result, List<MetadataEvent> events) {
    Decision decision =
        result instanceof CommandResult.Refused refused
            ? new Decision.Refused(refused.refusal())
            : new Decision.Accepted(events);
    host.later(() -> writer.accept(decision));
  }

  @Override
  public void unknown(Consumer<@Nullable Decision> writer) {
    host.later(() -> writer.accept(null));
  }
}
