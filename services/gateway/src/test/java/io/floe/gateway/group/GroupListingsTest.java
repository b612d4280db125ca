package io.floe.gateway.group;

import static io.floe.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.api.Caller;
import io.floe.api.group.GroupSummary;
import io.floe.api.group.OffsetReset;
import io.floe.gateway.GatewayFixture;
import io.floe.gateway.GatewayLog;
import io.floe.model.metadata.TopicNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class GroupListingsTest {
  private static final Duration BUDGET = Duration.ofMinutes(1);

  private final GatewayLog log = new GatewayLog();
  private ConsumerGroups groups;
  private GroupListings listings;

  /// Group `a` is in partition 1 of the offsets topic, and `b` in partition 0.
  @BeforeEach
  void commit() throws InterruptedException {
    log.register(GatewayLog.NODE, "127.0.0.1", 1);
    log.create("t", 1, Map.of());
    groups = ConsumerGroups.start(log, GatewayFixture.groupSettings("partitions = 2"));
    NodeGroupAdmin admin = (NodeGroupAdmin) log.groups().admin();
    listings = admin.listings();
    groups.ensureTopic().join();
    eventually(() -> listings.measure(BUDGET).listing().offsetsPartitions().size() == 2);
    for (String id : List.of("a", "b")) {
      List<OffsetReset> reset = List.of(new OffsetReset("t", null, new OffsetReset.Earliest()));
      admin.resetOffsets(Caller.NODE, id, reset, false).toCompletableFuture().join();
    }
  }

  @AfterEach
  void close() {
    groups.close();
    log.close();
  }

  @Test
  void leavesOutAPartitionWhoseLeadershipIsNotConfirmed() {
    log.memory(TopicNames.GROUP_OFFSETS, 0).depose();

    var listing = listings.measure(BUDGET).listing();

    assertThat(listing.offsetsPartitions()).containsExactly(1);
    assertThat(listing.groups()).extracting(GroupSummary::id).containsExactly("a");
  }

  @Test
  void aMeasurementLosesItsGroupsWhenTheCoordinatorResigns() throws InterruptedException {
    GroupListings.Snapshot snapshot = listings.measure(BUDGET);
    assertThat(snapshot.listing().groups()).hasSize(2);

    log.serve(false);
    // The coordinator looks again at the next change of the metadata.
    log.create("other", 1, Map.of());

    eventually(() -> snapshot.listing().groups().isEmpty());
  }
}
