package io.floe.consensus.metadata.core;

import static io.floe.consensus.metadata.core.MetadataFixture.node;
import static io.floe.consensus.metadata.core.MetadataFixture.topicId;

import io.floe.consensus.metadata.core.MetadataCommand.ConfigChange;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.model.NodeId;
import io.floe.model.PartitionId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataLimits;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.PartitionRecord;
import io.floe.model.metadata.ReplicaId;
import io.floe.model.metadata.SegmentRecord;
import io.floe.model.metadata.SegmentState;
import io.floe.model.metadata.StoredProducers;
import io.floe.model.metadata.TopicRecord;
import io.floe.model.metadata.WriterId;
import io.floe.model.security.Acl;
import io.floe.model.security.AclFilter;
import io.floe.model.security.AclOperation;
import io.floe.model.security.QuotaEntity;
import io.floe.model.security.QuotaKind;
import io.floe.model.security.Resource;
import io.floe.model.security.ScramMechanism;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// Draws commands that often, but not always, can be applied.
final class RandomMetadata {
  /// The kinds that existed when the verdicts of earlier releases were recorded.
  private static final QuotaKind[] RECORDED_QUOTAS =
      EnumSet.range(QuotaKind.PRODUCE_BYTES, QuotaKind.CONNECTIONS).toArray(QuotaKind[]::new);

  private final Random random;
  private int nextTopic = 1;

  RandomMetadata(long seed) {
    random = new Random(seed);
  }

  MetadataCommand next(MetadataState state) {
    List<TopicRecord> topics = List.copyOf(state.topics());
    TopicRecord topic = topics.isEmpty() ? null : topics.get(random.nextInt(topics.size()));
    // Lower levels draw nothing here, because `RecordedVerdictsTest` depends on their sequences.
    if (state.featureLevel().isAtLeast(FeatureLevel.CLUSTER_SETTINGS) && random.nextInt(20) == 0) {
      return changeDefaults(state);
    }
    if (state.featureLevel().isAtLeast(FeatureLevel.SECURITY) && random.nextInt(4) == 0) {
      return changeSecurity();
    }
    if (topic != null
        && state.featureLevel().isAtLeast(FeatureLevel.TOPIC_SETTINGS)
        && random.nextInt(5) == 0) {
      return changeAssignments(topic);
    }
    int draw = topic == null ? random.nextInt(2) : random.nextInt(32);
    return switch (draw) {
      case 0, 1 -> createTopic();
      case 2 -> {
        NodeRecord node =
            withData(node(random.nextInt(5), 100 + random.nextInt(7), 1 + random.nextInt(40)));
        yield MetadataCommand.RegisterNode.over(state.node(node.id()), node);
      }
      case 3 -> new MetadataCommand.DeleteTopic(random.nextInt(4) == 0 ? idOf(topic) : topicId(0));
      case 4 ->
          new MetadataCommand.CreatePartitions(
              idOf(topic), sizeOf(topic), sizeOf(topic) + random.nextInt(3));
      case 5 -> alter(topic);
      case 6 ->
          new MetadataCommand.AllocateProducerIds(
              new NodeId(random.nextInt(6)), random.nextInt(2_000));
      case 7, 8, 9 -> {
        PartitionId id = new PartitionId(idOf(topic), random.nextInt(sizeOf(topic)));
        PartitionRecord partition = state.partition(id);
        yield new MetadataCommand.BeginSeal(
            id,
            partition == null
                ? topics.getFirst().partitions().get(0).last().id()
                : partition.last().id(),
            new NodeId(random.nextInt(5)));
      }
      case 10 -> new MetadataCommand.UnregisterNode(idleNode(state));
      case 11 ->
          new MetadataCommand.SetDraining(new NodeId(random.nextInt(6)), random.nextInt(3) > 0);
      case 12, 13 -> beginSeals(topics);
      case 14, 15, 16 -> replace(state, topics);
      case 17 -> forceSeal(state, topics);
      case 18, 19, 20 -> trim(topics);
      case 21 ->
          new MetadataCommand.AlterGroupConfigs(
              "group" + random.nextInt(3),
              List.of(
                  new ConfigChange(
                      "config" + random.nextInt(2),
                      random.nextBoolean() ? null : "v" + random.nextInt(3))));
      case 22 -> giveUp(topics);
      default -> seal(state, topics);
    };
  }

