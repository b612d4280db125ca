package io.floe.actors.transit;

import static io.floe.actors.transit.TransitRig.FOLLOWERS;
import static io.floe.actors.transit.TransitRig.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.floe.consensus.transit.Route;
import io.floe.model.NodeId;
import io.floe.testsupport.Waits;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ParcelsTest {
  private static final int MIB = 1 << 20;

  @Test
  void givesEachSetOfFollowersABlockAndFreesAllMemory() {
    try (TransitRig rig = new TransitRig(MIB, 300_000, NEVER)) {
      rig.send(FOLLOWERS, 100_000);
      rig.send(List.of(new NodeId(4)), 199_999);
      assertThat(rig.taken).as("requests do not wait for the store").hasValue(2);
      rig.send(FOLLOWERS, 1);

      Passage first = rig.next(100_000, Route.STORE);
      Passage other = rig.next(199_999, Route.STORE);
      Passage last = rig.next(1, Route.STORE);

      assertThat(last).isEqualTo(new Passage(Route.STORE, first.block(), 100_000));
      assertThat(other.block().position()).isEqualTo(100_001);
      assertThat(rig.objects.objects.values())
          .extracting(each -> each.length)
          .containsOnly(300_000);
      Waits.await().until(() -> !rig.parcels.isBusy(TransitRig.PARTITION));
      assertThat(rig.pages.usedBytes()).isZero();
    }
  }

  @Test
  void takesTheLargestBatch() {
    try (TransitRig rig = new TransitRig(64 * MIB, 4 * MIB, NEVER)) {
      rig.send(FOLLOWERS, 16 * MIB);

      assertThat(rig.next(16 * MIB, Route.STORE).block().sizeBytes()).isEqualTo(16 * MIB);
    }
  }

  @Test
  void aDirectBatchStaysBehindItsPartitionsParcel() {
    try (TransitRig rig = new TransitRig(MIB, 1_000, NEVER)) {
      rig.objects.shut();
      rig.send(FOLLOWERS, 1_000);
      rig.send(List.of(), 7);
      rig.send(FOLLOWERS, 0);
      rig.objects.close();

      rig.next(1_000, Route.STORE);
      rig.next(7, Route.SMALL);
      rig.next(0, Route.SMALL);
      assertThat(rig.taken).hasValue(3);
    }
  }

  @Test
  void givesUpOnAnUploadThatHangs() {
    try (TransitRig rig = new TransitRig(MIB, 1_000, Duration.ofMillis(10))) {
      rig.objects.shut();
      rig.send(FOLLOWERS, 1_000);

      rig.next(1_000, Route.SLOW);
    }
  }

  @Test
  void anAbandonedUploadKeepsItsMemoryUntilItReturns() {
    try (TransitRig rig = new TransitRig(PagePool.PAGE_BYTES, 1_000, NEVER)) {
      rig.objects.shut();
      rig.send(FOLLOWERS, 1_000);
      rig.send(FOLLOWERS, 1_001);
      rig.next(1_000, Route.MEMORY);
      rig.next(1_001, Route.MEMORY);
      assertThat(rig.pages.usedBytes()).isPositive();

      rig.objects.close();

      Waits.await().until(() -> rig.pages.usedBytes() == 0);
      assertThat(rig.objects.objects).hasSize(1);
    }
  }

  @Test
  void aStoppedNodeRefusesWhatWaitsAndAllThatFollows() {
    try (TransitRig rig = new TransitRig(MIB, MIB, NEVER)) {
      rig.jobs.onClose(rig.parcels::stop);
      rig.send(FOLLOWERS, 1_000);
      assertThat(rig.jobs.close(NEVER)).isEmpty();
      rig.send(FOLLOWERS, 1_000);

      assertThat(rig.refused).hasValue(2);
      assertThat(rig.taken).hasValue(2);
      assertThat(rig.pages.usedBytes()).isZero();
    }
  }
}
