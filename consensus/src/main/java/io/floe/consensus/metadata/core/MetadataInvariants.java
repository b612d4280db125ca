package io.floe.consensus.metadata.core;

import io.floe.consensus.BrokenInvariant;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.ForcedGap;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.PendingRewrite;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.TopicRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What is true of every state, and of every step from one to a later one. O(everything): for
/// simulations and tests; [MetadataApply] checks the part that concerns one event, always.
public final class MetadataInvariants {
  private static final String CHAIN = "I8 ChainContiguous";
  private static final String SEALED_ONCE = "I6 SealOnce";
  private static final String SEALED_REPLICATED = "I7 SealedReplicated";
  private static final String ONE_WRITER = "I2 OneWriter";
  private static final String LOG_START = "log start only rises, and what is kept stays";
  private static final String IN_STEP = "indexes and counts in step";

  private MetadataInvariants() {}

  public static void checkState(MetadataState state) {
    TreeSet<Long> segmentIds = new TreeSet<>();
    TreeMap<Integer, PartitionId> epochOwners = new TreeMap<>();
    int topics = 0;
    int partitions = 0;
    int segments = 0;
    MetadataState.Draft recount = new MetadataState.Draft();
    for (TopicRecord topic : state.topics()) {
      topics++;
      recount.addTopic(topic);
      check(
          isSame(state.topic(topic.id()), topic) && isSame(state.topic(topic.name()), topic),
          IN_STEP,
          topic);
      for (int index = 0; index < topic.partitions().size(); index++) {
        PartitionRecord partition = topic.partitions().get(index);
        PartitionId id = new PartitionId(topic.id(), index);
        check(partition.index() == index, IN_STEP, id);
        checkChain(id, partition);
        checkAssignment(topic, id, partition.assignment().preferred());
        CompactionInvariants.checkState(state, topic, partition);
        PendingRewrite pending = partition.compaction().pending();
        check(
            pending == null
                || (segmentIds.add(pending.output().value())
                    && pending.output().value() < state.nextSegmentId()),
            ONE_WRITER,
            id);
        partitions++;
        for (SegmentRecord segment : partition.chain()) {
          segments++;
          check(segmentIds.add(segment.id().value()), ONE_WRITER, segment);
          check(segment.id().value() < state.nextSegmentId(), ONE_WRITER, segment);
          check(segment.epoch() < state.nextEpoch(), ONE_WRITER, segment);
          PartitionId owner = epochOwners.putIfAbsent(segment.epoch(), id);
          check(owner == null || owner.equals(id), ONE_WRITER, segment);
        }
      }
    }
    check(
        topics == state.topicCount()
            && partitions == state.partitionCount()
            && segments == state.segmentCount(),
        IN_STEP,
        "counts at version " + state.version());
    check(
        recount.done().loads().equals(state.loads()),
        IN_STEP,
        "loads at version " + state.version());
    checkNodes(state);
  }

  private static void checkNodes(MetadataState state) {
    int takers = 0;
    for (NodeRecord node : state.nodes()) {
      takers += node.isDraining() ? 0 : 1;
    }
    check(takers == state.takerCount(), IN_STEP, "nodes that take replicas");
    check(takers > 0 || state.nodes().isEmpty(), IN_STEP, "every node drains");
  }

  private static void checkAssignment(TopicRecord topic, PartitionId id, List<NodeId> preferred) {
    check(
        preferred.size() <= topic.replicationFactor()
            && new TreeSet<>(preferred).size() == preferred.size(),
        IN_STEP,
        "preferred replicas of " + id);
  }