  private MetadataCommand changeDefaults(MetadataState state) {
    if (random.nextBoolean()) {
      return new MetadataCommand.DeclareTopicDefaults(
          any(state.nodes().toArray(NodeRecord[]::new)).writer(),
          new TreeMap<>(Map.of("log.retention.hours", Integer.toString(random.nextInt(3)))));
    }
    String policy = random.nextBoolean() ? null : any(new String[] {"compact", "delete", "x"});
    return new MetadataCommand.AlterBrokerSettings(
        null, List.of(new ConfigChange("log.cleanup.policy", policy)));
  }

  MetadataCommand changeSecurity() {
    Acl acl = Acl.allow("User:" + name(), any(AclOperation.values()), Resource.topic(name()));
    return switch (random.nextInt(5)) {
      case 0, 1 ->
          new MetadataCommand.AlterUser(
              name(),
              any(MetadataCommand.AlterUser.Expected.values()),
              random.nextBoolean()
                  ? List.of()
                  : List.of(
                      MetadataFixture.credential(any(ScramMechanism.values()), random.nextInt(3))),
              random.nextBoolean() ? Set.of() : Set.of(any(ScramMechanism.values())));
      case 2 -> new MetadataCommand.CreateAcls(List.of(acl));
      case 3 ->
          new MetadataCommand.DeleteAcls(
              random.nextBoolean()
                  ? AclFilter.of(acl)
                  : new AclFilter(null, null, name(), true, null, null, null, null));
      default ->
          new MetadataCommand.AlterQuotas(
              random.nextInt(4) == 0
                  ? new QuotaEntity(null, null, QuotaEntity.DEFAULT)
                  : new QuotaEntity(name(), random.nextBoolean() ? null : name(), null),
              new TreeMap<>(Map.of(any(RECORDED_QUOTAS), (double) random.nextInt(4))),
              Set.of(any(RECORDED_QUOTAS)));
    };
  }

  private String name() {
    return "n" + random.nextInt(2);
  }

  private <T> T any(T[] values) {
    return values[random.nextInt(values.length)];
  }

  private MetadataCommand changeAssignments(TopicRecord topic) {
    int partition = random.nextInt(sizeOf(topic) + 1);
    List<NodeId> replicas = someNodes(random.nextInt(4) == 0 ? 0 : topic.replicationFactor());
    return switch (random.nextInt(6)) {
      case 0 -> new MetadataCommand.CancelReassignments(topic.id(), List.of(partition));
      case 1 -> new MetadataCommand.ElectPreferredLeaders(topic.id(), List.of(partition));
      case 2 ->
          new MetadataCommand.CreatePartitions(
              topic.id(),
              sizeOf(topic),
              sizeOf(topic) + 1,
              MetadataCommand.Placing.SPREAD.preferring(List.of(replicas)));
      default ->
          new MetadataCommand.AssignReplicas(
              topic.id(), new TreeMap<>(Map.of(partition, replicas)), null);
    };
  }

  private List<NodeId> someNodes(int count) {
    return random.ints(0, 5).distinct().limit(Math.min(count, 5)).mapToObj(NodeId::new).toList();
  }

  /// One that can go, if there is any.
  private NodeId idleNode(MetadataState state) {
    return state.nodes().stream()
        .map(NodeRecord::id)
        .filter(id -> !NodeDecision.holdsAnything(state, id))
        .findFirst()
        .orElse(new NodeId(random.nextInt(6)));
  }

  private NodeRecord withData(NodeRecord node) {
    return random.nextBoolean()
        ? node
        : new NodeRecord(
            node.id(),
            node.store(),
            node.process(),
            node.kafkaHost(),
            node.kafkaPort(),
            random.nextBoolean() ? null : "rack-" + random.nextInt(2),
            "data-" + node.id(),
            7_000,
            random.nextInt(4) == 0);
  }

