package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MirrorDecision.notMirrored;
import static io.floe.consensus.metadata.core.MirrorDecision.refused;
import static io.floe.consensus.metadata.core.Refusal.Reason.CONFLICT;
import static io.floe.consensus.metadata.core.Refusal.Reason.INVALID_PARTITIONS;
import static io.floe.consensus.metadata.core.Refusal.Reason.LIMIT_REACHED;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.Placing;
import io.floe.consensus.metadata.core.MetadataCommand.TrimItem;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.MirrorSettings;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.TopicConfigs;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.mirror.Mirror;
import io.floe.model.mirror.MirrorChange;
import io.floe.model.mirror.MirrorLimits;
import io.floe.model.mirror.MirrorPartition;
import io.floe.model.mirror.MirrorTopic;
import io.floe.model.security.Acl;
import io.floe.model.table.TableRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Judges what a mirror copies into the metadata: topics, partitions, settings, log starts, epochs
/// and ACLs. The rules of the ordinary commands apply as well.
record MirrorCopyDecision(MetadataState state, List<NodeId> avoid) {

  Decision addTopic(MirrorChange.AddTopic add) {
    MirrorTopic topic = add.topic();
    if (state.mirrors().topics().size() >= MirrorLimits.TOPICS_MAX) {
      return refused(
          LIMIT_REACHED, "the mirrors have " + MirrorLimits.TOPICS_MAX + " topics, their limit");
    }
    TreeMap<String, String> configs = new TreeMap<>(add.configs());
    // The log end is the checkpoint, so it must not go back after a loss of power.
    configs.put(TopicConfigs.FLOE_DURABILITY.name(), TopicConfigs.FLOE_DURABILITY.defaultValue());
    return startingAt(
        add.starts(),
        new MetadataCommand.CreateTopic(
            topic.id(),
            topic.name(),
            add.starts().size(),
            add.replicationFactor(),
            configs,
            Placing.avoiding(avoid)),
        List.of(new MirrorEvent.TopicSet(topic)));
  }

  Decision addPartitions(MirrorChange.AddPartitions add) {
    int total = add.first() + add.starts().size();
    return state.mirrors().isMirrored(add.topic())
        ? startingAt(
            add.starts(),
            new MetadataCommand.CreatePartitions(
                add.topic(), add.first(), total, Placing.avoiding(avoid)),
            tableStarts(add))
        : notMirrored(add.topic());
  }

  /// A table would take a new partition that begins above 0 for one that has lost records.
  private List<MetadataEvent> tableStarts(MirrorChange.AddPartitions add) {
    TopicRecord topic = state.topic(add.topic());
    TableRecord table = topic == null ? null : state.tables().of(topic);
    return table == null || add.first() > TableRecord.PARTITIONS_MAX - add.starts().size()
        ? List.of()
        : List.of(
            new TableEvent.TableSet(
                table.withPartitions(state.version() + 1, add.first(), add.starts())));
  }

  /// Decides a command that creates partitions, and moves their first segments to these offsets.
  private Decision startingAt(
      List<Long> starts, MetadataCommand creation, List<MetadataEvent> more) {
    if (starts.stream().anyMatch(start -> start > MetadataLimits.FORCED_BASE_MAX)) {
      return refused(INVALID_PARTITIONS, "a log start is above " + MetadataLimits.FORCED_BASE_MAX);
    }
    Decision decision = MetadataMachine.decideAtLevel(state, creation);
    if (!(decision instanceof Decision.Accepted(List<MetadataEvent> created))) {
      return decision;
    }
    return new Decision.Accepted(
        Stream.concat(created.stream().map(event -> moved(event, starts)), more.stream()).toList());
  }

  private static MetadataEvent moved(MetadataEvent event, List<Long> starts) {
    return switch (event) {
      case MetadataEvent.TopicCreated e ->
          new MetadataEvent.TopicCreated(
              e.id(), e.name(), e.replicationFactor(), e.configs(), moved(e.segments(), starts));
      case MetadataEvent.PartitionsCreated e ->
          new MetadataEvent.PartitionsCreated(
              e.id(), e.firstPartition(), moved(e.segments(), starts));
      default -> event;
    };
  }

