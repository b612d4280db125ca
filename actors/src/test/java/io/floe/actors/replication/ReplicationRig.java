package io.floe.actors.replication;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.actors.metadata.MetadataProtocol;
import io.floe.consensus.metadata.core.CommandResult;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.CompactionState;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.RecordAges;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.transport.DataAddress;
import io.floe.transport.TransportException;
import io.floe.transport.TransportSettings;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What tests of one node's part in replication need around it.
public final class ReplicationRig {
  public static final NodeRecord SELF = node(1);
  public static final NodeRecord OTHER = node(2);

  private ReplicationRig() {}

  public static NodeRecord node(int id) {
    return new NodeRecord(
        new NodeId(id), new StoreIncarnation(id), new ProcessIncarnation(1), "localhost", id, null);
  }

  /// A data plane that reaches nobody.
  public static DataPlane plane(Path dir) throws TransportException {
    return DataPlane.start(
        TransportSettings.builder(
                SELF.id(), "c", new ProcessIncarnation(1), new DataAddress("127.0.0.1", 0))
            .directory(dir)
            .build(),
        cause -> {});
  }

  /// What a fake answers to a call.
  public interface Answers {
    @Nullable Object to(String method, Object[] arguments) throws Exception;
  }

  public static <T> T fake(Class<T> type, Answers answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> answers.to(method.getName(), arguments)));
  }

  static AppliedEntry entry(MetadataState state, MetadataEvent... events) {
    return new AppliedEntry(
        state,
        new MetadataProtocol.Outcome(new CommandResult.Applied(state.version()), List.of(events)),
        null);
  }

  public static MetadataState after(MetadataState state, MetadataCommand command) {
    MetadataState after = state;
    for (var event : ((Decision.Accepted) MetadataMachine.decide(state, command)).events()) {
      after = MetadataMachine.apply(after, event);
    }
    return after;
  }

  /// A topic with a sealed segment of five records in each partition, which a node has written and
  /// holds alone.
  static MetadataState sealedOn(
      NodeRecord holder, TopicId topic, int partitions, int replicationFactor) {
    return sealedOn(holder, topic, partitions, replicationFactor, 5);
  }

  static MetadataState sealedOn(
      NodeRecord holder, TopicId topic, int partitions, int replicationFactor, int records) {
    List<ReplicaId> alone = List.of(holder.replica());
    MetadataState state = after(MetadataState.EMPTY, new MetadataCommand.FoundCluster("c"));
    state = after(state, new MetadataCommand.RegisterNode(holder));
    state =
        after(
            state,
            new MetadataCommand.CreateTopic(
                topic, "t", partitions, replicationFactor, new TreeMap<>()));
    for (int i = 0; i < partitions; i++) {
      PartitionId id = new PartitionId(topic, i);
      PartitionRecord partition = Objects.requireNonNull(state.partition(id));
      state =
          after(
              state,
              new MetadataCommand.SealAndOpen(
                  List.of(
                      new MetadataCommand.SealAndOpenItem(
                          id,
                          partition.last().id(),
                          0,
                          records,
                          0,
                          false,
                          alone,
                          true,
                          holder.writer(),
                          alone,
                          1))));
    }
    return state;
  }

  /// The commit of a rewrite of a partition's first segment, by its writer for all nodes.
  static AppliedEntry rewriteFirst(MetadataState before, PartitionId id) {
    MetadataState state =
        after(
            before,
            MetadataCommand.RaiseFeatureLevel.supportedByAll(before, FeatureLevel.COMPACTION));
    state =
        after(
            state,
            new MetadataCommand.AlterTopicConfigs(
                id.topic(),
                Objects.requireNonNull(state.topic(id.topic())).version(),
                List.of(new MetadataCommand.ConfigChange("cleanup.policy", "compact")),
                null));
    long version = Objects.requireNonNull(state.topic(id.topic())).version();
    SegmentRecord input = Objects.requireNonNull(state.partition(id)).chain().getFirst();
    List<ReplicaId> all = state.nodes().stream().map(NodeRecord::replica).toList();
    SegmentId output = new SegmentId(state.nextSegmentId());
    state =
        after(
            state,
            new MetadataCommand.BeginRewrite(
                id, version, 0, input.id(), input.id(), input.writer(), all, null));
    MetadataCommand commit =
        new MetadataCommand.CommitRewrite(
            id,
            version,
            output,
            0,
            all,
            new RecordAges(0, 0),
            new MetadataCommand.CleanStep(0, CompactionState.NO_TOMBSTONE, null));
    return entry(
        after(state, commit),
        ((Decision.Accepted) MetadataMachine.decide(state, commit))
            .events()
            .toArray(MetadataEvent[]::new));
  }
}
