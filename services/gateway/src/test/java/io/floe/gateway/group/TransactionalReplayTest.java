package io.floe.gateway.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.group.CommittedOffset;
import io.floe.api.group.GroupPartition;
import io.floe.api.group.OffsetCommit;
import io.floe.model.batch.BatchHeader;
import io.floe.model.transaction.Resolution;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Kafka's real coordinator, loaded from every prefix of a random log, against the one that wrote
/// it. The offsets have long metadata, so that checkpoints have several batches and prefixes end
/// inside them.
@Tag("full")
final class TransactionalReplayTest {
  private static final int PARTITIONS = 100;
  private static final int PRODUCERS = 3;
  private static final int STEPS = 30;
  private static final String METADATA = "m".repeat(4_000);

  /// The offsets now, which of them are pending, and the offsets after each producer in turn has
  /// committed. Only the last reveals the order of committed and pending values.
  private static List<List<Long>> reveal(GroupNode node) {
    List<List<Long>> views = new ArrayList<>(List.of(node.fetch(false), node.fetch(true)));
    for (int id = 0; id < PRODUCERS; id++) {
      node.end(id, true);
      views.add(node.fetch(false));
    }
    return views;
  }

  private static Consumer<GroupNode> step(Random random, long offset) {
    Map<GroupPartition, CommittedOffset> offsets = new HashMap<>();
    random
        .ints(PARTITIONS, 0, PARTITIONS)
        .forEach(
            index ->
                offsets.put(
                    new GroupPartition("t", index), new CommittedOffset(offset, -1, METADATA)));
    OffsetCommit commit = OffsetCommit.plain("g", offsets);
    long id = random.nextInt(PRODUCERS);
    int kind = random.nextInt(20);
    if (kind < 5) {
      return node -> node.commit(commit);
    }
    if (kind < 15) {
      return node -> node.commit(id, commit);
    }
    if (kind < 19) {
      return node -> node.end(id, kind % 2 == 0);
    }
    var context = GroupRpc.context(ApiKeys.DELETE_GROUPS, (short) 0);
    return node ->
        GroupNode.join(
            node.groups.service().deleteGroups(context, List.of("g"), BufferSupplier.NO_CACHING));
  }

  /// Revealing changes the state, so each call needs a coordinator of its own.
  private static List<List<Long>> revealAfter(List<Consumer<GroupNode>> steps) throws Exception {
    try (GroupNode live = new GroupNode(PARTITIONS)) {
      steps.forEach(step -> step.accept(live));
      return reveal(live);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void aLoadOfAnyPrefixEqualsTheLiveState(int seed) throws Exception {
    Random random = new Random(seed);
    List<Consumer<GroupNode>> steps = new ArrayList<>();
    int interrupted = 0;
    try (GroupNode writer = new GroupNode(PARTITIONS)) {
      while (steps.size() < STEPS) {
        List<List<Long>> expected = revealAfter(steps);
        int before = writer.offsets.stored().size();
        steps.add(step(random, steps.size()));
        steps.getLast().accept(writer);
        List<ByteBuffer> stored = writer.offsets.stored();
        // All that a step writes before its own batch is a checkpoint.
        for (int length = before; length < stored.size(); length++) {
          List<ByteBuffer> prefix = stored.subList(0, length);
          if (length > before
              && BatchHeader.maxTimestamp(prefix.getLast(), 0) < Checkpoint.MARKER_TIME) {
            interrupted++;
          }
          try (GroupNode loaded = new GroupNode(PARTITIONS, prefix, new Resolution.Ongoing(0))) {
            assertThat(reveal(loaded)).as("after %d batches", length).isEqualTo(expected);
          }
        }
      }
    }
    assertThat(interrupted).as("prefixes inside a checkpoint").isPositive();
  }
}
