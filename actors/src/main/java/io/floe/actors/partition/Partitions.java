package io.floe.actors.partition;

import io.floe.actors.metadata.AppliedEntry;
import io.floe.api.log.AppendResult;
import io.floe.consensus.metadata.core.MetadataEvent;
import io.floe.consensus.metadata.core.MirrorEvent;
import io.floe.consensus.metadata.core.MirrorJump;
import io.floe.consensus.metadata.core.SchemaEvent;
import io.floe.consensus.metadata.core.TableEvent;
import io.floe.consensus.metadata.core.TieringEvent;
import io.floe.consensus.replication.core.lifecycle.PartitionSettings;
import io.floe.consensus.replication.core.lifecycle.ReplicaExchange;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.SegmentId;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KeyConfigs;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.MirrorTopic;
import io.floe.storage.JournalFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;

/// Starts, changes and stops the partitions of this node as the metadata log says.
///
/// Thread-safety: belongs to the node's guardian.
public final class Partitions {

  /// How an actor is made a child of the guardian, which watches it.
  @FunctionalInterface
  public interface Spawner {
    <T> ActorRef<T> spawn(Behavior<T> behavior, String name);
  }

  private final PartitionShared shared;
  private final PartitionDirectory directory;
  private final ReplicaPartitions copies;
  private final MetadataFreshness freshness;
  private final Spawner spawner;
  private final Map<PartitionId, ActorRef<PartitionCommand>> routers = new TreeMap<>();
  private MetadataState metadata;

  /// Makes the names of actors different: one may still end when the next one begins.
  private long leaderships;

  public Partitions(
      PartitionShared shared,
      PartitionDirectory directory,
      ReplicaPartitions copies,
      MetadataFreshness freshness,
      Spawner spawner,
      MetadataState metadata) {
    this.shared = shared;
    this.directory = directory;
    this.copies = copies;
    this.freshness = freshness;
    this.spawner = spawner;
    this.metadata = metadata;
    noteFeatures();
    metadata.topics().forEach(topic -> start(topic, 0));
  }

  public int count() {
    return routers.size();
  }

  /// The appends that reached a partition whose writer had ended or moved.
  public long misdirectedAppends() {
    return shared.traffic().refused(AppendResult.Reason.NOT_WRITER);
  }

  /// Follows an entry of the metadata log that was just applied.
  public void applied(AppliedEntry entry) {
    MetadataState before = metadata;
    metadata = entry.state();
    shared.transit().applied(metadata);
    noteFeatures();
    for (MetadataEvent event : entry.events()) {
      switch (event) {
        case MetadataEvent.TopicCreated created -> start(topic(created.id()), 0);
        case MetadataEvent.PartitionsCreated created ->
            start(topic(created.id()), created.firstPartition());
        case MetadataEvent.TopicDeleted deleted -> delete(before.topic(deleted.id()));
        case MetadataEvent.TopicConfigsAltered altered -> settingsChanged(topic(altered.id()));
        case MetadataEvent.BrokerSettingsChanged changed -> defaultsChanged(before);
        case MetadataEvent.SegmentsSealedAndOpened sealed ->
            sealed.applied().forEach(item -> opened(item.partition(), before));
        case MetadataEvent.SegmentSealingBegun begun -> chainChanged(begun.partition());
        case MetadataEvent.SegmentSealsBegun begun ->
            begun.begun().forEach(item -> chainChanged(item.partition()));
        case MetadataEvent.SegmentForceSealed forced -> chainChanged(forced.change().partition());
        case MetadataEvent.SegmentsGivenUp given -> chainChanged(given.partition());
        case MetadataEvent.ReplicaReplaced replaced -> chainChanged(replaced.partition());
        case MetadataEvent.PartitionsTrimmed trimmed -> trimmed.applied().forEach(this::trimmed);
        case MetadataEvent.CompactionEvent compaction -> compactionChanged(compaction.partition());
        case TieringEvent.OfChain tiering -> chainChanged(tiering.partition());
        case TieringEvent.StateSet tiering -> {}
        case SchemaEvent schemas -> {}
        case TableEvent tables -> {}
        case MirrorEvent.TopicSet set -> mirrorChanged(set.topic());
        case MirrorEvent.PartitionSet set -> rollForJump(set.id());
        case MirrorEvent mirrors -> {}
        case MetadataEvent.ClusterFounded founded -> {}
        case MetadataEvent.FeatureLevelRaised raised -> {}
        case MetadataEvent.NodeRegistered registered -> {}
        case MetadataEvent.NodeUnregistered unregistered -> {}
        case MetadataEvent.NodeDrainingSet set -> {}
        case MetadataEvent.ReplicasAssigned assigned -> {}
        case MetadataEvent.ProducerIdsAllocated allocated -> {}
        case MetadataEvent.GroupConfigsAltered altered -> {}
        case MetadataEvent.SecurityEvent security -> {}
      }
    }
    freshness.applied(metadata);
  }

