package io.floe.simulation.tiering;

import io.floe.consensus.BrokenInvariant;
import io.floe.consensus.metadata.core.ClusterId;
import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.TieringCommand;
import io.floe.consensus.raft.core.Membership;
import io.floe.consensus.recovery.Inventory;
import io.floe.consensus.recovery.MetadataCopy;
import io.floe.consensus.recovery.RecoveryInput;
import io.floe.consensus.recovery.RecoveryPlanner;
import io.floe.consensus.recovery.RecoveryRefused;
import io.floe.consensus.tiering.TieringException;
import io.floe.consensus.tiering.TieringHost;
import io.floe.consensus.tiering.TieringRules;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The metadata of a cluster with one node, whose commands take effect at once.
public final class OneNodeMetadata implements TieringHost {
  public static final NodeRecord NODE =
      new NodeRecord(
          new NodeId(1),
          new StoreIncarnation(1),
          new ProcessIncarnation(1),
          "localhost",
          9092,
          null);

  /// Sees each step.
  public interface Observer {
    void applied(MetadataState before, List<MetadataEvent> events, MetadataState after);
  }

  private final LongSupplier clockMillis;
  private final Random random;
  private final TieringRules rules;
  private MetadataState state = MetadataState.EMPTY;
  private Observer observer = (_, _, _) -> {};

  OneNodeMetadata(long seed, LongSupplier clockMillis, TieringBug bug) {
    this(seed, clockMillis, bug, FeatureLevel.HIGHEST);
  }

  OneNodeMetadata(long seed, LongSupplier clockMillis, TieringBug bug, FeatureLevel level) {
    this.clockMillis = clockMillis;
    rules = bug.rules();
    random = new Random(seed);
    require(new MetadataCommand.FoundCluster(ClusterId.of(new UUID(random(), -1)), level));
    require(new MetadataCommand.RegisterNode(NODE));
  }

  public OneNodeMetadata(long seed) {
    this(seed, () -> 0, TieringBug.NONE);
  }

  /// Another cluster, which a restore has made from a backup and an empty store.
  public OneNodeMetadata restored(MetadataCopy backup, String reason) {
    OneNodeMetadata other = new OneNodeMetadata(random());
    var empty =
        new Inventory(
            new ReplicaId(NODE.id(), new StoreIncarnation(2)),
            null,
            null,
            true,
            List.of(),
            List.of());
    try {
      other.state =
          RecoveryPlanner.plan(new RecoveryInput(List.of(empty), backup, reason, random()))
              .metadata()
              .state();
    } catch (RecoveryRefused e) {
      throw new IllegalStateException(e);
    }
    return other;
  }

  public void observe(Observer wanted) {
    observer = wanted;
  }

  public TopicId create(String name, int partitions, Map<String, String> configs) {
    TopicId id = new TopicId(new UUID(random(), random()));
    require(new MetadataCommand.CreateTopic(id, name, partitions, 1, new TreeMap<>(configs)));
    return id;
  }

  public PartitionRecord partition(PartitionId id) {
    return Objects.requireNonNull(state.partition(id));
  }

  public void roll(PartitionId id, long endOffset) {
    SegmentRecord last = partition(id).last();
    require(
        new MetadataCommand.SealAndOpen(
            List.of(
                new MetadataCommand.SealAndOpenItem(
                    id,
                    last.id(),
                    0,
                    endOffset,
                    random(),
                    false,
                    last.replicas(),
                    true,
                    last.writer(),
                    last.replicas(),
                    1))));
  }

  public void require(MetadataCommand command) {
    String refusal = apply(command);
    if (refusal != null) {
      throw new BrokenInvariant("the command is valid", refusal);
    }
  }

  /// Returns the refusal, or null.
  public @Nullable String apply(MetadataCommand command) {
    MetadataCommand received = CommandCodec.decode(CommandCodec.encode(command));
    return switch (MetadataMachine.decide(state, received, rules)) {
      case Decision.Refused refused -> refused.refusal().message();
      case Decision.Accepted accepted -> {
        MetadataState before = state;
        for (MetadataEvent event : accepted.events()) {
          state = MetadataMachine.apply(state, event);
        }
        observer.applied(before, accepted.events(), state);
        yield null;
      }
    };
  }

  @Override
  public MetadataState metadata() {
    return state;
  }

  @Override
  public MetadataCopy confirmedMetadata() {
    return new MetadataCopy(state.version(), 1, Membership.NONE, state);
  }

  @Override
  public void commit(TieringCommand command) throws TieringException {
    String refusal = apply(command);
    if (refusal != null) {
      throw new TieringException(refusal);
    }
  }

  @Override
  public boolean isSecured() {
    return false;
  }

  @Override
  public long nowMillis() {
    return clockMillis.getAsLong();
  }

  @Override
  public long random() {
    return random.nextLong();
  }
}
