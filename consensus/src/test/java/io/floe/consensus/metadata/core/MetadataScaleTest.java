package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.topicId;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MetadataScaleTest {
  private static final int TOPICS = 10_000;
  private static final int SEALS = 90_000;
  private static final int RESTORED = 20_000;

  @Test
  void tenThousandTopicsAndAHundredThousandSegmentsAreQuick() {
    MetadataState state = MetadataFixture.ofNodes(3).state;
    long heapBefore = usedHeapBytes();
    long start = System.nanoTime();
    for (int i = 0; i < TOPICS; i++) {
      state =
          run(
              state,
              new MetadataCommand.CreateTopic(topicId(i), "topic-" + i, 1, 3, new TreeMap<>()));
    }
    long created = System.nanoTime();
    for (int i = 0; i < SEALS; i++) {
      state = sealed(state, new PartitionId(topicId(i % TOPICS), 0), i);
    }
    long sealed = System.nanoTime();
    long heapBytes = usedHeapBytes() - heapBefore;
    assertThat(state.segmentCount()).isEqualTo(TOPICS + SEALS);
    System.out.printf(
        "metadata: %,d creates/s, %,d seals/s, %,d segments in %,d KiB%n",
        TOPICS * 1_000_000_000L / (created - start),
        SEALS * 1_000_000_000L / (sealed - created),
        state.segmentCount(),
        heapBytes >> 10);
    MetadataInvariants.checkState(state);
    // Generous: a slow machine must pass, a quadratic update must not.
    assertThat((sealed - start) / 1_000_000_000.0).isLessThan(60.0);
    assertThat(heapBytes).isLessThan(200L << 20);
  }

  @Test
  void aRestoredSegmentTakesLittleMemory() {
    MetadataState state = MetadataFixture.ofNodes(3).state;
    state = run(state, new MetadataCommand.CreateTopic(topicId(1), "topic", 1, 3, new TreeMap<>()));
    for (int i = 0; i < RESTORED; i++) {
      state = sealed(state, new PartitionId(topicId(1), 0), i);
    }
    List<byte[]> chunks = new ArrayList<>();
    MetadataSnapshot.write(state, chunks::add);
    long heapBefore = usedHeapBytes();
    MetadataSnapshot.Assembler assembler = new MetadataSnapshot.Assembler();
    chunks.forEach(assembler::add);
    MetadataState restored = assembler.done();
    long bytesEach = (usedHeapBytes() - heapBefore) / restored.segmentCount();
    System.out.printf("metadata: %,d bytes a segment when restored%n", bytesEach);
    assertThat(List.copyOf(restored.topics())).isEqualTo(List.copyOf(state.topics()));
    assertThat(bytesEach).isLessThan(300);
  }

  @Test
  void aRollKeepsTheIdsOfThePreviousSegmentInsteadOfTheirDecodedCopies() {
    MetadataState state = MetadataFixture.ofNodes(3).state;
    state = run(state, new MetadataCommand.CreateTopic(topicId(1), "topic", 1, 3, new TreeMap<>()));
    PartitionId id = new PartitionId(topicId(1), 0);
    SegmentRecord first = Objects.requireNonNull(state.partition(id)).last();
    var item =
        new SealAndOpenItem(
            id,
            first.id(),
            0,
            100,
            7,
            false,
            first.replicas(),
            true,
            first.writer(),
            first.replicas().reversed(),
            2);
    byte[] entry = CommandCodec.encode(new MetadataCommand.SealAndOpen(List.of(item)));

    PartitionRecord rolled =
        Objects.requireNonNull(run(state, CommandCodec.decode(entry)).partition(id));

    assertThat(rolled.chain().getFirst().holders()).isSameAs(first.replicas());
    assertThat(rolled.last().writer()).isSameAs(first.writer());
    assertThat(rolled.last().replicas()).isEqualTo(first.replicas().reversed());
    assertThat(rolled.last().replicas().getFirst()).isSameAs(first.replicas().getLast());
  }

  private static MetadataState sealed(MetadataState state, PartitionId id, long digest) {
    PartitionRecord partition = state.partition(id);
    if (partition == null) {
      throw new AssertionError(id);
    }
    SegmentRecord last = partition.last();
    return run(
        state,
        new MetadataCommand.SealAndOpen(
            List.of(
                new SealAndOpenItem(
                    id,
                    last.id(),
                    0,
                    last.baseOffset() + 100,
                    digest,
                    false,
                    last.replicas(),
                    true,
                    last.writer(),
                    last.replicas(),
                    2))));
  }

  private static MetadataState run(MetadataState state, MetadataCommand command) {
    if (MetadataMachine.decide(state, command) instanceof Decision.Accepted accepted) {
      MetadataState next = state;
      for (MetadataEvent event : accepted.events()) {
        next = MetadataMachine.apply(next, event);
      }
      return next;
    }
    throw new AssertionError("refused: " + command);
  }

  private static long usedHeapBytes() {
    System.gc();
    Runtime runtime = Runtime.getRuntime();
    return runtime.totalMemory() - runtime.freeMemory();
  }
}