  private void opened(PartitionId id, MetadataState before) {
    shared.transit().opened(id, before);
    chainChanged(id);
  }

  /// The newest format of the store that a feature level allows.
  public static JournalFormat journalFormat(FeatureLevel level) {
    if (level.isAtLeast(FeatureLevel.CLUSTER_SETTINGS)) {
      return JournalFormat.WRITE_AHEAD;
    }
    return level.isAtLeast(FeatureLevel.COMPACTION)
        ? JournalFormat.SMALL_APPENDS
        : JournalFormat.ENDS;
  }

  private void noteFeatures() {
    // If a full disk prevents it, the next change of the metadata tries again.
    var _ = shared.store().raiseJournalFormat(journalFormat(metadata.featureLevel()));
    if (metadata.topic(TopicId.TRANSACTION_STATE) != null) {
      shared.footers().outcomes().transactionsEnabled();
    }
  }

  /// Lets no more appends wait for the object store, because the node is stopping.
  public void releaseParcels() {
    shared.transit().stop();
  }

  /// Stops taking appends and calls back when nothing is in flight any more.
  public void drain(Runnable onDrained) {
    CompletableFuture<?>[] drained = new CompletableFuture<?>[routers.size()];
    int next = 0;
    for (ActorRef<PartitionCommand> router : routers.values()) {
      PartitionCommand.Drain drain = new PartitionCommand.Drain(new CompletableFuture<>());
      drained[next++] = drain.drained();
      router.tell(drain);
    }
    var _ = CompletableFuture.allOf(drained).thenRun(onDrained);
  }

  private void start(@Nullable TopicRecord topic, int firstPartition) {
    if (topic == null) {
      return; // deleted by a later event of the same entry
    }
    shared.traffic().created(topic.id(), topic.name());
    for (int index = firstPartition; index < topic.partitions().size(); index++) {
      PartitionId id = new PartitionId(topic.id(), index);
      PartitionRecord record = topic.partitions().get(index);
      copies.changed(id, record);
      if (record.last().writer().equals(shared.self())) {
        start(id, topic, record);
      } // Otherwise another node's, or somebody seals what an earlier life wrote.
    }
  }

  private void start(PartitionId id, TopicRecord topic, PartitionRecord record) {
    PartitionState state = new PartitionState(id, record, () -> freshness.isStale(id.topic()));
    state.mirrored(metadata.mirrors().isMirrored(id.topic()));
    state.storeTransit(topic.hasStoreTransit());
    ActorRef<PartitionCommand> router =
        spawner.spawn(
            PartitionRouter.create(shared, state, PartitionSettings.of(topic)),
            "partition-" + id + "-" + leaderships++);
    routers.put(id, router);
    directory.put(
        ServedPartition.led(shared, state, router, directory, KeyConfigs.isVersioned(topic)));
  }

  /// Makes the writer of a segment end, if it runs here, and lets none begin; then completes
  /// `stopped`.
  public void stopWriter(PartitionId id, SegmentId segment, CompletableFuture<Boolean> stopped) {
    ActorRef<PartitionCommand> router = routers.get(id);
    if (router == null) {
      stopped.complete(true);
    } else {
      router.tell(new PartitionCommand.StopWriter(segment, stopped));
    }
  }

  /// Asks for a planned roll.
  ///
  /// @param writer who is to write the next segment, or null for whoever is best
  public void roll(PartitionId id, SegmentId segment, String reason, @Nullable NodeId writer) {
    tell(id, new PartitionCommand.Roll(segment, reason, writer, null));
  }