  private static void checkChain(PartitionId id, PartitionRecord partition) {
    SegmentRecord before = null;
    SegmentRecord original = null;
    for (SegmentRecord segment : partition.chain()) {
      check(
          new TreeSet<>(segment.replicas().stream().map(r -> r.node()).toList()).size()
              == segment.replicas().size(),
          SEALED_REPLICATED,
          segment);
      check(
          segment.replicas().stream().anyMatch(r -> r.node().equals(segment.writer().node())),
          ONE_WRITER,
          segment);
      if (segment.state() instanceof SegmentState.Sealed sealed) {
        check(sealed.endOffset() > segment.baseOffset(), CHAIN, segment);
        check(
            (!sealed.replicas().isEmpty() || sealed.remote() != null)
                && new TreeSet<>(sealed.replicas().stream().map(r -> r.node()).toList()).size()
                    == sealed.replicas().size(),
            SEALED_REPLICATED,
            segment);
      } else {
        check(isSame(segment, partition.last()), CHAIN, segment);
      }
      if (before != null) {
        checkSuccessor(partition, before, segment);
      }
      check(!segment.isArchive() || before == null, CHAIN, segment);
      if (!segment.isRewritten() && !segment.isArchive()) {
        checkOriginalOrder(original, segment);
        original = segment;
      }
      before = segment;
    }
    check(!partition.last().isSealed(), CHAIN, id);
    check(partition.chain().get(0).baseOffset() <= partition.logStartOffset(), LOG_START, id);
    long end = 0;
    for (ForcedGap gap : partition.gaps()) {
      check(gap.fromOffset() >= end && gap.toOffset() <= partition.last().baseOffset(), CHAIN, gap);
      end = gap.toOffset();
    }
  }

  private static void checkSuccessor(
      PartitionRecord partition, SegmentRecord before, SegmentRecord segment) {
    check(
        before.state() instanceof SegmentState.Sealed sealed
            && (sealed.endOffset() == segment.baseOffset()
                || partition.afterGaps(sealed.endOffset()) == segment.baseOffset()),
        CHAIN,
        segment);
    check(before.epoch() <= segment.epoch(), CHAIN, segment);
  }

  /// Rewritten segments are exempt: they get their ids later, and any process may write them.
  private static void checkOriginalOrder(@Nullable SegmentRecord before, SegmentRecord segment) {
    if (before == null) {
      return;
    }
    check(before.id().compareTo(segment.id()) < 0, CHAIN, segment);
    // Only one process ever writes under an epoch.
    check(
        before.epoch() < segment.epoch() || before.writer().equals(segment.writer()),
        CHAIN,
        segment);
  }

  /// Checks a step, of one event or of several.
  ///
  /// @param before an earlier state of the same log
  public static void checkStep(MetadataState before, MetadataState after) {
    check(
        after.version() >= before.version()
            && after.nextSegmentId() >= before.nextSegmentId()
            && after.nextEpoch() >= before.nextEpoch()
            && after.nextProducerId() >= before.nextProducerId(),
        ONE_WRITER,
        "a counter went back from version " + before.version() + " to " + after.version());
    check(
        !before.isFounded()
            || (after.isFounded() && Objects.equals(before.clusterId(), after.clusterId())),
        IN_STEP,
        "cluster id");
    for (NodeRecord node : before.nodes()) {
      // A node goes only when nothing is left of it.
      check(
          after.node(node.id()) != null || !NodeDecision.holdsAnything(after, node.id()),
          IN_STEP,
          node);
    }
    for (TopicRecord topic : after.topics()) {
      TopicRecord earlier = before.topic(topic.id());
      for (PartitionRecord partition : topic.partitions()) {
        checkPartitionStep(
            before,
            after,
            earlier == null ? null : earlier.partition(partition.index()),
            partition);
      }
      check(
          earlier == null || earlier.partitions().size() <= topic.partitions().size(),
          IN_STEP,
          topic.name());
    }
  }

