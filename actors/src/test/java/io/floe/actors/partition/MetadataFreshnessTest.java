package io.floe.actors.partition;

import static io.floe.actors.replication.ReplicationRig.OTHER;
import static io.floe.actors.replication.ReplicationRig.after;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.metadata.core.MetadataCommand;
import io.floe.model.TopicId;
import io.floe.model.metadata.FeatureLevel;
import io.floe.model.metadata.MetadataState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MetadataFreshnessTest {
  private final AtomicLong clock = new AtomicLong();
  private MetadataState state = MetadataState.EMPTY;

  private void found(FeatureLevel level) {
    state = after(state, new MetadataCommand.FoundCluster("c", level));
    state = after(state, new MetadataCommand.RegisterNode(OTHER));
  }

  private TopicId create(Map<String, String> configs) {
    TopicId id = new TopicId(UUID.randomUUID());
    state =
        after(
            state,
            new MetadataCommand.CreateTopic(
                id, "t" + state.version(), 1, 1, new TreeMap<>(configs)));
    return id;
  }

  private void pass(long seconds) {
    clock.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  @Test
  void onlyCompactedTopicsBecomeStaleAfterAMinuteOrTheirTombstoneRetention() {
    found(FeatureLevel.COMPACTION);
    TopicId plain = create(Map.of());
    TopicId compacted = create(Map.of("cleanup.policy", "compact"));
    TopicId brief = create(Map.of("cleanup.policy", "compact", "delete.retention.ms", "0"));
    MetadataFreshness freshness = new MetadataFreshness(state, clock::get);
    List<TopicId> topics = List.of(plain, compacted, brief);
    pass(15);
    assertThat(topics).noneMatch(freshness::isStale);
    pass(45);
    assertThat(topics).filteredOn(freshness::isStale).containsExactly(brief);
    pass(1);
    assertThat(topics).filteredOn(freshness::isStale).containsExactly(compacted, brief);
  }

  @Test
  void nothingIsStaleBelowTheFeatureLevel() {
    found(FeatureLevel.INITIAL);
    TopicId topic = create(Map.of("cleanup.policy", "compact"));
    MetadataFreshness freshness = new MetadataFreshness(state, clock::get);
    pass(600);
    assertThat(freshness.isStale(topic)).isFalse();
  }

  @Test
  void aNodeThatReturnsStaysStaleUntilItHasCaughtUp() {
    found(FeatureLevel.COMPACTION);
    TopicId topic = create(Map.of("cleanup.policy", "compact"));
    MetadataFreshness freshness = new MetadataFreshness(state, clock::get);
    pass(600);
    var _ = create(Map.of());
    freshness.applied(state);
    assertThat(freshness.isStale(topic)).as("an entry says nothing about later ones").isTrue();
    var _ = create(Map.of());
    freshness.confirmed(state.version(), clock.get());
    assertThat(freshness.isStale(topic)).isTrue();
    freshness.applied(state);
    assertThat(freshness.isStale(topic)).isFalse();
  }
}