  private static io.floe.model.TopicId idOf(@org.jspecify.annotations.Nullable TopicRecord topic) {
    return topic == null ? topicId(0) : topic.id();
  }

  private static int sizeOf(@org.jspecify.annotations.Nullable TopicRecord topic) {
    return topic == null ? 1 : topic.partitions().size();
  }

  private MetadataCommand createTopic() {
    TreeMap<String, String> configs = new TreeMap<>();
    if (random.nextBoolean()) {
      configs.put("segment.ms", Integer.toString(1_000 + random.nextInt(9_000)));
    }
    int number = nextTopic++;
    return new MetadataCommand.CreateTopic(
        topicId(number),
        "topic" + "._-".charAt(random.nextInt(3)) + random.nextInt(40),
        1 + random.nextInt(4),
        1 + random.nextInt(3),
        configs,
        switch (random.nextInt(3)) {
          case 0 -> MetadataCommand.Placing.IN_TURN;
          case 1 -> MetadataCommand.Placing.avoiding(List.of(new NodeId(random.nextInt(5))));
          default -> MetadataCommand.Placing.SPREAD;
        });
  }

  private MetadataCommand alter(@org.jspecify.annotations.Nullable TopicRecord topic) {
    String value = random.nextBoolean() ? null : Integer.toString(1_000 + random.nextInt(5));
    return new MetadataCommand.AlterTopicConfigs(
        idOf(topic),
        -1,
        List.of(new ConfigChange("segment.ms", value)),
        random.nextInt(3) == 0 ? 1 + random.nextInt(4) : null);
  }

  private MetadataCommand beginSeals(List<TopicRecord> topics) {
    List<MetadataCommand.BeginSealItem> items = new ArrayList<>();
    int count = random.nextInt(4);
    for (int i = 0; i < count; i++) {
      TopicRecord topic = topics.get(random.nextInt(topics.size()));
      int index = random.nextInt(topic.partitions().size());
      SegmentRecord last = topic.partitions().get(index).last();
      long attempt = last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
      items.add(
          new MetadataCommand.BeginSealItem(
              new PartitionId(topic.id(), index),
              last.id(),
              random.nextInt(5) == 0 ? attempt + 1 : attempt));
    }
    return new MetadataCommand.BeginSeals(new NodeId(random.nextInt(5)), items);
  }

  /// Of a segment that has a predecessor, most often a sealed one.
  private MetadataCommand replace(MetadataState state, List<TopicRecord> topics) {
    TopicRecord topic = topics.get(random.nextInt(topics.size()));
    PartitionRecord partition = topic.partitions().get(random.nextInt(topic.partitions().size()));
    SegmentRecord segment = partition.chain().get(random.nextInt(partition.chain().size()));
    SegmentState.Sealed sealed =
        segment.state() instanceof SegmentState.Sealed is
            ? is
            : new SegmentState.Sealed(9, 9, segment.replicas(), false);
    List<NodeRecord> nodes = List.copyOf(state.nodes());
    long digest = sealed.digest() + (random.nextInt(8) == 0 ? 1 : 0);
    ReplicaId remove =
        random.nextInt(3) == 0
            ? null
            : sealed.replicas().get(random.nextInt(sealed.replicas().size()));
    NodeRecord add = random.nextInt(3) == 0 ? null : nodes.get(random.nextInt(nodes.size()));
    return new MetadataCommand.ReplaceReplica(
        new PartitionId(topic.id(), partition.index()),
        segment.id(),
        sealed.endOffset(),
        digest,
        sealed.replicas(),
        remove,
        add == null ? null : add.replica(),
        add != null && state.featureLevel().isAtLeast(FeatureLevel.COMPACTION)
            ? new MetadataCommand.ReplaceReplica.Offer(add.process(), sealed.revision())
            : null);
  }