  private static void checkPartitionStep(
      MetadataState before,
      MetadataState after,
      @Nullable PartitionRecord earlier,
      PartitionRecord later) {
    if (isSame(earlier, later)) {
      return;
    }
    boolean isOneEvent = after.version() <= before.version() + 1;
    List<SegmentRecord> outputs = new ArrayList<>();
    if (earlier != null) {
      outputs.addAll(CompactionInvariants.checkStep(before, earlier, later, isOneEvent));
    }
    // Like an output, an archive stands for the entries that it covers.
    if (later.chain().getFirst().isArchive()) {
      outputs.add(later.chain().getFirst());
    }
    List<SegmentRecord> left = earlier == null ? List.of() : left(earlier, later, outputs);
    List<SegmentRecord> chain = new ArrayList<>(later.chain());
    chain.removeAll(outputs);
    int known = left.size();
    check(
        earlier == null || later.gaps().containsAll(earlier.gaps()),
        CHAIN,
        "gaps of partition " + later.index());
    for (int i = 0; i < chain.size(); i++) {
      SegmentRecord segment = chain.get(i);
      SegmentRecord same = i < known ? left.get(i) : null;
      if (same == null || !same.id().equals(segment.id())) {
        check(segment.id().value() >= before.nextSegmentId(), ONE_WRITER, segment);
        // Only the last segment can leave the chain, when it held nothing.
        check(same == null || (i == known - 1 && !same.isSealed()), SEALED_ONCE, segment);
      } else {
        check(
            same.epoch() == segment.epoch()
                && same.baseOffset() == segment.baseOffset()
                && same.writer().equals(segment.writer())
                && same.replicas().equals(segment.replicas())
                && same.ackQuorum() == segment.ackQuorum()
                && Objects.equals(same.rewritten(), segment.rewritten()),
            ONE_WRITER,
            segment);
        checkSegmentStateStep(same.state(), segment.state());
        // In a step of several events copies may have gone since.
        check(
            !isOneEvent
                || same.isSealed()
                || !(segment.state() instanceof SegmentState.Sealed sealed)
                || sealed.replicas().size()
                    >= SealDecision.finalReplicasMin(before.featureLevel(), same)
                || later.gaps().stream().anyMatch(gap -> gap.segment().equals(segment.id())),
            SEALED_REPLICATED,
            segment);
      }
    }
    check(chain.size() >= known, SEALED_ONCE, "chain of partition " + later.index());
  }

  /// The earlier chain without what was trimmed, given up or rewritten since.
  private static List<SegmentRecord> left(
      PartitionRecord earlier, PartitionRecord later, List<SegmentRecord> outputs) {
    List<SegmentRecord> left = new ArrayList<>();
    int trimmed = checkTrim(earlier, later);
    for (SegmentRecord segment : earlier.chain().subList(trimmed, earlier.chain().size())) {
      boolean isGivenUp =
          segment.state() instanceof SegmentState.Sealed sealed
              && later.gaps().stream()
                  .anyMatch(
                      gap ->
                          gap.fromOffset() <= segment.baseOffset()
                              && sealed.endOffset() <= gap.toOffset());
      if (!isGivenUp
          && outputs.stream().noneMatch(output -> CompactionInvariants.covers(output, segment))) {
        left.add(segment);
      }
    }
    return left;
  }

  /// How many segments of the earlier chain went since.
  private static int checkTrim(PartitionRecord earlier, PartitionRecord later) {
    long lowest = earlier.logStartOffset();
    for (SegmentRecord segment : later.chain()) {
      // A seal below a log start says that the records there are lost.
      if (segment.baseOffset() >= earlier.last().baseOffset()
          && !segment.id().equals(earlier.last().id())) {
        lowest = Math.min(lowest, segment.baseOffset());
      }
    }
    check(later.logStartOffset() >= lowest, LOG_START, "partition " + later.index());
    int trimmed = 0;
    for (SegmentRecord segment : earlier.chain()) {
      // The last one may have left as it held nothing.
      if (segment.baseOffset() >= later.chain().get(0).baseOffset() || !segment.isSealed()) {
        break;
      }
      check(
          TrimDecision.isBelow(segment, later.logStartOffset())
              || (segment.isArchive() && later.chain().getFirst().isArchive()),
          LOG_START,
          segment);
      trimmed++;
    }
    return trimmed;
  }

  private static void checkSegmentStateStep(SegmentState before, SegmentState after) {
    switch (before) {
      case SegmentState.Open open -> {}
      case SegmentState.Sealing sealing ->
          check(
              after instanceof SegmentState.Sealed
                  || (after instanceof SegmentState.Sealing later
                      && later.attempt() >= sealing.attempt()),
              SEALED_ONCE,
              after);
      case SegmentState.Sealed sealed ->
          check(
              after instanceof SegmentState.Sealed later
                  && later.endOffset() == sealed.endOffset()
                  && later.digest() == sealed.digest(),
              SEALED_ONCE,
              after);
    }
  }

  /// The versions share what did not change: one object, and no need to compare its content.
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSame(@Nullable Object one, @Nullable Object other) {
    return one == other;
  }

  private static void check(boolean holds, String invariant, Object what) {
    if (!holds) {
      throw new BrokenInvariant(invariant, what.toString());
    }
  }
}