  /// Asks for a planned roll that gives the copy of `from` to `to`.
  public void exchange(PartitionId id, SegmentId segment, String reason, NodeId from, NodeId to) {
    tell(id, new PartitionCommand.Roll(segment, reason, null, new ReplicaExchange(from, to)));
  }

  private void delete(@Nullable TopicRecord topic) {
    if (topic == null) {
      return;
    }
    shared.traffic().deleted(topic.id());
    for (PartitionRecord partition : topic.partitions()) {
      PartitionId id = new PartitionId(topic.id(), partition.index());
      copies.remove(id, true);
      ServedPartition served = directory.remove(id);
      ActorRef<PartitionCommand> router = routers.remove(id);
      if (served != null) {
        served.state().deleted();
      }
      if (router != null) {
        router.tell(PartitionCommand.Delete.DELETE);
      }
    }
  }

  /// Opens a promoted topic to clients. Its log may end with an empty batch, which fetches expect
  /// only in a sealed segment, so the open one is rolled.
  private void mirrorChanged(MirrorTopic mirrored) {
    TopicRecord topic = topic(mirrored.id());
    if (topic == null || mirrored.isMirrored()) {
      return;
    }
    for (PartitionRecord partition : topic.partitions()) {
      ServedPartition served = directory.served(new PartitionId(topic.id(), partition.index()));
      if (served != null) {
        served.state().mirrored(false);
        if (served.logEndOffset() > partition.last().baseOffset()) {
          roll(served.id(), partition.last().id(), "promoted", null);
        }
      }
    }
  }

  /// Only a seal lets a mirrored log jump. The mirror repeats its change until one has.
  private void rollForJump(PartitionId id) {
    ServedPartition served = directory.served(id);
    PartitionRecord partition = metadata.partition(id);
    if (served != null && partition != null) {
      long end = Math.max(served.highWatermark(), partition.last().baseOffset());
      if (MirrorJump.nextBase(metadata, id, end) > end) {
        roll(id, partition.last().id(), "the offsets of the mirror's source jump", null);
      }
    }
  }

  private void defaultsChanged(MetadataState before) {
    for (TopicRecord topic : before.topics()) {
      if (topic.isChangedBy(metadata.topicDefaults())) {
        settingsChanged(topic(topic.id()));
      }
    }
  }

  private void settingsChanged(@Nullable TopicRecord topic) {
    if (topic == null) {
      return;
    }
    PartitionSettings settings = PartitionSettings.of(topic);
    for (PartitionRecord partition : topic.partitions()) {
      tell(
          new PartitionId(topic.id(), partition.index()),
          new PartitionCommand.SettingsChanged(settings));
    }
  }

  private void trimmed(MetadataEvent.Trimmed item) {
    ServedPartition served = directory.served(item.partition());
    if (served != null) {
      // At once, not by the partition's actor: the files go as soon as the replicas hear of it.
      served.state().trimmed(item.logStartOffset());
    }
    chainChanged(item.partition());
  }

  private void compactionChanged(PartitionId id) {
    ServedPartition served = directory.served(id);
    PartitionRecord record = metadata.partition(id);
    if (served != null && record != null) {
      // At once, like a trim: the inputs may be deleted before the router publishes the chain.
      served.state().swaps().applied(record.compaction().generation());
    }
    chainChanged(id);
  }

  private void chainChanged(PartitionId id) {
    PartitionRecord record = metadata.partition(id);
    TopicRecord topic = metadata.topic(id.topic());
    if (record == null || topic == null) {
      return;
    }
    copies.changed(id, record);
    boolean isWriterHere = record.last().writer().equals(shared.self());
    if (isWriterHere && !routers.containsKey(id)) {
      start(id, topic, record);
      return;
    }
    tell(id, new PartitionCommand.ChainChanged(record));
    if (!isWriterHere) {
      leave(id);
    }
  }

  private void leave(PartitionId id) {
    ServedPartition served = directory.remove(id);
    ActorRef<PartitionCommand> router = routers.remove(id);
    if (served != null) {
      served.state().moved();
    }
    if (router != null) {
      router.tell(PartitionCommand.Leave.LEAVE);
    }
  }

  private void tell(PartitionId id, PartitionCommand command) {
    ActorRef<PartitionCommand> router = routers.get(id);
    if (router != null) {
      router.tell(command);
    }
  }

  private @Nullable TopicRecord topic(TopicId id) {
    return metadata.topic(id);
  }
}