  private MetadataCommand trim(List<TopicRecord> topics) {
    List<MetadataCommand.TrimItem> items = new ArrayList<>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      TopicRecord topic = topics.get(random.nextInt(topics.size()));
      int index = random.nextInt(topic.partitions().size());
      PartitionRecord partition = topic.partitions().get(index);
      SegmentRecord some = partition.chain().get(random.nextInt(partition.chain().size()));
      SegmentRecord named = random.nextInt(8) == 0 ? some : partition.last();
      StoredProducers table =
          random.nextBoolean() ? null : StoredProducers.of(new byte[random.nextInt(40)]);
      items.add(
          new MetadataCommand.TrimItem(
              new PartitionId(topic.id(), index),
              random.nextInt(5) == 0 ? topic.version() - random.nextInt(2) : -1,
              some.baseOffset() + random.nextInt(4) * 5L,
              random.nextBoolean()
                  ? null
                  : new MetadataCommand.OpenFact(named.id(), random.nextBoolean(), table)));
    }
    return new MetadataCommand.TrimPartitions(items);
  }

  private MetadataCommand giveUp(List<TopicRecord> topics) {
    TopicRecord topic = topics.get(random.nextInt(topics.size()));
    PartitionRecord partition = topic.partitions().get(random.nextInt(topic.partitions().size()));
    int first = random.nextInt(partition.chain().size());
    int last = Math.min(partition.chain().size() - 1, first + random.nextInt(2));
    Set<ReplicaId> lost = new LinkedHashSet<>();
    for (SegmentRecord segment : partition.chain().subList(first, last + 1)) {
      lost.addAll(
          segment.state() instanceof SegmentState.Sealed sealed
              ? sealed.replicas()
              : segment.replicas());
    }
    return new MetadataCommand.GiveUpSegments(
        new PartitionId(topic.id(), partition.index()),
        partition.chain().get(first).id(),
        partition.chain().get(last).id(),
        lost.stream().skip(random.nextInt(8) == 0 ? 1 : 0).toList(),
        random.nextInt(8) == 0 ? " " : "burnt");
  }

  private MetadataCommand forceSeal(MetadataState state, List<TopicRecord> topics) {
    SealAndOpenItem item = ((MetadataCommand.SealAndOpen) seal(state, topics)).items().getFirst();
    return new MetadataCommand.ForceSeal(
        item,
        item.endOffset() + MetadataLimits.FORCED_JUMP_MIN - (random.nextInt(5) == 0 ? 1 : 0),
        random.nextInt(6) == 0 ? " " : "because");
  }

  private MetadataCommand seal(MetadataState state, List<TopicRecord> topics) {
    List<SealAndOpenItem> items = new ArrayList<>();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      TopicRecord topic = topics.get(random.nextInt(topics.size()));
      int index = random.nextInt(topic.partitions().size());
      SegmentRecord last = topic.partitions().get(index).last();
      long attempt = last.state() instanceof SegmentState.Sealing sealing ? sealing.attempt() : 0;
      boolean isRoll = attempt == 0 && random.nextInt(3) > 0;
      List<NodeRecord> nodes = List.copyOf(state.nodes());
      NodeRecord registered = state.node(last.writer().node());
      WriterId writer =
          isRoll || registered == null
              ? last.writer()
              : nodes.get(random.nextInt(nodes.size())).writer();
      List<ReplicaId> next = new ArrayList<>();
      NodeRecord writerNode = state.node(writer.node());
      next.add(writerNode == null ? last.replicas().getFirst() : writerNode.replica());
      for (NodeRecord other : nodes) {
        if (next.size() < last.replicas().size() && !next.contains(other.replica())) {
          next.add(other.replica());
        }
      }
      items.add(
          new SealAndOpenItem(
              new PartitionId(topic.id(), index),
              last.id(),
              attempt,
              last.baseOffset() + random.nextInt(3) * 10L,
              random.nextLong(),
              random.nextInt(10) == 0,
              last.replicas(),
              isRoll,
              writer,
              next,
              next.size() / 2 + 1));
    }
    return new MetadataCommand.SealAndOpen(items);
  }
}
