package io.floe.consensus.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.CommandCodec;
import io.floe.consensus.metadata.core.Decision;
import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.consensus.metadata.core.MetadataCommand.SealAndOpenItem;
import io.floe.consensus.metadata.core.MetadataMachine;
import io.floe.consensus.metadata.core.MetadataSnapshot;
import io.floe.consensus.metadata.core.Refusal;
import io.floe.consensus.replication.core.StartupRecovery;
import io.floe.model.NodeId;
import io.floe.model.ProcessIncarnation;
import io.floe.model.SegmentId;
import io.floe.model.StoreIncarnation;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.KafkaEndpoint;
import io.floe.model.metadata.MetadataState;
import io.floe.model.metadata.NodeRecord;
import io.floe.model.metadata.TopicConfig;
import io.floe.model.metadata.TopicConfigRules;
import io.floe.model.metadata.TopicDefaultNames;
import io.floe.model.metadata.WriterId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeStartupTest implements NodeStartup.Effects {
  private static final TopicId TOPIC = new TopicId(new UUID(1, 1));

  private NodeStartup startup = new NodeStartup(NodeRules.SAFE, this);
  private final Deque<MetadataCommand> proposed = new ArrayDeque<>();
  private final List<String> calls = new ArrayList<>();
  private MetadataState state = MetadataState.EMPTY;

  private static NodeRecord node(long store, long process) {
    return new NodeRecord(
        new NodeId(1),
        new StoreIncarnation(store),
        new ProcessIncarnation(process),
        "host",
        1,
        null);
  }

  private Decision commit(MetadataCommand command) {
    Decision decision = MetadataMachine.decide(state, command);
    if (decision instanceof Decision.Accepted accepted) {
      accepted.events().forEach(event -> state = MetadataMachine.apply(state, event));
      startup.applied(state);
    }
    return decision;
  }

  private void answerAll() {
    while (!proposed.isEmpty()) {
      startup.answered(commit(proposed.remove()));
    }
  }

  private void recover(String clusterId, SegmentId... held) {
    startup.recovered(
        state, clusterId, new NodeStartup.Store(node(2, 1).replica(), List.of(), List.of(held)));
    answerAll();
  }

  @Test
  void foundsTheClusterServesAndRejoinsWhenSuperseded() {
    recover("c");
    startup.opened(node(2, 1));
    answerAll();
    commit(new MetadataCommand.RegisterNode(node(2, 2)));
    assertThat(calls).containsExactly("open 1", "serve", "rejoin");
  }

  @Test
  void registersAgainWhenAPreviousStoreRegisteredInBetween() {
    recover("c");
    startup.opened(node(2, 1));
    commit(new MetadataCommand.RegisterNode(node(1, 1)));
    answerAll();
    assertThat(calls).containsExactly("open 1", "serve");
    assertThat(state.node(new NodeId(1))).isEqualTo(node(2, 1));
  }

  private void startWithDefaults(FeatureLevel level) {
    startup =
        new NodeStartup(NodeRules.SAFE, new TreeMap<>(Map.of("log.retention.hours", "1")), this);
    commit(new MetadataCommand.FoundCluster("c", level));
    recover("c");
    startup.opened(withListener(node(2, 1)));
  }

  @Test
  void declaresItsTopicDefaultsBeforeItServes() {
    startWithDefaults(FeatureLevel.CLUSTER_SETTINGS);
    startup.answered(commit(proposed.remove()));
    assertThat(calls).doesNotContain("serve");
    answerAll();
    assertThat(calls).containsExactly("open 1", "serve");
    assertThat(state.topicDefaults()).isEqualTo(Map.of("retention.ms", "3600000"));
  }

  @Test
  void aStartWithoutItsFileKeepsTheRetentionAndReportsThat() {
    commit(new MetadataCommand.FoundCluster("c", FeatureLevel.CLUSTER_SETTINGS));
    for (int process = 1; process <= 3; process++) {
      Map<String, String> file = process == 1 ? Map.of("log.retention.hours", "720") : Map.of();
      calls.clear();
      startup = new NodeStartup(NodeRules.SAFE, new TreeMap<>(file), this);
      recover("c");
      startup.opened(node(2, process));
      answerAll();

      assertThat(state.topicDefaults()).isEqualTo(Map.of("retention.ms", "2592000000"));
      assertThat(calls)
          .endsWith("serve")
          .filteredOn(call -> call.contains("lacks retention.ms. The cluster keeps 2592000000"))
          .hasSize(file.isEmpty() ? 1 : 0);
    }
  }

  @Test
  void reportsTopicDefaultsBelowTheirLevelAndDeclaresThemOnceItIsRaised() {
    startWithDefaults(FeatureLevel.INITIAL);
    answerAll();
    assertThat(calls).anyMatch(call -> call.contains("floe.topic-defaults needs feature level 6"));
    assertThat(state.topicDefaults()).isEmpty();

    commit(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.HIGHEST));
    startup.answered(commit(proposed.remove()));
    assertThat(proposed.remove()).isInstanceOf(MetadataCommand.DeclareTopicDefaults.class);
    startup.unanswered("timeout");
    answerAll();
    assertThat(state.topicDefaults()).isEqualTo(Map.of("retention.ms", "3600000"));
  }

  @Test
  void declaresItsTopicDefaultsAgainIfTheMetadataLogHadNoSpace() {
    startWithDefaults(FeatureLevel.COMPACTION);
    answerAll();
    commit(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.HIGHEST));
    proposed.remove();
    startup.answered(new Decision.Refused(new Refusal(Refusal.Reason.NOT_STORED, "full")));
    assertThat(proposed).as("before the log accepts entries again").isEmpty();

    startup.applied(state);
    answerAll();
    assertThat(state.topicDefaults()).isEqualTo(Map.of("retention.ms", "3600000"));
  }

  private static NodeRecord withListener(NodeRecord node) {
    return node.withNamedListeners(List.of(new KafkaEndpoint("EXTERNAL", "example.com", 9094)));
  }

  @Test
  void registersNamedListenersOnlyOnceTheFeatureLevelIsRaised() {
    commit(new MetadataCommand.FoundCluster("c", FeatureLevel.INITIAL));
    recover("c");
    startup.opened(withListener(node(2, 1)));
    answerAll();

    assertThat(calls.get(1))
        .contains("EXTERNAL://example.com:9094", "floe cluster upgrade finalize");
    assertThat(calls).endsWith("serve");
    assertThat(state.node(new NodeId(1))).isEqualTo(node(2, 1));

    commit(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.HIGHEST));
    proposed.remove();
    startup.unanswered("timeout");
    answerAll();
    // A late repetition of the first registration changes nothing.
    commit(new MetadataCommand.RegisterNode(node(2, 1)));

    assertThat(state.node(new NodeId(1))).isEqualTo(withListener(node(2, 1)));
    assertThat(proposed).isEmpty();
    assertThat(calls).endsWith("serve");
  }

  @Test
  void registersNamedListenersAtOnceAtTheirFeatureLevel() {
    commit(new MetadataCommand.FoundCluster("c", FeatureLevel.HIGHEST));
    recover("c");
    startup.opened(withListener(node(2, 1)));
    MetadataCommand registration = proposed.remove();
    Decision.Accepted accepted = (Decision.Accepted) commit(registration);
    startup.answered(accepted);

    assertThat(calls).containsExactly("open 1", "serve");
    assertThat(proposed).isEmpty();
    assertThat(state.node(new NodeId(1))).isEqualTo(withListener(node(2, 1)));
    assertThat(CommandCodec.levelOf(registration)).isEqualTo(FeatureLevel.TOPIC_SETTINGS);
    assertThat(CommandCodec.decode(CommandCodec.encode(registration))).isEqualTo(registration);
    MetadataSnapshot.Assembler snapshot = new MetadataSnapshot.Assembler();
    MetadataSnapshot.write(state, snapshot::add);
    assertThat(snapshot.done().node(new NodeId(1))).isEqualTo(withListener(node(2, 1)));
  }

  @Test
  void refusesTheMetadataOfAnotherCluster() {
    commit(new MetadataCommand.FoundCluster("other"));
    recover("c");
    assertThat(calls).containsExactly("fail");
  }

  @Test
  void refusesAStoreThatIsNewerThanTheMetadata() {
    recover("c", new SegmentId(7));
    startup.opened(node(2, 1));
    answerAll();
    assertThat(calls).containsExactly("open 1", "fail");
  }

  /// Restarts the only replica of some partitions, up to the point where it proposes their seals.
  private List<SealAndOpenItem> restartWithOpenSegments(int partitions) {
    commit(new MetadataCommand.FoundCluster("c"));
    commit(new MetadataCommand.RegisterNode(node(2, 1)));
    commit(new MetadataCommand.CreateTopic(TOPIC, "t", partitions, 1, new TreeMap<>()));
    recover("c");
    startup.opened(node(2, 2));
    startup.answered(commit(proposed.remove()));
    return ((MetadataCommand.SealAndOpen) proposed.element()).items();
  }

  private void beginSeal(SealAndOpenItem item) {
    commit(new MetadataCommand.BeginSeal(item.partition(), item.segment(), new NodeId(1)));
  }

  private void assertServesEveryPartition() {
    assertThat(calls).containsExactly("open 2", "serve");
    assertThat(Objects.requireNonNull(state.topic(TOPIC)).partitions())
        .extracting(partition -> partition.last().writer())
        .containsOnly(node(2, 2).writer());
  }

  @Test
  void plansAgainWhenItsSegmentWasSealedMeanwhile() {
    commit(new MetadataCommand.SealAndOpen(restartWithOpenSegments(1)));
    answerAll();
    assertServesEveryPartition();
  }

  @Test
  void plansAgainWhenASealOfItsSegmentBeganMeanwhile() {
    beginSeal(restartWithOpenSegments(1).getFirst());
    answerAll();
    assertServesEveryPartition();
  }

  @Test
  void plansAgainWhenOnlySomeOfItsSealsAreRefused() {
    beginSeal(restartWithOpenSegments(2).getLast());
    answerAll();
    assertServesEveryPartition();
  }

  @Test
  void plansAgainWhenItsTopicWasDeletedMeanwhile() {
    restartWithOpenSegments(2);
    commit(new MetadataCommand.DeleteTopic(TOPIC));
    answerAll();
    assertThat(calls).containsExactly("open 2", "serve");
  }

  @Test
  void failsWhenANewPlanWouldRepeatTheRefusedSeal() {
    restartWithOpenSegments(2);
    commit(new MetadataCommand.RegisterNode(node(2, 3)));
    startup.answered(commit(proposed.remove()));
    assertThat(proposed).isEmpty();
    assertThat(calls).containsExactly("open 2", "fail");
  }

  @ParameterizedTest
  @CsvSource({
    "RELEASE_0_4, 2, 4, fail",
    "RELEASE_0_4, 2, 5, open 6",
    // That start ended before it registered.
    "RELEASE_0_4, 2, 6, open 6",
    "RELEASE_0_4, 2, , open 6",
    "RELEASE_0_4, 1, 4, open 6",
    "MIRRORS, 2, 4, open 6"
  })
  void refusesAStoreThatLacksTheLastRegisteredStart(
      FeatureLevel level, long registeredStore, Long lastStart, String outcome) {
    commit(new MetadataCommand.FoundCluster("c", level));
    commit(new MetadataCommand.RegisterNode(node(registeredStore, 5)));

    startup.recovered(
        state,
        "c",
        new NodeStartup.Store(
            node(2, 1).replica(),
            List.of(),
            List.of(),
            lastStart == null ? null : new ProcessIncarnation(lastStart)));

    assertThat(calls).containsExactly(outcome);
  }

  @Override
  public void propose(MetadataCommand command) {
    proposed.add(command);
  }

  @Override
  public void openDataPlane(ProcessIncarnation incarnation) {
    calls.add("open " + incarnation.value());
  }

  @Override
  public void report(String problem) {
    calls.add(problem);
  }

  @Override
  public void serve(WriterId self, StartupRecovery plan) {
    calls.add("serve");
  }

  @Override
  public void fail(String reason) {
    calls.add("fail");
  }

  @Override
  public void rejoin(String reason) {
    calls.add("rejoin");
  }

  @Test
  void aDefaultOfAHigherLevelWaitsWithoutHoldingBackTheOthers() {
    startup =
        new NodeStartup(
            NodeRules.SAFE,
            new TreeMap<>(Map.of("log.retention.hours", "1", "floe.schema.validation", "id")),
            this);
    commit(new MetadataCommand.FoundCluster("c", FeatureLevel.MIRRORS));
    recover("c");
    startup.opened(node(2, 1));
    answerAll();
    assertThat(calls)
        .anyMatch(call -> call.contains("floe.schema.validation needs feature level 11"));
    assertThat(state.topicDefaults()).containsOnlyKeys("retention.ms");

    commit(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, FeatureLevel.HIGHEST));
    answerAll();
    assertThat(state.topicDefaults()).containsEntry("floe.schema.validation", "id");
  }

  @Test
  void declaresEachDefaultAsSoonAsTheClusterHasItsLevel() {
    TreeMap<String, String> defaults = new TreeMap<>();
    for (TopicConfig config : TopicConfigRules.highest().all()) {
      defaults.put(TopicDefaultNames.brokerName(config), config.defaultValue());
    }
    startup = new NodeStartup(NodeRules.SAFE, defaults, this);
    commit(new MetadataCommand.FoundCluster("c", FeatureLevel.COMPACTION));
    recover("c");
    startup.opened(node(2, 1));
    answerAll();

    while (state.featureLevel() != FeatureLevel.HIGHEST) {
      FeatureLevel next = FeatureLevel.of(state.featureLevel().number() + 1);
      commit(MetadataCommand.RaiseFeatureLevel.supportedByAll(state, next));
      answerAll();
      assertThat(state.brokerSettings().fileOf(new NodeId(1)))
          .as("defaults at %s", next)
          .hasSameSizeAs(TopicConfigRules.at(next).all());
    }
  }
}