  private static List<SegmentRecord> moved(List<SegmentRecord> segments, List<Long> starts) {
    List<SegmentRecord> moved = new ArrayList<>();
    for (SegmentRecord each : segments) {
      moved.add(
          new SegmentRecord(
              each.id(),
              each.epoch(),
              starts.get(moved.size()),
              each.writer(),
              each.replicas(),
              each.ackQuorum(),
              each.state()));
    }
    return moved;
  }

  Decision configure(MirrorChange.Configure configure) {
    TopicRecord topic = state.topic(configure.topic());
    if (topic == null || !state.mirrors().isMirrored(topic.id())) {
      return notMirrored(configure.topic());
    }
    List<ConfigChange> changes = new ArrayList<>();
    configure.configs().forEach((name, value) -> changes.add(new ConfigChange(name, value)));
    for (String name : topic.configs().keySet()) {
      if (!configure.configs().containsKey(name) && MirrorSettings.isCopied(name)) {
        changes.add(new ConfigChange(name, null));
      }
    }
    return MetadataMachine.decideAtLevel(
        state,
        new MetadataCommand.AlterTopicConfigs(topic.id(), configure.topicVersion(), changes));
  }

  Decision beginEpochs(List<MirrorChange.EpochStart> items) {
    List<MetadataEvent> events = new ArrayList<>();
    for (MirrorChange.EpochStart item : items) {
      PartitionRecord partition = mirrored(item.partition());
      MirrorPartition known = state.mirrors().partition(item.partition());
      if (partition != null
          && partition.last().epoch() == item.leaderEpoch()
          && known.latest().equals(item.expected())) {
        long offset = item.next().offset();
        MirrorPartition next = known.followedBy(item.next());
        events.add(
            new MirrorEvent.PartitionSet(
                item.partition(),
                item.skippedTo() > offset ? next.skipping(offset, item.skippedTo()) : next));
      }
    }
    return new Decision.Accepted(events);
  }

  Decision trim(List<MirrorChange.LogStart> starts) {
    List<TrimItem> items = new ArrayList<>();
    for (MirrorChange.LogStart start : starts) {
      PartitionRecord partition = mirrored(start.partition());
      if (partition != null && start.offset() > partition.logStartOffset()) {
        SegmentRecord last = partition.last();
        // The offset is committed, so a segment that begins below it has a committed batch.
        MetadataCommand.OpenFact open =
            start.offset() > last.baseOffset()
                ? new MetadataCommand.OpenFact(last.id(), true, null)
                : null;
        items.add(new TrimItem(start.partition(), -1, start.offset(), open));
      }
    }
    return items.isEmpty()
        ? new Decision.Accepted(List.of())
        : TrimDecision.decide(state, new MetadataCommand.TrimPartitions(items));
  }

  Decision changeAcls(Mirror mirror, MirrorChange.ChangeAcls change) {
    if (!mirror.spec().copiesAcls() || state.mirrors().isFinished(mirror.name())) {
      return refused(CONFLICT, "mirror " + mirror.name() + " no longer copies ACLs");
    }
    Decision creation =
        SecurityDecision.decide(state, new MetadataCommand.CreateAcls(change.added()));
    if (!(creation instanceof Decision.Accepted(List<MetadataEvent> created))) {
      return creation;
    }
    Set<Acl> present = state.security().acls();
    List<MetadataEvent> events = new ArrayList<>(created);
    for (Acl acl : change.added()) {
      if (!present.contains(acl)) {
        events.add(new MirrorEvent.AclTagged(mirror.name(), acl, true));
      }
    }
    List<Acl> removed =
        change.removed().stream().filter(mirror.acls()::contains).sorted().distinct().toList();
    if (!removed.isEmpty()) {
      events.add(new MetadataEvent.AclsDeleted(removed));
    }
    return new Decision.Accepted(events);
  }

  private @Nullable PartitionRecord mirrored(PartitionId id) {
    return state.mirrors().isMirrored(id.topic()) ? state.partition(id) : null;
  }
}
