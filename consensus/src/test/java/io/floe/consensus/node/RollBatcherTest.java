package io.floe.consensus.node;

import static io.floe.consensus.placement.PlacementCluster.partition;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.placement.NextSegment;
import io.floe.consensus.placement.PlacementCluster;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class RollBatcherTest implements RollBatcher.Effects<Integer> {
  private final PlacementCluster cluster = PlacementCluster.of(3);
  private final RollBatcher<Integer> batcher = new RollBatcher<>(this);
  private final List<MetadataCommand.SealAndOpen> proposed = new ArrayList<>();
  private final List<String> answers = new ArrayList<>();
  private final List<CommandResult> results = new ArrayList<>();

  @Override
  public void propose(MetadataCommand.SealAndOpen command) {
    proposed.add(command);
  }

  @Override
  public void answer(Integer writer, CommandResult result, List<MetadataEvent> events) {
    answers.add(writer + (result instanceof CommandResult.Refused ? " refused" : " applied"));
    results.add(result);
  }

  @Override
  public void unknown(Integer writer) {
    answers.add(writer + " unknown");
  }

  /// Leaves the roll of partition 0 in flight.
  @BeforeEach
  void begin() {
    cluster.topic(1, 400, 3);
    roll(0);
    assertThat(proposed).hasSize(1);
  }

  private void roll(int index) {
    SegmentRecord open = cluster.last(partition(1, index));
    SealAndOpenItem item =
        new NextSegment(open.writer(), true, open.replicas(), open.ackQuorum())
            .item(partition(1, index), open.id(), 0, 5, 7, false, open.replicas());
    batcher.add(item, index);
  }

  private void decide() {
    MetadataCommand command = proposed.removeFirst();
    switch (MetadataMachine.decide(cluster.livenessView().metadata(), command)) {
      case Decision.Refused refused ->
          batcher.answered(new CommandResult.Refused(refused.refusal()), List.of());
      case Decision.Accepted accepted -> {
        cluster.apply(command);
        batcher.answered(new CommandResult.Applied(1), accepted.events());
      }
    }
  }

  @Test
  void rollsThatArriveMeanwhileShareEntriesOfBoundedSize() {
    for (int i = 1; i < 400; i++) {
      roll(i);
    }
    decide();
    assertThat(proposed.getFirst().items()).hasSize(300);
    decide();
    decide();

    assertThat(proposed).isEmpty();
    assertThat(answers).hasSize(400).allMatch(answer -> answer.endsWith("applied"));
  }

  @Test
  void aRefusalReachesOnlyItsOwnWriter() {
    roll(1);
    roll(2);
    roll(2);
    cluster.roll(partition(1, 1), 9);
    decide();
    decide();

    assertThat(answers).containsExactly("0 applied", "1 refused", "2 applied", "2 applied");
  }

  @Test
  void eachRefusedWriterGetsItsOwnReason() {
    roll(1);
    roll(2);
    roll(3);
    cluster.roll(partition(1, 1), 9);
    cluster.roll(partition(1, 2), 9);
    decide();
    decide();

    assertThat(answers).containsExactly("0 applied", "1 refused", "2 refused", "3 applied");
    assertThat(results.get(1)).isNotEqualTo(results.get(2));
  }

  @Test
  void theRefusalOfAWholeEntryIsThatOfItsFirstRoll() {
    roll(1);
    roll(2);
    cluster.roll(partition(1, 1), 9);
    cluster.roll(partition(1, 2), 9);
    decide();
    decide();

    assertThat(answers).containsExactly("0 applied", "1 refused", "2 unknown");
  }

  @Test
  void aTimeoutLetsTheNextRollsGo() {
    roll(1);
    batcher.timedOut();

    assertThat(answers).containsExactly("0 unknown");
    assertThat(proposed).hasSize(2);
  }
}
